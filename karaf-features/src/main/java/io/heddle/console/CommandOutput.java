package io.heddle.console;

import java.io.OutputStream;
import java.io.PrintStream;

/**
 * Passes a command's output to its session. Closing it leaves the session open, and discards what
 * an interrupted command still prints.
 */
final class CommandOutput extends OutputStream {
  private final PrintStream session;
  private volatile boolean closed;

  CommandOutput(PrintStream session) {
    this.session = session;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (!closed) {
      session.write(bytes, offset, length);
    }
  }

  @Override
  public void flush() {
    if (!closed) {
      session.flush();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
