package io.heddle.northbound.client;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.api.ReadLogRequest;
import io.heddle.v1.api.ReadLogResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the log of a controller, or changes its level. */
@Command(
    name = "log",
    description = {
      "Shows the newest lines of the controller's log, or sets its log level until the next start.",
      "In a cluster, name the member with --server."
    })
final class LogCommand extends Subcommand {
  private static final int LINES = 50;
  private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LEVEL",
      description =
          "set this level: DEFAULT, TRACE, DEBUG, INFO, WARN, ERROR, FATAL, OFF; DEFAULT is that of"
              + " the parent")
  private String level = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "LOGGER",
      description = "a logger such as io.heddle (default: ROOT, for all)")
  private String logger = "ROOT";

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "NUMBER",
      description = "number of lines, up to 1000 (default: 50)")
  private Optional<Integer> lines;

  @Option(
      names = {"-f", "--follow"},
      description = "then print further lines as they are written, until Ctrl+C")
  private boolean follow;

  @Override
  public Integer call() {
    if (!level.isEmpty() && (follow || lines.isPresent())) {
      throw usageError("LEVEL cannot be combined with --lines and --follow");
    }
    int most = lines.orElse(LINES);
    if (most < 1) {
      throw usageError("--lines must be at least 1");
    }
    try (var client = connect()) {
      if (!level.isEmpty()) {
        client.cluster().setLogLevel(logger, level);
        return 0;
      }
      var page = client.cluster().readLog(ReadLogRequest.newBuilder().setPageSize(most).build());
      print(page.getLinesList());
      if (follow) {
        follow(client, page, most);
      }
    }
    return 0;
  }

  /** Runs until the user ends the process. */
  private void follow(HeddleClient client, ReadLogResponse first, int most) {
    var last = first;
    boolean silent = false;
    while (!Thread.currentThread().isInterrupted()) {
      if (silent || !last.getMore()) {
        LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
      }
      try {
        var next = client.cluster().readLog(after(last));
        List<String> added = next.getLinesList();
        if (!next.getMember().equals(last.getMember())) {
          note("the lines below are from the log of " + next.getMember());
          added = added.subList(Math.max(0, added.size() - most), added.size());
        }
        print(added);
        last = next;
        silent = false;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Code.UNAVAILABLE) {
          throw e;
        }
        if (!silent) {
          note("the controller does not answer; trying again");
        }
        silent = true;
      }
    }
  }

  private static ReadLogRequest after(ReadLogResponse last) {
    return ReadLogRequest.newBuilder().setAfter(last.getPosition()).build();
  }

  private void note(String text) {
    err().println("heddlectl: " + RowText.safe(text));
  }

  private void print(List<String> texts) {
    texts.forEach(text -> out().println(RowText.safe(text.replace("\t", "    "))));
    out().flush();
  }
}
