package io.heddle.ovsdb;

import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostComparison;
import io.heddle.ovsdb.host.HostConfiguration;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.HostRows;
import io.heddle.ovsdb.host.HostState;
import io.heddle.ovsdb.host.HostText;
import io.heddle.ovsdb.host.JoinRequest;
import io.heddle.ovsdb.host.JoinRequest.Encapsulation;
import io.heddle.ovsdb.host.Managers;
import io.heddle.ovsdb.host.MemberTargets;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.host.SampleExport;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.SocketAddresses;
import io.heddle.ovsdb.wire.TableChanges;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of one connected host. Keeps a copy of its tables and, whenever they or the store
 * change, compares what has changed and applies the differences. Runs on the host's own executor,
 * so that hosts do not wait for each other.
 */
final class HostSession implements OvsdbConnection.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(HostSession.class);
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final String source = "ovsdb/" + NUMBERS.incrementAndGet();
  private final Instant since;
  private final AtomicBoolean checkDue = new AtomicBoolean();
  private final AtomicBoolean laterCheckDue = new AtomicBoolean();
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final Executor executor;
  private final Optional<UUID> dialled;
  private final Runnable ended;
  private final FactWriter facts;
  private final Configurator configurator;
  private final ProblemDelay problemDelay;
  private final HostProbe hostProbe;
  private final HostAdmission admission;
  private final ControllerTarget target;
  private final Handover handover;
  private final FirstFlows firstFlows;
  private final ManagerRemovals managerRemovals;
  private final HostComparison comparison = new HostComparison(HostState.empty());

  /** The chassis under which the session is in {@link SessionContext#byChassis}. */
  private Optional<UUID> registered = Optional.empty();

  private Optional<String> claimed = Optional.empty();

  private Optional<FirstTables> firstTables = Optional.empty();

  /** Whether the host has sent its tables. */
  private boolean tablesReceived;

  /** The store's revision when the oldest update arrived that no comparison has covered. */
  private long changedAfter = Long.MAX_VALUE;

  private boolean open = true;
  private volatile HostIdentity identity = HostIdentity.UNKNOWN;
  private volatile OvsdbHost shown;

  /**
   * @param dialled chassis that Heddle connected to; empty for a host that connected to Heddle
   * @param ended called once, when the connection has ended
   */
  HostSession(
      SessionContext context, OvsdbConnection connection, Optional<UUID> dialled, Runnable ended) {
    this.context = context;
    this.since = context.scheduler().clock().instant();
    this.connection = connection;
    this.executor = connection.executor();
    this.dialled = dialled;
    this.ended = ended;
    this.facts = new FactWriter(context, executor, this::check);
    this.configurator = new Configurator(context, connection, executor, this::check);
    this.problemDelay =
        new ProblemDelay(context.settings().timing().settling(), context.scheduler());
    this.hostProbe = new HostProbe(context, connection, () -> context.sessions().contains(this));
    this.admission = new HostAdmission(context, this, connection, dialled);
    this.target = new ControllerTarget(context.settings(), connection.local());
    this.handover = new Handover(context, connection, configurator, facts, this::check);
    this.firstFlows = new FirstFlows(context, () -> context.sessions().contains(this), this::check);
    this.managerRemovals = new ManagerRemovals(context, executor, this::check);
    this.shown = describe("", OvsdbHost.State.JOINING, 0);
  }

  void start() {
    context.sessions().add(this);
    context.joining().add(peer().getAddress());
    execute(() -> firstTables = Optional.of(new FirstTables(context, connection)));
    connection.listen(this);
    hostProbe.beat();
  }

  OvsdbHost shown() {
    return shown;
  }

  InetSocketAddress peer() {
    return connection.peer();
  }

  void close(String why) {
    connection.close(ConnectionEnd.of(why));
  }

  HostIdentity identity() {
    return identity;
  }

  /**
   * Whether the host was heard after the given time. If not, it is probed, and disconnected if it
   * does not answer.
   */
  boolean heardSince(long nanos) {
    boolean heard = connection.heardNanos() - nanos > 0;
    if (!heard) {
      probe();
    }
    return heard;
  }

  /** Disconnects the host if it does not answer soon. */
  void probe() {
    hostProbe.check();
  }

  @Override
  public void changed(TableChanges changes) {
    comparison.hostChanged(changes);
    tablesReceived = true;
    managerRemovals.changed(comparison.host());
    firstTables.ifPresent(FirstTables::end);
    facts.retryRefused();
    configurator.changed(comparison.host());
    changedAfter = Math.min(changedAfter, context.store().snapshot().revision());
    check();
  }

  /** Handles a change of the store that concerns this host. */
  void storeChanged() {
    execute(facts::retryRefused);
    check();
  }

  /** Handles a change of the store that concerns all hosts. */
  void networkChanged() {
    execute(configurator::expectEdits);
    storeChanged();
  }

  /** Schedules a comparison, which covers all changes until it runs. */
  void check() {
    if (checkDue.compareAndSet(false, true)) {
      execute(
          () -> {
            checkDue.set(false);
            evaluate();
          });
    }
  }

  private void execute(Runnable task) {
    executor.execute(() -> guarded(task));
  }

  /** Disconnects this host on an exception, so that other hosts are not affected. */
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("{}: internal error", connection, e);
      connection.close(
          ConnectionEnd.fault("internal error of Heddle: " + e + "; report it with Heddle's log"));
    }
  }

  private void evaluate() {
    if (!open || !tablesReceived) {
      return;
    }
    var root = comparison.host().root();
    if (root.isEmpty()) {
      comparison.forget();
      var empty = "its database is empty: Open vSwitch has never run there; start it";
      publish(new HostProblems().add(Impact.OUTAGE, List.of(empty)));
      return;
    }
    var request = JoinRequest.of(root.get());
    claim(request.systemId());
    // Before the snapshot, which must contain these changes.
    var changes = registered.map(context.changes()::take);
    changes.ifPresent(taken -> comparison.outdate(taken.outdated()));
    var snapshot = context.store().snapshot();
    var objection = admission.objection(claimed, snapshot);
    if (objection.isEmpty()) {
      work(request, snapshot, changes.map(StoreChanges.Taken::revision).orElse(0L));
      return;
    }
    comparison.forget();
    show(describe(claimed.orElse(""), objection.get().state(), 0));
    if (open) {
      publish(
          new HostProblems()
              .add(Impact.OUTAGE, request.faults())
              .add(Impact.OUTAGE, objection.get().why().stream().toList()));
    }
  }

  /** Releases the former chassis name if the host has another one now. */
  private void claim(Optional<String> name) {
    if (!claimed.equals(name)) {
      claimed.ifPresent(old -> context.assignment().release(old, this));
      if (registered.isPresent()) {
        identity = identity.after(claimed);
      }
      forgetChassis();
      claimed = name;
    }
  }

  /**
   * @param covered the newest revision whose changes the comparison knows of
   */
  private void work(JoinRequest request, Snapshot snapshot, long covered) {
    var name = claimed.orElseThrow();
    identity = identity.at(request.encap().map(Encapsulation::ip), context.nanos());
    var ownership = context.ownership().apply(snapshot);
    var members = MemberTargets.of(snapshot, ownership.self(), target.text());
    var chassis = Observation.chassis(snapshot, name).map(Row::uuid);
    if (chassis.isPresent() && !chassis.equals(registered)) {
      register(chassis.get());
    } else if (!ownership.owns(name)) {
      standBy(
          name, members, ownership.owner(name).filter(o -> Handover.isExpected(name, snapshot)));
    } else {
      var problems = new HostProblems();
      if (handover.serves(request, comparison.host(), snapshot, members, problems)) {
        own(request, snapshot, covered, members, ownership.self(), problems);
      } else {
        comparison.forget();
        chassis.ifPresent(uuid -> context.pending().agrees(uuid, covered, snapshot.revision()));
        show(describe(name, OvsdbHost.State.JOINING, 0));
      }
      publish(problems);
    }
  }

  /**
   * Leaves the host to the member that owns the chassis. Only adds that member to the host's
   * managers if it is missing.
   */
  private void standBy(String name, MemberTargets members, Optional<String> owner) {
    comparison.forget();
    if (editsManagers()) {
      owner.ifPresent(o -> configurator.apply(Managers.owner(comparison.host(), members, o)));
    }
    changedAfter = Long.MAX_VALUE;
    show(describe(name, OvsdbHost.State.STANDBY, 0));
    publish(new HostProblems());
  }

  private boolean editsManagers() {
    return dialled.isEmpty() && !managerRemovals.areRecent();
  }

  private void own(
      JoinRequest request,
      Snapshot snapshot,
      long covered,
      MemberTargets members,
      String self,
      HostProblems problems) {
    var name = claimed.orElseThrow();
    var observation = comparison.observe(name, request, snapshot);
    boolean known = facts.write(observation);
    boolean complete = request.encap().isPresent() && request.bridge().isPresent();
    problems
        .add(complete ? Impact.DEGRADED : Impact.OUTAGE, request.faults())
        .add(Impact.FAILURE, observation.faults())
        .add(Impact.FAILURE, facts.refusals());
    problems.add(Impact.OUTAGE, target.faults());
    var chassis = Observation.chassis(snapshot, name);
    int tunnels = shown.tunnels();
    boolean agrees = false;
    if (chassis.isPresent() && known) {
      var edits =
          editsManagers() ? Managers.all(comparison.host(), members, self) : List.<HostEdit>of();
      var configuration = configure(chassis.get(), request, snapshot, members, edits, problems);
      tunnels = configuration.tunnels();
      agrees = configuration.isComplete() && configurator.isApplied();
    }
    if (agrees) {
      context.pending().agrees(chassis.get().uuid(), covered, snapshot.revision());
    } else if (chassis.isPresent()) {
      long since = Math.min(changedAfter, covered) + 1;
      context.pending().differs(chassis.get().uuid(), since);
    }
    changedAfter = Long.MAX_VALUE;
    show(describe(name, OvsdbHost.State.CONNECTED, tunnels));
  }

  /** Makes commits known to the session, and begins the comparison again with a later snapshot. */
  private void register(UUID chassis) {
    forgetChassis();
    registered = Optional.of(chassis);
    context.byChassis().put(chassis, this);
    context.pending().connected(chassis);
    check();
  }

  private void forgetChassis() {
    registered
        .filter(chassis -> context.byChassis().remove(chassis, this))
        .ifPresent(context.changes()::forget);
    registered = Optional.empty();
    comparison.forget();
  }

  private HostConfiguration configure(
      Row chassis,
      JoinRequest request,
      Snapshot snapshot,
      MemberTargets members,
      List<HostEdit> managers,
      HostProblems problems) {
    var configuration =
        comparison.configure(chassis, request, snapshot, members.controllers().values());
    var edits = new ArrayList<>(managers);
    edits.addAll(
        firstFlows.due(configuration.edits(), chassis, configurator.isApplied(), snapshot));
    var samples = context.collector().target(chassis.uuid()).map(target::samples);
    edits.addAll(SampleExport.edits(comparison.host(), request, samples));
    configurator.apply(edits);
    problems
        .add(Impact.FAILURE, configuration.faults())
        .add(Impact.OUTAGE, configurator.failure().stream().toList());
    for (var fault : problemDelay.lasting(configuration.unsettled())) {
      boolean outage = configuration.outages().contains(fault);
      problems.add(outage ? Impact.OUTAGE : Impact.FAILURE, List.of(fault));
    }
    if (!configuration.unsettled().isEmpty()) {
      checkLater(context.settings().timing().settling());
    }
    return configuration;
  }

  /** Schedules at most one later comparison at a time. */
  private void checkLater(Duration wait) {
    if (laterCheckDue.compareAndSet(false, true)) {
      context.later(
          wait,
          () -> {
            laterCheckDue.set(false);
            check();
          });
    }
  }

  private void publish(HostProblems problems) {
    var kind = claimed.isPresent() ? "Chassis" : "connection";
    var subject = claimed.orElseGet(connection::toString);
    context.problems().replace(source, problems.of(kind, subject));
  }

  private void show(OvsdbHost now) {
    if (now.state().known() && !shown.state().known()) {
      context.drops().succeeded(SocketAddresses.address(peer()));
      context.joining().remove(peer().getAddress());
    } else if (!now.state().known() && shown.state().known()) {
      context.joining().add(peer().getAddress());
    }
    shown = now;
  }

  private OvsdbHost describe(String name, OvsdbHost.State state, int tunnels) {
    return new OvsdbHost(
        name,
        state,
        connection.toString(),
        SocketAddresses.text(connection.local()),
        since,
        tunnels,
        comparison.host().root().map(HostRows.OpenVSwitch::version).orElse(""));
  }

  void forgetProblems() {
    context.problems().replace(source, List.of());
  }

  @Override
  public void closed(ConnectionEnd ending) {
    LOG.info("{} {}: {}", connection, HostText.quote(claimed.orElse("")), ending.why());
    open = false;
    firstTables.ifPresent(FirstTables::end);
    if (!shown.state().known()) {
      context.joining().remove(peer().getAddress());
    }
    context.sessions().remove(this);
    forgetChassis();
    // The owner reports a host that all members have lost.
    if (ending.fault() && shown.state() != OvsdbHost.State.STANDBY) {
      context
          .drops()
          .add(
              claimed.isPresent() ? "Chassis" : "connection",
              claimed.orElseGet(() -> SocketAddresses.address(connection.peer())),
              "the connection from "
                  + connection
                  + " was dropped: "
                  + ending.why()
                  + (ending.why().contains("; ") ? "" : "; check the host and the network to it"));
    }
    forgetProblems();
    claimed.ifPresent(name -> context.assignment().release(name, this));
    ended.run();
  }
}
