package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Applies the file that a block of a how-to writes with "cat >FILE <<END". */
final class PrintedFile {
  private static final Pattern BLOCK =
      Pattern.compile("(?s)# on controller\ncat >(\\S+) <<END\n(.*)END\nheddlectl apply \\1\n");

  private PrintedFile() {}

  static void apply(String block, int port) {
    var parts = BLOCK.matcher(block);
    assertTrue(parts.matches(), block);
    try {
      var file = Files.writeString(Files.createTempFile("printed", ".yaml"), parts.group(2));
      try {
        new Commands(port).run(0, "apply " + file);
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
