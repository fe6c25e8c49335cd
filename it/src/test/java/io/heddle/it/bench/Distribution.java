package io.heddle.it.bench;

import io.heddle.it.Northbound;
import io.heddle.model.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Heddle as distributed, in a process with ports of its own. It is that of make build, unless the
 * property {@code heddle.bench.home} names another unpacked distribution.
 */
public final class Distribution implements AutoCloseable {
  private static final Path HOME =
      Path.of(System.getProperty("heddle.bench.home", "../.run/heddle"))
          .toAbsolutePath()
          .normalize();
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final Path folder;
  private final Map<String, String> settings;
  public final int openflow = FreePort.next();
  public final int grpc = FreePort.next();
  private final int ssh = FreePort.next();
  public final int ovsdb = FreePort.next();
  public final int northbound = FreePort.next();
  private final int southbound = FreePort.next();
  private Process process;

  /**
   * @param settings additional environment variables
   */
  public Distribution(Path folder, Map<String, String> settings) throws IOException {
    this.folder = folder;
    this.settings = settings;
    begin();
  }

  /**
   * Writes the cache of classes as an installation does, unless this release has no such command.
   */
  static void cacheClasses() throws IOException, InterruptedException {
    if (heddle("--help").contains("heddle cache")) {
      System.out.print(heddle("cache"));
    }
  }

  private static String heddle(String command) throws IOException, InterruptedException {
    var builder = new ProcessBuilder(HOME.resolve("bin/heddle").toString(), command);
    var heddle = builder.redirectErrorStream(true).start();
    var output = new String(heddle.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (heddle.waitFor() != 0) {
      throw new IllegalStateException("heddle " + command + " has failed:\n" + output);
    }
    return output;
  }

  private void begin() throws IOException {
    var builder = new ProcessBuilder(HOME.resolve("bin/heddle").toString(), "run");
    builder.redirectErrorStream(true).redirectOutput(log().toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "HEDDLE_DATA",
                data(folder).toString(),
                "HEDDLE_OPENFLOW_PORT",
                "" + openflow,
                "HEDDLE_OPENFLOW_ADDRESS",
                "127.0.0.1",
                "HEDDLE_OVSDB_PORT",
                "" + ovsdb,
                "HEDDLE_OVSDB_ADDRESS",
                "127.0.0.1",
                "HEDDLE_GRPC_PORT",
                "" + grpc,
                "HEDDLE_NORTHBOUND_PORT",
                "" + northbound,
                "HEDDLE_SOUTHBOUND_PORT",
                "" + southbound,
                "HEDDLE_SSH_PORT",
                "" + ssh,
                "HEDDLE_METRICS_PORT",
                "0"));
    builder.environment().put("HEDDLE_WEB_PORT", "0");
    builder.environment().put("HEDDLE_HOSTS_ADMITTED", "0.0.0.0/0");
    builder.environment().putAll(settings);
    process = builder.start();
  }

  /** The folder for its data. */
  static Path data(Path folder) {
    return folder.resolve("data");
  }

  private Path log() {
    return folder.resolve("controller.log");
  }

  public void awaitReady() {
    Northbound.await("the controller", PATIENCE, this::ready);
  }

  boolean ready() {
    checkRuns();
    return said().lines().anyMatch(line -> line.startsWith("Heddle is ready"));
  }

  /**
   * @throws IllegalStateException if the process has ended
   */
  void checkRuns() {
    if (!process.isAlive()) {
      throw new IllegalStateException("no controller:\n" + said());
    }
  }

  private String said() {
    try {
      return Files.readString(log());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts it again with the same data, after it has ended. */
  public void startAgain() throws IOException {
    begin();
  }

  void stop() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
    }
  }

  /** The beginning of a command line for its heddlectl. */
  public List<String> heddlectl() {
    return List.of(HOME.resolve("bin/heddlectl").toString(), "--server", "127.0.0.1:" + grpc);
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  double cpuSeconds() {
    return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
  }

  @Override
  public void close() throws InterruptedException {
    stop();
  }
}
