package io.heddle.ovsdb;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.ovsdb.host.ConcernedHosts;
import io.heddle.ovsdb.wire.HostSockets;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.SocketAddresses;
import io.heddle.runtime.Pool;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.tls.TlsFailure;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.PortBinding;
import io.heddle.v1.SharedTunnel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages hosts over OVSDB: writes observations of them to the store and configures them as the
 * store requires. Hosts connect to Heddle, and Heddle connects to every chassis that has a target.
 */
public final class OvsdbSouthbound implements OvsdbHosts, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OvsdbSouthbound.class);

  /** Limit on connections from one address whose hosts have not joined yet. */
  static final int JOINING_PER_ADDRESS = 256;

  /** Changes that concern all hosts are collected for this long before the hosts are compared. */
  private static final Duration GATHERING = Duration.ofMillis(50);

  /**
   * Pause between two such comparisons for each connection, if hosts caused them. Without it, a
   * thousand hosts that join together would occupy the workers with comparing all others again and
   * again.
   */
  private static final Duration PAUSE_PER_HOST = Duration.ofMillis(3);

  private static final Set<Class<?>> OF_HOSTS =
      Set.of(Chassis.class, Encap.class, SharedTunnel.class, PortBinding.class);

  private final Function<Snapshot, Ownership> ownership;
  private final Scheduler scheduler;
  private final Pool workers;
  private final SessionContext context;
  private final HostSockets transport;
  private final Dialer dialer;
  private final HostSweep sweep;
  private final InetSocketAddress address;
  private final Store.Subscription subscription;
  private final AtomicBoolean gathering = new AtomicBoolean();
  private final AtomicBoolean pausing = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile long nextCheckOfAll;
  private Snapshot newest;

  /**
   * Assembles the OVSDB side of a member, which starts to listen and to connect.
   *
   * @throws PortTakenException if Heddle cannot listen on the address; then nothing is started
   */
  public OvsdbSouthbound(
      Boards boards,
      Store store,
      Membership membership,
      OvsdbSettings settings,
      HostSockets.Factory sockets,
      Scheduler scheduler) {
    this(
        store,
        membership.cluster(),
        boards.progress(),
        boards.problems(),
        Ownership.of(membership),
        settings,
        boards.observations(),
        sockets,
        scheduler);
  }

  /**
   * @param progress is told which hosts still lack ports or queues
   * @param ownership which chassis this member observes and configures; for the others it only
   *     keeps a connection
   * @param observations receives the samples of hosts
   */
  OvsdbSouthbound(
      Store store,
      UUID cluster,
      Progress progress,
      Problems problems,
      Function<Snapshot, Ownership> ownership,
      OvsdbSettings settings,
      Observations observations,
      HostSockets.Factory sockets,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.ownership = ownership;
    nextCheckOfAll = scheduler.nanos();
    int threads = Math.max(2, Runtime.getRuntime().availableProcessors());
    workers = scheduler.pool("heddle-ovsdb-work", threads);
    var pending = new PendingHosts(progress, workers.serial(), scheduler);
    context =
        SessionContext.of(
            store,
            cluster,
            progress,
            pending,
            problems,
            ownership,
            settings,
            observations,
            scheduler,
            scheduler.loop("heddle-ovsdb-timer"));
    transport = sockets.open(settings.maxMessageBytes(), workers::serial);
    var connections = new Connections();
    dialer = new Dialer(context, connections);
    sweep = new HostSweep(context, dialer, this::checkAll);
    address = listen(settings, connections);
    synchronized (this) {
      subscription = store.subscribe(this::committed);
      newest = subscription.from();
      context.changes().committed(newest.revision(), Map.of());
      context.pending().unknown(newest.revision(), newest.rows(Chassis.class).keySet());
    }
    progress.hosts().listening(ConnectedHosts.Protocol.OVSDB, context.byChassis().keySet());
    checkAll();
    dialer.reconcile();
    sweep.soon();
  }

  /** The address that hosts connect to, with the actual port if the settings have port 0. */
  public InetSocketAddress address() {
    return address;
  }

  @Override
  public List<OvsdbHost> hosts() {
    return context.sessions().stream()
        .map(HostSession::shown)
        .sorted(Comparator.comparing(OvsdbHost::chassis).thenComparing(OvsdbHost::peer))
        .toList();
  }

  /** Closes all connections. The rows of the hosts remain. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      release(Optional.of(subscription));
    }
  }

  private InetSocketAddress listen(OvsdbSettings settings, Connections connections) {
    try {
      return transport.listen(settings.listen(), settings.tls(), connections);
    } catch (IOException e) {
      release(Optional.empty());
      throw new PortTakenException(
          "cannot listen for OVSDB on "
              + SocketAddresses.text(settings.listen())
              + ": "
              + e.getMessage(),
          e);
    }
  }

  /** Runs on the store's thread, so it only schedules work. */
  private synchronized void committed(Snapshot after, List<Change> changes) {
    context.moves().ended(ConcernedHosts.endedBindings(changes), after);
    var concerned = ConcernedHosts.of(newest, after, changes);
    var before = newest;
    newest = after;
    context.changes().committed(after.revision(), concerned.parts());
    if (!context.waiting().isEmpty()
        && changes.stream().anyMatch(change -> HostTrust.KINDS.contains(change.kind().type()))) {
      context.later(Duration.ZERO, () -> context.waiting().forEach(HostSession::check));
    }
    boolean divided = changes.stream().anyMatch(change -> Ownership.dependsOn(change.kind()));
    if (divided) {
      // The comparisons of hosts that stay with this member remain valid.
      var former = ownership.apply(before);
      var present = ownership.apply(after);
      var gained =
          Maps.filterValues(
              after.rows(Chassis.class),
              row -> present.owns(row.name()) && !former.owns(row.name()));
      context
          .pending()
          .unknown(after.revision(), Sets.union(concerned.parts().keySet(), gained.keySet()));
      context.later(Duration.ZERO, () -> context.sessions().forEach(HostSession::check));
    } else {
      context.pending().committed(after.revision(), concerned.parts().keySet());
    }
    if (concerned.all()
        && changes.stream().allMatch(change -> OF_HOSTS.contains(change.kind().type()))) {
      checkAllAfterPause();
    } else if (concerned.all()) {
      checkAll();
    } else {
      concerned.parts().keySet().stream()
          .flatMap(chassis -> Optional.ofNullable(context.byChassis().get(chassis)).stream())
          .forEach(HostSession::storeChanged);
      // The session of a new chassis knows only its name so far.
      changes.stream()
          .filter(change -> change.kind().type() == Chassis.class && change.before().isEmpty())
          .flatMap(
              change -> context.assignment().holder(change.after().orElseThrow().name()).stream())
          .forEach(HostSession::networkChanged);
    }
    if (divided
        || concerned.all()
        || !concerned.parts().isEmpty()
        || changes.stream().anyMatch(change -> OF_HOSTS.contains(change.kind().type()))) {
      sweep.soon();
    }
  }

  private void checkAll() {
    checkAll(gathering, GATHERING);
  }

  /** For hosts that join or leave, which thousands may do together. */
  private void checkAllAfterPause() {
    var pause = Duration.ofNanos(nextCheckOfAll - scheduler.nanos());
    if (pause.compareTo(GATHERING) > 0) {
      checkAll(pausing, pause);
    } else {
      checkAll();
    }
  }

  private void checkAll(AtomicBoolean scheduled, Duration delay) {
    if (scheduled.compareAndSet(false, true)) {
      context.later(
          delay,
          () -> {
            nextCheckOfAll =
                scheduler.nanos() + PAUSE_PER_HOST.toNanos() * context.sessions().size();
            scheduled.set(false);
            dialer.reconcile();
            context.sessions().forEach(HostSession::networkChanged);
          });
    }
  }

  private void release(Optional<Store.Subscription> listening) {
    context.progress().hosts().closed(ConnectedHosts.Protocol.OVSDB);
    listening.ifPresent(Store.Subscription::close);
    dialer.close();
    context.collector().close();
    context.sessions().forEach(session -> session.close("Heddle is being stopped"));
    transport.close();
    context.timer().close();
    scheduler.await(workers.finish(), Timings.CLOSING);
    context.pending().close();
    context.sessions().forEach(HostSession::forgetProblems);
    sweep.forgetProblems();
  }

  /** Admits the connections of both directions, and gives each a session. */
  private final class Connections implements Dialer.Connector, HostSockets.ConnectionListener {
    @Override
    public boolean admits(InetSocketAddress peer) {
      int open = context.sessions().size() + transport.handshakes();
      if (open >= context.settings().maxConnections()) {
        return refuse(
            peer, "all " + open + " connections are in use; close those that are not from hosts");
      }
      int joining =
          transport.handshakes(peer.getAddress()) + context.joining().count(peer.getAddress());
      return joining < JOINING_PER_ADDRESS
          || refuse(
              peer,
              joining + " connections from this address are still joining; check the hosts there");
    }

    private boolean refuse(InetSocketAddress peer, String why) {
      context
          .drops()
          .add("connection", SocketAddresses.address(peer), "a connection was refused: " + why);
      sweep.soon();
      return false;
    }

    @Override
    public void accepted(OvsdbConnection connection) {
      new HostSession(context, connection, Optional.empty(), sweep::soon, () -> {}).start();
    }

    @Override
    public void failed(InetSocketAddress peer, String why, boolean refusal) {
      LOG.debug("{}: {}", SocketAddresses.text(peer), why);
      if (refusal) {
        refuse(
            peer,
            TlsFailure.advised(
                why, "correct its certificate, manager or authority (ovs-vsctl get-ssl)"));
      } else {
        context
            .drops()
            .addPassing(
                SocketAddresses.address(peer),
                "a connection failed: "
                    + why
                    + "; if this lasts, see the log of its ovsdb-server and this controller's load");
        sweep.soon();
      }
    }

    @Override
    public CompletableFuture<OvsdbConnection> connect(InetSocketAddress host, Duration timeout) {
      return transport.connect(host, context.settings().tls(), timeout);
    }

    @Override
    public HostSession session(OvsdbConnection connection, UUID chassis, Runnable ended) {
      var session = new HostSession(context, connection, Optional.of(chassis), sweep::soon, ended);
      session.start();
      return session;
    }
  }
}
