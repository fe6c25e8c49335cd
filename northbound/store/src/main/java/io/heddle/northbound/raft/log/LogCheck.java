package io.heddle.northbound.raft.log;

import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the log before Raft opens it. The library ends its log at the first unreadable entry and
 * deletes whole files that do not fit, even if they hold acknowledged entries. This check removes
 * an unfinished write at the very end, which was never acknowledged, and refuses any other damage.
 */
public final class LogCheck {
  private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);
  private static final Pattern SEGMENT = Pattern.compile(StoreSettings.GROUP + "-(\\d+)\\.log");
  private static final Pattern SNAPSHOT =
      Pattern.compile(StoreSettings.GROUP + "-(\\d+)\\.snapshot");

  /** Position of the byte in a snapshot file's header that marks it as complete. */
  private static final int SNAPSHOT_COMPLETE = 20;

  private final Path folder;

  private LogCheck(Path folder) {
    this.folder = folder;
  }

  /**
   * Returns whether there is a snapshot; Raft must then start from it.
   *
   * @param applied the last entry that is known to have been applied, 0 for none
   * @throws StoreOpenException if entries are missing that may have been acknowledged
   */
  public static boolean check(Path folder, long applied) {
    try {
      return new LogCheck(folder).check(applied);
    } catch (IOException e) {
      throw new StoreOpenException(
          Reason.INACCESSIBLE, "The log in " + folder + " cannot be read: " + e, e);
    }
  }

  private boolean check(long applied) throws IOException {
    // The library's lock file outlives its process; the data folder has a lock that does not.
    Files.deleteIfExists(folder.resolve("." + StoreSettings.GROUP + ".lock"));
    var segments = segments();
    var saved = newestSnapshot();
    checkStart(segments, saved);
    long last = saved.orElse(0);
    for (int i = 0; i < segments.size(); i++) {
      var end = segments.get(i).end();
      last = Math.max(last, end.nextIndex() - 1);
      if (i + 1 == segments.size()) {
        checkTail(segments.get(i), end);
      } else if (segments.get(i + 1).index() != end.nextIndex()) {
        throw damaged(
            segments.get(i).path()
                + " ends before entry "
                + end.nextIndex()
                + ", but the next file begins with entry "
                + segments.get(i + 1).index());
      }
    }
    if (last < applied) {
      throw damaged(
          "The log in "
              + folder
              + " ends with entry "
              + last
              + ", but entry "
              + applied
              + " was applied already");
    }
    return saved.isPresent();
  }

  /** The log's files, ordered by their first entry. */
  private List<LogSegment> segments() throws IOException {
    var segments = new ArrayList<LogSegment>();
    var files = numbered(SEGMENT);
    for (var file : files) {
      var segment = LogSegment.read(file.path());
      if (segment.isPresent()) {
        segments.add(segment.get());
      } else if (file.equals(files.get(files.size() - 1)) && LogSegment.isBlank(file.path())) {
        // The process ended while it created the file, which held no entry yet.
        LOG.warn("Removing the incomplete file {}", file.path());
        Files.delete(file.path());
      } else {
        throw damaged("The header of " + file.path() + " cannot be read");
      }
    }
    segments.sort(Comparator.comparingLong(LogSegment::index));
    return segments;
  }

  /** A snapshot must hold the entries that are missing at the start of the log. */
  private void checkStart(List<LogSegment> segments, OptionalLong saved) {
    if (segments.isEmpty()) {
      if (saved.isPresent()) {
        throw damaged("The log in " + folder + " has no files, though there is a snapshot");
      }
      return;
    }
    long first = segments.get(0).index();
    if (first > saved.orElse(0) + 1) {
      throw damaged(
          "The log in "
              + folder
              + " begins with entry "
              + first
              + ", but no snapshot contains the earlier ones");
    }
  }

  private OptionalLong newestSnapshot() throws IOException {
    var newest = OptionalLong.empty();
    for (var file : numbered(SNAPSHOT)) {
      try (var channel = FileChannel.open(file.path(), StandardOpenOption.READ)) {
        var complete = ByteBuffer.allocate(1);
        if (channel.read(complete, SNAPSHOT_COMPLETE) == 1 && complete.get(0) == 1) {
          newest = OptionalLong.of(file.number());
        }
      }
    }
    return newest;
  }

  private static void checkTail(LogSegment last, LogSegment.End end) throws IOException {
    if (!last.holdsAnythingFrom(end.position())) {
      return;
    }
    var later = last.findEntryAfter(end.position());
    if (later.isPresent()) {
      throw damaged(
          "%s is damaged at byte %d: entry %d cannot be read, but an entry at byte %d can"
              .formatted(last.path(), end.position(), end.nextIndex(), later.getAsLong()));
    }
    LOG.warn(
        "Removing an unfinished write from the end of {}: entry {} at byte {} was never"
            + " acknowledged",
        last.path(),
        end.nextIndex(),
        end.position());
    last.clearFrom(end.position());
  }

  private record Numbered(long number, Path path) {}

  private List<Numbered> numbered(Pattern pattern) throws IOException {
    var found = new ArrayList<Numbered>();
    try (var files = Files.newDirectoryStream(folder)) {
      for (var file : files) {
        var name = pattern.matcher(file.getFileName().toString());
        if (name.matches()) {
          found.add(new Numbered(Long.parseLong(name.group(1)), file));
        }
      }
    }
    found.sort(Comparator.comparingLong(Numbered::number));
    return found;
  }

  private static StoreOpenException damaged(String what) {
    return new StoreOpenException(
        Reason.DAMAGED, what + ". Restore the data folder from a backup.");
  }
}
