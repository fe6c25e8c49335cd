package io.heddle.model.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.state.StoredSnapshots;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.Origin;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Replaces the configuration by that of a backup, in one commit. Its revision is higher than the
 * newest revision of both the store and the backup, so no row has a newer version. In another
 * cluster it makes a {@link RevisionJump}, because clients may remember later revisions of the
 * first one.
 *
 * <p>Facts stay, and so do the rows about the operation of the cluster: its members, their
 * addresses for hosts, the distribution of the chassis, and the format version. The receipts of
 * answered requests stay as well, so a repeated request is not executed again. Receipts in the
 * backup are ignored: they may come from another cluster, where the same request ID meant something
 * else.
 */
public final class Restoration {
  private Restoration() {}

  /**
   * Returns the transaction that restores a backup.
   *
   * @param file a file written by {@link SnapshotFile}
   */
  public static Transaction of(byte[] file) {
    var gathering = new Gathering();
    gathering.add(UnsafeByteOperations.unsafeWrap(file));
    return gathering.transaction();
  }

  /** A backup that arrives in chunks. It is compressed in memory, as it is in the log. */
  public static final class Gathering {
    private final ByteString.Output compressed = ByteString.newOutput();
    private final GZIPOutputStream out;
    private long length;

    public Gathering() {
      try {
        out = new GZIPOutputStream(compressed);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    public void add(ByteString piece) {
      try {
        piece.writeTo(out);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      length += piece.size();
    }

    /** Returns the uncompressed bytes of all chunks. */
    public long length() {
      return length;
    }

    /**
     * Returns the compressed bytes in memory; the compressor may still buffer the newest chunks.
     */
    public int held() {
      return compressed.size();
    }

    /** Returns the transaction that restores the backup. Call it after the last chunk. */
    public Transaction transaction() {
      try {
        out.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return Transaction.newBuilder().setBackup(compressed.toByteString()).build();
    }
  }

  static TransactionResult apply(Snapshot before, Transaction transaction) {
    Snapshot saved;
    try (var in = new Bounded(new GZIPInputStream(transaction.getBackup().newInput()))) {
      saved = SnapshotFile.read(in);
    } catch (IOException | RuntimeException e) {
      return new TransactionResult(before, List.of(), refused(e));
    }
    if (FormatVersion.of(saved) > FormatVersion.of(before)) {
      return new TransactionResult(before, List.of(), refused(newer(saved, before)));
    }
    long revision = revision(before, saved, transaction.getOrigin());
    var after = StoredSnapshots.restore(saved, before, revision);
    var receipt = Receipt.newBuilder().setRevision(revision).build();
    var restored =
        new TransactionResult(
            after, Difference.between(before, after), new Outcome.Committed(receipt));
    return Reinterpretation.ofBackup(before, restored, saved.rules());
  }

  private static long revision(Snapshot before, Snapshot saved, Origin origin) {
    long newest = Math.max(before.revision(), saved.revision());
    return origin.hasTime()
            && FormatVersion.of(before) >= FormatVersion.VERSION
            && !follows(before, saved)
        ? RevisionJump.from(
            newest,
            Instant.ofEpochSecond(origin.getTime().getSeconds(), origin.getTime().getNanos()))
        : newest + 1;
  }

  /**
   * Whether the store is a later state of the backup's, as a row shows that both got in one commit.
   * Backups do not name their cluster.
   */
  private static boolean follows(Snapshot store, Snapshot saved) {
    return store.revision() >= saved.revision()
        && Schema.rows().kinds().stream()
            .filter(kind -> !kind.observed() && kind.options().getMaxRows() != 1)
            .flatMap(kind -> saved.rows(kind).values().stream())
            .anyMatch(
                row ->
                    store
                        .row(row.kind(), row.uuid())
                        .filter(
                            own -> own.created() == row.created() && own.name().equals(row.name()))
                        .isPresent());
  }

  private static IOException newer(Snapshot saved, Snapshot before) {
    return new IOException(
        "it has format version %d, but some members support only versions up to %d"
            .formatted(FormatVersion.of(saved), FormatVersion.of(before)));
  }

  private static Outcome refused(Exception why) {
    var violation = new Violation(-1, "", "backup", "cannot be read: " + why.getMessage());
    return new Outcome.Refused(Outcome.Reason.INVALID, List.of(violation));
  }

  /** Limits the uncompressed size, because a few compressed bytes can expand to very many. */
  private static final class Bounded extends InputStream {
    private final InputStream in;
    private long left = ModelLimits.BACKUP_BYTES;

    Bounded(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      int read = in.read();
      count(read < 0 ? 0 : 1);
      return read;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      int read = in.read(into, from, length);
      count(Math.max(read, 0));
      return read;
    }

    private void count(int bytes) throws IOException {
      left -= bytes;
      if (left < 0) {
        throw new IOException("it exceeds the limit of " + ModelLimits.BACKUP_BYTES + " bytes");
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
