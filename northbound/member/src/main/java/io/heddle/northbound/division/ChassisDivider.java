package io.heddle.northbound.division;

import io.heddle.model.cluster.GatewayDiscounts;
import io.heddle.model.cluster.LargeGateways;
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
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides the chassis among the live members that can serve them. On the leader, it updates the
 * {@link Division} when members come and go, and deletes the {@link Controller} rows of former
 * members. A leader that cannot commit changes nothing, so all members keep their chassis.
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
  private final ServingMembers serving;
  private final ChassisShares shares;
  private final PausedMembers paused = new PausedMembers();
  private final Scheduler scheduler;
  private final Loop thread;
  private final Membership.Subscription subscription;

  /** Used only by the thread. */
  private boolean writing;

  /** Why members do not get their next step. Used only by the thread. */
  private Map<String, String> obstacles = Map.of();

  // The large gateways, and the revision in which they were searched. Used only by the thread.
  private LargeGateways gateways = new LargeGateways(Snapshot.empty());
  private long searched;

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
    this.shares = new ChassisShares(pace, scheduler.nanos());
    this.subscription = membership.subscribe(view -> thread.execute(() -> look(view)));
    thread.repeat(Duration.ZERO, TICK, () -> look(membership.view()));
  }

  private void look(Membership.View view) {
    var snapshot = store.snapshot();
    serving.update(view, snapshot, scheduler.nanos());
    paused.update(view, membership::mayBePaused, snapshot, scheduler.nanos());
    shares.update(serving.serving(paused.asLive(view), snapshot), scheduler.nanos());
    if (writing || !view.leads() || !view.majority()) {
      return;
    }
    var edits = new ArrayList<Operation>();
    var current = snapshot.rows(Division.class).values().stream().findFirst();
    boolean changed = view.members().size() > 1 && divide(view, snapshot, current, edits);
    deleteRemovedControllers(view, snapshot, edits);
    if (!edits.isEmpty()) {
      write(current, edits, changed);
    }
  }

  private boolean divide(
      Membership.View view, Snapshot snapshot, Optional<Row> current, List<Operation> edits) {
    var row = current.map(r -> r.as(Division.class)).orElse(Division.getDefaultInstance());
    var before = row.getSharesMap();
    // The first division precedes all hosts. Later ones wait until some member can serve.
    var able = before.isEmpty() ? view : serving.serving(paused.asLive(view), snapshot);
    if (able.live().isEmpty()) {
      return false;
    }
    var next = withoutEarlyGains(row, shares.next(before, able, scheduler.nanos()), snapshot);
    var division = withGateways(withShares(row, next), snapshot);
    if (division.equals(row)) {
      division = withDiscounts(row, view, snapshot);
    }
    if (division.equals(row)) {
      return false;
    }
    LOG.info(
        "New division of the chassis among the members: {} (was {}); large gateways: {}; discounts: {}",
        next,
        before,
        division.getGatewaysMap(),
        division.getDiscountsMap());
    var uuid = current.map(Row::uuid).orElse(Ownership.ROW);
    edits.add(Edit.put(uuid, division));
    return true;
  }

  /** A member gets a large gateway from another one only after its last step. */
  private Division withGateways(Division division, Snapshot snapshot) {
    if (searched != snapshot.revision()) {
      searched = snapshot.revision();
      gateways = new LargeGateways(snapshot);
    }
    return gateways.spread(
        division,
        (member, chassis) ->
            division.getSharesOrThrow(member) == ChassisShares.WHOLE
                && serving.canServe(member, chassis, snapshot));
  }

  /**
   * Discounts change only while all members have their whole shares, so the loss of a member moves
   * no host between the others.
   */
  private Division withDiscounts(Division row, Membership.View view, Snapshot snapshot) {
    if (!view.members().stream()
        .allMatch(member -> row.getSharesOrDefault(member, 0) == ChassisShares.WHOLE)) {
      return row;
    }
    var next = GatewayDiscounts.applied(row, snapshot);
    return next.equals(row)
            || view.members().stream()
                .anyMatch(member -> serving.obstacle(member, row, next, snapshot).isPresent())
        ? row
        : next;
  }

  private static Division withShares(Division row, Map<String, Integer> shares) {
    return row.toBuilder().clearShares().putAllShares(shares).build();
  }

  /** Takes back the gains of members that cannot serve all the hosts that they would get. */
  private Map<String, Integer> withoutEarlyGains(
      Division row, Map<String, Integer> wanted, Snapshot snapshot) {
    var before = row.getSharesMap();
    var kept = new TreeMap<>(before);
    kept.keySet().retainAll(wanted.keySet());
    if (before.isEmpty() || kept.equals(wanted)) {
      return wanted;
    }
    if (kept.isEmpty()) {
      // All owners are lost, so any member that listens is better than none.
      var listening = new TreeMap<>(wanted);
      listening.keySet().removeIf(serving::mayHaveRestarted);
      return listening.isEmpty() ? before : listening;
    }
    var next = new TreeMap<>(kept);
    var found = new TreeMap<String, String>();
    // One gain after the other, because each moves hosts only to the member that gains.
    for (var member : wanted.keySet()) {
      var gained = new TreeMap<>(next);
      gained.put(member, wanted.get(member));
      if (!gained.equals(next)) {
        serving
            .obstacle(member, withShares(row, next), withShares(row, gained), snapshot)
            .ifPresentOrElse(why -> found.put(member, why), () -> next.putAll(gained));
      }
    }
    if (!found.equals(obstacles)) {
      found.forEach(
          (member, why) -> LOG.info("Member {} gets no more chassis yet: {}", member, why));
      obstacles = found;
    }
    return next;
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
        (outcome, failure) -> thread.execute(() -> written(outcome, failure, step)));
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
      shares.stepped(scheduler.nanos());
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
