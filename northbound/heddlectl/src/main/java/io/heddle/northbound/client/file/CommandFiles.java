package io.heddle.northbound.client.file;

import io.heddle.northbound.access.PrivateFile;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads and writes the files of commands. Each fault is a {@link CommandFailure}. */
public final class CommandFiles {
  private CommandFiles() {}

  /**
   * Reads the file or directory of {@code apply}, {@code plan} or {@code declare}.
   *
   * @param path empty for standard input
   */
  public static FileChange change(
      Optional<Path> path, ResourceFile.Options options, boolean force) {
    try {
      return FileChange.read(path, options).forcing(force);
    } catch (RowFile.MalformedException e) {
      throw CommandFailure.invalid(e.faults());
    }
  }

  /** Checks an output file before its content is fetched. */
  public static void refuseFolder(String file) {
    if (Files.isDirectory(Path.of(file))) {
      throw CommandFailure.invalid(file + " is a folder; name a file in it");
    }
  }

  /** Writes a {@link PrivateFile}. */
  public static void write(Path file, PrivateFile.Content content) {
    try {
      PrivateFile.write(file, content);
    } catch (IOException e) {
      throw CommandFailure.invalid(UnusableFile.unwritable(file, e));
    }
  }

  public static void write(Path file, String text) {
    write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
  }

  public static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw CommandFailure.invalid(UnusableFile.unreadable(file, e));
    }
  }
}
