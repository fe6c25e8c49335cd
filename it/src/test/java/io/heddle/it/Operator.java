package io.heddle.it;

import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Runs heddlectl as docs/troubleshooting.md tells operators to. */
final class Operator {
  private static final String PROGRAM = "heddlectl ";
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final List<String> connection;

  /**
   * @param connection the options that the command needs to reach the controller
   */
  Operator(String... connection) {
    this.connection = List.of(connection);
  }

  /** Waits until the command of the page reports the cause of this symptom. */
  void awaitReport(String symptom) {
    var situation = Situation.at(symptom);
    await("report " + situation.report(), situation, situation::isIn);
  }

  /** Waits until the command no longer reports it. */
  void awaitEnd(String symptom) {
    var situation = Situation.at(symptom);
    await("forget " + situation.report(), situation, output -> !situation.isIn(output));
  }

  /** Waits until this check of doctor reports it too. */
  void awaitFinding(String symptom, String check) {
    var report = "\"check\":\"" + check + "\"…" + Situation.at(symptom).report();
    var situation = new Situation(symptom, "heddlectl doctor --json", report, "");
    await("report " + report, situation, output -> situation.isIn(output.replace("},", "\n")));
  }

  private void await(String what, Situation situation, Predicate<String> expected) {
    var last = new String[] {""};
    try {
      Northbound.await(
          what,
          PATIENCE,
          () -> {
            last[0] = run(situation.command());
            return expected.test(last[0]);
          });
    } catch (AssertionError late) {
      throw new AssertionError(
          situation.command() + " does not " + what + ", but prints:\n" + last[0], late);
    }
  }

  private String run(String command) {
    if (!command.startsWith(PROGRAM)) {
      throw new AssertionError("not a command of heddlectl: " + command);
    }
    var words = new ArrayList<>(List.of(command.substring(PROGRAM.length()).split(" ", -1)));
    words.addAll(connection);
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    int status = Heddlectl.run(writer, writer, words.toArray(String[]::new));
    return output + "exit status " + status + "\n";
  }
}
