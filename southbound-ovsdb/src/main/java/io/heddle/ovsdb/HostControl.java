package io.heddle.ovsdb;

import io.heddle.model.gateway.SilentPeers;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.GatewayWatch;
import io.heddle.ovsdb.host.HostComparison;
import io.heddle.ovsdb.host.HostConfiguration;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.JoinRequest;
import io.heddle.ovsdb.host.Managers;
import io.heddle.ovsdb.host.MemberTargets;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.host.SampleExport;
import io.heddle.ovsdb.wire.OvsdbConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The work for an admitted host. Its owner writes its facts to the store and configures it; other
 * members stand by. Runs on the host's executor.
 */
final class HostControl {
  private final AtomicBoolean laterCheckDue = new AtomicBoolean();
  private final SessionContext context;
  private final HostReading reading;
  private final HostComparison comparison;
  private final HostStatus status;
  private final HostTrust trust;
  private final boolean dialled;
  private final Runnable check;
  private final FactWriter facts;
  private final Configurator configurator;
  private final ProblemDelay problemDelay;
  private final ProblemDelay silenceDelay;
  private final ControllerTarget target;
  private final Handover handover;
  private final FirstFlows firstFlows;
  private final ManagerRemovals managerRemovals;

  /** The store's revision when the oldest update arrived that no comparison has covered. */
  private long changedAfter = Long.MAX_VALUE;

  /** Whether the wait of {@link #checkLater} has ended since a standby's last comparison. */
  private volatile boolean waited;

  /**
   * @param dialled whether Heddle connected to the host
   * @param open whether the session still runs
   * @param check schedules a comparison
   */
  HostControl(
      SessionContext context,
      OvsdbConnection connection,
      HostReading reading,
      HostComparison comparison,
      HostStatus status,
      HostTrust trust,
      boolean dialled,
      BooleanSupplier open,
      Runnable check) {
    var executor = connection.executor();
    this.context = context;
    this.reading = reading;
    this.comparison = comparison;
    this.status = status;
    this.trust = trust;
    this.dialled = dialled;
    this.check = check;
    this.facts =
        new FactWriter(
            context.store(),
            context.scheduler(),
            context.timer(),
            executor,
            check,
            context.largeCommits());
    this.configurator = new Configurator(context, connection, executor, check);
    this.problemDelay =
        new ProblemDelay(context.settings().timing().settling(), context.scheduler());
    this.silenceDelay =
        new ProblemDelay(context.settings().timing().settling(), context.scheduler());
    this.target = new ControllerTarget(context.settings(), connection.local());
    this.handover = new Handover(context, connection, configurator, facts, check);
    this.firstFlows = new FirstFlows(context, open, check);
    this.managerRemovals = new ManagerRemovals(context, executor, check);
  }

  /** Called when the comparison has an update of the host's tables. */
  void hostChanged() {
    managerRemovals.changed(comparison.host());
    facts.retryRefused();
    configurator.changed(comparison.host());
    changedAfter = Math.min(changedAfter, context.store().snapshot().revision());
  }

  /** See {@link FactWriter#retryRefused}. */
  void retryRefused() {
    facts.retryRefused();
  }

  /** See {@link Configurator#expectEdits}. */
  void expectEdits() {
    configurator.expectEdits();
  }

  /**
   * @param covered the newest revision whose changes the comparison knows of
   */
  void work(String name, JoinRequest request, Snapshot snapshot, long covered) {
    var ownership = context.ownership().apply(snapshot);
    var members = MemberTargets.of(snapshot, ownership.self(), target.text());
    if (!ownership.owns(name)) {
      standBy(
          name, members, ownership.owner(name).filter(o -> Handover.isExpected(name, snapshot)));
      if (reading.readAllLater()) {
        prepareTakeover(name, request, snapshot, members);
      }
      return;
    }
    if (!reading.readAll()) {
      return;
    }
    var problems = new HostProblems();
    if (handover.serves(request, comparison.host(), snapshot, members, problems)) {
      own(name, request, snapshot, covered, members, ownership.self(), problems);
    } else {
      comparison.forget();
      Observation.chassis(snapshot, name)
          .ifPresent(row -> context.pending().agrees(row.uuid(), covered, snapshot.revision()));
      status.show(name, OvsdbHost.State.JOINING, 0);
    }
    status.publish(Optional.of(name), problems);
  }

