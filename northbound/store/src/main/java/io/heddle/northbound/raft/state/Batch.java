package io.heddle.northbound.raft.state;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The content of one log entry, or of several if it is split into {@link TransactionPart}s: encoded
 * transactions and the store that wrote them. Its bytes: format (one byte), source (16), number
 * (8), count (4), then the length (4) and bytes of each transaction. With state deltas: format,
 * source, number, count, the revision before the batch (8), then for each transaction its length
 * and bytes, and the length and bytes of its delta.
 *
 * @param source identifies the opened store that wrote the batch, so that it recognises its own
 *     batches
 * @param number counts the batches of a source
 * @param revision the revision before the first transaction, to which the deltas apply
 * @param effects the encoded state delta of each transaction, its {@link RecordedOutcome}, or
 *     {@link #NO_EFFECT}; empty for a batch without any
 */
public record Batch(
    UUID source, long number, List<byte[]> transactions, long revision, List<byte[]> effects) {
  static final int FORMAT = 1;

  /**
   * Format of a batch with state deltas; the number between the two is the format of {@link
   * TransactionPart}.
   */
  static final int FORMAT_WITH_EFFECTS = 3;

  static final byte[] NO_EFFECT = {};

  /** Format, source, number and count. */
  private static final int HEAD_BYTES = 1 + 3 * Long.BYTES + Integer.BYTES;

  public Batch(UUID source, long number, List<byte[]> transactions) {
    this(source, number, transactions, 0, List.of());
  }

  /** This batch with the state deltas of its transactions, from the given revision on. */
  Batch withEffects(long from, List<byte[]> what) {
    return new Batch(source, number, transactions, from, what);
  }

  /** Size of all transactions in bytes. */
  public int bytes() {
    return transactions.stream().mapToInt(t -> t.length).sum();
  }

  /** Whether the batch has the state delta of a transaction from this revision. */
  public boolean hasEffect(int place, long before) {
    return revision == before && !effects.isEmpty() && RecordedOutcome.isDelta(effects.get(place));
  }

  /**
   * The log entries that hold this batch, in order: one, unless its only transaction is too large.
   */
  public List<byte[]> entries(int partBytes) {
    return transactions.size() == 1 && transactions.get(0).length > partBytes
        ? TransactionPart.split(source, number, transactions.get(0), partBytes).stream()
            .map(TransactionPart::encode)
            .toList()
        : List.of(encode());
  }

  byte[] encode() {
    boolean hasEffects = !effects.isEmpty();
    var out = ByteBuffer.allocate(length());
    out.put((byte) (hasEffects ? FORMAT_WITH_EFFECTS : FORMAT));
    out.putLong(source.getMostSignificantBits()).putLong(source.getLeastSignificantBits());
    out.putLong(number).putInt(transactions.size());
    if (hasEffects) {
      out.putLong(revision);
    }
    for (int i = 0; i < transactions.size(); i++) {
      write(out, transactions.get(i));
      if (hasEffects) {
        write(out, effects.get(i));
      }
    }
    return out.array();
  }

  /** Encoded size, so that the buffer is allocated only once. */
  private int length() {
    int parts = transactions.size() + effects.size();
    int revisionBytes = effects.isEmpty() ? 0 : Long.BYTES;
    int bytes = bytes() + effects.stream().mapToInt(e -> e.length).sum();
    return HEAD_BYTES + revisionBytes + parts * Integer.BYTES + bytes;
  }

  private static void write(ByteBuffer out, byte[] bytes) {
    out.putInt(bytes.length).put(bytes);
  }

  /**
   * @throws IllegalStateException if the bytes are no batch of a known format
   */
  static Batch decode(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int format = in.readUnsignedByte();
      boolean hasEffects = format == FORMAT_WITH_EFFECTS;
      if (format != FORMAT && !hasEffects) {
        throw new IllegalStateException(
            "the log contains an entry of the unknown format " + format);
      }
      var source = new UUID(in.readLong(), in.readLong());
      long number = in.readLong();
      int count = in.readInt();
      long revision = hasEffects ? in.readLong() : 0;
      var transactions = new ArrayList<byte[]>(Math.max(0, Math.min(count, bytes.length)));
      var effects = new ArrayList<byte[]>();
      for (int i = 0; i < count; i++) {
        transactions.add(read(in));
        if (hasEffects) {
          effects.add(read(in));
        }
      }
      return new Batch(source, number, transactions, revision, effects);
    } catch (IOException e) {
      throw new IllegalStateException("the log contains a truncated entry", e);
    }
  }

  private static byte[] read(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IllegalStateException("the log contains a truncated entry");
    }
    var bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
