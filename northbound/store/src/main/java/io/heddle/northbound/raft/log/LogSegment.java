package io.heddle.northbound.raft.log;

import io.heddle.northbound.raft.settings.RaftLimits;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32;

/**
 * One file of the log as the journal of Atomix 3.1 writes it: a header of 64 bytes (version 4, id
 * 8, index 8, capacity 4, …), then the entries. Each entry is its length (4 bytes), its CRC-32 (4)
 * and its bytes; a length of 0 ends the entries. All numbers are big-endian.
 *
 * @param index the index of the first entry
 * @param capacity maximum size of the file in bytes
 */
public record LogSegment(Path path, long index, int capacity) {
  /**
   * The end of the readable entries.
   *
   * @param position the byte after the last readable entry
   * @param nextIndex the index of the entry that would follow
   */
  public record End(long position, long nextIndex) {}

  private static final int HEAD = 64;
  private static final int ENTRY_HEAD = 8;
  private static final int VERSION = 1;
  private static final int CHUNK = 1 << 16;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(CHUNK);

  private static final int TRAILING_ZEROS = 1024;

  /** Limit on the bytes that are checksummed in the search for entries after an unreadable one. */
  private static final long SEARCH_BYTES = 2L << 30;

  /** Reads the file's header; empty if it is incomplete or invalid. */
  public static Optional<LogSegment> read(Path path) throws IOException {
    try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
      var head = ByteBuffer.allocate(HEAD);
      if (channel.read(head) < HEAD) {
        return Optional.empty();
      }
      head.flip();
      int version = head.getInt();
      head.getLong();
      long index = head.getLong();
      int capacity = head.getInt();
      return version == VERSION && index > 0 && capacity > HEAD
          ? Optional.of(new LogSegment(path, index, capacity))
          : Optional.empty();
    }
  }

  /**
   * Whether the file looks as after a crash during its creation. Its header is flushed with its
   * first entry, so it may have that entry but no header.
   */
  static boolean isUnfinished(Path path) throws IOException {
    var file = new LogSegment(path, 1, 0);
    try (var entries = file.entries()) {
      var head = ByteBuffer.allocate(HEAD);
      fill(entries.channel, head, 0);
      return endOfData(head, HEAD) == 0 && file.findEntryAfter(HEAD).isEmpty();
    }
  }

  /** Overwrites the entries after the given one with zeros, which are on disk when this returns. */
  void clearAfter(long entry) throws IOException {
    clearFrom(end(entry).position());
  }

  /** Reads all entries and verifies their checksums. */
  public End end() throws IOException {
    return end(Long.MAX_VALUE);
  }

  /** Reads the entries up to the given one. */
  End end(long last) throws IOException {
    try (var entries = entries()) {
      while (entries.next <= last && entries.advance()) {
        // Only the position after the last entry matters here.
      }
      return new End(entries.position, entries.next);
    }
  }

  Entries entries() throws IOException {
    return new Entries();
  }

  /** Iterates over the entries; the file may grow meanwhile. */
  final class Entries implements Closeable {
    private final FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    private final ByteBuffer head = ByteBuffer.allocate(ENTRY_HEAD);
    private long position = HEAD;
    private long next = index;

    private Entries() throws IOException {}

    /** The index of the entry that would be read next. */
    long next() {
      return next;
    }

    boolean of(LogSegment segment) {
      return index == segment.index;
    }

    /** Moves to the next entry; returns false if there is no complete one. */
    boolean advance() throws IOException {
      return read().isPresent();
    }

    long position() {
      return position;
    }

    /** Like {@link #advance}, but returns the bytes of the entry. */
    Optional<byte[]> read() throws IOException {
      if (channel.read(head.clear(), position) < ENTRY_HEAD) {
        return Optional.empty();
      }
      int length = head.getInt(0);
      if (length <= 0 || length > RaftLimits.ENTRY_BYTES) {
        return Optional.empty();
      }
      var body = ByteBuffer.allocate(length);
      if (!fill(channel, body, position + ENTRY_HEAD)
          || head.getInt(Integer.BYTES) != checksum(body.array(), 0, length)) {
        return Optional.empty();
      }
      position += ENTRY_HEAD + length;
      next++;
      return Optional.of(body.array());
    }

    /**
     * Moves past an entry that {@link #read} has refused. Returns false unless its length or its
     * checksum proves that the next readable entry follows it directly.
     */
    boolean skipDamaged() throws IOException {
      var rest = ByteBuffer.allocate(2 * (ENTRY_HEAD + RaftLimits.ENTRY_BYTES));
      fill(channel, rest, position);
      long length = findEntry(rest, 0).orElse(0) - ENTRY_HEAD;
      if (length <= 0
          || (length != rest.getInt(0)
              && checksum(rest.array(), ENTRY_HEAD, (int) length) != rest.getInt(Integer.BYTES))) {
        return false;
      }
      position += ENTRY_HEAD + length;
      next++;
      return true;
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  private static boolean fill(FileChannel channel, ByteBuffer into, long position)
      throws IOException {
    while (into.hasRemaining()) {
      int read = channel.read(into, position + into.position());
      if (read < 0) {
        return false;
      }
    }
    return true;
  }

  private static int checksum(byte[] bytes, int offset, int length) {
    var crc = new CRC32();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  boolean holdsAnythingFrom(long position) throws IOException {
    return lastByteFrom(position).isPresent();
  }

  /** The position of the last non-zero byte from the given position on. */
  private OptionalLong lastByteFrom(long position) throws IOException {
    var last = OptionalLong.empty();
    try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
      var chunk = ByteBuffer.allocate(CHUNK);
      long at = position;
      int read;
      while ((read = channel.read(chunk.clear(), at)) > 0) {
        int end = endOfData(chunk, read);
        if (end > 0) {
          last = OptionalLong.of(at + end - 1);
        }
        at += read;
      }
    }
    return last;
  }

  /**
   * The position after the last non-zero byte. Tests for an empty chunk first, because most of a
   * file consists of zeros and all of it is read at each start.
   */
  private static int endOfData(ByteBuffer chunk, int limit) {
    if (chunk.slice(0, limit).equals(ZEROS.slice(0, limit))) {
      return 0;
    }
    int end = limit;
    while (end > 0 && chunk.get(end - 1) == 0) {
      end--;
    }
    return end;
  }

  /**
   * The position of a readable entry after an unreadable place, if there is one. An unfinished
   * write is the last data in the file and no longer than one entry. If more data follows, this
   * returns the position of the file's last non-zero byte instead.
   */
  OptionalLong findEntryAfter(long position) throws IOException {
    var last = lastByteFrom(position);
    if (last.isEmpty()) {
      return OptionalLong.empty();
    }
    long length = last.getAsLong() + 1 - position;
    if (length > ENTRY_HEAD + RaftLimits.ENTRY_BYTES) {
      return last;
    }
    // A readable entry may end with zeros, which lastByteFrom does not count.
    var tail = ByteBuffer.allocate((int) length + TRAILING_ZEROS);
    try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
      fill(channel, tail, position);
    }
    return findEntry(tail, position);
  }

  private static OptionalLong findEntry(ByteBuffer tail, long position) {
    long budget = SEARCH_BYTES;
    int limit = tail.capacity();
    for (int at = 1; at + ENTRY_HEAD < limit && budget > 0; at++) {
      int length = tail.getInt(at);
      if (length > 0 && length <= limit - at - ENTRY_HEAD) {
        budget -= length;
        int from = tail.arrayOffset() + at + ENTRY_HEAD;
        if (checksum(tail.array(), from, length) == tail.getInt(at + Integer.BYTES)) {
          return OptionalLong.of(position + at);
        }
      }
    }
    return OptionalLong.empty();
  }

  /**
   * Overwrites the rest of the file with zeros, which are on disk when this returns. The file keeps
   * its size at each moment, because a shorter one counts as damaged.
   */
  public void clearFrom(long position) throws IOException {
    long end = lastByteFrom(position).orElse(0) + 1;
    try (var channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
      for (long at = position; at < end; at += CHUNK) {
        DurableFiles.write(channel, ByteBuffer.allocate((int) Math.min(CHUNK, end - at)), at);
      }
      channel.force(true);
    }
  }
}
