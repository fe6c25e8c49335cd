package io.heddle.northbound.raft.log;

import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The entries that can still be read from a log that {@link LogCheck} refuses. Entries do not store
 * their indexes, so a file ends where it is unknown how many entries a damage has destroyed. This
 * changes no file.
 */
public final class ReadableLog {
  private final Function<byte[], RaftLogEntry> decoder;
  private final NavigableMap<Long, RaftLogEntry> entries = new TreeMap<>();
  private final List<String> faults = new ArrayList<>();
  private long last;

  /**
   * @param fromStart whether the log was never compacted, so that its first file has entry 1
   */
  public ReadableLog(Path folder, boolean fromStart, Function<byte[], RaftLogEntry> decoder)
      throws IOException {
    this.decoder = decoder;
    var next = OptionalLong.empty();
    for (var file : files(folder)) {
      boolean first = fromStart && file.endsWith(StoreSettings.GROUP + "-1.log");
      next = read(file, first ? OptionalLong.of(1) : next);
    }
    var bounds = LogBounds.read(folder);
    bounds.ifPresent(known -> entries.headMap(known.first()).clear());
    bounds.filter(LogBounds::cutting).ifPresent(cut -> entries.tailMap(cut.last(), false).clear());
    last = Math.max(last, bounds.map(LogBounds::last).orElse(0L));
  }

  /** The readable entries by index, perhaps with gaps. */
  public NavigableMap<Long, RaftLogEntry> entries() {
    return entries;
  }

  /** The last entry that the log is known to have had. */
  public long last() {
    return last;
  }

  /** One sentence for each place that cannot be read. */
  public List<String> faults() {
    return faults;
  }

  /** In the order of their numbers. */
  private static List<Path> files(Path folder) throws IOException {
    var found = new ArrayList<Path>();
    try (var files = Files.newDirectoryStream(folder, StoreSettings.GROUP + "-[0-9]*.log")) {
      files.forEach(found::add);
    }
    found.sort(
        Comparator.comparingInt((Path file) -> file.toString().length())
            .thenComparing(Path::toString));
    return found;
  }

  /**
   * Returns the index after the file's last entry, if it is known.
   *
   * @param expected the index of the first entry, for a file with a damaged header
   */
  private OptionalLong read(Path file, OptionalLong expected) throws AccessDeniedException {
    try {
      var header = LogSegment.read(file);
      if (header.isEmpty() && expected.isEmpty()) {
        faults.add("The header of " + file + " is damaged.");
        return OptionalLong.empty();
      }
      return read(header.orElseGet(() -> new LogSegment(file, expected.getAsLong(), 0)));
    } catch (AccessDeniedException e) {
      throw e;
    } catch (IOException e) {
      faults.add(file + " cannot be read completely: " + e.getMessage() + ".");
      return OptionalLong.empty();
    }
  }

  private OptionalLong read(LogSegment segment) throws IOException {
    try (var cursor = segment.entries()) {
      while (true) {
        long index = cursor.next();
        var body = cursor.read();
        if (body.isEmpty() && !segment.holdsAnythingFrom(cursor.position())) {
          return OptionalLong.of(index);
        }
        last = Math.max(last, index);
        var entry = body.flatMap(this::decode);
        entry.ifPresent(found -> entries.put(index, found));
        if (entry.isEmpty()) {
          faults.add("Entry " + index + " in " + segment.path() + " is damaged.");
        }
        if (body.isEmpty() && !cursor.skipDamaged()) {
          faults.add("The rest of " + segment.path() + " cannot be used.");
          return OptionalLong.empty();
        }
      }
    }
  }

  private Optional<RaftLogEntry> decode(byte[] body) {
    try {
      return Optional.of(decoder.apply(body));
    } catch (RuntimeException foreign) {
      return Optional.empty();
    }
  }
}
