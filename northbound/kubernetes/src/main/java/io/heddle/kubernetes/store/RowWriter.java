package io.heddle.kubernetes.store;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.heddle.kubernetes.store.RowDifference.Step;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;

/**
 * Commits the difference between the desired rows and the store. A row that the store refuses
 * becomes a fault of its owner, and delays no other row.
 */
public final class RowWriter {
  /** The most operations in one transaction, so that other clients do not wait long. */
  public static final int OPERATIONS = 5_000;

  private static final int BYTES = 8 << 20;

  /**
   * @param stays whether the stored row must not be deleted either
   */
  private record Obstacle(Kind kind, Optional<Message> row, String why, boolean stays) {}

  private final Store store;
  private final DesiredRows desired;
  private final String member;
  private final int operations;

  /** Rows that were refused. Each is tried again when it changes, or by {@link #retry}. */
  private final Map<UUID, Obstacle> refused = new HashMap<>();

  /** Obsolete rows on which foreign rows depend. */
  private final Map<UUID, Obstacle> kept = new HashMap<>();

  private long compared;

  /**
   * Starts with a comparison of all owned rows.
   *
   * @param member this member's name, for the audit log
   * @param operations the most operations in one transaction
   */
  public RowWriter(Store store, DesiredRows desired, String member, int operations) {
    this.store = store;
    this.desired = desired;
    this.member = member;
    this.operations = operations;
    var snapshot = store.snapshot();
    for (var kind : OwnedRows.KINDS) {
      snapshot.rows(kind).values().stream()
          .filter(OwnedRows::isOwned)
          .forEach(row -> desired.check(row.uuid(), kind));
    }
  }

  /** Notes a change of the store, so that an owned row is restored if another client changed it. */
  public void changed(Change change) {
    if (OwnedRows.KINDS.contains(change.kind())
        && (desired.owner(change.uuid()).isPresent()
            || change.after().filter(OwnedRows::isOwned).isPresent())) {
      desired.check(change.uuid(), change.kind());
    }
  }

  /** Has the next {@link #write} try the rows again that could not be written or deleted. */
  public void retry() {
    refused.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    kept.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    refused.clear();
  }

  /**
   * Writes all differences. If it fails, the next call continues.
   *
   * @throws ExecutionException if the store is unavailable
   */
  public void write() throws InterruptedException, ExecutionException {
    var rows = desired.takeUnchecked();
    boolean done = false;
    try {
      for (var uuid : rows.keySet()) {
        kept.remove(uuid);
        refused.computeIfPresent(uuid, (u, old) -> old.row.equals(desired.row(u)) ? old : null);
      }
      while (!done) {
        done = write(rows, operations);
      }
    } finally {
      if (!done) {
        rows.forEach(desired::check);
      }
    }
  }

  /**
   * Returns false if rows were refused, so that the others must be written without them.
   *
   * @param most the most operations in one transaction
   */
  private boolean write(Map<UUID, Kind> rows, int most)
      throws InterruptedException, ExecutionException {
    compared += rows.size();
    var difference = new RowDifference(desired, store.snapshot(), refused.keySet(), rows);
    difference.kept().forEach(this::keep);
    var steps = difference.steps(most).stream().filter(step -> !stays(step)).toList();
    for (int from = 0; from < steps.size(); ) {
      var rest = steps.subList(from, steps.size());
      var batch = batch(rest, most);
      if (store.commit(transaction(batch)).get() instanceof Outcome.Refused refusal) {
        if (refusal.reason() != Outcome.Reason.GUARD) {
          setAside(batch, refusal);
          return false;
        }
        var culprits = GuardRefusals.culprits(refusal, batch, rest, store.snapshot());
        if (culprits.isEmpty()) {
          return write(rows, (batch.size() + 1) / 2);
        }
        culprits.forEach(
            (step, why) ->
                refused.put(step.uuid(), obstacle(step, why, step.operation().hasDelete())));
        return false;
      }
      from += batch.size();
    }
    return true;
  }

  private boolean stays(Step step) {
    return refused.containsKey(step.uuid()) && refused.get(step.uuid()).stays;
  }

  private Obstacle obstacle(Step step, String why, boolean stays) {
    return new Obstacle(step.kind(), desired.row(step.uuid()), why, stays);
  }

  private static List<Step> batch(List<Step> steps, int most) {
    int count = 0;
    for (long bytes = 0; count < Math.min(most, steps.size()) && bytes < BYTES; count++) {
      bytes += steps.get(count).operation().getSerializedSize();
    }
    return steps.subList(0, count);
  }

  private Transaction transaction(List<Step> steps) {
    var now = Instant.now();
    var time = Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano());
    return Edit.transaction(steps.stream().map(Step::operation).toList()).toBuilder()
        .setOrigin(Origin.newBuilder().setTime(time).setDoor("kubernetes").setMember(member))
        .build();
  }

  private void setAside(List<Step> batch, Outcome.Refused refusal) throws ExecutionException {
    int before = refused.size();
    for (var violation : refusal.violations()) {
      // A violation without an operation is that of a row which refers to a deleted one.
      var culprits =
          violation.operation() >= 0
              ? List.of(batch.get(violation.operation()))
              : batch.stream()
                  .filter(step -> violation.message().contains(step.uuid().toString()))
                  .toList();
      var why = "Heddle refuses " + violation;
      for (var step : culprits) {
        refused.putIfAbsent(step.uuid(), obstacle(step, why, false));
      }
    }
    if (refused.size() == before) {
      throw new ExecutionException(new IllegalStateException(refusal.violations().toString()));
    }
  }

  private void keep(Row row, Row dependent) {
    var why =
        "%s %s is no longer needed, but %s %s depends on it; delete or move that row"
            .formatted(row.kind(), row.name(), dependent.kind(), dependent.name());
    kept.put(row.uuid(), new Obstacle(row.kind(), Optional.empty(), why, true));
  }

  /** Returns the faults of all objects, and of their rows. */
  public List<Fault> faults() {
    var faults = new ArrayList<Fault>();
    for (var part : desired.faulty()) {
      part.faults().forEach(why -> faults.add(new Fault(part.owner(), part.subject(), why)));
    }
    for (var obstacles : List.of(refused, kept)) {
      obstacles.forEach(
          (uuid, obstacle) -> {
            var part = desired.owner(uuid).orElseGet(() -> Part.of("rows"));
            faults.add(new Fault(part.owner(), part.subject(), obstacle.why));
          });
    }
    return faults;
  }

  /** Returns how many rows were compared so far, a measure of work. */
  public long compared() {
    return compared;
  }
}
