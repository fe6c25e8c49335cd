package io.heddle.console;

import io.heddle.northbound.view.HistoryView;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:confirm}. */
@Service
@Command(
    scope = "heddle",
    name = "confirm",
    description = "Keeps a commit that was made with --confirm-within")
public final class ConfirmCommand extends HeddleCommand {
  @Argument(name = "revision", description = "The commit; by default the only one that waits")
  private long revision;

  @Override
  void run(Session session) throws Exception {
    var waiting = ConsoleChanges.past(this).snapshot().rows(UnconfirmedCommit.class).values();
    long confirmed = revision == 0 ? HistoryView.only(waiting.stream()) : revision;
    var transaction = Transaction.newBuilder().setConfirm(confirmed).build();
    var receipt = ConsoleCommits.commit(this, session, transaction);
    session
        .getConsole()
        .printf("Confirmed revision %d; revision %d.%n", confirmed, receipt.getRevision());
  }
}
