package io.heddle.northbound.client.argument;

import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.change.ChangeCommands;
import io.heddle.northbound.client.connection.PageRelay;
import java.io.OutputStream;
import picocli.CommandLine;

/**
 * Reaches the controller: the one that the common options of {@code heddlectl} name, or the member
 * of the console. Commands end with a {@link io.heddle.northbound.failure.CommandFailure} if they
 * fail.
 */
public interface Connector {
  /** Returns the connector of a command at any depth. */
  static Connector of(CommandLine command) {
    return (Connector) command.getCommandSpec().root().userObject();
  }

  /** Returns the value of {@code --server}. */
  String server();

  /** Returns the controller's name in messages. */
  default String serverName() {
    return server();
  }

  /** Whether the output goes to a terminal. */
  boolean isTerminal();

  /** Returns a client with the user's credentials. The caller closes it. */
  default HeddleClient connect(CommandLine command) {
    return connect(command, server());
  }

  /** Returns such a client for other servers, which are written as for {@code --server}. */
  HeddleClient connect(CommandLine command, String servers);

  /** Returns the standard output for bytes that are no text. */
  default OutputStream bytes(CommandLine command) {
    throw new CommandLine.ParameterException(command, "the console prints only text; name a file");
  }

  /** Returns the credentials for the web page. */
  PageRelay.Login login(CommandLine command);

  /** Returns the commands that commit or plan through this client, and print the result. */
  default ChangeCommands changes(HeddleClient client, CommandLine command, boolean json) {
    return new ChangeCommands(
        client, serverName(), text -> command.getOut().append(text).flush(), json);
  }
}