  /**
   * Leaves the host to the member that owns the chassis. Only adds that member to the host's
   * managers if it is missing.
   */
  private void standBy(String name, MemberTargets members, Optional<String> owner) {

    if (editsManagers()) {
      owner.ifPresent(o -> configurator.apply(Managers.owner(comparison.host(), members, o)));
    }
    changedAfter = Long.MAX_VALUE;
    status.show(name, OvsdbHost.State.STANDBY, 0);
    status.publish(Optional.of(name), new HostProblems());
  }

  /**
   * Compares the host without acting on the result, so that a takeover compares only the last
   * changes. The delay lets a burst of changes share one comparison.
   */
  private void prepareTakeover(
      String name, JoinRequest request, Snapshot snapshot, MemberTargets members) {
    if (!waited) {
      checkLater(context.settings().timing().settling());
      return;
    }
    waited = false;
    if (comparison.observe(name, request, snapshot).operations().isEmpty()) {
      var chassis = Observation.chassis(snapshot, name).orElseThrow();
      comparison.configure(chassis, request, snapshot, members.controllers().values());
    }
  }

  private boolean editsManagers() {
    return !dialled && !managerRemovals.areRecent();
  }

  private void own(
      String name,
      JoinRequest request,
      Snapshot snapshot,
      long covered,
      MemberTargets members,
      String self,
      HostProblems problems) {
    var observation = comparison.observe(name, request, snapshot);
    boolean known = facts.write(observation.and(trust.binding(name, snapshot)));
    boolean complete = request.encap().isPresent() && request.bridge().isPresent();
    problems
        .add(complete ? Impact.DEGRADED : Impact.OUTAGE, request.faults())
        .add(Impact.FAILURE, observation.faults())
        .add(Impact.FAILURE, facts.refusals());
    problems.add(Impact.OUTAGE, target.faults());
    var chassis = Observation.chassis(snapshot, name);
    int tunnels = status.shown().tunnels();
    boolean agrees = false;
    if (chassis.isPresent() && known) {
      var edits =
          editsManagers() ? Managers.all(comparison.host(), members, self) : List.<HostEdit>of();
      var configuration = configure(chassis.get(), request, snapshot, members, edits, problems);
      tunnels = configuration.tunnels();
      report(GatewayWatch.silent(chassis.get(), request, comparison.host(), snapshot), problems);
      agrees = configuration.isComplete() && configurator.isApplied();
    }
    if (agrees) {
      context.pending().agrees(chassis.get().uuid(), covered, snapshot.revision());
    } else if (chassis.isPresent()) {
      long since = Math.min(changedAfter, covered) + 1;
      context.pending().differs(chassis.get().uuid(), since);
    }
    changedAfter = Long.MAX_VALUE;
    status.show(name, OvsdbHost.State.CONNECTED, tunnels);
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
    edits.addAll(StoreMark.edits(comparison.host().root().orElseThrow(), context.cluster()));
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

  /** Sessions over provider networks come up a little later than those by tunnel. */
  private void report(SilentPeers peers, HostProblems problems) {
    status.unheard(peers.names());
    var faults = new ArrayList<>(peers.lost());
    faults.addAll(peers.apart());
    var lasting = silenceDelay.lasting(faults);
    for (var fault : lasting) {
      problems.add(peers.lost().contains(fault) ? Impact.DEGRADED : Impact.NOTICE, List.of(fault));
    }
    if (lasting.size() < faults.size()) {
      checkLater(context.settings().timing().settling());
    }
  }

  /** Schedules at most one later comparison at a time. */
  private void checkLater(Duration wait) {
    if (laterCheckDue.compareAndSet(false, true)) {
      context.later(
          wait,
          () -> {
            waited = true;
            laterCheckDue.set(false);
            check.run();
          });
    }
  }
}
