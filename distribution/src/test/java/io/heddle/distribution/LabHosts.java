package io.heddle.distribution;

import io.heddle.model.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Real hosts in network namespaces, created by the script {@code it/lab/lab}. Needs root. */
final class LabHosts implements AutoCloseable {
  private static final Path SCRIPT = Path.of("..", "it", "lab", "lab").toAbsolutePath().normalize();

  private final String prefix =
      "d" + Integer.toString(ThreadLocalRandom.current().nextInt(1 << 30), 36);

  /**
   * Creates an empty lab whose hosts connect to the controller's OVSDB listener on this TCP port.
   */
  static LabHosts up(int ovsdbPort) throws Exception {
    Needs.lab();
    var lab = new LabHosts();
    lab.call("up", "--ovsdb-port", "" + ovsdbPort);
    return lab;
  }

  /**
   * Runs a subcommand of the script and returns its output.
   *
   * @throws IOException if the command fails, with its output as the message
   */
  String call(String... words) throws IOException, InterruptedException {
    var builder = command(words).redirectErrorStream(true);
    var process = builder.start();
    process.getOutputStream().close();
    var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(builder.command() + ": " + said);
    }
    return said;
  }

  /** A subcommand of the script that has not started yet. */
  ProcessBuilder command(String... words) {
    var line = new ArrayList<>(List.of(SCRIPT.toString()));
    line.addAll(List.of(words));
    var builder = new ProcessBuilder(line);
    builder.environment().put("LAB_PREFIX", prefix);
    builder.environment().put("LAB_OWNER", "" + ProcessHandle.current().pid());
    return builder;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    call("down");
  }
}
