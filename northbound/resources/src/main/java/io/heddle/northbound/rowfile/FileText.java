package io.heddle.northbound.rowfile;

import io.heddle.northbound.rowfile.RowFile.MalformedException;
import io.heddle.text.UnicodeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the text of a file with rows or resources, up to the limit of its length. */
final class FileText {
  private FileText() {}

  static String read(Path path) throws MalformedException {
    if (path.toString().isEmpty()) {
      throw new MalformedException("the name of the file is empty");
    }
    try {
      if (Files.isDirectory(path)) {
        throw new MalformedException(path + ": is a directory");
      }
      if (Files.size(path) > RowFile.LENGTH) {
        throw tooLong(path.toString());
      }
      try (var in = Files.newInputStream(path)) {
        return read(path.toString(), in);
      }
    } catch (IOException e) {
      throw new MalformedException("cannot read " + path + ": " + UnusableFile.why(e));
    }
  }

  /**
   * @param called the file's name in messages
   */
  static String read(String called, InputStream in) throws MalformedException, IOException {
    var bytes = in.readNBytes(RowFile.LENGTH + 1);
    if (bytes.length > RowFile.LENGTH) {
      throw tooLong(called);
    }
    return UnicodeText.decode(bytes);
  }

  private static MalformedException tooLong(String called) {
    return new MalformedException(
        called + ": is longer than " + (RowFile.LENGTH >> 20) + " MiB (RowFile.LENGTH)");
  }
}
