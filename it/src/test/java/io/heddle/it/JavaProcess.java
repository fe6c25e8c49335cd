package io.heddle.it;

import io.heddle.it.lab.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A Java program on the tests' class path, in a process of its own. */
public final class JavaProcess {
  private static final Duration LIMIT = Duration.ofSeconds(150);

  private final Process process;
  private final Path log;

  private JavaProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * Starts a program without waiting for it.
   *
   * @param log the file for its output
   * @param prefix a command that runs the program, such as strace; it must not fork
   * @param options additional Java options
   */
  public static JavaProcess start(
      Path log,
      List<String> prefix,
      List<String> options,
      Class<?> program,
      List<String> arguments) {
    return start(SharedClasses.get(), log, prefix, options, program, arguments);
  }

  /** Starts a program with the given shared classes, for use before the common archive exists. */
  static JavaProcess start(
      SharedClasses classes, Path log, Class<?> program, List<String> arguments) {
    return start(classes, log, List.of(), List.of(), program, arguments);
  }

  private static JavaProcess start(
      SharedClasses classes,
      Path log,
      List<String> prefix,
      List<String> options,
      Class<?> program,
      List<String> arguments) {
    var command = new ArrayList<>(prefix);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx" + System.getProperty("heddle.bench.heap", "512m"),
            "-XX:+UseSerialGC",
            // Otherwise this collector stops a member three times while it loads its classes.
            "-XX:MetaspaceSize=256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseTransparentHugePages",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
            "--add-opens=java.base/java.util=ALL-UNNAMED"));
    command.addAll(classes.options());
    command.addAll(options);
    command.addAll(List.of("-cp", classes.path(), program.getName()));
    command.addAll(arguments);
    try {
      var builder = new ProcessBuilder(command).redirectErrorStream(true);
      return new JavaProcess(builder.redirectOutput(log.toFile()).start(), log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the program prints "ready". */
  public void awaitReady() {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!List.of(output().split("\n")).contains("ready")) {
      if (!runs() || System.nanoTime() > deadline) {
        process.destroyForcibly();
        throw new IllegalStateException("it is not ready:\n" + output());
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(20);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The output so far. */
  String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the process ends by itself. */
  void awaitEnd() {
    try {
      if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("it still runs:\n" + output());
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Stops the process with SIGTERM and waits for its end. */
  void stop() {
    process.destroy();
    awaitEnd();
  }

  /** Kills the process with SIGKILL. */
  public void kill() {
    try {
      process.destroyForcibly().waitFor();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * @param name the signal's name without SIG
   */
  void signal(String name) {
    Command.run(List.of("kill", "-" + name, Long.toString(process.pid())), Map.of(), LIMIT);
  }

  long pid() {
    return process.pid();
  }

  boolean runs() {
    return process.isAlive();
  }
}
