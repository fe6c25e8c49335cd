package io.heddle.northbound.raft.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The free space that the log needs to continue. */
public final class DiskSpace {
  /** The library starts a new log file only if there is space for this many. */
  static final int FILES = 3;

  private static final int MEGABYTE = 1_000_000;

  private DiskSpace() {}

  /**
   * Describes a lack of space.
   *
   * @param folder contains the log
   * @param fileBytes size of one log file
   * @return empty if there is enough space, or if the file system does not tell
   */
  public static Optional<String> lack(Path folder, long fileBytes) {
    long needed = FILES * fileBytes;
    try {
      long free = Files.getFileStore(folder).getUsableSpace();
      return free >= needed
          ? Optional.empty()
          : Optional.of(
              "the disk is full: new log files need %d MB, but only %d MB are free for %s"
                  .formatted(needed / MEGABYTE, free / MEGABYTE, folder));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
