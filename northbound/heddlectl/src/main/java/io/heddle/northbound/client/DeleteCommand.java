package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.model.schema.Kind;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.Warnings;
import io.heddle.v1.Operation;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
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
  public Integer call() {
    var transaction = Transaction.newBuilder();
    names.forEach(
        name ->
            transaction.addOperations(
                Operation.newBuilder().setDelete(KindParameter.row(kind, name))));
    try (var client = heddlectl.connect(spec.commandLine())) {
      var receipt = commit(client, transaction.build());
      spec.commandLine()
          .getOut()
          .println("revision " + Long.toUnsignedString(receipt.getRevision()));
      Warnings.ofGuards(receipt, spec.commandLine().getErr());
    }
    return 0;
  }

  private Receipt commit(HeddleClient client, Transaction transaction) {
    try {
      return client.commit(transaction);
    } catch (StatusRuntimeException e) {
      var labels = names.stream().map(name -> "delete").toList();
      var lines = ErrorMessages.lines(e, labels, heddlectl.server());
      boolean absent = lines.size() == 1 && lines.get(0).endsWith(ABSENT);
      throw new FailedException(
          ErrorMessages.exitCode(e),
          absent && names.size() == 1
              ? List.of(lines.get(0) + KindParameter.similar(client, kind, names.get(0)))
              : lines);
    }
  }
}
