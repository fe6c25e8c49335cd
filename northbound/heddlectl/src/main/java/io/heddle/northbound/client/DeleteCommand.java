package io.heddle.northbound.client;

import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.Warnings;
import io.heddle.v1.Receipt;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Deletes rows in one transaction. */
@Command(
    name = "delete",
    description = "Deletes rows of one kind, and rows that need them, in one transaction.",
    mixinStandardHelpOptions = true)
final class DeleteCommand implements Callable<Integer> {
  /** The end of the server's message about a row that does not exist. */
  private static final String ABSENT = "there is no such row";

  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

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
    try (var client = heddlectl.connect(spec.commandLine())) {
      Warnings.ofGuards(delete(client), spec.commandLine().getErr());
    }
    return 0;
  }

  private Receipt delete(HeddleClient client) throws Exception {
    var rows = names.stream().map(name -> KindParameter.row(kind, name)).toList();
    try {
      return new ApiController(heddlectl, client).commands(spec.commandLine(), false).delete(rows);
    } catch (FailedException e) {
      boolean absent = e.lines.size() == 1 && e.lines.get(0).endsWith(ABSENT);
      if (!absent || names.size() > 1) {
        throw e;
      }
      var similar = KindParameter.similar(client, kind, names.get(0));
      throw new FailedException(e.exitCode, List.of(e.lines.get(0) + similar));
    }
  }
}
