package io.heddle.northbound.division;

import com.google.common.collect.TreeMultiset;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the chassis among the live members that can serve them. On the leader, it updates the
 * {@link Division} when members come and go or hosts need other owners, and deletes the {@link
 * Controller} rows of former members. A leader that cannot commit changes nothing, so all members
 * keep their chassis.
 *
 * <p>Each write requires that the division has not changed since it was read. So if two members
 * consider themselves the leader, one of them is refused.
 */
public final class ChassisDivider implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChassisDivider.class);
  private static final DivisionBasis NOTHING =
      new DivisionBasis(Set.of(), Map.of(), Optional.empty());

  /**
   * How fast members get hosts.
   *
   * @param settling how long a member must be live before it gets any; doubles each time the member
   *     is lost after it
   * @param longest upper limit of that time
   * @param pause time between two choices of owners, unless the members change
   * @param arrival how long a member that owns hosts, but was not seen yet, may take to appear when
   *     all members start
   */
  public record Pace(Duration settling, Duration longest, Duration pause, Duration arrival) {
    public static final Pace DEFAULT =
        new Pace(
            Timings.STEADY, Duration.ofMinutes(5), Duration.ofSeconds(2), Duration.ofSeconds(10));
  }

  private final Store store;
  private final Membership membership;
  private final ServingMembers serving;
  private final Probation probation;
  private final HostRush rush;
  private final Duration pause;
  private final Scheduler scheduler;
  private final Loop thread;
  private final Membership.Subscription subscription;

  /** Used only by the thread. */
  private boolean writing;

  // The inputs and the time of the last choice. Used only by the thread.
  private DivisionBasis chosenFrom = NOTHING;
  private long chosenIn;
  private long chosenAt;

  /**
   * @param progress tells which hosts this member can serve
   */
  public ChassisDivider(
      Store store,
      Membership membership,
      Progress progress,
      MemberMessenger messenger,
      Pace pace,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-division");
    this.store = store;
    this.membership = membership;
    this.serving = new ServingMembers(progress, messenger, scheduler);
    this.rush = new HostRush(progress);
    this.pause = pace.pause();
    this.probation = new Probation(pace, scheduler.nanos());
    this.subscription = membership.subscribe(view -> thread.execute(() -> look(view)));
    thread.repeat(Duration.ZERO, ServingMembers.AGAIN, this::report);
  }

  private void report() {
    serving.update(membership.view(), store.snapshot(), scheduler.nanos());
    rush.update(serving.missing(), store.snapshot().revision(), scheduler.nanos());
    var view = membership.view();
    // A single member has nothing to divide, and at most the rows of former ones to delete.
    if (view.members().size() > 1 || store.snapshot().rows(Controller.class).size() > 1) {
      look(view);
    }
  }

  private void look(Membership.View actual) {
    var snapshot = store.snapshot();
    var view = rush.excusing(actual, membership::mayRun, scheduler.nanos());
    probation.update(serving.serving(view), view.live(), actual.majority(), scheduler.nanos());
    if (writing || !actual.leads() || !actual.majority()) {
      return;
    }
    var edits = new ArrayList<Operation>();
    var current = snapshot.rows(Division.class).values().stream().findFirst();
    var present = current.map(row -> row.as(Division.class)).orElse(Division.getDefaultInstance());
    var next = view.members().size() > 1 ? divide(view, snapshot, present) : present;
    if (!next.equals(present)) {
      LOG.info(
          "New division among the members {} (were {}); hosts of each: {}",
          next.getSharesMap().keySet(),
          present.getSharesMap().keySet(),
          TreeMultiset.create(next.getOwnersMap().values()));
      edits.add(Edit.put(current.map(Row::uuid).orElse(Ownership.ROW), next));
    }
    deleteRemovedControllers(view, snapshot, edits);
    if (!edits.isEmpty()) {
      write(current, edits);
    }
  }

  private Division divide(Membership.View view, Snapshot snapshot, Division present) {
    long now = scheduler.nanos();
    var before = present.getSharesMap().keySet();
    // The first division precedes all hosts. Later ones wait until some member can serve.
    var able = before.isEmpty() ? view : serving.serving(view);
    var members = probation.next(before, able, member -> serving.isReady(member, snapshot), now);
    if (members.isEmpty()) {
      RareBranch.ALL_OWNERS_LOST.reach();
      // All owners are lost, so any member that listens is better than none.
      members = probation.next(before, able, member -> !serving.mayHaveRestarted(member), now);
    }
    var basis = new DivisionBasis(members, serving.reports(), rush.hosts(now));
    boolean due =
        !members.equals(chosenFrom.members())
            || !members.containsAll(before)
            || (now - chosenAt >= pause.toNanos()
                && (chosenIn != snapshot.revision() || !basis.equals(chosenFrom)));
    if (!due || able.live().isEmpty() || members.isEmpty()) {
      return present;
    }
    chosenFrom = basis;
    chosenIn = snapshot.revision();
    chosenAt = now;
    return basis.next(present, snapshot);
  }

  private static void deleteRemovedControllers(
      Membership.View view, Snapshot snapshot, List<Operation> edits) {
    snapshot.rows(Controller.class).values().stream()
        .filter(row -> !view.members().contains(row.name()))
        .map(row -> Edit.delete(Controller.class, row.uuid()))
        .forEach(edits::add);
  }

  private void write(Optional<Row> current, List<Operation> edits) {
    writing = true;
    BackgroundTasks.whenComplete(
        store.commit(based(current, Edit.observation(edits))),
        (outcome, failure) -> thread.execute(() -> written(outcome, failure)));
  }

  private static Transaction based(Optional<Row> current, Transaction transaction) {
    var uuid = current.map(Row::uuid).orElse(Ownership.ROW);
    long version = current.map(Row::version).orElse(0L);
    return transaction.toBuilder()
        .addPreconditions(Edit.unchanged(Division.class, uuid, version))
        .build();
  }

  private void written(Outcome outcome, Throwable failure) {
    writing = false;
    if (failure != null) {
      chosenFrom = NOTHING;
      LOG.warn("Cannot write the division of the chassis yet: {}", failure.toString());
    } else if (outcome instanceof Outcome.Refused refused) {
      LOG.info(
          "The division of the chassis changed meanwhile, so this one is not written: {}", refused);
    } else {
      look(membership.view());
    }
  }

  @Override
  public void close() {
    subscription.close();
    thread.close();
    serving.close();
  }
}
