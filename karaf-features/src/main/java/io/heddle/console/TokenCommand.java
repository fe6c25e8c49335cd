package io.heddle.console;

import io.heddle.northbound.view.TokenView;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:token}. */
@Service
@Command(
    scope = "heddle",
    name = "token",
    description = "Creates a bearer token and the line that gives it a role, but stores neither")
public final class TokenCommand extends HeddleCommand {
  @Argument(index = 0, name = "role", description = "read, agent, write or admin", required = true)
  private String role;

  @Argument(
      index = 1,
      name = "name",
      description = "The name of its clients in the audit log",
      required = true)
  private String name;

  @Override
  void run(Session session) {
    session.getConsole().print(TokenView.generate(role, name).text());
  }
}
