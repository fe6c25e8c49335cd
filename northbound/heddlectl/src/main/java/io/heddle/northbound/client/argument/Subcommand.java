package io.heddle.northbound.client.argument;

import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.change.ChangeCommands;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command of {@code heddlectl} at any depth. {@link #call} returns its exit code. */
@Command(mixinStandardHelpOptions = true, addMethodSubcommands = false)
public abstract class Subcommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  protected final CommandLine commandLine() {
    return spec.commandLine();
  }

  /** The standard output, which is flushed when the command ends. */
  protected final PrintWriter out() {
    return commandLine().getOut();
  }

  protected final PrintWriter err() {
    return commandLine().getErr();
  }

  protected final Connector connector() {
    return Connector.of(commandLine());
  }

  /** Returns a client with the user's credentials. The caller closes it. */
  protected final HeddleClient connect() {
    var client = connector().connect(commandLine());
    var prefix = spec.root().name() + ": ";
    client.onPlanProgress(
        progress ->
            err()
                .println(
                    prefix
                        + ChangeCommands.firstPlanProgress(
                            100L * progress.getDone() / progress.getTotal())));
    return client;
  }

  /** See {@link Connector#changes}. */
  protected final ChangeCommands changes(HeddleClient client, boolean json) {
    return connector().changes(client, commandLine(), json);
  }

  /** Returns an error in the command line, which is printed with the command's synopsis. */
  protected final ParameterException usageError(String message) {
    return new ParameterException(commandLine(), message);
  }
}
