package io.heddle.northbound.bgp;

import com.google.protobuf.Message;
import io.heddle.engine.LiveQuery;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnLimits;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Refusals;
import io.heddle.model.store.Store;
import io.heddle.northbound.bgp.RouteQueue.Route;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.RareBranch;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.EvpnRoute;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, writes the routes of all members into the routers that can use them. Transactions
 * follow a {@link WritePace}, and only one is pending, so that other commits never wait long. A
 * route that changes meanwhile is written once.
 */
public final class RouteLearner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouteLearner.class);
  private static final String SOURCE = "learned routes";
  private static final String EVPN_SOURCE = "routes of EVPN";
  private static final String UNUSABLE_SOURCE = "unusable routes";
  private static final String REFUSED_SOURCE = "refused routes";

  /** The time from a change until all routes are searched for unusable ones. */
  private static final Duration REVIEW = Duration.ofSeconds(1);

  /** The time from a deletion until routes that had no room are compared again. */
  private static final Duration REFILL = Duration.ofSeconds(5);

  /** Routes that are compared for one transaction. */
  private static final int LOOKS_AT_ONCE = 50 * BgpLimits.ROUTES_AT_ONCE;

  /** The kinds of row that the learner writes. */
  private static final Set<Class<?>> OWN_KINDS =
      Set.of(LearnedRoute.class, LearnedNextHops.class, EvpnRoute.class);

  private final Store store;
  private final Membership membership;
  private final ReceivedRoutes received;
  private final Announcements announcements;
  private final Problems problems;
  private final Refusals refusals = new Refusals();
  private final int limit;
  private final EvpnRoutes evpn;
  private final ClusterRoutes cluster;
  private final AnnouncedMacs macs;
  private final Scheduler scheduler;
  private final Loop thread;
  private final WritePace pace;
  private final Store.Subscription commits;

  private final LiveQuery<UUID, LearningRouter> learning = LearningRouter.query();
  private final Store.Subscription answers;

  private final Membership.Subscription views;

  // What other threads have noticed.
  private final Set<Destination> changed = ConcurrentHashMap.newKeySet();
  private final Set<UUID> changedRouters = ConcurrentHashMap.newKeySet();
  private final Set<Route> changedRows = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean everything = new AtomicBoolean(true);
  private final AtomicBoolean completed = new AtomicBoolean();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /** The routes of the pending transaction, which need no second comparison. */
  private volatile Map<UUID, Optional<Message>> writing = Map.of();

  // Only for the thread.
  private final Map<UUID, LearningRouter> routers = new HashMap<>();
  private final RouteQueue unchecked;
  private boolean collect;

  /** The rows that this member has created while it lacks the routes of some peers. */
  private final Set<Route> created = new HashSet<>();

  /** Whether routes were left out because of a limit. */
  private boolean full;

  private boolean retrying;
  private boolean reviewing;

  /** For a member that is alone. */
  public RouteLearner(Store store, Membership membership, Speaker speaker, Problems problems) {
    this(store, membership, speaker, problems, MemberMessenger.NONE);
  }

  public RouteLearner(
      Store store,
      Membership membership,
      Speaker speaker,
      Problems problems,
      MemberMessenger messenger) {
    this(store, membership, speaker, problems, messenger, BgpLimits.LEARNED_ROUTES);
  }

  RouteLearner(
      Store store,
      Membership membership,
      Speaker speaker,
      Problems problems,
      MemberMessenger messenger,
      int limit) {
    this.store = store.valid();
    this.membership = membership;
    this.received = speaker.received();
    this.announcements = speaker.announcements();
    this.problems = problems;
    this.limit = limit;
    this.scheduler = speaker.scheduler();
    this.thread = scheduler.loop("heddle-bgp-routes");
    this.pace = new WritePace(scheduler::nanos);
    this.unchecked = new RouteQueue(received);
    this.evpn = new EvpnRoutes(received, Math.min(limit, EvpnLimits.ROUTES));
    received.listen(
        new ReceivedRoutes.Listener() {
          @Override
          public void changed(Set<Destination> these) {
            if (membership.view().leads()) {
              these.stream().filter(RouteQueue::isUnicast).forEach(changed::add);
              evpn.changed(these);
              wake();
            }
          }

          @Override
          public void completed() {
            completed.set(true);
            startOver();
          }
        });
    this.cluster = new ClusterRoutes(this.store, membership, speaker, problems, messenger);
    this.macs = new AnnouncedMacs(this.store, membership, speaker, thread);
    this.answers =
        learning.subscribe(
            store,
            problems,
            thread.delayed(Timings.GATHERING),
            (rows, changes) -> changes.forEach(change -> routerChanged(change.key())));
    this.commits = this.store.listen(this::committed);
    this.views = membership.subscribe(view -> startOver());
    wake();
  }

  @Override
  public void close() {
    cluster.close();
    macs.close();
    commits.close();
    answers.close();
    views.close();
    thread.close();
    Stream.of(EVPN_SOURCE, UNUSABLE_SOURCE, REFUSED_SOURCE, SOURCE)
        .forEach(one -> problems.replace(one, List.of()));
  }

  private void committed(Snapshot after, List<Change> changes) {
    if (changes.stream().anyMatch(change -> !OWN_KINDS.contains(change.kind().type()))) {
      pace.othersWrite();
    }
    if (!membership.view().leads()) {
      return;
    }
    for (var change : changes) {
      evpn.committed(change);
      if (change.kind().type() == LearnedRoute.class
          && !change.after().map(Row::value).equals(writing.get(change.uuid()))) {
        // A restored backup or a former leader may have written it.
        changedRows.add(Route.of(change.after().or(change::before).orElseThrow()));
      }
    }
    if (!changedRows.isEmpty() || evpn.hasNews()) {
      wake();
    }
  }

  private void routerChanged(UUID router) {
    changedRouters.add(router);
    wake();
  }

  private void startOver() {
    everything.set(true);
    wake();
  }

  private void wake() {
    if (scheduled.compareAndSet(false, true)) {
      thread.execute(this::run);
    }
  }

  private void run() {
    try {
      if (membership.view().leads()) {
        step();
      } else {
        forget();
        rest();
      }
    } catch (RuntimeException fault) {
      failed(fault);
    }
  }

  private void failed(Throwable fault) {
    RareBranch.LEARNED_ROUTES_UNWRITTEN.reach();
    LOG.warn("Cannot write learned routes yet: {}", fault.toString());
    everything.set(true);
    thread.after(Timings.RETRY, this::run);
  }

  /** Waits for the next change. */
  private void rest() {
    scheduled.set(false);
    if (!reviewing) {
      reviewing = true;
      thread.after(REVIEW, this::review);
    }
    if (membership.view().leads()
        && (everything.get()
            || evpn.hasNews()
            || !changed.isEmpty()
            || !changedRouters.isEmpty()
            || !changedRows.isEmpty())) {
      wake();
    }
  }

  private void review() {
    reviewing = false;
    problems.replace(
        UNUSABLE_SOURCE,
        routers.isEmpty()
            ? List.of()
            : UnusableRoutes.find(received, announcements, routers.values(), store.snapshot()));
  }

  private void forget() {
    Stream.of(changed, changedRouters, changedRows, created).forEach(Collection::clear);
    unchecked.clear();
    routers.clear();
    evpn.forget();
    clearRefusals();
    problems.replace(EVPN_SOURCE, List.of());
    everything.set(true);
    setFull(false);
  }

  /** Writes one transaction, and schedules the next step unless all is done. */
  private void step() {
    var rows = next(pace.begin());
    var operations = new ArrayList<>(rows.operations());
    operations.addAll(evpn.edits(store.snapshot()));
    problems.replace(EVPN_SOURCE, evpn.problems(store.snapshot()));
    if (!operations.isEmpty()) {
      writing = rows.changedRoutes();
      pace.send();
      BackgroundTasks.whenComplete(
          store.commit(Edit.observation(operations)), this::written, thread);
    } else if (isBusy() || evpn.isBusy() || collect) {
      thread.execute(this::run);
    } else {
      clearRefusals();
      rest();
    }
  }

  private void written(Outcome outcome, Throwable failure) {
    writing = Map.of();
    if (failure != null) {
      failed(failure);
    } else if (outcome instanceof Outcome.Refused refused) {
      // A router may have been deleted at the same time.
      LOG.debug("could not write learned routes yet: {}", refused);
      everything.set(true);
      thread.after(refusals.add(refused), this::run);
      reportRefusals();
    } else {
      clearRefusals();
      collect = true;
      thread.after(pace.pause(), this::run);
    }
  }

  private void clearRefusals() {
    refusals.clear();
    reportRefusals();
  }

  private void reportRefusals() {
    var text = refusals.lasting().map(why -> "cannot be written: " + why + "; remove the cause");
    problems.replace(
        REFUSED_SOURCE, text.map(one -> new Problem("LearnedRoute", "all", one)).stream().toList());
  }

  private boolean isBusy() {
    return !unchecked.isEmpty() || !changed.isEmpty();
  }

  private LearnedRows next(int most) {
    // Taken before the snapshot, which then contains their commits.
    var concerned = drain(changedRouters);
    var written = drain(changedRows);
    var snapshot = store.snapshot();
    if (completed.getAndSet(false)) {
      created.clear();
    }
    if (everything.getAndSet(false)) {
      concerned.addAll(routers.keySet());
      concerned.addAll(snapshot.rows(LogicalRouter.class).keySet());
      routers.clear();
      evpn.forget();
      setFull(false);
      collect = true;
    }
    var offered = evpn.follow(store);
    concerned.forEach(router -> follow(router, snapshot));
    offered.forEach(target -> check(target, snapshot));
    written.forEach(unchecked::add);
    drain(changed).forEach(unchecked::add);
    var rows = new LearnedRows(snapshot);
    var seen = new HashSet<Route>();
    // A transaction writes a row once, so a route that comes again waits for the next one.
    var again = new ArrayList<Route>();
    while (!unchecked.isEmpty() && seen.size() < LOOKS_AT_ONCE && rows.operations().size() < most) {
      var route = unchecked.take(routers.values());
      if (route.isPresent() && seen.add(route.get())) {
        compare(route.get(), rows);
      } else {
        route.ifPresent(again::add);
      }
    }
    again.forEach(unchecked::add);
    if (rows.hasRefused()) {
      setFull(true);
    }
    if (rows.operations().isEmpty() && !isBusy() && collect) {
      collect = false;
      rows.deleteUnused();
    }
    if (full && !retrying && rows.operations().stream().anyMatch(Operation::hasDelete)) {
      retrying = true;
      thread.after(REFILL, this::retry);
    }
    return rows;
  }

  /**
   * After a start, a peer that is yet to send its routes may have the next hops of an older row. So
   * until all peers have sent theirs, the member changes only rows that it has created.
   */
  private void compare(Route route, LearnedRows rows) {
    boolean complete = received.isComplete();
    var hops = nextHops(route);
    // Routes may have been removed meanwhile that still exist.
    complete &= received.isComplete() && evpn.isComplete();
    if (complete
        || created.contains(route)
        || !routers.containsKey(route.router())
        || rows.row(route.router(), route.subnet()).isEmpty()) {
      if (rows.set(route.router(), route.subnet(), hops, limit) && !complete) {
        created.add(route);
      } else {
        created.remove(route);
      }
    }
  }

  private void retry() {
    retrying = false;
    startOver();
  }

  private void check(EvpnRoutes.Target target, Snapshot snapshot) {
    snapshot
        .values(LogicalRouterPort.class, "name", target.routerPort())
        .map(port -> UUID.fromString(port.getLogicalRouter()))
        .filter(routers::containsKey)
        .forEach(router -> unchecked.add(new Route(router, target.network())));
  }

  /** Notes the routes of a router if it learns in another way now. */
  private void follow(UUID uuid, Snapshot snapshot) {
    // The query may be behind. That must not delete the routes of a router that it does not know
    // yet.
    var now =
        Optional.ofNullable(learning.answers().get(uuid))
            .filter(any -> snapshot.row(LogicalRouter.class, uuid).isPresent())
            .or(() -> LearningRouter.of(uuid, snapshot));
    if (now.isPresent() && now.get().equals(routers.get(uuid))) {
      return;
    }
    routers.compute(uuid, (same, old) -> now.orElse(null));
    if (now.isPresent()) {
      unchecked.add(now.get());
      evpn.networks(now.get()).forEach(network -> unchecked.add(new Route(uuid, network)));
    }
    snapshot
        .streamRows(LearnedRoute.class, "logical_router", uuid.toString())
        .forEach(row -> unchecked.add(Route.of(row)));
  }

  private SortedMap<String, String> nextHops(Route route) {
    var router = routers.get(route.router());
    if (router == null) {
      return Collections.emptySortedMap();
    }
    var destination = new Destination(router.vrf(), new Nlri.Unicast(route.subnet()));
    // Own routes can also return without the mark of a route reflector.
    var own =
        announcements.of(destination).stream().map(one -> one.attributes().nextHop()).toList();
    return router.nextHops(
        route.subnet(),
        received.of(destination).stream()
            .filter(one -> !own.contains(one.path().attributes().nextHop()))
            .toList(),
        evpn.offers(router, route.subnet()));
  }

  private void setFull(boolean now) {
    full = now;
    var fault =
        "some routes are not learned: all routers together may have %d, and each %d sets of next hops; set learn_filter of the peers to the routes that routers need, such as the default route"
            .formatted(limit, BgpLimits.NEXT_HOP_SETS);
    problems.replace(SOURCE, full ? List.of(new Problem("LearnedRoute", "all", fault)) : List.of());
  }

  private static <T> Set<T> drain(Set<T> shared) {
    var taken = new HashSet<T>();
    for (var some = shared.iterator(); some.hasNext(); ) {
      taken.add(some.next());
      some.remove();
    }
    return taken;
  }
}
