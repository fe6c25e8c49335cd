package io.heddle.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;

/**
 * The standard output of a program, without its warnings. On a busy machine Open vSwitch's tools
 * warn of long poll intervals, even in the middle of a line of their result.
 */
public final class ProgramOutput {
  private ProgramOutput() {}

  /**
   * Runs the program to its end.
   *
   * @throws IllegalStateException with the text of both streams, if the exit status is not 0
   */
  public static String of(ProcessBuilder program) {
    try {
      var errors = Files.createTempFile("heddle-", ".err");
      try {
        var process = program.redirectErrorStream(false).redirectError(errors.toFile()).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
          throw new IllegalStateException(
              String.join(" ", program.command()) + ":\n" + output + Files.readString(errors));
        }
        return output;
      } finally {
        Files.delete(errors);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
