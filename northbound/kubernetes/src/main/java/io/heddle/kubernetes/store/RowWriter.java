package io.heddle.kubernetes.store;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.RowDifference.Step;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Commits the difference between the desired rows and the store. A row that the store refuses
 * becomes a fault of its owner, and delays no other row.
 */
public final class RowWriter {
  /** The most operations in one transaction, so that other clients do not wait long. */
  public static final int OPERATIONS = 5_000;

  /**
   * The member that writes.
   *
   * @param member its name, for the audit log
   * @param clock for the audit log
   * @param thread calls all methods of the writer, which continues there after each commit
   */
  public record Author(String member, Clock clock, Executor thread) {}

  /** The store is unavailable, or has refused a transaction without naming a row. */
  public static final class UnwrittenException extends RuntimeException {
    UnwrittenException(Throwable cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Selects the new ports that must not be written while other rows are refused. */
  public interface Hold {
    /** Returns why the port of this object must wait; empty if it need not. */
    Optional<String> reason(ObjectId object, LogicalSwitchPort port);
  }

  private static final int BYTES = 8 << 20;

  /**
   * @param stays whether the stored row must not be deleted either
   */
  private record Obstacle(Kind kind, Optional<Message> row, String why, boolean stays) {}

  private final Store store;
  private final DesiredRows desired;
  private final Author author;
  private final int operations;

  /** Rows that were refused. Each is tried again when it changes, or by {@link #retry}. */
  private final Map<UUID, Obstacle> refused = new HashMap<>();

  /**
   * Ports that a guard keeps from becoming isolated. Their other changes must not wait for that.
   */
  private final Map<UUID, Obstacle> unisolated = new HashMap<>();

  /** Obsolete rows on which foreign rows depend. */
  private final Map<UUID, Obstacle> kept = new HashMap<>();

  /** New ports that wait for refused rows. Each {@link #write} looks at them again. */
  private final Map<UUID, Obstacle> held = new HashMap<>();

  private final Function<List<Fault>, Hold> holds;
  private long compared;

  /**
   * Starts with a comparison of all owned rows.
   *
   * @param operations the most operations in one transaction
   * @param holds takes the {@link #refusals}
   */
  public RowWriter(
      Store store,
      DesiredRows desired,
      Author author,
      int operations,
      Function<List<Fault>, Hold> holds) {
    this.holds = holds;
    this.store = store;
    this.desired = desired;
    this.author = author;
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
    if (desired.owner(change.uuid()).isPresent()
        || change.after().filter(OwnedRows::isOwned).isPresent()) {
      desired.check(change);
    }
  }

  /** Has the next {@link #write} try the rows again that could not be written or deleted. */
  public void retry() {
    refused.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    kept.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    unisolated.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    refused.clear();
    unisolated.clear();
  }

  /**
   * Writes all differences. No other method may be called until the future completes. After an
   * {@link UnwrittenException}, the next call continues.
   */
  public CompletableFuture<Void> write() {
    held.forEach((uuid, obstacle) -> desired.check(uuid, obstacle.kind));
    var rows = desired.takeUnchecked();
    for (var uuid : rows.keySet()) {
      kept.remove(uuid);
      for (var obstacles : List.of(refused, unisolated)) {
        obstacles.computeIfPresent(uuid, (u, old) -> old.row.equals(desired.row(u)) ? old : null);
      }
    }
    return write(rows, operations)
        .whenComplete(
            (nothing, failure) -> {
              if (failure != null) {
                rows.forEach(desired::check);
              }
            });
  }

  /**
   * @param most the most operations in one transaction
   */
  private CompletableFuture<Void> write(Map<UUID, Kind> rows, int most) {
    compared += rows.size();
    var difference =
        new RowDifference(desired, store.snapshot(), refused.keySet(), unisolated.keySet(), rows);
    difference.kept().forEach(this::keep);
    var steps = new ArrayDeque<>(difference.steps(most));
    steps.removeIf(this::stays);
    held.clear();
    if (!refused.isEmpty() && !steps.isEmpty()) {
      var hold = holds.apply(refusals());
      steps.forEach(step -> holdBack(step, hold));
      steps.removeIf(step -> held.containsKey(step.uuid()));
    }
    return commit(rows, steps, most);
  }

  private void holdBack(Step step, Hold hold) {
    if (step.kind().type() == LogicalSwitchPort.class
        && store.snapshot().row(step.kind(), step.uuid()).isEmpty()
        && desired.row(step.uuid()).orElse(null) instanceof LogicalSwitchPort port) {
      desired
          .owner(step.uuid())
          .flatMap(DesiredRows.Owner::subject)
          .flatMap(subject -> hold.reason(subject.id(), port))
          .ifPresent(why -> held.put(step.uuid(), obstacle(step, why, false)));
    }
  }

  /** Commits one batch after the other. After a refusal, it compares the rows again. */
  private CompletableFuture<Void> commit(Map<UUID, Kind> rows, Deque<Step> steps, int most) {
    if (steps.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    var batch = batch(steps, most);
    return store
        .commit(transaction(batch))
        .handleAsync(RowWriter::known, author.thread())
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.Refused refusal) {
                return write(
                    rows, blame(refusal, batch, steps) ? operations : (batch.size() + 1) / 2);
              }
              batch.forEach(written -> steps.remove());
              return commit(rows, steps, most);
            });
  }

