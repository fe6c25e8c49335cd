package io.heddle.northbound.client;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.api.RowMessage;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows one row. */
@Command(name = "get", description = "Shows one row.")
final class GetCommand extends Subcommand {

  @Parameters(
      index = "0",
      paramLabel = "KIND",
      converter = KindParameter.class,
      completionCandidates = KindParameter.class,
      description = "one of ${COMPLETION-CANDIDATES}")
  private Kind kind;

  @Parameters(index = "1", paramLabel = "NAME", description = "its name or UUID")
  private String name;

  @Option(names = "--json", description = "print as JSON, which apply can read")
  private boolean json;

  @Option(
      names = "--stale-ok",
      description = "read from one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var row = row(client);
      if (json) {
        out().println(RowJson.pretty(RowJson.of(RowText.row(row))));
        return 0;
      }
      var value = RowText.value(row);
      var table = new TextTable("", "");
      table.add("uuid", row.getUuid());
      for (var column : kind.columns()) {
        var text = RowText.field(column, value, Map.of());
        if (!text.isEmpty()) {
          table.add(column.name(), text);
        }
      }
      table.add("created", "revision " + row.getCreated());
      table.add("version", "revision " + row.getVersion());
      out().print(table.text().stripLeading());
    }
    return 0;
  }

  private RowMessage row(HeddleClient client) {
    try {
      var row = KindParameter.row(kind, name);
      return staleOk ? client.northbound().getStale(row) : client.northbound().get(row);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Code.NOT_FOUND) {
        throw e;
      }
      throw new FailedException(
          ErrorMessages.NOT_FOUND,
          List.of(e.getStatus().getDescription() + KindParameter.similar(client, kind, name)));
    }
  }
}
