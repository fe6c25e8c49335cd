package io.heddle.northbound.raft.state;

import io.atomix.protocols.raft.storage.snapshot.SnapshotDescriptor;
import io.atomix.storage.buffer.Buffer;
import io.atomix.storage.buffer.HeapBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The library's part of a Raft snapshot, which precedes the {@link SavedState}.
 *
 * @param index the last entry that the snapshot covers
 * @param numbers the number of the last command of each open session. The ID of a session is the
 *     entry that has opened it
 */
record SavedSessions(long index, Map<Long, Long> numbers) {
  static final SavedSessions NONE = new SavedSessions(0, Map.of());

  /**
   * This part has no checksum, so it only counts if it ends where the state begins.
   *
   * @param state the last entry that the state has applied
   */
  static Optional<SavedSessions> read(byte[] file, long index, long state) {
    try {
      var in = HeapBuffer.wrap(file);
      // The lengths of the content and of the service.
      in.position(SnapshotDescriptor.BYTES + 2 * Integer.BYTES);
      skipNames(in);
      in.skip(in.readInt());
      skipNames(in);
      in.skip(2 * Long.BYTES);
      var numbers = new HashMap<Long, Long>();
      for (int left = in.readInt(); left > 0; left--) {
        long session = skipNames(in);
        // Two timeouts, the last update, and the last request.
        numbers.put(session, in.skip(4 * Long.BYTES).readLong());
        in.skip(2 * Long.BYTES);
      }
      return in.readLong() == state
          ? Optional.of(new SavedSessions(index, numbers))
          : Optional.empty();
    } catch (RuntimeException damaged) {
      return Optional.empty();
    }
  }

  /** Returns the ID before two strings. */
  private static long skipNames(Buffer in) {
    long id = in.readLong();
    in.readString();
    in.readString();
    return id;
  }

  /** Commands of the session up to this number have no effect after the snapshot. */
  long done(long session) {
    return numbers.getOrDefault(session, session <= index ? Long.MAX_VALUE : 0);
  }
}
