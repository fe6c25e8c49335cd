package io.heddle.northbound.client;

import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.SecondsParameter;
import io.heddle.northbound.client.argument.StageParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.v1.api.Stage;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Waits until a revision has reached a stage. */
@Command(
    name = "wait",
    description = "Waits until a revision is committed, compiled or installed everywhere.")
final class WaitCommand extends Subcommand {

  @Parameters(paramLabel = "REVISION", description = "a revision, or \"latest\"")
  private String revision;

  @Option(
      names = "--for",
      converter = StageParameter.class,
      completionCandidates = StageParameter.class,
      paramLabel = "STAGE",
      defaultValue = "installed",
      description = "wait until it is ${COMPLETION-CANDIDATES} (default: installed)")
  private Stage stage;

  @Option(
      names = "--timeout",
      converter = SecondsParameter.class,
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "maximum time to wait (default: 60)")
  private Duration timeout;

  @Override
  public Integer call() {
    try (var client = connect()) {
      client.northbound().waitFor(number(client), stage, timeout);
    }
    return 0;
  }

  private long number(HeddleClient client) {
    if (revision.equals("latest")) {
      return client.northbound().status().getRevision();
    }
    try {
      return Long.parseUnsignedLong(revision);
    } catch (NumberFormatException e) {
      throw usageError(revision + " is neither a revision nor \"latest\"");
    }
  }
}
