package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.view.TokenView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates a bearer token. */
@Command(
    name = "token",
    description =
        "Creates a bearer token and the line that gives it a role, but stores neither and asks no"
            + " controller.")
final class TokenCommand extends Subcommand {

  @Parameters(index = "0", paramLabel = "ROLE", description = "read, agent, write or admin")
  private String role;

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "the name of its clients in the audit log")
  private String name;

  @Override
  public Integer call() {
    try {
      out().print(TokenView.generate(role, name).text());
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    return 0;
  }
}
