package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.rowfile.PrivateFile;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A {@link PrivateFile} that a command writes. Failures end the command. */
record OutputFile(Path file) {
  OutputFile {
    if (Files.isDirectory(file)) {
      throw new FailedException(
          ErrorMessages.USAGE, List.of(file.toAbsolutePath() + " is a folder; name a file in it"));
    }
  }

  void write(byte[] content) {
    try {
      PrivateFile.write(file, out -> out.write(content));
    } catch (IOException e) {
      throw new FailedException(ErrorMessages.USAGE, List.of(UnusableFile.unwritable(file, e)));
    }
  }
}
