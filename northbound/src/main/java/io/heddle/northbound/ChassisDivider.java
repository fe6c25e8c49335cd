package io.heddle.northbound;

import io.heddle.model.BackgroundTasks;
import io.heddle.model.Edit;
import io.heddle.model.Membership;
import io.heddle.model.Ownership;
import io.heddle.model.Store;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the chassis among the live members. On the leader, it updates the {@link Division} when
 * members come and go, and deletes the {@link Controller} rows of former members. A leader that
 * cannot commit changes nothing, so all members keep their chassis.
 *
 * <p>Each write requires that the division has not changed since it was read. So if two members
 * consider themselves the leader, one of them is refused.
 */
public final class ChassisDivider implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChassisDivider.class);
  private static final Duration TICK = Duration.ofMillis(250);

  /**
   * How fast members get their shares.
   *
   * @param settling how long a member must be live before its first step; doubles each time the
   *     member is lost
   * @param longest upper limit of that time
   * @param pause time between two steps
   * @param arrival how long a member that has a share, but was not seen yet, may take to appear
   *     when all members start
   */
  public record Pace(Duration settling, Duration longest, Duration pause, Duration arrival) {
    public static final Pace DEFAULT =
        new Pace(
            Duration.ofSeconds(5),
            Duration.ofMinutes(5),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10));
  }

  private final Store store;
  private final Membership membership;
  private final ChassisShares shares;
  private final ScheduledExecutorService thread = BackgroundTasks.thread("heddle-division");
  private final Membership.Subscription subscription;

  /** Used only by the thread. */
  private boolean writing;

  public ChassisDivider(Store store, Membership membership) {
    this(store, membership, Pace.DEFAULT);
  }

  public ChassisDivider(Store store, Membership membership, Pace pace) {
    this.store = store;
    this.membership = membership;
    this.shares = new ChassisShares(pace, System.nanoTime());
    this.subscription = membership.subscribe(view -> inThread(() -> look(view)));
    BackgroundTasks.repeat(
        thread,
        () -> guarded(() -> look(membership.view())),
        0,
        TICK.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private void inThread(Runnable work) {
    try {
      thread.execute(() -> guarded(work));
    } catch (RejectedExecutionException closed) {
      LOG.debug("closed", closed);
    }
  }

  private static void guarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException fault) {
      LOG.error("Cannot divide the chassis among the members", fault);
    }
  }

  private void look(Membership.View view) {
    shares.update(view, System.nanoTime());
    if (writing || !view.leads() || !view.majority()) {
      return;
    }
    var snapshot = store.snapshot();
    var edits = new ArrayList<Operation>();
    var current = snapshot.rows(Division.class).values().stream().findFirst();
    boolean changed = view.members().size() > 1 && divide(view, current, edits);
    deleteRemovedControllers(view, snapshot, edits);
    if (!edits.isEmpty()) {
      write(current, edits, changed);
    }
  }

  private boolean divide(Membership.View view, Optional<Row> current, List<Operation> edits) {
    var before = current.map(r -> r.as(Division.class).getSharesMap()).orElse(Map.of());
    var next = shares.next(before, view, System.nanoTime());
    if (next.equals(before)) {
      return false;
    }
    LOG.info("New division of the chassis among the members: {} (was {})", next, before);
    var uuid = current.map(Row::uuid).orElse(Ownership.ROW);
    edits.add(Edit.put(uuid, Division.newBuilder().putAllShares(next).build()));
    return true;
  }

  private static void deleteRemovedControllers(
      Membership.View view, Snapshot snapshot, List<Operation> edits) {
    snapshot.rows(Controller.class).values().stream()
        .filter(row -> !view.members().contains(row.name()))
        .map(row -> Edit.delete(Controller.class, row.uuid()))
        .forEach(edits::add);
  }

  private void write(Optional<Row> current, List<Operation> edits, boolean step) {
    writing = true;
    BackgroundTasks.whenComplete(
        store.commit(based(current, Edit.observation(edits))),
        (outcome, failure) -> inThread(() -> written(outcome, failure, step)));
  }

  private static Transaction based(Optional<Row> current, Transaction transaction) {
    var uuid = current.map(Row::uuid).orElse(Ownership.ROW);
    long version = current.map(Row::version).orElse(0L);
    return transaction.toBuilder()
        .addPreconditions(Edit.unchanged(Division.class, uuid, version))
        .build();
  }

  private void written(Outcome outcome, Throwable failure, boolean step) {
    writing = false;
    if (failure != null) {
      LOG.warn("Cannot write the division of the chassis yet: {}", failure.toString());
    } else if (outcome instanceof Outcome.Refused refused) {
      LOG.info(
          "The division of the chassis changed meanwhile, so this one is not written: {}", refused);
    } else if (step) {
      shares.stepped(System.nanoTime());
      look(membership.view());
    }
  }

  @Override
  public void close() {
    subscription.close();
    thread.shutdownNow();
  }
}
