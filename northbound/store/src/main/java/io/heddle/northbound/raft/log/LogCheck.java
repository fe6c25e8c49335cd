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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the log before Raft opens it. The library ends its log at the first unreadable entry and
 * deletes whole files that do not fit, even if they hold acknowledged entries. This check removes
 * an unfinished write at the very end, which was never acknowledged, and finishes an interrupted
 * removal of entries. It refuses any other damage, and then changes nothing.
 */
public final class LogCheck {
  private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);
  private static final Pattern SEGMENT = Pattern.compile(StoreSettings.GROUP + "-(\\d+)\\.log");
  private static final Pattern SNAPSHOT =
      Pattern.compile(StoreSettings.GROUP + "-(\\d+)\\.snapshot");

  /** Position of the byte in a snapshot file's header that marks it as complete. */
  private static final int SNAPSHOT_COMPLETE = 20;

  private final Path folder;
  private final Optional<LogBounds> stored;
  private final LogBounds bounds;
  private final List<Path> obsolete = new ArrayList<>();

  private LogCheck(Path folder, long applied, boolean afterFailure) throws IOException {
    this.folder = folder;
    // Release 0.3.0 ignores the bounds, and may have continued the log after a downgrade.
    this.stored =
        LogBounds.read(folder)
            .filter(found -> !found.cutting() || applied <= found.last())
            .map(found -> afterFailure ? found.withCutting(true) : found);
    this.bounds = stored.orElse(new LogBounds(1, 0, 0, 0, false));
  }

  /** Whether the log has the file with its bounds, which releases up to 0.3.0 do not write. */
  public static boolean hasBounds(Path folder) {
    return Files.exists(folder.resolve(LogBounds.FILE));
  }

  /**
   * Returns whether there is a snapshot; Raft must then start from it.
   *
   * @param applied the last entry that is known to have been applied, 0 for none
   * @param afterFailure whether a write of this process has failed. The entries after the last
   *     successful flush are then removed: Linux may show them without ever writing them.
   * @throws StoreOpenException if entries are missing that may have been acknowledged
   */
  public static boolean check(Path folder, long applied, boolean afterFailure) {
    try {
      return new LogCheck(folder, applied, afterFailure).check(applied);
    } catch (IOException e) {
      throw new StoreOpenException(
          Reason.INACCESSIBLE, "The log in " + folder + " cannot be used: " + e, e);
    }
  }

  private boolean check(long applied) throws IOException {
    var segments = segments();
    var saved = newestSnapshot();
    if (segments.isEmpty() && saved.isPresent() && stored.isEmpty()) {
      throw damaged("the log has no files, though there is a snapshot");
    }
    long first = segments.isEmpty() ? bounds.first() : segments.get(0).index();
    if (first > saved.orElse(0) + 1) {
      throw damaged(
          "the log begins with entry " + first + ", but no snapshot contains the earlier ones");
    }
    var end = new LogSegment.End(0, first);
    for (int i = 0; i < segments.size(); i++) {
      var segment = segments.get(i);
      if (segment.index() != end.nextIndex()) {
        throw damaged(
            "%s ends before entry %d, but the next file begins with entry %d"
                .formatted(segments.get(i - 1).path(), end.nextIndex(), segment.index()));
      }
      end = segment.end(bounds.cutting() ? bounds.last() : Long.MAX_VALUE);
    }
    var newest = segments.stream().reduce((older, newer) -> newer);
    boolean torn = newest.isPresent() && isTorn(newest.get(), end);
    long last = end.nextIndex() - 1;
    if (last < Math.max(applied, bounds.last())) {
      throw damaged(
          "the log ends with entry %d, but it had entry %d before"
              .formatted(last, Math.max(applied, bounds.last())));
    }
    if (torn) {
      LOG.warn(
          "Removing an unfinished write from {}: entry {} at byte {}",
          newest.get().path(),
          end.nextIndex(),
          end.position());
      newest.get().clearFrom(end.position());
    }
    finish(new LogBounds(first, bounds.termBefore(), last, bounds.committed(), false));
    return saved.isPresent();
  }

  /** Flushes all files, because a killed process leaves writes that are only in memory. */
  private void finish(LogBounds found) throws IOException {
    // The library's lock file outlives its process; the data folder has a lock that does not.
    Files.deleteIfExists(folder.resolve("." + StoreSettings.GROUP + ".lock"));
    try (var files = Files.newDirectoryStream(folder, StoreSettings.GROUP + "*")) {
      for (var file : files) {
        DurableFiles.flush(file);
      }
    }
    for (var file : obsolete) {
      Files.delete(file);
    }
    DurableFiles.flush(folder);
    DurableFiles.replace(folder.resolve(LogBounds.FILE), found.encode());
  }

  /** The files that belong to the log, ordered by their first entry. */
  private List<LogSegment> segments() throws IOException {
    var segments = new ArrayList<LogSegment>();
    for (var file : numbered(SEGMENT)) {
      var segment = LogSegment.read(file.path());
      if (segment.isEmpty() && !LogSegment.isUnfinished(file.path())) {
        throw damaged("the header of " + file.path() + " cannot be read");
      }
      if (segment.isEmpty() || isRemoved(segment.get())) {
        obsolete.add(file.path());
      } else if (Files.size(file.path()) < segment.get().capacity()) {
        throw damaged(
            "%s has only %d of its %d bytes"
                .formatted(file.path(), Files.size(file.path()), segment.get().capacity()));
      } else {
        segments.add(segment.get());
      }
    }
    segments.sort(Comparator.comparingLong(LogSegment::index));
    return segments;
  }

  private boolean isRemoved(LogSegment segment) {
    return segment.index() < bounds.first()
        || (bounds.cutting() && segment.index() > bounds.last());
  }

  private OptionalLong newestSnapshot() throws IOException {
    var newest = OptionalLong.empty();
    for (var file : numbered(SNAPSHOT)) {
      try (var channel = FileChannel.open(file.path(), StandardOpenOption.READ)) {
        var complete = ByteBuffer.allocate(1);
        if (channel.read(complete, SNAPSHOT_COMPLETE) == 1 && complete.get(0) == 1) {
          newest = OptionalLong.of(file.number());
        } else {
          obsolete.add(file.path());
        }
      }
    }
    return newest;
  }

  /** Only one entry at a time is unflushed, so no readable entry follows an unfinished one. */
  private boolean isTorn(LogSegment last, LogSegment.End end) throws IOException {
    if (!last.holdsAnythingFrom(end.position())) {
      return false;
    }
    var later = last.findEntryAfter(end.position());
    if (later.isPresent() && !bounds.cutting()) {
      throw damaged(
          "entry %d at byte %d of %s cannot be read, but an entry at byte %d can"
              .formatted(end.nextIndex(), end.position(), last.path(), later.getAsLong()));
    }
    return true;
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
    return new StoreOpenException(Reason.DAMAGED, what);
  }
}
