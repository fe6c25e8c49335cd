package io.heddle.console;

import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:drain}. */
@Service
@Command(
    scope = "heddle",
    name = "drain",
    description =
        "Moves a host's gateway roles to other hosts, and says when it can be switched off")
public final class DrainCommand extends HeddleCommand {
  @Argument(
      name = "host",
      description = "The name of its chassis, or its hostname",
      required = true)
  private String host;

  @Argument(
      index = 1,
      name = "options",
      description = "Options may also follow the host",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(name = "--force", description = "Do not check the hosts that take over")
  private boolean force;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    new LocalController(this, session).drains().drain(host, force);
  }
}
