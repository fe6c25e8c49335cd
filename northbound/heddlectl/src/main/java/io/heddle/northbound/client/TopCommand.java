package io.heddle.northbound.client;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ActivityText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.api.Activity;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows what the controllers and hosts do, and refreshes the screen. */
@Command(
    name = "top",
    description = {
      "Shows who uses the bandwidth, which host lags behind, which ports send the most packets to"
          + " the controller, and how long compiling takes.",
      "Refreshes the screen until Ctrl+C. Prints once if the output is no terminal."
    })
final class TopCommand extends Subcommand {
  /** Moves to the upper left corner, and cuts off long lines until {@link #WRAP}. */
  private static final String HOME = "\u001b[H\u001b[?7l";

  private static final String WRAP = "\u001b[?7h";

  private static final String CLEAR_LINE = "\u001b[K";
  private static final String CLEAR_BELOW = "\u001b[J";

  @Option(
      names = "--interval",
      paramLabel = "SECONDS",
      defaultValue = "2",
      description = "time between two refreshes (default: 2)")
  private double interval;

  @Option(
      names = "--lines",
      paramLabel = "NUMBER",
      defaultValue = "7",
      description = "maximum number of hosts, and of ports, on the screen (default: 7)")
  private int lines;

  @Option(names = "--once", description = "print everything once, for scripts")
  private boolean once;

  @Option(names = "--json", description = "print once, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    if (!(interval >= 0.1 && interval <= 3600)) {
      throw usageError("--interval must be from 0.1 to 3600");
    }
    if (lines < 1) {
      throw usageError("--lines must be at least 1");
    }
    try (var client = connect()) {
      var first = client.northbound().activity();
      if (json || once || !connector().isTerminal()) {
        out()
            .print(
                json
                    ? RowText.json(first) + "\n"
                    : new ActivityText(first, Optional.empty(), Integer.MAX_VALUE).text());
        out().flush();
      } else {
        refresh(client, first);
      }
    }
    return 0;
  }

  /** Runs until the user ends the process. */
  private void refresh(HeddleClient client, Activity first) {
    var now = new Look(first, System.nanoTime());
    show(new ActivityText(first, Optional.empty(), lines).text());
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos((long) (interval * Duration.ofSeconds(1).toNanos()));
      try {
        var next = new Look(client.northbound().activity(), System.nanoTime());
        show(new ActivityText(next.activity(), Optional.of(next.since(now)), lines).text());
        now = next;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        show("The controller does not answer; trying again.\n");
      }
    }
  }

  /** Activity at a moment, as {@link System#nanoTime}. */
  private record Look(Activity activity, long nanos) {
    ActivityText.Before since(Look before) {
      return new ActivityText.Before(before.activity(), Duration.ofNanos(nanos - before.nanos()));
    }
  }

  /** Overwrites the screen line by line, so that it does not flicker. */
  private void show(String text) {
    out().print(HOME + text.replace("\n", CLEAR_LINE + "\n") + CLEAR_BELOW + WRAP);
    out().flush();
  }
}
