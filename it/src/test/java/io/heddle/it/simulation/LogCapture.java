package io.heddle.it.simulation;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Takes what the product logs on the thread of a simulation, which would otherwise be millions of
 * lines. Other threads write to the standard error as before.
 */
final class LogCapture implements AutoCloseable {
  private static final ThreadLocal<LogCapture> ACTIVE = new ThreadLocal<>();

  static {
    var usual = System.err;
    System.setErr(
        new PrintStream(
            new OutputStream() {
              @Override
              public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
              }

              @Override
              public void write(byte[] bytes, int from, int length) {
                var capture = ACTIVE.get();
                if (capture == null) {
                  usual.write(bytes, from, length);
                } else {
                  capture.add(new String(bytes, from, length, StandardCharsets.UTF_8));
                }
              }
            },
            true,
            StandardCharsets.UTF_8));
  }

  private final Story story;

  /** An error in the log is a fault of the product, and ends the run. */
  LogCapture(Story story) {
    this.story = story;
    ACTIVE.set(this);
  }

  private void add(String text) {
    var line = text.stripTrailing();
    int error = line.indexOf(" ERROR io.heddle");
    int warning = line.indexOf(" WARN io.heddle");
    if (error >= 0) {
      story.fail(line.substring(error + 1));
    } else if (warning >= 0) {
      story.tell(line.substring(warning + 1));
    } else if (!line.isEmpty() && !line.contains(" INFO io.heddle")) {
      story.tell(line);
    }
  }

  @Override
  public void close() {
    ACTIVE.remove();
  }
}
