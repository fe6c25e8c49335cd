package io.heddle.model.state;

import com.google.protobuf.CodedInputStream;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.NumberPool;
import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.relation.UuidSets;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.v1.AllocationCursor;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.SnapshotRecord;
import io.heddle.v1.StoredReceipt;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/**
 * Serialises snapshots: magic, format version, revision, number of records, the records, and a
 * CRC-32C (RFC 3720) of everything before it. Truncated or damaged files are rejected.
 */
public final class SnapshotFile {
  /** Format version; raised when older builds cannot read new files. */
  public static final int FORMAT = 1;

  /** The first four bytes. */
  public static final int MAGIC = 0x48_45_44_4c; // "HEDL"

  private SnapshotFile() {}

  public static void write(Snapshot snapshot, OutputStream to) throws IOException {
    var writer = new Writer(snapshot, to);
    while (writer.hasNext()) {
      writer.writeNext();
    }
  }

  /** Writes a snapshot record by record, so that its caller can wait for a slow receiver. */
  public static final class Writer {
    private final CRC32C crc = new CRC32C();
    private final OutputStream to;
    private final DataOutputStream out;
    private final Queue<Iterator<SnapshotRecord>> records = new ArrayDeque<>();
    private boolean ended;

    /** Writes the header. */
    public Writer(Snapshot snapshot, OutputStream to) throws IOException {
      this.to = to;
      this.out = new DataOutputStream(new CheckedOutputStream(to, crc));
      var kinds = snapshot.allRows().values();
      var requests = snapshot.receipts.requests();
      kinds.forEach(
          rows -> records.add(rows.values().stream().map(SnapshotFile::record).iterator()));
      records.add(requests.iterator().map(request -> receipt(request, snapshot)));
      records.add(snapshot.pools.entrySet().stream().map(SnapshotFile::cursor).iterator());
      out.writeInt(MAGIC);
      out.writeInt(FORMAT);
      out.writeLong(snapshot.revision());
      out.writeLong(
          kinds.stream().mapToLong(Map::size).sum() + requests.size() + snapshot.pools.size());
    }

    public boolean hasNext() {
      return !ended;
    }

    /** Writes the next record, or the checksum after the last one. */
    public void writeNext() throws IOException {
      while (!records.isEmpty() && !records.element().hasNext()) {
        records.remove();
      }
      if (!records.isEmpty()) {
        records.element().next().writeDelimitedTo(out);
      } else {
        ended = true;
        new DataOutputStream(to).writeLong(crc.getValue());
        to.flush();
      }
    }
  }

  private static SnapshotRecord receipt(String request, Snapshot snapshot) {
    var receipt = snapshot.receipts.of(request).orElseThrow();
    return SnapshotRecord.newBuilder()
        .setReceipt(StoredReceipt.newBuilder().setRequestId(request).setReceipt(receipt))
        .build();
  }

  private static SnapshotRecord cursor(Map.Entry<String, NumberPool> pool) {
    return SnapshotRecord.newBuilder()
        .setCursor(
            AllocationCursor.newBuilder().setPool(pool.getKey()).setLast(pool.getValue().last()))
        .build();
  }

  private static SnapshotRecord record(Row row) {
    return SnapshotRecord.newBuilder().setRow(StoredRows.of(row)).build();
  }

  /**
   * Reads a snapshot.
   *
   * @throws IOException if the snapshot is incomplete, damaged or in an unknown format
   */
  public static Snapshot read(InputStream from) throws IOException {
    var crc = new CRC32C();
    var in = new DataInputStream(new CheckedInputStream(from, crc));
    if (in.readInt() != MAGIC) {
      throw new IOException("not a snapshot of Heddle");
    }
    int format = in.readInt();
    if (format != FORMAT) {
      throw new IOException(
          "the snapshot has format " + format + ", but this Heddle reads only format " + FORMAT);
    }
    var loading = new Loading();
    long revision = in.readLong();
    long records = in.readLong();
    for (long i = 0; i < records; i++) {
      int first = in.read();
      if (first < 0) {
        throw new IOException("the snapshot ends after " + i + " of " + records + " records");
      }
      // parseDelimitedFrom would allocate a buffer of 4 KB for each record.
      int length = CodedInputStream.readRawVarint32(first, in);
      if (length < 0) {
        throw new IOException("the snapshot contains a record of invalid length");
      }
      loading.add(SnapshotRecord.parseFrom(in.readNBytes(length)));
    }
    long expected = crc.getValue();
    if (new DataInputStream(from).readLong() != expected) {
      throw new IOException("the snapshot has a wrong checksum");
    }
    return loading.snapshot(revision);
  }

