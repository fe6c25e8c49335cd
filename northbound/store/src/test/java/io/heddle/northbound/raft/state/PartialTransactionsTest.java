package io.heddle.northbound.raft.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.raft.settings.RaftLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A transaction too large for one log entry is applied as a whole or not at all. */
class PartialTransactionsTest {
  private static final UUID ONE = new UUID(0, 1);
  private static final UUID TWO = new UUID(0, 2);

  private static byte[] bytes(int length) {
    var bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static List<TransactionPart> split(UUID source, int length) {
    return TransactionPart.split(source, 1, bytes(length), RaftLimits.PART_BYTES).stream()
        .map(p -> TransactionPart.decode(p.encode()))
        .toList();
  }

  private static PartialTransactions saved(PartialTransactions parts) throws IOException {
    var bytes = new ByteArrayOutputStream();
    parts.write(new DataOutputStream(bytes));
    return PartialTransactions.read(
        new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }

  @Test
  void partsOfSeveralSourcesAreJoined() throws Exception {
    int length = 2 * RaftLimits.PART_BYTES + 7;
    var ones = split(ONE, length);
    var twos = split(TWO, length - 8);
    assertEquals(List.of(3, 2), List.of(ones.size(), twos.size()));
    var parts = PartialTransactions.NONE;
    for (var part : List.of(ones.get(0), twos.get(0), ones.get(1), twos.get(1), ones.get(2))) {
      parts = saved(parts.with(1, part));
    }
    assertArrayEquals(bytes(length), parts.whole(ones.get(2)).orElseThrow());
    assertArrayEquals(bytes(length - 8), parts.whole(twos.get(1)).orElseThrow());
    assertEquals(PartialTransactions.NONE, parts.without(ONE).without(TWO));
  }

  @Test
  void transactionWithAMissingPartIsIncomplete() {
    var ones = split(ONE, 2 * RaftLimits.PART_BYTES + 1);
    var without = PartialTransactions.NONE.with(1, ones.get(0)).with(2, ones.get(2));
    assertTrue(without.whole(ones.get(2)).isEmpty());
    var again =
        PartialTransactions.NONE.with(1, ones.get(0)).with(2, ones.get(0)).with(3, ones.get(1));
    assertTrue(again.with(4, ones.get(2)).whole(ones.get(2)).isPresent());
  }

  @Test
  void abandonedPartsAreDiscarded() {
    var ones = split(ONE, 2 * RaftLimits.PART_BYTES);
    var begun = PartialTransactions.NONE.with(10, ones.get(0));
    assertEquals(begun, begun.at(10 + RaftLimits.PARTS_ENTRIES));
    assertTrue(begun.at(11 + RaftLimits.PARTS_ENTRIES).isEmpty());
    var many = begun;
    var bytes = bytes(2 * RaftLimits.PART_BYTES);
    for (int i = 0; i < RaftLimits.PARTS_BYTES / RaftLimits.PART_BYTES; i++) {
      var parts = TransactionPart.split(new UUID(1, i), 1, bytes, RaftLimits.PART_BYTES);
      many = many.with(11, parts.get(0));
    }
    assertTrue(many.with(12, ones.get(1)).whole(ones.get(1)).isEmpty(), "the oldest is kept");
    assertEquals(RaftLimits.PARTS_BYTES / RaftLimits.PART_BYTES, many.begun().size());
  }

  @Test
  void truncatedPartsAreRefused() {
    var bytes = split(ONE, RaftLimits.PART_BYTES + 1).get(1).encode();
    for (int length = 1; length < bytes.length - 1; length++) {
      var cut = Arrays.copyOf(bytes, length);
      assertThrows(IllegalStateException.class, () -> TransactionPart.decode(cut));
    }
  }
}