  private static Outcome known(Outcome outcome, Throwable failure) {
    if (failure != null) {
      throw new UnwrittenException(
          failure instanceof CompletionException ? failure.getCause() : failure);
    }
    return outcome;
  }

  /** Sets the refused rows aside. Returns false if only a smaller batch can show them. */
  private boolean blame(Outcome.Refused refusal, List<Step> batch, Deque<Step> steps) {
    if (refusal.reason() != Outcome.Reason.GUARD) {
      setAside(batch, refusal);
      return true;
    }
    var culprits = GuardRefusals.culprits(refusal, batch, steps, store.snapshot());
    culprits.forEach(
        (step, why) -> {
          boolean isolates =
              !unisolated.containsKey(step.uuid())
                  && !RowDifference.newIsolation(step.uuid(), desired, store.snapshot()).isEmpty();
          (isolates ? unisolated : refused)
              .put(step.uuid(), obstacle(step, why, step.operation().hasDelete()));
        });
    return !culprits.isEmpty();
  }

  private boolean stays(Step step) {
    return refused.containsKey(step.uuid()) && refused.get(step.uuid()).stays;
  }

  private Obstacle obstacle(Step step, String why, boolean stays) {
    return new Obstacle(step.kind(), desired.row(step.uuid()), why, stays);
  }

  private static List<Step> batch(Deque<Step> steps, int most) {
    var batch = new ArrayList<Step>();
    long bytes = 0;
    for (var each = steps.iterator(); each.hasNext() && batch.size() < most && bytes < BYTES; ) {
      var step = each.next();
      batch.add(step);
      bytes += step.operation().getSerializedSize();
    }
    return batch;
  }

  private Transaction transaction(List<Step> steps) {
    var now = author.clock().instant();
    var time = Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano());
    return Edit.transaction(steps.stream().map(Step::operation).toList()).toBuilder()
        .setOrigin(
            Origin.newBuilder().setTime(time).setDoor("kubernetes").setMember(author.member()))
        .build();
  }

  private void setAside(List<Step> batch, Outcome.Refused refusal) {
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
      throw new UnwrittenException(new IllegalStateException(refusal.violations().toString()));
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
    var faults = new ArrayList<>(desired.faults().toList());
    faults.addAll(refusals());
    unisolated.forEach((uuid, obstacle) -> faults.add(fault(uuid, obstacle.why)));
    held.forEach((uuid, obstacle) -> faults.add(fault(uuid, obstacle.why)));
    kept.forEach((uuid, obstacle) -> faults.add(fault(uuid, obstacle.why)));
    return faults;
  }

  /** Returns the faults of the rows that the store has refused. */
  public List<Fault> refusals() {
    return refused.entrySet().stream().map(one -> fault(one.getKey(), one.getValue().why)).toList();
  }

  /** Whether a stored port lacks a change, because the store has refused it. */
  public boolean refusesPorts() {
    return !unisolated.isEmpty()
        || refused.keySet().stream()
            .anyMatch(uuid -> store.snapshot().get(LogicalSwitchPort.class, uuid).isPresent());
  }

  /** Returns a fault of a row's owner. It has no subject if no object needs the row. */
  public Fault fault(UUID row, String why) {
    return desired
        .owner(row)
        .map(owner -> owner.fault(why))
        .orElseGet(() -> new Fault("rows", Optional.empty(), why));
  }

  /** Returns how many rows were compared so far, a measure of work. */
  public long compared() {
    return compared;
  }
}
