package io.heddle.northbound.raft.state;

import io.heddle.model.state.History;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.LastCommits;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state after one log entry, in a file beside the log, so that a start need not apply the
 * entries before it again. It only saves time: Raft's log and snapshot hold all of its data. So an
 * unreadable checkpoint is ignored, and none has to be flushed to disk.
 *
 * <p>The file: index (8 bytes), a {@link SnapshotFile}, {@link LastCommits}, {@link
 * PartialTransactions}, {@link AuditLog} and {@link History} in their own formats, the hash (8),
 * and a CRC-32C (8) over all of these. Older versions of Heddle write no audit log, history or
 * hash.
 *
 * @param index the log entry that was applied last
 * @param commits the last commits that led to the snapshot
 * @param parts the parts of transactions that the log did not hold completely yet
 * @param audit the audit records of the commits
 * @param hash see {@link HistoryHashes}
 */
public record Checkpoint(
    long index,
    Snapshot snapshot,
    LastCommits commits,
    PartialTransactions parts,
    AuditLog audit,
    long hash) {
  public static final String FILE = "checkpoint";

  /** The checkpoint of a log without entries. */
  public static final Checkpoint NOTHING =
      new Checkpoint(
          0, Snapshot.empty(), LastCommits.none(0), PartialTransactions.NONE, AuditLog.EMPTY);

  private static final Logger LOG = LoggerFactory.getLogger(Checkpoint.class);

  /** A checkpoint without a hash. */
  public Checkpoint(
      long index,
      Snapshot snapshot,
      LastCommits commits,
      PartialTransactions parts,
      AuditLog audit) {
    this(index, snapshot, commits, parts, audit, HistoryHashes.NONE);
  }

  /** Writes the checkpoint and returns the file's size in bytes. */
  public long write(Path folder) throws IOException {
    long size = prepare(folder);
    publish(folder);
    return size;
  }

  /** The slow part of {@link #write}. */
  long prepare(Path folder) throws IOException {
    var next = folder.resolve(FILE + ".new");
    var crc = new CRC32C();
    try (var out =
        new DataOutputStream(
            new CheckedOutputStream(new BufferedOutputStream(Files.newOutputStream(next)), crc))) {
      out.writeLong(index);
      writeState(out);
      out.writeLong(crc.getValue());
    }
    return Files.size(next);
  }

  /** Writes all parts but the index. Raft's snapshots have the same. */
  void writeState(DataOutputStream out) throws IOException {
    SnapshotFile.write(snapshot, out);
    commits.write(out);
    parts.write(out);
    audit.write(out);
    History.write(snapshot, out);
    if (hash != HistoryHashes.NONE) {
      out.writeLong(hash);
    }
  }

  static void publish(Path folder) throws IOException {
    Files.move(folder.resolve(FILE + ".new"), folder.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Only the rows, which have a checksum of their own. */
  static Optional<Snapshot> rows(Path folder) {
    try (var in = new BufferedInputStream(Files.newInputStream(folder.resolve(FILE)))) {
      in.skipNBytes(Long.BYTES);
      return Optional.of(SnapshotFile.read(in));
    } catch (IOException | RuntimeException unreadable) {
      return Optional.empty();
    }
  }

  /** The checkpoint in the folder, or {@link #NOTHING}. */
  public static Checkpoint read(Path folder) {
    var file = folder.resolve(FILE);
    var crc = new CRC32C();
    try (var in =
        new DataInputStream(
            new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), crc))) {
      long index = in.readLong();
      var snapshot = SnapshotFile.read(in);
      var commits = LastCommits.read(in);
      var parts = PartialTransactions.read(in);
      var audit =
          in.available() > Long.BYTES
              ? AuditLog.read(in)
              : AuditLog.EMPTY.incomplete(snapshot.revision());
      snapshot = in.available() > Long.BYTES ? snapshot.with(History.read(in)) : snapshot;
      long hash = in.available() > Long.BYTES ? in.readLong() : HistoryHashes.NONE;
      long found = crc.getValue();
      if (in.readLong() != found) {
        throw new IOException("its checksum is wrong");
      }
      return new Checkpoint(index, snapshot, commits, parts, audit, hash);
    } catch (NoSuchFileException none) {
      return NOTHING;
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} cannot be read, so more of the log is applied: {}", file, e.toString());
      return NOTHING;
    }
  }
}
