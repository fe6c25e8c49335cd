package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.store.Store;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.message.PeerSession;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.v1.BgpPeer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Merges the routes of all members into {@link Speaker#received}, so that no member's way to a peer
 * is a single point of failure. Each member does so, and a new leader has the routes at once.
 *
 * <p>The routes of a peer are those of all members whose session with it is current. The others may
 * have missed a withdrawal. If no session is current, the routes of the last ones stay for as long
 * as their members keep them.
 */
final class ClusterRoutes implements AutoCloseable {
  private static final String SOURCE = "bgp sessions";
  private static final Duration TICK = Duration.ofMillis(100);

  /** The time that sessions and other members get to return, after this one was cut off. */
  private static final Duration RETURN = Duration.ofSeconds(20);

  private final Store store;
  private final Store.Subscription commits;
  private final Membership.Subscription views;
  private final Membership membership;
  private final Speaker speaker;
  private final Problems problems;
  private final LongSupplier clock;
  private final Loop thread;
  private final Alarm alarm;
  private final Set<Destination> ownChanges = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean scheduled = new AtomicBoolean();

  // Only for the thread.
  private final RouteExchange exchange;
  private Set<Destination> changed = new HashSet<>();
  private Map<UUID, Row> rows = Map.of();

  /** The enabled peers. */
  private final Map<UUID, PeerProfile> peers = new HashMap<>();

  /** The time since which each live member is awaited, while some peer has no current session. */
  private final Map<String, Long> awaited = new HashMap<>();

  /** The last time at which this member had no peer to connect to. */
  private long idleAt;

  /** Whether that was so at the last merge, which may be long ago. */
  private boolean idle = true;

  /** The last time at which this member ran and knew a leader. */
  private long ledAt;

  /** The end of the last {@link #RETURN}. */
  private long returningUntil;

  /** Whether it has the routes of all peers, or has waited long enough. Lasts while it leads. */
  private boolean started;

  ClusterRoutes(
      Store store,
      Membership membership,
      Speaker speaker,
      Problems problems,
      MemberMessenger messenger) {
    this.store = store;
    this.membership = membership;
    this.speaker = speaker;
    this.problems = problems;
    this.thread = speaker.scheduler().loop("heddle-bgp-members");
    this.alarm = new Alarm(thread, speaker.scheduler()::nanos, TICK, this::tick);
    this.clock = speaker.scheduler()::nanos;
    this.idleAt = clock.getAsLong();
    this.returningUntil = idleAt;

    this.exchange =
        new RouteExchange(
            membership.view().self(),
            messenger,
            thread,
            clock,
            speaker.scheduler().random(),
            these -> changed.addAll(these));
    speaker
        .own()
        .listen(
            new ReceivedRoutes.Listener() {
              @Override
              public void changed(Set<Destination> these) {
                ownChanges.addAll(these);
                wake();
              }

              @Override
              public void completed() {
                wake();
              }
            });
    ownChanges.addAll(speaker.own().destinations());
    this.commits = store.listen((after, changes) -> committed(changes));
    this.views = membership.subscribe(view -> alarm.soon());
    thread.execute(this::tick);
  }

  /** A member that wins an election before its next tick must already know of a new peer. */
  private void committed(List<Change> changes) {
    if (changes.stream().anyMatch(change -> change.kind().type() == BgpPeer.class)) {
      wake();
    }
  }

  @Override
  public void close() {
    commits.close();
    views.close();
    exchange.close();
    thread.close();
    synchronized (this) {
      problems.replace(SOURCE, List.of());
    }
  }

  private void wake() {
    if (scheduled.compareAndSet(false, true)) {
      thread.execute(this::merge);
      alarm.soon();
    }
  }

  private void tick() {
    merge();
    exchange.send();
    if (!idle
        || !peers.isEmpty()
        || exchange.all().size() > 1
        || !speaker.received().isComplete()) {
      alarm.soon();
    }
    var found = new SessionProblems(peers, exchange.all()).list();
    synchronized (this) {
      if (!thread.isClosed()) {
        problems.replace(SOURCE, found);
      }
    }
  }

  private void merge() {
    scheduled.set(false);
    // Read before the routes, which then are at least as new.
    boolean settled = speaker.own().isComplete();
    followOwn();
    exchange.expire();
    var members = exchange.all();
    followRows(members);
    var uncovered = judge(members);
    boolean complete = isComplete(settled, uncovered, members);
    var merged = speaker.received();
    if (!complete) {
      merged.suspend();
    }
    if (!changed.isEmpty()) {
      changed.forEach(destination -> merged.replace(destination, routes(destination, members)));
      changed = new HashSet<>();
      merged.publish();
    }
    if (complete) {
      merged.complete();
    }
  }

  /** Repeats if a session has changed meanwhile, so that the routes fit the states. */
  private void followOwn() {
    do {
      exchange.own().report(speaker.peerSessions());
      for (var each = ownChanges.iterator(); each.hasNext(); ) {
        var destination = each.next();
        each.remove();
        exchange.put(destination, withoutPathIds(speaker.own().of(destination)));
      }
    } while (!exchange.own().sessions().equals(speaker.peerSessions()));
  }

  /** Each session numbers the paths in its own way. */
  private static List<Received> withoutPathIds(List<Received> routes) {
    return routes.stream().allMatch(route -> route.pathId() == 0)
        ? routes
        : routes.stream().map(one -> new Received(one.peer(), 0, one.nlri(), one.path())).toList();
  }

  private void followRows(List<MemberRoutes> members) {
    var now = store.snapshot().rows(BgpPeer.class);
    if (!now.equals(rows)) {
      rows = now;
      peers.clear();
      now.forEach((uuid, row) -> peers.put(uuid, PeerProfile.of(row.as(BgpPeer.class))));
      peers.values().removeIf(peer -> !peer.enabled());
      members.forEach(member -> changed.addAll(member.destinations()));
    }
  }

  /** Decides whose routes count, and returns the peers with which no session is current. */
  private Set<UUID> judge(List<MemberRoutes> members) {
    var uncovered = new HashSet<UUID>();
    for (var peer : peers.keySet()) {
      boolean covered =
          members.stream()
              .anyMatch(member -> member.session(peer).getPhase() == PeerSession.Phase.CURRENT);
      if (!covered) {
        uncovered.add(peer);
      }
      for (var member : members) {
        if (member.judge(peer, covered)) {
          changed.addAll(member.destinations());
        }
      }
    }
    return uncovered;
  }

  /** Whether a route that no member here has is known not to exist. */
  private boolean isComplete(boolean settled, Set<UUID> uncovered, List<MemberRoutes> members) {
    var own = exchange.own();

    var unknown = new HashSet<>(membership.view().live());
    unknown.remove(own.member());
    for (var member : members) {
      if (!member.sessions().isEmpty()) {
        unknown.remove(member.member());
      }
    }
    long now = clock.getAsLong();
    // A member whose routes have not arrived yet may be the only one with a session.
    var needed = uncovered.isEmpty() ? Set.<String>of() : unknown;
    awaited.keySet().retainAll(needed);
    needed.forEach(member -> awaited.putIfAbsent(member, now));
    // The leader may write the routes of a new peer, and be lost before it has shared them.
    started &= membership.view().leads();
    followLeader(now);
    idleAt = idle ? now : idleAt;

    idle = own.sessions().isEmpty();
    if (idle) {
      started |= settled;
    } else if (unknown.isEmpty() || now - idleAt > BgpLimits.SILENCE.toNanos()) {
      started |= uncovered.stream().allMatch(peer -> own.session(peer).getSettled());
    }
    // The members that elect this one may have routes, although it has not heard them for long.
    return started
        && membership.view().leader().isPresent()
        && (uncovered.isEmpty() || now - returningUntil >= 0)
        && awaited.values().stream()
            .allMatch(since -> now - since > BgpLimits.LOST_MEMBER.toNanos());
  }

  /** What took the leader away may also have ended sessions with peers that still work. */
  private void followLeader(long now) {
    if (!idle && now - ledAt > BgpLimits.SILENCE.toNanos()) {
      returningUntil = now + RETURN.toNanos();
    }
    if (idle || membership.view().leader().isPresent()) {
      ledAt = now;
    }
  }

  private List<Received> routes(Destination destination, List<MemberRoutes> members) {
    return members.stream()
        .flatMap(
            member ->
                member.of(destination).stream().filter(route -> !member.isSuperseded(route.peer())))
        .distinct()
        .filter(route -> isAllowed(destination, route))
        .toList();
  }

  /** A member that is lost or behind has not applied the last edit of the peer. */
  private boolean isAllowed(Destination destination, Received route) {
    var peer = peers.get(route.peer());
    return peer != null
        && peer.transport().vrf().equals(destination.vrf())
        && route.nlri().subnet().map(peer.learnFilter()::passes).orElse(true);
  }
}
