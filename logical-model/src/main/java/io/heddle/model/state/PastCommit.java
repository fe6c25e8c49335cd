package io.heddle.model.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.relation.UuidBytes;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.v1.HistoryChange;
import io.heddle.v1.HistoryChanges;
import io.heddle.v1.HistoryRecord;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A commit in the {@link History}. It refers to the rows of its snapshots until it is first written
 * to disk, so that committing encodes nothing. From then on it has only their encoding, which needs
 * less memory and is not parsed at a start.
 */
public final class PastCommit {
  /**
   * Upper bounds for the encoded size of a commit without changes, and of a change without rows.
   */
  private static final int COMMIT_BYTES = 256;

  private static final int CHANGE_BYTES = 80;

  private sealed interface Content {}

  private record Parsed(List<Change> changes) implements Content {}

  private record Encoded(ByteString changes) implements Content {}

  private final long revision;
  private final Optional<Origin> origin;
  private final long undoes;
  private final long size;
  private volatile Content content;

  private PastCommit(
      long revision, Optional<Origin> origin, long undoes, long size, Content content) {
    this.revision = revision;
    this.origin = origin;
    this.undoes = undoes;
    this.size = size;
    this.content = content;
  }

  /**
   * @param changes the commit's changes of the {@link Configuration}
   */
  public static PastCommit of(long revision, Transaction transaction, List<Change> changes) {
    var origin =
        transaction.hasOrigin() ? Optional.of(transaction.getOrigin()) : Optional.<Origin>empty();
    return new PastCommit(
        revision, origin, transaction.getRollback(), size(changes), new Parsed(changes));
  }

  static PastCommit of(HistoryRecord record) {
    return new PastCommit(
        record.getRevision(),
        record.hasOrigin() ? Optional.of(record.getOrigin()) : Optional.empty(),
        record.getUndoes(),
        record.getSize(),
        new Encoded(record.getChanges()));
  }

  public long revision() {
    return revision;
  }

  /** Empty if Heddle itself made the commit. */
  public Optional<Origin> origin() {
    return origin;
  }

  /** Returns the revision that this commit rolled back, or 0. */
  public long undoes() {
    return undoes;
  }

  /** Returns its share of {@link History#BYTES}, which is the same on all members. */
  long size() {
    return size;
  }

  static long size(List<Change> changes) {
    long size = COMMIT_BYTES;
    for (var change : changes) {
      size += CHANGE_BYTES + change.bytes();
    }
    return size;
  }

  /** Returns the changed rows. Each call may parse them anew. */
  public List<Change> changes() {
    var now = content;
    if (now instanceof Parsed parsed) {
      return Collections.unmodifiableList(parsed.changes());
    }
    try {
      var changes = new ArrayList<Change>();
      for (var change : HistoryChanges.parseFrom(((Encoded) now).changes()).getChangesList()) {
        changes.add(read(change));
      }
      return Collections.unmodifiableList(changes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the history of revision " + revision + " is invalid", e);
    }
  }

  HistoryRecord record() {
    if (content instanceof Parsed parsed) {
      var changes = HistoryChanges.newBuilder();
      parsed.changes().forEach(change -> changes.addChanges(encode(change)));
      content = new Encoded(changes.build().toByteString());
    }
    var record = HistoryRecord.newBuilder().setRevision(revision).setUndoes(undoes).setSize(size);
    origin.ifPresent(record::setOrigin);
    return record.setChanges(((Encoded) content).changes()).build();
  }

  private static HistoryChange encode(Change change) {
    var encoded =
        HistoryChange.newBuilder()
            .setKind(change.kind().name())
            .setUuid(UuidBytes.of(change.uuid()));
    change.before().map(PastCommit::encode).ifPresent(encoded::setBefore);
    change.after().map(PastCommit::encode).ifPresent(encoded::setAfter);
    return encoded.build();
  }

  private static HistoryChange.Side encode(Row row) {
    return HistoryChange.Side.newBuilder()
        .setValue(row.value().toByteString())
        .setCreated(row.created())
        .setVersion(row.version())
        .build();
  }

  private static Change read(HistoryChange change) throws InvalidProtocolBufferException {
    var kind = Schema.rows().kind(change.getKind()).orElseThrow();
    var uuid = UuidBytes.uuid(change.getUuid());
    return new Change(
        kind,
        uuid,
        change.hasBefore() ? Optional.of(read(kind, uuid, change.getBefore())) : Optional.empty(),
        change.hasAfter() ? Optional.of(read(kind, uuid, change.getAfter())) : Optional.empty());
  }

  private static Row read(Kind kind, UUID uuid, HistoryChange.Side side)
      throws InvalidProtocolBufferException {
    var value = kind.prototype().getParserForType().parseFrom(side.getValue());
    return new Row(uuid, value, side.getCreated(), side.getVersion());
  }
}
