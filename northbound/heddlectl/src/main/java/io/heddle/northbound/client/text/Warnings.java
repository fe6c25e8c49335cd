package io.heddle.northbound.client.text;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.Stage;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Warns the user about problems of the rows that were just written. */
public final class Warnings {
  /**
   * How long to wait for the compiler, which finds further problems, mostly within milliseconds. If
   * the commit took longer than this, the wait may take as long as the commit.
   */
  private static final Duration PATIENCE = Duration.ofMillis(500);

  private Warnings() {}

  /**
   * Prints one line for each problem. A failure here does not affect the commit.
   *
   * @param labels the names of the rows in messages, in the receipt's order
   * @param took how long the commit took
   */
  public static void print(
      HeddleClient client, Receipt receipt, List<String> labels, Duration took, PrintWriter err) {
    ofGuards(receipt, err);
    try {
      awaitCompiled(client, receipt.getRevision(), took.compareTo(PATIENCE) > 0 ? took : PATIENCE);
      var places = new HashMap<String, String>();
      for (int i = 0; i < Math.min(labels.size(), receipt.getRowsCount()); i++) {
        places.put(receipt.getRows(i).getUuid(), labels.get(i));
      }
      for (var problem : client.northbound().problems(receipt.getRowsList())) {
        var line = subject(problem, places) + ": " + problem.getMessage();
        err.println("warning: " + RowText.safe(line));
      }
    } catch (StatusRuntimeException e) {
      err.println(
          "warning: the rows were written, but could not be checked for problems: "
              + e.getStatus());
    }
    err.flush();
  }

  /** Prints one line for each guard that warns about a commit. */
  public static void ofGuards(Receipt receipt, PrintWriter err) {
    receipt.getWarningsList().forEach(warning -> err.println("warning: " + RowText.safe(warning)));
  }

  private static void awaitCompiled(HeddleClient client, long revision, Duration patience) {
    try {
      client.northbound().waitFor(revision, Stage.COMPILED, patience);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Code.DEADLINE_EXCEEDED) {
        throw e;
      }
    }
  }

  /** The kind and name of a row, or the row's place in the file if it has no name. */
  private static String subject(ProblemMessage problem, Map<String, String> places) {
    var named = problem.getKind() + " " + problem.getName();
    return problem.getUuid().equals(problem.getName())
        ? places.getOrDefault(problem.getUuid(), named)
        : named;
  }
}
