package io.heddle.northbound.client;

import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.FailedException;
import io.heddle.northbound.client.text.Warnings;
import io.heddle.v1.Receipt;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes rows in one transaction. */
@Command(
    name = "delete",
    description = "Deletes rows of one kind, and rows that need them, in one transaction.")
final class DeleteCommand extends Subcommand {
  /** The end of the server's message about a row that does not exist. */
  private static final String ABSENT = "there is no such row";

  @Parameters(
      index = "0",
      paramLabel = "KIND",
      converter = KindParameter.class,
      completionCandidates = KindParameter.Writable.class,
      description = "one of ${COMPLETION-CANDIDATES}")
  private Kind kind;

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "NAME", description = "names or UUIDs")
  private List<String> names;

  @Override
  public Integer call() throws Exception {
    try (var client = connect()) {
      Warnings.ofGuards(delete(client), err());
    }
    return 0;
  }

  private Receipt delete(HeddleClient client) throws Exception {
    var rows = names.stream().map(name -> KindParameter.row(kind, name)).toList();
    try {
      return changes(client, false).delete(rows);
    } catch (FailedException e) {
      boolean absent = e.lines().size() == 1 && e.lines().get(0).endsWith(ABSENT);
      if (!absent || names.size() > 1) {
        throw e;
      }
      var similar = KindParameter.similar(client, kind, names.get(0));
      throw new FailedException(e.exitCode(), List.of(e.lines().get(0) + similar));
    }
  }
}
