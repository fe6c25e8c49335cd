package io.heddle.model.apply;

import com.google.protobuf.Timestamp;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Violation;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Precondition;
import io.heddle.v1.RowRef;
import io.heddle.v1.RowVersion;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;

/**
 * The rows of commits that wait for a confirmation. The state machine reads no clock, so the leader
 * commits the rollback when the time is up.
 */
public final class Confirmations {
  private static final Kind KIND = Schema.rows().kind(UnconfirmedCommit.class);

  private Confirmations() {}

  /** Returns the time at which a commit is rolled back; empty if it waits for no confirmation. */
  public static Optional<Instant> deadline(Snapshot snapshot, long revision) {
    return snapshot
        .get(UnconfirmedCommit.class, uuid(revision))
        .map(row -> Instant.ofEpochMilli(row.getDeadline()));
  }

  /** Returns a precondition that fails once the commit is confirmed or rolled back. */
  public static Precondition stillWaits(Snapshot snapshot, long revision) {
    var row = snapshot.row(KIND, uuid(revision)).orElseThrow();
    var ref = RowRef.newBuilder().setKind(KIND.name()).setUuid(row.uuid().toString());
    return Precondition.newBuilder()
        .setRow(RowVersion.newBuilder().setRow(ref).setVersion(row.version()))
        .build();
  }

  public static Timestamp timestamp(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  /** Returns the reason why no further commit can wait, if there is one. */
  static Optional<Violation> exceeded(Draft draft) {
    return draft.rows(KIND).size() < ModelLimits.UNCONFIRMED_COMMITS
        ? Optional.empty()
        : Optional.of(
            new Violation(
                -1,
                "",
                "confirm_within_seconds",
                ModelLimits.UNCONFIRMED_COMMITS
                    + " commits already wait for a confirmation, which is the limit"));
  }

  /** Makes the commit of a settled draft wait, and returns its deadline. */
  static Timestamp begin(Draft draft, long revision, Transaction transaction) {
    var received = transaction.getOrigin().getTime();
    var deadline =
        Instant.ofEpochSecond(received.getSeconds(), received.getNanos())
            .plusSeconds(Integer.toUnsignedLong(transaction.getConfirmWithinSeconds()))
            .truncatedTo(ChronoUnit.MILLIS);
    var row =
        UnconfirmedCommit.newBuilder().setRevision(revision).setDeadline(deadline.toEpochMilli());
    draft.replay(KIND, uuid(revision), row.build());
    return timestamp(deadline);
  }

  /** Ends the wait of a commit. Returns false if it does not wait. */
  static boolean end(Draft draft, long revision) {
    boolean waits = draft.row(KIND, uuid(revision)).isPresent();
    if (waits) {
      draft.delete(0, KIND, uuid(revision));
    }
    return waits;
  }

  /** Explains why a commit cannot be confirmed. */
  static Violation tooLate(Snapshot snapshot, long revision) {
    var why =
        snapshot.history.since(revision).stream()
            .filter(commit -> commit.undoes() == revision)
            .findFirst()
            .map(commit -> " was rolled back by revision " + commit.revision())
            .orElse(" does not wait for a confirmation");
    return new Violation(-1, "", "", "revision " + Long.toUnsignedString(revision) + why);
  }

  private static UUID uuid(long revision) {
    return UUID.nameUUIDFromBytes(("unconfirmed " + revision).getBytes(StandardCharsets.UTF_8));
  }
}
