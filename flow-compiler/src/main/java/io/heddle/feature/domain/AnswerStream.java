package io.heddle.feature.domain;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The messages that a server sends in one TCP connection (RFC 7766 section 8). They are read from
 * the connection's first byte on, because the data of a record can look like a message too.
 */
final class AnswerStream {
  /** Segments that are kept while an earlier one is missing. */
  private static final int EARLY = 64;

  /** Messages that are kept, so that repeated segments wait for the same flows. */
  private static final int RECENT = 16;

  /** Their addresses. One message can have 4,000, and the client chooses what it asks for. */
  private static final int RECENT_ADDRESSES = 256;

  private final int first;

  /** By their offset in the stream. */
  private final NavigableMap<Integer, byte[]> early = new TreeMap<>();

  /** By the offset of their end. */
  private final NavigableMap<Integer, Resolution> recent = new TreeMap<>();

  private byte[] incomplete = new byte[0];
  private int received;

  /**
   * @param first the sequence number of the first byte
   */
  AnswerStream(int first) {
    this.first = first;
  }

  boolean beginsAt(int sequence) {
    return sequence == first;
  }

  /** Adds a segment, and returns the answers that the client may know once it has the segment. */
  List<Resolution> add(int sequence, byte[] data) {
    int offset = sequence - first;
    if (data.length == 0 || offset < 0 || (offset > received && early.size() >= EARLY)) {
      return List.of();
    }
    early.merge(offset, data, (one, other) -> one.length >= other.length ? one : other);
    while (!early.isEmpty() && early.firstKey() <= received) {
      var next = early.pollFirstEntry();
      var bytes = next.getValue();
      append(
          Arrays.copyOfRange(
              bytes, Math.min(bytes.length, received - next.getKey()), bytes.length));
    }
    var known = List.copyOf(recent.tailMap(offset, false).values());
    while (recent.size() > RECENT
        || recent.values().stream().mapToInt(Resolution::records).sum() > RECENT_ADDRESSES) {
      recent.pollFirstEntry();
    }
    return known;
  }

  private void append(byte[] bytes) {
    received += bytes.length;
    var unread =
        ByteBuffer.allocate(incomplete.length + bytes.length).put(incomplete).put(bytes).flip();
    while (unread.remaining() >= Short.BYTES
        && unread.remaining() >= Short.BYTES + unread.getChar(unread.position())) {
      var message = new byte[unread.getChar()];
      unread.get(message);
      Resolution.in(message).ifPresent(one -> recent.put(received - unread.remaining(), one));
    }
    incomplete = new byte[unread.remaining()];
    unread.get(incomplete);
  }
}
