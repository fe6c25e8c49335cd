package io.heddle.console;

import io.heddle.model.change.ConfirmationTime;
import java.util.List;
import java.util.OptionalLong;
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

  @Option(
      name = "--keep-observed",
      description =
          "Refuse the change if an observed connection would fail, or if samples are lacking")
  private boolean keepObserved;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    if (dryRun) {
      changes().keepingObserved(keepObserved).planRollback(revision());
    } else {
      changes()
          .keepingObserved(keepObserved)
          .rollback(revision(), ConsoleChanges.given(within).map(ConfirmationTime::seconds));
    }
  }

  private OptionalLong revision() {
    if (commit.equals("latest")) {
      return OptionalLong.empty();
    } else if (!commit.matches("[1-9][0-9]{0,17}")) {
      throw new IllegalArgumentException("there is no revision " + commit);
    }
    return OptionalLong.of(Long.parseLong(commit));
  }
}
