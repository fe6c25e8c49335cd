package io.heddle.northbound.raft.state;

import com.google.common.collect.MapMaker;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * A hash of all rows with their values. It is a sum over the rows, so a commit costs only what it
 * changes. A row's hash is a sum over its encoded fields, so it depends neither on the order of
 * maps nor on the order in which a release of Protobuf writes fields. The order of a list counts:
 * clients see it, and the first address of a port has a meaning.
 */
final class RowDigest {
  private static final HashFunction FUNCTION = Hashing.farmHashFingerprint64();

  /** Bytes from which the hash of a row's fields is kept. */
  private static final int LARGE_ROW = 16 * 1024;

  /** By the identity of a row's value. A commit needs that of each version several times. */
  private static final Map<Message, Long> KEPT = new MapMaker().weakKeys().makeMap();

  private RowDigest() {}

  static long of(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> snapshot.rows(kind).values().stream())
        .mapToLong(RowDigest::of)
        .sum();
  }

  /** What the changes add to the digest. */
  static long of(List<Change> changes) {
    long sum = 0;
    for (var change : changes) {
      sum += change.after().map(RowDigest::of).orElse(0L);
      sum -= change.before().map(RowDigest::of).orElse(0L);
    }
    return sum;
  }

  private static long of(Row row) {
    var all =
        ByteBuffer.allocate(6 * Long.BYTES)
            .putLong(row.kind().name().hashCode())
            .putLong(row.uuid().getMostSignificantBits())
            .putLong(row.uuid().getLeastSignificantBits())
            .putLong(row.created())
            .putLong(row.version())
            .putLong(fields(row));
    return FUNCTION.hashBytes(all.array()).asLong();
  }

  private static long fields(Row row) {
    return row.value().getSerializedSize() < LARGE_ROW
        ? encodedFields(row)
        : KEPT.computeIfAbsent(row.value(), _ -> encodedFields(row));
  }

  private static long encodedFields(Row row) {
    try {
      var bytes = new byte[row.value().getSerializedSize()];
      var out = CodedOutputStream.newInstance(bytes);
      // For the maps of nested messages.
      out.useDeterministicSerialization();
      row.value().writeTo(out);
      var in = CodedInputStream.newInstance(bytes);
      long sum = 0;
      long place = 0;
      for (int last = 0; !in.isAtEnd(); ) {
        int from = in.getTotalBytesRead();
        int tag = in.readTag();
        in.skipField(tag);
        place = tag == last && (place > 0 || !isMap(row, tag)) ? place + 1 : 0;
        last = tag;
        long hash = FUNCTION.hashBytes(bytes, from, in.getTotalBytesRead() - from).asLong();
        sum += hash * (2 * place + 1);
      }
      return sum;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isMap(Row row, int tag) {
    var field = row.kind().descriptor().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    return field != null && field.isMapField();
  }
}
