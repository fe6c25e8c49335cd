package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.HistoryView;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Keeps a commit that would be rolled back otherwise. */
@Command(
    name = "confirm",
    description = "Keeps a commit that was made with --confirm-within.",
    mixinStandardHelpOptions = true)
final class ConfirmCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "REVISION",
      converter = HistoryCommand.Revision.class,
      description = "the commit (default: the only one that waits)")
  private long revision;

  @Override
  public Integer call() {
    try (var client = heddlectl.connect(spec.commandLine())) {
      long confirmed = revision == 0 ? only(client) : revision;
      var transaction = Transaction.newBuilder().setConfirm(confirmed).build();
      var receipt = CommitOptions.send(heddlectl, client, new RowFile(List.of(), transaction));
      spec.commandLine()
          .getOut()
          .println("revision " + receipt.getRevision() + ": confirmed revision " + confirmed);
    }
    return 0;
  }

  private static long only(HeddleClient client) {
    try {
      return HistoryView.only(
          client.list("UnconfirmedCommit", List.of()).stream().map(RowText::row));
    } catch (IllegalArgumentException e) {
      throw new FailedException(ErrorMessages.REFUSED, List.of(e.getMessage()));
    }
  }
}