  /** Builds a snapshot as if a file had these records. */
  static Snapshot assemble(
      long revision, Collection<Row> rows, Map<String, Integer> cursors, Receipts receipts) {
    var loading = new Loading();
    loading.rows.addAll(rows);
    loading.cursors.putAll(cursors);
    loading.receipts = receipts;
    return loading.snapshot(revision);
  }

  /**
   * Builds a snapshot from its records. The file does not contain indexes or the numbers and
   * addresses in use, because they can be derived from the rows.
   */
  private static final class Loading {
    private final List<Row> rows = new ArrayList<>();
    private final Map<String, Integer> cursors = new LinkedHashMap<>();
    private Receipts receipts = Receipts.NONE;

    void add(SnapshotRecord record) throws IOException {
      switch (record.getRecordCase()) {
        case ROW -> rows.add(StoredRows.read(record.getRow()));
        case RECEIPT ->
            receipts =
                receipts.with(record.getReceipt().getRequestId(), record.getReceipt().getReceipt());
        case CURSOR -> cursors.put(record.getCursor().getPool(), record.getCursor().getLast());
        case RECORD_NOT_SET -> throw new IOException("the snapshot contains an unknown record");
      }
    }

    Snapshot snapshot(long revision) {
      // The indexes take half of the time, so they are built in parallel. Both threads only read
      // the rows.
      var indexes =
          CompletableFuture.supplyAsync(
              this::indexes, Thread.ofPlatform().name("heddle-indexes").daemon()::start);
      var byKind = byKind();
      int formatVersion =
          rows.stream()
              .filter(row -> row.kind().type() == ClusterVersion.class)
              .findFirst()
              .map(row -> row.as(ClusterVersion.class).getVersion())
              .orElse(ReplayRules.FIRST_VERSION);
      var invalid = InvalidRows.of(rows, FormatVersion.rules(formatVersion));
      var pools = pools();
      var valid =
          new Snapshot(
                  revision, byKind, indexes.join(), pools, UsedAddresses.EMPTY, receipts, invalid)
              .valid();
      var addresses = UsedAddresses.of(valid);
      return new Snapshot(revision, byKind, indexes.join(), pools, addresses, receipts, invalid);
    }

    private PersistentMap<Kind, PersistentMap<UUID, Row>> byKind() {
      var byKind = new HashMap<Kind, PersistentMap.Builder<UUID, Row>>();
      for (var row : rows) {
        byKind
            .computeIfAbsent(
                row.kind(), k -> ExtensionsKt.<UUID, Row>persistentHashMapOf().builder())
            .put(row.uuid(), row);
      }
      var all = ExtensionsKt.<Kind, PersistentMap<UUID, Row>>persistentHashMapOf().builder();
      byKind.forEach((kind, ofKind) -> all.put(kind, ofKind.build()));
      return all.build();
    }

    private PersistentMap<IndexKey, Set<UUID>> indexes() {
      var indexes = new HashMap<IndexKey, Set<UUID>>();
      for (var row : rows) {
        var kind = row.kind();
        for (var index : kind.indexes()) {
          for (var key : kind.indexKeys(index, row.value())) {
            var before = indexes.putIfAbsent(key, Set.of(row.uuid()));
            if (before != null) {
              indexes.put(key, UuidSets.with(before, row.uuid()));
            }
          }
        }
      }
      var all = ExtensionsKt.<IndexKey, Set<UUID>>persistentHashMapOf().builder();
      indexes.forEach((key, found) -> all.put(key, UuidSets.built(found)));
      return all.build();
    }

    private PersistentMap<String, NumberPool> pools() {
      var pools = new HashMap<String, NumberPool.Draft>();
      cursors.forEach((name, last) -> pool(pools, name).continueAfter(last));
      for (var row : rows) {
        for (var column : row.kind().allocated()) {
          int number = (Integer) column.value(row.value());
          if (number != 0) {
            var name =
                NumberAllocation.pool(row.kind(), column.allocated().orElseThrow(), row.value());
            pool(pools, name).take(number);
          }
        }
      }
      var all = ExtensionsKt.<String, NumberPool>persistentHashMapOf().builder();
      pools.forEach((name, pool) -> all.put(name, pool.seal()));
      return all.build();
    }

    private static NumberPool.Draft pool(Map<String, NumberPool.Draft> pools, String name) {
      return pools.computeIfAbsent(name, n -> NumberPool.EMPTY.edit());
    }
  }
}
