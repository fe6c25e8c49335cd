package io.heddle.northbound.client;

import com.google.gson.JsonArray;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.IdentityText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.Identity;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.RowMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the rows of one kind. */
@Command(name = "list", description = "Lists the rows of one kind.")
final class ListCommand extends Subcommand {

  @Parameters(
      paramLabel = "KIND",
      converter = KindParameter.class,
      completionCandidates = KindParameter.class,
      description = "one of ${COMPLETION-CANDIDATES}")
  private Kind kind;

  @Option(
      names = {"-w", "--where"},
      paramLabel = "FIELD=VALUE",
      description =
          "only rows with this value, for instance logical_switch=blue or external_ids:tenant=x;"
              + " if repeated, all must match")
  private List<String> where = List.of();

  @Option(names = "--json", description = "print as JSON, which apply can read")
  private boolean json;

  @Option(
      names = "--stale-ok",
      description = "read from one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    var filters = where.stream().map(this::filter).toList();
    try (var client = connect()) {
      var rows = client.northbound().list(kind.name(), filters, staleOk);
      if (json) {
        var array = new JsonArray();
        rows.forEach(row -> array.add(RowJson.of(RowText.row(row))));
        out().println(RowJson.pretty(array));
      } else {
        out().print(table(client, rows));
      }
    }
    return 0;
  }

  private Filter filter(String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw usageError("--where " + text + ": expected FIELD=VALUE");
    }
    return Filter.newBuilder()
        .setField(text.substring(0, equals))
        .setValue(text.substring(equals + 1))
        .build();
  }

  private String table(HeddleClient client, List<RowMessage> rows) {
    if (rows.isEmpty()) {
      return "";
    }
    if (kind.name().equals("Identity")) {
      return IdentityText.table(
          rows.stream().map(row -> (Identity) RowText.value(row)).toList(), Instant.now());
    }
    var names = names(client);
    var heads = new ArrayList<String>();
    kind.columns().forEach(column -> heads.add(column.name().toUpperCase(java.util.Locale.ROOT)));
    heads.add("UUID");
    var table = new TextTable(heads.toArray(String[]::new));
    for (var row : rows) {
      var value = RowText.value(row);
      var cells = new ArrayList<String>();
      kind.columns().forEach(column -> cells.add(RowText.field(column, value, names)));
      cells.add(row.getUuid());
      table.add(cells.toArray(String[]::new));
    }
    return table.text();
  }

  /** The names, by UUID, of all rows that rows of this kind may refer to. */
  private Map<String, String> names(HeddleClient client) {
    var names = new HashMap<String, String>();
    kind.columns().stream()
        .flatMap(column -> column.references().stream())
        .distinct()
        .flatMap(to -> client.northbound().list(to, List.of(), staleOk).stream())
        .forEach(row -> names.put(row.getUuid(), RowText.name(row)));
    return names;
  }
}
