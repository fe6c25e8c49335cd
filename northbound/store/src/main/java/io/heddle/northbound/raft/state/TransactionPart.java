package io.heddle.northbound.raft.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * A log entry with one part of a transaction that is too large for one entry. Its bytes: format
 * (one byte), source (16), number (8), place (4), count (4), then those of the transaction.
 *
 * @param source as in {@link Batch}
 * @param number of the {@link Batch} whose only transaction this is a part of
 * @param place position among the parts, from 0 on
 * @param count number of parts
 */
record TransactionPart(UUID source, long number, int place, int count, byte[] bytes) {
  static final int FORMAT = 2;

  /** The parts of a transaction, in order. */
  static List<TransactionPart> split(UUID source, long number, byte[] transaction, int partBytes) {
    int count = (transaction.length + partBytes - 1) / partBytes;
    var parts = new ArrayList<TransactionPart>();
    for (int place = 0; place < count; place++) {
      int from = place * partBytes;
      int to = Math.min(from + partBytes, transaction.length);
      parts.add(
          new TransactionPart(
              source, number, place, count, Arrays.copyOfRange(transaction, from, to)));
    }
    return parts;
  }

  /** Whether the bytes of a log entry are those of a part. */
  static boolean is(byte[] entry) {
    return entry.length > 0 && entry[0] == FORMAT;
  }

  boolean isLast() {
    return place == count - 1;
  }

  byte[] encode() {
    var encoded = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(encoded)) {
      out.writeByte(FORMAT);
      out.writeLong(source.getMostSignificantBits());
      out.writeLong(source.getLeastSignificantBits());
      out.writeLong(number);
      out.writeInt(place);
      out.writeInt(count);
      out.write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return encoded.toByteArray();
  }

  /**
   * @throws IllegalStateException if the bytes are no part
   */
  static TransactionPart decode(byte[] entry) {
    try (var in = new DataInputStream(new ByteArrayInputStream(entry))) {
      int format = in.readUnsignedByte();
      if (format != FORMAT) {
        throw new IllegalStateException("the log contains a part of the unknown format " + format);
      }
      var source = new UUID(in.readLong(), in.readLong());
      return new TransactionPart(
          source, in.readLong(), in.readInt(), in.readInt(), in.readAllBytes());
    } catch (IOException e) {
      throw new IllegalStateException("the log contains a truncated part", e);
    }
  }
}
