package io.heddle.console;

import io.heddle.model.change.PastChanges;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.HistoryView;
import io.heddle.northbound.view.PlanView;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.Transaction;
import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:rollback}. */
@Service
@Command(
    scope = "heddle",
    name = "rollback",
    description = "Undoes one commit of any client, unless later commits conflict with that")
public final class RollbackCommand extends HeddleCommand {
  @Argument(
      name = "revision",
      description = "The commit, as heddle:history lists it, or latest",
      required = true)
  private String commit;

  @Argument(
      index = 1,
      name = "options",
      description = "Options may also follow the revision",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(name = "--dry-run", description = "Only show the plan")
  private boolean dryRun;

  @Option(
      name = "--confirm-within",
      description = "Undo the rollback unless heddle:confirm follows within this time, such as 2m")
  private String within = "";

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    long revision = revision();
    var transaction = Transaction.newBuilder().setRollback(revision).build();
    var console = session.getConsole();
    if (dryRun) {
      console.print(
          new PlanView(ConsoleChanges.plan(this, transaction).plan()).text(Terminal.CONSOLE));
      return;
    }
    var receipt =
        ConsoleCommits.commit(this, session, ConsoleCommits.confirmWithin(transaction, within));
    console.printf("Rolled back revision %d; revision %d.%n", revision, receipt.getRevision());
    console.print(HistoryView.reminder(receipt, Terminal.CONSOLE));
  }

  private long revision() {
    if (commit.equals("latest")) {
      return HistoryView.latest(new PastChanges(service(Store.class).snapshot()).list(0, 1));
    } else if (!commit.matches("[1-9][0-9]{0,17}")) {
      throw new IllegalArgumentException("there is no revision " + commit);
    }
    return Long.parseLong(commit);
  }
}
