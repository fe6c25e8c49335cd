package io.heddle.northbound.client.argument;

import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.connection.PageRelay;
import io.heddle.northbound.command.ChangeCommands;
import picocli.CommandLine;

/**
 * Reaches the controller that the common options of {@code heddlectl} name. Commands in subpackages
 * use it, and end with a {@link io.heddle.northbound.failure.CommandFailure} if they fail.
 */
public interface Connector {
  /** Returns the connector of a command at any depth. */
  static Connector of(CommandLine command) {
    return (Connector) command.getCommandSpec().root().userObject();
  }

  /** Returns the value of {@code --server}. */
  String server();

  /** Returns a client with the user's credentials. The caller closes it. */
  default HeddleClient connect(CommandLine command) {
    return connect(command, server());
  }

  /** Returns such a client for other servers, which are written as for {@code --server}. */
  HeddleClient connect(CommandLine command, String servers);

  /** Returns the credentials for the web page. */
  PageRelay.Login login(CommandLine command);

  /** Returns the commands that commit or plan through this client, and print the result. */
  ChangeCommands changes(HeddleClient client, CommandLine command, boolean json);
}
