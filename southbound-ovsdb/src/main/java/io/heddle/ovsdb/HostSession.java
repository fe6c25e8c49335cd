package io.heddle.ovsdb;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostComparison;
import io.heddle.ovsdb.host.HostState;
import io.heddle.ovsdb.host.HostText;
import io.heddle.ovsdb.host.JoinRequest;
import io.heddle.ovsdb.host.JoinRequest.Encapsulation;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.ovsdb.wire.TableChanges;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of one connected host. Keeps a copy of its tables and, whenever they or the store
 * change, admits the host and has its {@link HostControl} apply the differences. Runs on the host's
 * own executor, so that hosts do not wait for each other.
 */
final class HostSession implements OvsdbConnection.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(HostSession.class);

  private final AtomicBoolean checkDue = new AtomicBoolean();
  private final SessionContext context;
  private final OvsdbConnection connection;
  private final Executor executor;
  private final Runnable changed;
  private final Runnable ended;
  private final HostProbe hostProbe;
  private final HostAdmission admission;
  private final HostStatus status;
  private final HostReading reading;
  private final HostControl control;
  private final ParsedSettings settings = new ParsedSettings();
  private final HostComparison comparison;

  /** The chassis under which the session is in {@link SessionContext#byChassis}. */
  private Optional<UUID> registered = Optional.empty();

  private Optional<String> claimed = Optional.empty();

  private boolean open = true;
  private volatile HostIdentity identity = HostIdentity.UNKNOWN;

  /**
   * @param dialled chassis that Heddle connected to; empty for a host that connected to Heddle
   * @param changed called after each comparison, and when the connection has ended
   * @param ended called once, when the connection has ended
   */
  HostSession(
      SessionContext context,
      OvsdbConnection connection,
      Optional<UUID> dialled,
      Runnable changed,
      Runnable ended) {
    this.context = context;
    this.connection = connection;
    this.executor = connection.executor();
    this.changed = changed;
    this.ended = ended;
    this.hostProbe = new HostProbe(context, connection, () -> context.sessions().contains(this));
    var trust = new HostTrust(context, connection, dialled.isPresent());
    this.admission = new HostAdmission(context, this, connection, dialled, trust);
    this.comparison = new HostComparison(HostState.empty(), context.moves());
    this.status = new HostStatus(context, connection, comparison);
    this.reading = new HostReading(context, connection);
    this.control =
        new HostControl(
            context,
            connection,
            reading,
            comparison,
            status,
            trust,
            dialled.isPresent(),
            () -> context.sessions().contains(this),
            this::check);
  }

  void start() {
    context.sessions().add(this);
    status.opened();
    execute(reading::start);
    connection.listen(this);
    hostProbe.beat();
  }

  OvsdbHost shown() {
    return status.shown();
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
  public void read(TableChanges rows) {
    reading.received();
    comparison.clear();
    changed(rows);
  }

  @Override
  public void changed(TableChanges changes) {
    comparison.hostChanged(changes);
    control.hostChanged();
    check();
  }

  /** Handles a change of the store that concerns this host. */
  void storeChanged() {
    execute(control::retryRefused);
    check();
  }

  /** Handles a change of the store that concerns all hosts. */
  void networkChanged() {
    execute(control::expectEdits);
    storeChanged();
  }

  /** Schedules a comparison, which covers all changes until it runs. */
  void check() {
    if (checkDue.compareAndSet(false, true)) {
      execute(
          () -> {
            checkDue.set(false);
            evaluate();
            changed.run();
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
    if (!open || !reading.isCurrent()) {
      return;
    }
    var root = comparison.host().root();
    if (root.isEmpty()) {
      comparison.forget();
      var empty = "its database is empty: Open vSwitch has never run there; start it";
      status.publish(claimed, new HostProblems().add(Impact.OUTAGE, List.of(empty)));
      return;
    }
    var request = settings.of(root.get());
    claim(request.systemId());
    // Before the snapshot, which must contain these changes.
    var changes = registered.map(context.changes()::take);
    changes.ifPresent(taken -> comparison.outdate(taken.outdated()));
    var snapshot = context.store().snapshot();
    var objection = admission.objection(claimed, root.get(), snapshot);
    var waiting = objection.flatMap(HostAdmission.Objection::waiting);
    if (waiting.isPresent()) {
      await(waiting.get());
      return;
    }
    context.waiting().remove(this);
    if (objection.isEmpty()) {
      work(request, snapshot, changes.map(StoreChanges.Taken::revision).orElse(0L));
      return;
    }
    comparison.forget();
    status.show(claimed.orElse(""), objection.get().state(), 0);
    if (open) {
      status.publish(
          claimed,
          new HostProblems()
              .add(Impact.OUTAGE, request.faults())
              .add(Impact.OUTAGE, objection.get().why().stream().toList()));
    }
  }

  private void await(Problem admissionProblem) {
    forgetChassis();
    status.show(claimed.orElseThrow(), OvsdbHost.State.WAITING, 0);
    status.publish(admissionProblem);
    // A commit since the snapshot has not found this session there.
    if (context.waiting().add(this)) {
      check();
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
    var chassis = Observation.chassis(snapshot, name).map(Row::uuid);
    if (chassis.isPresent() && !chassis.equals(registered)) {
      register(chassis.get());
    } else {
      control.work(name, request, snapshot, covered);
    }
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

  void forgetProblems() {
    status.forgetProblems();
  }

  @Override
  public void closed(ConnectionEnd ending) {
    LOG.info("{} {}: {}", connection, HostText.quote(claimed.orElse("")), ending.why());
    open = false;
    reading.closed();
    context.sessions().remove(this);
    context.waiting().remove(this);
    forgetChassis();
    status.closed(claimed, ending);
    claimed.ifPresent(name -> context.assignment().release(name, this));
    ended.run();
    changed.run();
  }
}
