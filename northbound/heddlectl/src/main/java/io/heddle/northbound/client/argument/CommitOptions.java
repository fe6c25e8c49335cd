package io.heddle.northbound.client.argument;

import io.heddle.client.HeddleClient;
import io.heddle.model.change.ConfirmationTime;
import io.heddle.northbound.client.change.ChangeCommands;
import io.heddle.northbound.client.text.Warnings;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of commands that change rows, and the commit that follows them. */
public final class CommitOptions {
  @Option(
      names = "--wait",
      converter = StageParameter.class,
      completionCandidates = StageParameter.class,
      paramLabel = "STAGE",
      description = "also wait until the rows are ${COMPLETION-CANDIDATES}")
  private Optional<Stage> stage;

  @Option(
      names = "--timeout",
      converter = SecondsParameter.class,
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "maximum time to wait (default: 60)")
  private Duration timeout;

  @Option(
      names = "--confirm-within",
      paramLabel = "TIME",
      description =
          "roll the commit back unless heddlectl confirm follows within this time, such as 90s or 2m")
  private Optional<String> within;

  @Mixin private KeepObserved keep = new KeepObserved();

  @Option(names = "--json", description = "print the receipt as JSON")
  private boolean json;

  /** The commands with these options, for a plan or a commit. */
  public ChangeCommands commands(HeddleClient client, CommandLine command) {
    return keep.appliedTo(Connector.of(command).changes(client, command, json));
  }

  /** The value of --timeout, unless it is the default. */
  public Optional<Duration> givenTimeout(CommandLine command) {
    return Optional.of(timeout)
        .filter(any -> command.getParseResult().hasMatchedOption("--timeout"));
  }

  /** A command that commits, with the seconds of --confirm-within. */
  public interface Change {
    Receipt commit(ChangeCommands commands, Optional<Integer> within) throws Exception;
  }

  /**
   * Runs the command, waits, and prints warnings about the problems of its rows.
   *
   * @param labels the names of the rows in messages
   */
  public void commit(CommandLine command, List<String> labels, Change change) throws Exception {
    try (var client = Connector.of(command).connect(command)) {
      commit(client, command, labels, change);
    }
  }

  /** The same, for a command that has a client already. */
  public void commit(HeddleClient client, CommandLine command, List<String> labels, Change change)
      throws Exception {
    Optional<Integer> seconds;
    try {
      seconds = within.map(ConfirmationTime::seconds);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "--confirm-within: " + e.getMessage(), e);
    }
    long begun = System.nanoTime();
    var receipt = change.commit(commands(client, command), seconds);
    var took = Duration.ofNanos(System.nanoTime() - begun);
    try {
      stage.ifPresent(s -> client.northbound().waitFor(receipt.getRevision(), s, timeout));
    } finally {
      Warnings.print(client, receipt, labels, took, command.getErr());
    }
  }
}
