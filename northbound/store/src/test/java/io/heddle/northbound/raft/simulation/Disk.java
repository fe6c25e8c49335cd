package io.heddle.northbound.raft.simulation;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The files of one member, in memory. It promises no more than POSIX: after a power failure, each
 * sector, each size and each name has any of the values that it had since its last flush.
 */
public final class Disk {
  static final long BYTES = 1L << 40;

  /** Smaller than real sectors, so that small entries tear too. */
  private static final int SECTOR = 64;

  /** The end of a process, by its effect on unflushed data. */
  enum Crash {
    KEPT,
    LOST,
    TORN
  }

  private record Write(int position, byte[] bytes) {}

  /** The values of each name since the last flush of its folder; the current one is last. */
  private final Map<Path, List<Optional<Content>>> names = new TreeMap<>();

  private final Set<Path> folders = new HashSet<>(Set.of(Path.of("/")));

  /** Runs before each change, with its description. */
  Consumer<String> beforeChange = change -> {};

  /** While set, no file gets a further sector. */
  boolean full;

  static Disk current() {
    return MemberProcess.current().disk;
  }

  public long getUsableSpace() {
    return full ? 0 : BYTES;
  }

  boolean createFolder(Path folder) {
    return folders.add(folder);
  }

  boolean exists(Path path) {
    return folders.contains(path) || find(path).isPresent();
  }

  List<Path> list(Path folder) {
    return names.keySet().stream()
        .filter(path -> path.getParent().equals(folder) && exists(path))
        .toList();
  }

  Content open(Path path, boolean create) throws NoSuchFileException {
    if (folders.contains(path)) {
      return new Content(path);
    }
    if (create && !exists(path)) {
      announce("create", path);
      name(path, Optional.of(new Content(path)));
    }
    return find(path).orElseThrow(() -> new NoSuchFileException(path.toString()));
  }

  void delete(Path path) {
    announce("delete", path);
    name(path, Optional.empty());
  }

  void rename(Path from, Path to) throws NoSuchFileException {
    var content = open(from, false);
    announce("rename", from);
    content.path = to;
    name(to, Optional.of(content));
    name(from, Optional.empty());
  }

  /** The disk that the next process finds. */
  Disk after(Crash crash, RandomGenerator random) {
    var next = new Disk();
    next.full = full;
    next.folders.addAll(folders);
    var copies = new IdentityHashMap<Content, Content>();
    names.forEach(
        (path, values) -> {
          var kept =
              crash == Crash.KEPT
                  ? values
                  : List.of(values.get(crash == Crash.LOST ? 0 : random.nextInt(values.size())));
          var copied = new ArrayList<Optional<Content>>();
          if (crash != Crash.KEPT) {
            copies.clear();
          }
          kept.forEach(
              value ->
                  copied.add(
                      value.map(
                          content ->
                              copies.computeIfAbsent(
                                  content, old -> old.copy(next, crash, random)))));
          next.names.put(path, copied);
        });
    return next;
  }

  private Optional<Content> find(Path path) {
    return Optional.ofNullable(names.get(path)).flatMap(Iterables::getLast);
  }

  private void name(Path path, Optional<Content> content) {
    names.computeIfAbsent(path, absent -> new ArrayList<>(List.of(Optional.empty()))).add(content);
  }

  private void announce(String change, Path path) {
    beforeChange.accept(change + " " + path.getFileName());
  }

  /** A file, or an opened folder. */
  final class Content {
    private final List<Write> unflushed = new ArrayList<>();
    private Path path;
    private byte[] bytes = {};
    private byte[] flushed = {};

    /** The end of the sectors that have been written. */
    private int allocated;

    private Content(Path path) {
      this.path = path;
    }

    int size() {
      return bytes.length;
    }

    int read(ByteBuffer into, int position) {
      if (position >= size()) {
        return -1;
      }
      int count = Math.min(into.remaining(), size() - position);
      into.put(bytes, position, count);
      return count;
    }

    /** Like Linux, a full disk takes a part without an error. */
    int write(ByteBuffer from, int position) throws IOException {
      int count = full ? Math.min(from.remaining(), allocated - position) : from.remaining();
      if (count <= 0 && from.hasRemaining()) {
        throw new IOException("No space left on device");
      }
      var written = new byte[Math.max(0, count)];
      from.get(written);
      int end = position + written.length;
      if (end > size() || !Arrays.equals(written, 0, written.length, bytes, position, end)) {
        announce("write", path);
        bytes = end > size() ? Arrays.copyOf(bytes, end) : bytes;
        System.arraycopy(written, 0, bytes, position, written.length);
        unflushed.add(new Write(position, written));
      }
      allocated = Math.max(allocated, (end + SECTOR - 1) / SECTOR * SECTOR);
      return written.length;
    }

    void resize(int size) {
      if (size != size()) {
        announce("resize", path);
        unflushed.add(new Write(size, new byte[Math.max(0, size() - size)]));
        bytes = Arrays.copyOf(bytes, size);
      }
    }

    void flush() {
      if (folders.contains(path)) {
        announce("flush", path);
        names.forEach(
            (name, values) ->
                values.subList(0, name.getParent().equals(path) ? values.size() - 1 : 0).clear());
        names.values().removeIf(values -> values.equals(List.of(Optional.empty())));
      } else if (!unflushed.isEmpty()) {
        announce("flush", path);
        flushed = bytes.clone();
        unflushed.clear();
      }
    }

    private Content copy(Disk disk, Crash crash, RandomGenerator random) {
      var copy = disk.new Content(path);
      copy.allocated = allocated;
      copy.flushed = crash == Crash.TORN ? torn(random) : flushed;
      copy.bytes = (crash == Crash.KEPT ? bytes : copy.flushed).clone();
      copy.unflushed.addAll(crash == Crash.KEPT ? unflushed : List.of());
      return copy;
    }

    private byte[] torn(RandomGenerator random) {
      var torn = Arrays.copyOf(flushed, random.nextInt(4) == 0 ? flushed.length : size());
      for (int sector = 0; sector < torn.length; sector += SECTOR) {
        int writes = random.nextBoolean() ? unflushed.size() : random.nextInt(unflushed.size() + 1);
        for (var write : unflushed.subList(0, writes)) {
          int from = Math.max(sector, write.position());
          int to =
              Math.min(
                  Math.min(sector + SECTOR, torn.length), write.position() + write.bytes().length);
          if (from < to) {
            System.arraycopy(write.bytes(), from - write.position(), torn, from, to - from);
          }
        }
      }
      return torn;
    }
  }
}
