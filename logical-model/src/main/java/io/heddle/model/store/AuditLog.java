package io.heddle.model.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.state.Change;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.AuditRecord;
import io.heddle.v1.AuthorityChange;
import io.heddle.v1.Capture;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.Identity;
import io.heddle.v1.KindChanges;
import io.heddle.v1.Transaction;
import io.vavr.collection.Queue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Origin and size of the newest commits that clients requested. Immutable, and identical on all
 * members, because it is derived from the replicated log. It is stored on disk next to the
 * snapshot. Observations by Heddle and heartbeats of hosts are left out: they are frequent, their
 * rows name the host, and they would displace the requests of clients.
 */
public final class AuditLog {
  /** Maximum number of records. */
  public static final int RECORDS = 50_000;

  /** Maximum size of all records in bytes. */
  public static final long BYTES = 8 << 20;

  public static final AuditLog EMPTY = new AuditLog(0, 0, Queue.empty());

  /** A record in its serialised form; it is parsed only when the log is read, which is rare. */
  private record Kept(long revision, byte[] record) {}

  private final long forgotten;
  private final long bytes;
  private final Queue<Kept> kept;

  private AuditLog(long forgotten, long bytes, Queue<Kept> kept) {
    this.forgotten = forgotten;
    this.bytes = bytes;
    this.kept = kept;
  }

  /** Adds a record if a client requested the transaction and it changed more than heartbeats. */
  public AuditLog with(Transaction transaction, TransactionResult applied) {
    boolean nothing = applied.changes().stream().allMatch(AuditLog::isHeartbeat);
    var access = transaction.hasOrigin() && transaction.getObservation() ? access(applied) : "";
    if ((transaction.getObservation() && access.isEmpty()) || nothing) {
      return this;
    }
    long revision = applied.snapshot().revision();
    var record = AuditRecord.newBuilder().setRevision(revision).setAccess(access);
    if (transaction.hasOrigin()) {
      record.setOrigin(transaction.getOrigin());
    }
    changes(applied.changes()).forEach(record::addChanges);
    return with(new Kept(revision, record.build().toByteArray()));
  }

  /**
   * Only Heddle writes identities and captures, so their transactions are observations also if a
   * client has asked for them.
   */
  private static String access(TransactionResult applied) {
    if (applied.changes().stream()
        .anyMatch(change -> change.kind().type() == AuthorityChange.class)) {
      return "began to replace the authority";
    }
    for (var change : applied.changes()) {
      if (change.after().map(row -> row.value()).orElse(null) instanceof Capture capture) {
        return "captured " + capture.getDescription();
      }
    }
    return applied.changes().stream()
        .filter(change -> change.kind().type() == Identity.class)
        .flatMap(change -> change.after().stream())
        .map(row -> access(row.as(Identity.class)))
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private static String access(Identity row) {
    if (row.hasTokenUses()) {
      return "the invitation %s may admit %d hosts".formatted(row.getName(), row.getTokenUses());
    }
    boolean invited = !row.getToken().isEmpty();
    var role = invited ? row.getTokenRole() : row.getRole();
    var verb = row.getRevoked() ? "revoked" : "admitted";
    return "%s the %s %s%s"
        .formatted(
            invited ? "invited" : verb,
            row.getType(),
            row.getName(),
            role.isEmpty() ? "" : " as " + role);
  }

  /** Neutron's agents update these rows each time Neutron checks whether they are alive. */
  private static boolean isHeartbeat(Change change) {
    return change.kind().type() == ChassisPrivate.class
        && change.before().isPresent()
        && change.after().isPresent();
  }

  private static Stream<KindChanges> changes(List<Change> changes) {
    var kinds = new TreeMap<String, KindChanges.Builder>();
    for (var change : changes) {
      var kind = kinds.computeIfAbsent(change.kind().name(), n -> KindChanges.newBuilder());
      if (change.before().isEmpty()) {
        kind.setAdded(kind.getAdded() + 1);
      } else if (change.after().isEmpty()) {
        kind.setRemoved(kind.getRemoved() + 1);
      } else {
        kind.setChanged(kind.getChanged() + 1);
      }
    }
    return kinds.entrySet().stream().map(kind -> kind.getValue().setKind(kind.getKey()).build());
  }

  private AuditLog with(Kept more) {
    var all = kept.enqueue(more);
    long size = bytes + more.record.length;
    long last = forgotten;
    while (size > BYTES || all.size() > RECORDS) {
      var oldest = all.dequeue();
      size -= oldest._1.record.length;
      last = Math.max(last, oldest._1.revision);
      all = oldest._2;
    }
    return new AuditLog(last, size, all);
  }

  /**
   * Returns the log of a member that took over the state of a later revision from a member without
   * audit records. The commits in between are unknown here.
   */
  public AuditLog incomplete(long until) {
    return new AuditLog(Math.max(forgotten, until), bytes, kept);
  }

  /**
   * Returns the newest revision whose commit may be missing, although some earlier ones may be
   * present; 0 if none is missing.
   */
  public long forgotten() {
    return forgotten;
  }

  /**
   * Returns the records between two revisions, the newest first. Records are parsed lazily.
   *
   * @param after exclusive lower bound
   * @param before exclusive upper bound
   */
  public Stream<AuditRecord> newestFirst(long after, long before) {
    return kept.reverse()
        .toJavaStream()
        .dropWhile(k -> k.revision >= before)
        .takeWhile(k -> k.revision > after)
        .map(k -> parse(k.record));
  }

  private static AuditRecord parse(byte[] record) {
    try {
      return AuditRecord.parseFrom(record);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the audit log contains an invalid record", e);
    }
  }

  /**
   * Writes the newest forgotten revision and the number of records, then each record, prefixed by
   * its length.
   */
  public void write(DataOutputStream to) throws IOException {
    to.writeLong(forgotten);
    to.writeInt(kept.size());
    for (var each : kept) {
      to.writeInt(each.record.length);
      to.write(each.record);
    }
  }

  /**
   * Reads a log that {@link #write} wrote.
   *
   * @throws IOException if the format is invalid
   */
  public static AuditLog read(DataInputStream from) throws IOException {
    var log = new AuditLog(from.readLong(), 0, Queue.empty());
    int count = from.readInt();
    for (int i = 0; i < count; i++) {
      int length = from.readInt();
      if (length < 0 || length > BYTES) {
        throw new IOException("the audit log contains a record with the invalid length " + length);
      }
      var record = from.readNBytes(length);
      log = log.with(new Kept(AuditRecord.parseFrom(record).getRevision(), record));
    }
    return log;
  }
}
