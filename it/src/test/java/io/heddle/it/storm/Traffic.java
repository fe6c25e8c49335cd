package io.heddle.it.storm;

import io.heddle.it.lab.Lab;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The program {@code it/storm/traffic}, which describes its commands. */
public final class Traffic implements AutoCloseable {
  private final Process process;
  private final Writer commands;
  private final BufferedReader answers;

  public Traffic(Lab lab) throws IOException {
    var builder = new ProcessBuilder(lab.program("../storm/traffic"));
    builder.environment().putAll(lab.environment());
    process = builder.redirectError(Redirect.INHERIT).start();
    commands = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Starts a flow, and waits for its first answer. */
  public void start(String command) {
    var answer = ask(command);
    if (!answer.equals("ok")) {
      throw new IllegalStateException(command + ": " + answer);
    }
  }

  /** All gaps so far, also those that still last. */
  public List<Gap> gaps() {
    var gaps = new ArrayList<Gap>();
    for (var line = ask("gaps"); !line.equals("ok"); line = read()) {
      var words = line.split(" ", 5);
      gaps.add(
          new Gap(
              Gap.Kind.valueOf(words[0].toUpperCase(Locale.ROOT)),
              nanos(words[1]),
              nanos(words[2]),
              Integer.parseInt(words[3]),
              words[4]));
    }
    return gaps;
  }

  /** The amount of traffic so far, in words. */
  String totals() {
    var totals = ask("totals");
    read();
    return totals;
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  /** Python's monotonic clock is that of {@link System#nanoTime}. */
  private static long nanos(String seconds) {
    return Math.round(Double.parseDouble(seconds) * 1e9);
  }

  private String ask(String command) {
    try {
      commands.write(command + "\n");
      commands.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return read();
  }

  private String read() {
    try {
      var line = answers.readLine();
      if (line == null) {
        throw new IllegalStateException("it/storm/traffic has ended");
      }
      return line;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
