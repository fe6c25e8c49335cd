package io.heddle.northbound.bgp;

import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.bgp.Destination;
import io.heddle.model.cluster.Membership;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.bgp.message.PeerSession;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.BgpSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The BGP speaker of a member. It has a session with each {@code BgpPeer}, announces all routes
 * that the rows ask for, and collects the peers' routes. It passes no route from one peer to
 * another. It has no thread until there is a peer.
 */
public final class Speaker implements BgpState, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Speaker.class);
  private static final String SOURCE = "bgp";

  /** The longest wait of other threads for the speaker's. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final Store store;
  private final Membership membership;
  private final Announcements announcements;
  private final Problems problems;
  private final Supplier<PeerSockets> sockets;
  private final Scheduler scheduler;
  private final ReceivedRoutes own = new ReceivedRoutes();
  private final ReceivedRoutes received = new ReceivedRoutes();
  private final Store.Subscription commits;
  private final Membership.Subscription views;

  /**
   * Peers drop the routes that a restarted member does not repeat, so it waits for this revision.
   */
  private volatile long needed = Long.MAX_VALUE;

  /** The last revision that the speaker has passed to its peers, or queued for its thread. */
  private volatile long compiled;

  private volatile List<PeerSession> peerSessions = List.of();
  private volatile Consumer<Set<Destination>> announced = changed -> {};

  // Guarded by this.
  private Optional<PeerSockets> connector = Optional.empty();
  private boolean started;
  private boolean closed;

  // Only for the connector's thread.
  private final Map<UUID, Peer> peers = new HashMap<>();
  private boolean configuring;

  /** Peers with an edit that waits for this member's turn. */
  private final Set<UUID> postponed = new HashSet<>();

  /**
   * @param sockets called when there is a first peer
   */
  public Speaker(
      Store store,
      Membership membership,
      Announcements announcements,
      Problems problems,
      Supplier<PeerSockets> sockets,
      Scheduler scheduler) {
    this.sockets = sockets;
    this.scheduler = scheduler;
    this.store = store.valid();
    this.membership = membership;
    this.announcements = announcements;
    this.problems = problems;
    announcements.listen(this::compiled);
    this.compiled = Math.max(0, announcements.revision());
    this.commits = this.store.listen(this::committed);
    this.views = membership.subscribe(view -> run(() -> peers.values().forEach(Peer::reconsider)));
    catchUp();
  }

  /** The routes of all members, which {@link ClusterRoutes} merges. */
  public ReceivedRoutes received() {
    return received;
  }

  public Announcements announcements() {
    return announcements;
  }

  @Override
  public BgpPaths paths(boolean ofPeers, Optional<Prefix> network, int limit) {
    var listing = new PathListing(store.snapshot(), network, limit);
    return ofPeers ? listing.of(received) : listing.of(announcements);
  }

  @Override
  public List<BgpSession> sessions() {
    var answer = new CompletableFuture<List<BgpSession>>();
    // Read first, so that the task below runs after the changes of this revision.
    long revision = compiled;
    Runnable reading =
        () ->
            answer.complete(
                peers.values().stream()
                    .map(peer -> peer.status(revision))
                    .sorted(Comparator.comparing(BgpSession::getPeer))
                    .toList());
    return run(reading) && scheduler.await(answer, PATIENCE) ? answer.getNow(List.of()) : List.of();
  }

  /** Ends the sessions as a restart does, so that peers keep the routes. */
  @Override
  public void close() {
    Optional<PeerSockets> running;
    synchronized (this) {
      running = connector.filter(open -> !closed);
      closed = true;
    }
    announcements.listen(changed -> {});
    commits.close();
    views.close();
    running.ifPresent(this::end);
    problems.replace(SOURCE, List.of());
  }

  private void end(PeerSockets open) {
    scheduler.await(
        CompletableFuture.runAsync(() -> peers.values().forEach(Peer::close), open.thread()),
        PATIENCE);
    open.close();
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Passes on the calls of {@link Announcements#listen}, which has one listener. */
  void onAnnounced(Consumer<Set<Destination>> listener) {
    announced = listener;
  }

  /** The routes of this member's sessions. */
  ReceivedRoutes own() {
    return own;
  }

  /**
   * The states of these sessions. A session is current after its routes are published, and down
   * before they go.
   */
  List<PeerSession> peerSessions() {
    return peerSessions;
  }

  private void catchUp() {
    BackgroundTasks.whenComplete(
        store.fresh(),
        (snapshot, failure) -> {
          if (failure == null) {
            needed = snapshot.revision();
            start();
          } else if (!isClosed()) {
            LOG.debug("the speaker waits for the cluster", failure);
            scheduler.after(Timings.RETRY, this::catchUp);
          }
        });
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private void start() {
    synchronized (this) {
      if (started || announcements.revision() < needed) {
        return;
      }
      started = true;
    }
    follow();
  }

  private void compiled(Set<Destination> changed) {
    start();
    if (!changed.isEmpty()) {
      run(() -> peers.values().forEach(peer -> peer.announce(changed)));
      announced.accept(changed);
    }
    compiled = announcements.revision();
  }

  private void committed(Snapshot after, List<Change> changes) {
    if (changes.stream().anyMatch(change -> change.kind().type() == BgpPeer.class)) {
      // The first peer loads a native library, which must not delay the store.
      scheduler.after(Duration.ZERO, this::follow);
    }
  }

  private void follow() {
    boolean wanted = !store.snapshot().rows(BgpPeer.class).isEmpty();
    synchronized (this) {
      if (!started || closed) {
        return;
      }
      if (wanted && connector.isEmpty()) {
        connector = Optional.of(sockets.get());
        // No event reports that a peer has fallen silent.
        connector.get().thread().every(Duration.ofSeconds(1), this::changed);
      }
    }
    if (!run(this::configure)) {
      own.complete();
    }
  }

  /** Runs a task on the speaker's thread; false if there is none. */
  private synchronized boolean run(Runnable task) {
    if (closed || connector.isEmpty()) {
      return false;
    }
    connector.get().thread().execute(task);
    return true;
  }

  private void configure() {
    var rows = store.snapshot().rows(BgpPeer.class);
    configuring = true;
    for (var uuid : List.copyOf(peers.keySet())) {
      if (!rows.containsKey(uuid)) {
        peers.remove(uuid).remove();
      }
    }
    rows.forEach(
        (uuid, row) -> {
          var settings = PeerProfile.of(row.as(BgpPeer.class));
          if (peers.containsKey(uuid)) {
            edit(uuid, settings);
          } else {
            peers.put(uuid, new Peer(uuid, settings, context()));
          }
        });
    configuring = false;
    changed();
  }

  /** Members begin new sessions one after the other, so that the peer always has the routes. */
  private void edit(UUID uuid, PeerProfile settings) {
    var view = membership.view();
    var wait = BgpLimits.MEMBER_TURN.multipliedBy(view.members().headSet(view.self()).size());
    if (wait.isZero() || !peers.get(uuid).isInterruptedBy(settings)) {
      peers.get(uuid).configure(settings);
    } else if (postponed.add(uuid)) {
      context().sockets().thread().after(wait, () -> takeTurn(uuid));
    }
  }

  private void takeTurn(UUID uuid) {
    postponed.remove(uuid);
    store
        .snapshot()
        .get(BgpPeer.class, uuid)
        .filter(row -> peers.containsKey(uuid))
        .ifPresent(row -> peers.get(uuid).configure(PeerProfile.of(row)));
    changed();
  }

  private synchronized Peer.Context context() {
    return new Peer.Context(
        membership.view().self(),
        connector.orElseThrow(),
        scheduler,
        announcements,
        own,
        () -> !membership.view().majority(),
        this::changed);
  }

  private void changed() {
    if (configuring || isClosed()) {
      return;
    }
    own.publish();
    peerSessions = peers.values().stream().map(Peer::shared).toList();
    if (peers.values().stream().allMatch(Peer::isSettled)) {
      own.complete();
    }
    var found = new ArrayList<Problem>();
    var member = "member " + membership.view().self() + " ";
    peers.forEach(
        (uuid, peer) ->
            peer.faults()
                .forEach(
                    fault ->
                        found.add(
                            new Problem(
                                "BgpPeer",
                                peer.name(),
                                member + fault,
                                Impact.FAILURE,
                                Optional.of(uuid)))));
    problems.replace(SOURCE, found);
  }
}
