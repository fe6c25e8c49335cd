package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A file that a command writes. An old one is replaced only by a complete one. */
record OutputFile(Path file) {
  OutputFile {
    if (Files.isDirectory(file)) {
      throw new FailedException(
          ErrorMessages.USAGE, List.of(file.toAbsolutePath() + " is a folder; name a file in it"));
    }
  }

  void write(byte[] content) {
    var next = file.toAbsolutePath().resolveSibling(file.getFileName() + ".new");
    try {
      Files.write(next, content);
      Files.move(next, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      delete(next);
      throw new FailedException(ErrorMessages.USAGE, List.of(UnusableFile.unwritable(file, e)));
    }
  }

  private static void delete(Path unfinished) {
    try {
      Files.deleteIfExists(unfinished);
    } catch (IOException e) {
      // The folder is unusable, which the command reports.
      return;
    }
  }
}
