package io.heddle.console;

import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:undrain}. */
@Service
@Command(
    scope = "heddle",
    name = "undrain",
    description = "Gives a drained host its gateway roles back")
public final class UndrainCommand extends HeddleCommand {
  @Argument(
      name = "host",
      description = "The name of its chassis, or its hostname",
      required = true)
  private String host;

  @Override
  void run(Session session) throws Exception {
    new LocalController(this, session).drains().undrain(host);
  }
}
