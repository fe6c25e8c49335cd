package io.heddle.northbound.raft.state;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The outcome of a transaction, which a {@link Batch} has in the place of a state delta: a refusal,
 * or a digest of the changes. Both begin with a zero, which is no tag of Protobuf.
 */
final class RecordedOutcome {
  private static final byte[] REFUSAL = {0};

  private RecordedOutcome() {}

  /** A commit without changes is no refusal, because its request ID is remembered. */
  @SuppressWarnings("ReferenceEquality") // A refused transaction returns the same snapshot.
  static boolean isRefusal(Snapshot before, TransactionResult applied) {
    return applied.snapshot() == before && !(applied.outcome() instanceof Outcome.Committed);
  }

  static boolean isRefusal(byte[] recorded) {
    return Arrays.equals(recorded, REFUSAL);
  }

  static byte[] refusal() {
    return REFUSAL.clone();
  }

  static byte[] digest(TransactionResult applied) {
    return ByteBuffer.allocate(1 + Long.BYTES).putLong(1, RowDigest.of(applied.changes())).array();
  }

  static boolean isDigest(byte[] recorded) {
    return recorded.length == 1 + Long.BYTES && recorded[0] == 0;
  }

  static boolean isDelta(byte[] recorded) {
    return recorded.length > 0 && recorded[0] != 0;
  }
}
