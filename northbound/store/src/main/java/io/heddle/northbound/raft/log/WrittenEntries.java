package io.heddle.northbound.raft.log;

import io.atomix.storage.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongPredicate;

/**
 * Reads back what the library wrote to the log's files. The library does not check this itself: if
 * the disk has room for only a part of an entry, it writes that part and treats the entry as
 * complete.
 */
final class WrittenEntries implements Closeable {
  private final Path folder;

  /** Positioned after the last checked entry; {@code null} before the first check. */
  private LogSegment.Entries reading;

  WrittenEntries(Path folder) {
    this.folder = folder;
  }

  /**
   * Checks all entries up to the last one.
   *
   * @throws StorageException if an entry is not there as a whole
   */
  void check(long last) {
    try {
      if (reading == null) {
        open(index -> index <= last);
      }
      while (reading.next() <= last) {
        if (!reading.advance()) {
          long next = reading.next();
          open(index -> index == next);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Continues with the newest file whose first entry matches. */
  private void open(LongPredicate firstEntry) throws IOException {
    LogSegment newest = null;
    try (var files = Files.newDirectoryStream(folder, "*.log")) {
      for (var path : files) {
        var found = LogSegment.read(path).filter(segment -> firstEntry.test(segment.index()));
        if (found.isPresent() && (newest == null || newest.index() < found.get().index())) {
          newest = found.get();
        }
      }
    }
    if (newest == null || (reading != null && reading.of(newest))) {
      throw new StorageException(
          "the log was not written completely"
              + (reading == null ? "" : ": entry " + reading.next()));
    }
    forget();
    reading = newest.entries();
  }

  /** Closes the file, because entries that were checked may be replaced. */
  void forget() {
    try {
      if (reading != null) {
        reading.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    reading = null;
  }

  @Override
  public void close() {
    forget();
  }
}
