package io.heddle.northbound.rowfile;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Explains to users why a file cannot be read or written. */
public final class UnusableFile {
  private UnusableFile() {}

  public static String unreadable(Path file, IOException failure) {
    return file + " cannot be read: " + why(failure);
  }

  public static String unwritable(Path file, IOException failure) {
    return file
        + " cannot be written: "
        + (failure instanceof NoSuchFileException ? "there is no such folder" : why(failure));
  }

  /** The reason, without the file's name and Java's names for it. */
  public static String why(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "there is no such file";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "it exists already";
    }
    var reason = failure instanceof FileSystemException f ? f.getReason() : failure.getMessage();
    return Optional.ofNullable(reason).orElse("unknown reason");
  }
}
