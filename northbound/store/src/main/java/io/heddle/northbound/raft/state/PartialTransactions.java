package io.heddle.northbound.raft.state;

import io.heddle.northbound.raft.settings.RaftLimits;
import io.vavr.collection.LinkedHashMap;
import io.vavr.collection.Vector;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * The transactions of which the log holds some parts so far, but not all. They belong to the state:
 * they are the same on every member after every entry, and are saved with the rows. Immutable.
 *
 * <p>A member may stop in the middle of a transaction. So a transaction is dropped if no further
 * part came within {@link RaftLimits#PARTS_ENTRIES} entries, and the oldest are dropped if all
 * parts exceed {@link RaftLimits#PARTS_BYTES}.
 *
 * @param begun by source, as a source writes one transaction after the other; the oldest first
 */
public record PartialTransactions(LinkedHashMap<UUID, Begun> begun) {
  public static final PartialTransactions NONE = new PartialTransactions(LinkedHashMap.empty());

  /**
   * @param number of the transaction's batch
   * @param entry the log entry with the newest part
   */
  record Begun(long number, long entry, Vector<byte[]> parts) {
    private long bytes() {
      return parts.map(part -> part.length).sum().longValue();
    }
  }

  boolean isEmpty() {
    return begun.isEmpty();
  }

  /** Without the transactions that are too old at this entry. */
  PartialTransactions at(long entry) {
    return isEmpty()
        ? this
        : new PartialTransactions(
            begun.filterValues(b -> entry - b.entry() <= RaftLimits.PARTS_ENTRIES));
  }

  /** With one more part. A part that does not follow the previous one drops its transaction. */
  PartialTransactions with(long entry, TransactionPart part) {
    var before =
        part.place() == 0
            ? Optional.of(new Begun(part.number(), entry, Vector.empty()))
            : following(part);
    var others = begun.remove(part.source());
    if (before.isEmpty()) {
      return new PartialTransactions(others);
    }
    var now = new Begun(part.number(), entry, before.get().parts().append(part.bytes()));
    long bytes = now.bytes() + others.values().map(Begun::bytes).sum().longValue();
    while (bytes > RaftLimits.PARTS_BYTES && !others.isEmpty()) {
      bytes -= others.head()._2.bytes();
      others = others.tail();
    }
    return new PartialTransactions(others.put(part.source(), now));
  }

  private Optional<Begun> following(TransactionPart part) {
    return begun
        .get(part.source())
        .filter(b -> b.number() == part.number() && b.parts().size() == part.place())
        .toJavaOptional();
  }

  PartialTransactions without(UUID source) {
    return new PartialTransactions(begun.remove(source));
  }

  /** The transaction, if this is its last part and all others are there. */
  Optional<byte[]> whole(TransactionPart last) {
    return begun
        .get(last.source())
        .filter(b -> b.number() == last.number() && b.parts().size() == last.count())
        .map(PartialTransactions::joined)
        .toJavaOptional();
  }

  private static byte[] joined(Begun all) {
    var joined = new byte[(int) all.bytes()];
    int length = 0;
    for (var part : all.parts()) {
      System.arraycopy(part, 0, joined, length, part.length);
      length += part.length;
    }
    return joined;
  }

  void write(DataOutputStream to) throws IOException {
    to.writeInt(begun.size());
    for (var transaction : begun) {
      to.writeLong(transaction._1.getMostSignificantBits());
      to.writeLong(transaction._1.getLeastSignificantBits());
      to.writeLong(transaction._2.number());
      to.writeLong(transaction._2.entry());
      to.writeInt(transaction._2.parts().size());
      for (var part : transaction._2.parts()) {
        to.writeInt(part.length);
        to.write(part);
      }
    }
  }

  /**
   * @throws IOException if the data is not in the format of {@link #write}
   */
  static PartialTransactions read(DataInputStream from) throws IOException {
    LinkedHashMap<UUID, Begun> begun = LinkedHashMap.empty();
    int count = from.readInt();
    for (int i = 0; i < count; i++) {
      var source = new UUID(from.readLong(), from.readLong());
      long number = from.readLong();
      long entry = from.readLong();
      int size = from.readInt();
      Vector<byte[]> parts = Vector.empty();
      for (int j = 0; j < size; j++) {
        int length = from.readInt();
        if (length < 0 || length > RaftLimits.ENTRY_BYTES) {
          throw new IOException("a part has the invalid length of " + length + " bytes");
        }
        parts = parts.append(from.readNBytes(length));
      }
      begun = begun.put(source, new Begun(number, entry, parts));
    }
    return new PartialTransactions(begun);
  }
}
