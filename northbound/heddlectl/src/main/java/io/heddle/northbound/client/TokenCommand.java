package io.heddle.northbound.client;

import io.heddle.northbound.view.TokenView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a bearer token. */
@Command(
    name = "token",
    description =
        "Creates a bearer token and the line that gives it a role, but stores neither and asks no"
            + " controller.",
    mixinStandardHelpOptions = true)
final class TokenCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "ROLE", description = "read, agent, write or admin")
  private String role;

  @Parameters(
      index = "1",
      paramLabel = "NAME",
      description = "the name of its clients in the audit log")
  private String name;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    try {
      out.print(TokenView.generate(role, name).text());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    out.flush();
    return 0;
  }
}
