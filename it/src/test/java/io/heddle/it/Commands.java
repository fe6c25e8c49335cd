package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.client.Heddlectl;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Runs heddlectl in this process, for a controller on this machine. */
record Commands(int port) {
  /** Returns the output of a command line without quotes, which must end with this exit code. */
  String run(int expected, String line) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    int status = Heddlectl.run(writer, writer, (line + " --server 127.0.0.1:" + port).split(" +"));
    assertEquals(expected, status, () -> line + "\n" + output);
    return output.toString();
  }

  /** Runs a command whose output must contain these parts. */
  void prints(int expected, String line, String... parts) {
    var output = run(expected, line);
    for (var part : parts) {
      assertTrue(
          output.contains(part), () -> line + " does not print " + part + ", but\n" + output);
    }
  }
}
