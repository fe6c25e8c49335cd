package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.model.change.ConfirmationTime;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.NewerParts;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.argument.SecondsParameter;
import io.heddle.northbound.client.argument.StageParameter;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.client.text.Warnings;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.HistoryView;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.Stage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code apply} and {@code rollback}, and the commit that follows them. */
final class CommitOptions {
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

  @Option(names = "--json", description = "print the receipt as JSON")
  private boolean json;

  boolean json() {
    return json;
  }

  /**
   * Commits the rows, and prints the receipt and warnings about their problems.
   *
   * @param text describes the commit, after its revision
   */
  void commit(
      Heddlectl heddlectl, CommandLine command, RowFile rows, Function<Receipt, String> text) {
    var transaction = rows.transaction().toBuilder();
    try {
      within.map(ConfirmationTime::seconds).ifPresent(transaction::setConfirmWithinSeconds);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "--confirm-within: " + e.getMessage(), e);
    }
    try (var client = heddlectl.connect(command)) {
      long begun = System.nanoTime();
      var receipt = send(heddlectl, client, new RowFile(rows.labels(), transaction.build()));
      var took = Duration.ofNanos(System.nanoTime() - begun);
      var out = command.getOut();
      if (json) {
        out.println(RowText.json(receipt));
      } else {
        out.println(
            "revision "
                + Long.toUnsignedString(receipt.getRevision())
                + ": "
                + text.apply(receipt));
        out.print(HistoryView.reminder(receipt, Terminal.HEDDLECTL));
      }
      out.flush();
      try {
        stage.ifPresent(s -> client.waitFor(receipt.getRevision(), s, timeout));
      } finally {
        Warnings.print(client, receipt, rows.labels(), took, command.getErr());
      }
    }
  }

  static Receipt send(Heddlectl heddlectl, HeddleClient client, RowFile rows) {
    try {
      if (!NewerParts.of(rows.transaction(), FormatVersion.OLDEST).isEmpty()) {
        // Fails at an older controller, which would commit and ignore the fields that it lacks.
        client.history(ListHistoryRequest.newBuilder().setBefore(1).build());
      }
      return client.commit(rows.transaction());
    } catch (StatusRuntimeException e) {
      throw new FailedException(
          ErrorMessages.exitCode(e), ErrorMessages.lines(e, rows.labels(), heddlectl.server()));
    }
  }

  static String rows(int count) {
    return count + (count == 1 ? " row" : " rows");
  }
}
