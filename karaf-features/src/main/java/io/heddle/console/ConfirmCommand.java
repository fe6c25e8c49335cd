package io.heddle.console;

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
    changes().confirm(revision);
  }
}
