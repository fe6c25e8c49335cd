package io.heddle.northbound.client.text;

import java.util.List;

/** A failed command, with its exit code and error messages. */
public final class FailedException extends RuntimeException {
  private final int exitCode;
  private final transient List<String> lines;

  public FailedException(int exitCode, List<String> lines) {
    super(String.join("\n", lines));
    this.exitCode = exitCode;
    this.lines = lines;
  }

  public int exitCode() {
    return exitCode;
  }

  public List<String> lines() {
    return lines;
  }
}
