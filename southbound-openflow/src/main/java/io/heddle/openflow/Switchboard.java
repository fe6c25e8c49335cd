package io.heddle.openflow;

import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.ConnectedHosts;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.wire.ChannelEnd;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns connections to chassis, so that each chassis has at most one session, and reports the
 * sessions' progress and problems. Changes its state on one sequential executor and never blocks.
 */
final class Switchboard {
  private static final Logger LOG = LoggerFactory.getLogger(Switchboard.class);

  /** Time between checks of the few facts that change without an event. */
  private static final Duration CHECKS = Duration.ofSeconds(1);

  private final Alarm alarm;
  private final GenerationIds generationIds;
  private final SessionResources shared;
  private final SwitchStates states;
  private final Progress progress;
  private final Problems problems;
  private final Executor executor;
  private final Scheduler scheduler;
  private final ChassisDirectory directory;
  private final Set<OpenflowConnection> open = ConcurrentHashMap.newKeySet();

  /** Changed only on {@link #executor}. */
  private final Map<UUID, OpenflowConnection> assigned = new ConcurrentHashMap<>();

  // The fields below are used only on {@link #executor}.
  private final WaitingConnections waiting;
  private final Map<OpenflowConnection, UUID> chassisOf = new HashMap<>();

  private final OwnedChassis own;
  private long appliedEpoch;
  private boolean hadOwners;
  private final ConnectionProblems connectionProblems;

  Switchboard(
      GenerationIds generationIds,
      Plans plans,
      PacketInReceiver packetInReceiver,
      Progress progress,
      Problems problems,
      TrafficTotals traffic,
      Function<Snapshot, Ownership> ownership,
      OpenflowSettings settings,
      Executor executor,
      Executor puntPool,
      Loop clock,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.generationIds = generationIds;
    this.states = new SwitchStates(progress);

    this.progress = progress;
    this.problems = problems;
    this.directory = new ChassisDirectory(ownership);
    var packets =
        new PacketDuty.Shared(
            directory,
            new Deputies(directory, packetInReceiver),
            packetInReceiver,
            puntPool,
            clock,
            scheduler);
    this.shared = new SessionResources(plans, packets, traffic, settings, scheduler);
    this.waiting = new WaitingConnections(settings.waitingConnections());
    this.own = new OwnedChassis(progress, problems, settings.absence(), settings.tls().isPresent());
    this.connectionProblems = new ConnectionProblems(problems, scheduler);
    this.executor = executor;
    this.alarm = shared.alarm(() -> executor.execute(this::check));
  }

  SessionResources shared() {
    return shared;
  }

  /** The chassis in the newest snapshot. */
  ChassisDirectory directory() {
    return directory;
  }

  /**
   * Raises the generation ID above the one that the session's switch remembers.
   *
   * @param answered see {@link GenerationIds#surpass}
   */
  void surpass(SwitchSession session, OpenflowChannel channel, long latest, Runnable answered) {
    whileAssigned(
        session,
        channel,
        chassis ->
            generationIds.surpass(
                directory.network(), directory.ownership(), chassis, latest, answered));
  }

  /** Takes the state before the first commit that {@link #committed} receives. */
  void begin(Snapshot from) {
    committed(from, List.of());
    executor.execute(this::divided);
  }

  void committed(Snapshot after, List<Change> changes) {
    directory.update(after);
    var kind = Schema.rows().kind(Chassis.class);
    var chassis = changes.stream().filter(c -> c.kind().equals(kind)).map(Change::uuid).toList();
    if (!chassis.isEmpty()) {
      executor.execute(() -> changed(chassis));
    }
    if (changes.stream().anyMatch(c -> Ownership.dependsOn(c.kind()))) {
      executor.execute(this::divided);
    }
    var later = GenerationIds.changed(changes);
    if (!later.isEmpty()) {
      executor.execute(() -> later.forEach(this::continued));
    }
  }

  /** Applies the ownership to progress and problems at once, before the connections react to it. */
  private void divided() {
    var now = directory.ownership();
    appliedEpoch = now.epoch();
    hadOwners = now.agreed();
    updateDeputies();
    alarm.soon();
    own.divided(directory.network(), now, assigned.keySet(), scheduler.nanos());
    assigned.forEach(
        (chassis, connection) -> {
          if (!now.owns(directory.name(chassis))) {
            problems.replace(source(chassis), List.of());
          }
          notifyOwnership(connection);
        });
  }

  private static void notifyOwnership(OpenflowConnection connection) {
    connection.channel().executor().execute(connection.channel().guarded(connection::divided));
  }

  /** Applies the changed generation ID of one chassis. */
  private void continued(UUID chassis) {
    Optional.ofNullable(assigned.get(chassis)).ifPresent(Switchboard::notifyOwnership);
  }

  private void changed(List<UUID> changed) {
    var now = directory.ownership();
    if (now.epoch() != appliedEpoch) {
      // Otherwise a chassis that moves to another member would count as gone.
      divided();
    }
    changed.forEach(chassis -> own.changed(directory.network(), now, chassis, scheduler.nanos()));
    for (var chassis : changed) {
      var connection = Optional.ofNullable(assigned.get(chassis));
      var owners = connection.flatMap(c -> c.state().datapathId()).map(directory::withDatapathId);
      if (!owners.orElse(List.of()).contains(chassis)) {
        connection.ifPresent(
            c -> c.channel().close("its chassis was deleted or has another datapath id"));
      } else if (!connection.orElseThrow().mayServe(chassis)) {
        connection.orElseThrow().channel().close("its chassis is bound to another address");
      }
      if (!directory.contains(chassis)) {
        states.forget(chassis);
        shared.forget(chassis);
      }
    }
    waiting.identified().forEach(this::assign);
  }

  /** Handles a new connection. */
  OpenflowConnection opened(OpenflowChannel channel) {
    var connection = new OpenflowConnection(channel, this);
    open.add(connection);
    executor.execute(() -> waiting.add(connection));
    connection.start();
    return connection;
  }

  /** Handles the datapath ID that a connection's switch reported. */
  void identified(OpenflowConnection connection, String datapathId) {
    executor.execute(
        () -> {
          if (waiting.identify(connection, datapathId)) {
            assign(connection, datapathId);
          }
        });
  }

  private void assign(OpenflowConnection connection, String datapathId) {
    var owners = directory.withDatapathId(datapathId);
    var candidates = owners.stream().filter(connection::mayServe).toList();
    if (candidates.isEmpty() && !owners.isEmpty()) {
      refuse(connection, datapathId);
    }
    if (candidates.size() != 1) {
      return;
    }
    var chassis = candidates.get(0);
    waiting.remove(connection);
    connectionProblems.forget(connection.remote());
    connectionProblems.succeeded(connection.address());
    var before = assigned.put(chassis, connection);
    chassisOf.put(connection, chassis);
    if (before != null) {
      chassisOf.remove(before);
      LOG.info("{}: {} replaces {}", directory.name(chassis), connection.remote(), before.remote());
      before.channel().close("a newer connection of the same switch replaces it");
      loseControl(chassis);
    }
    own.connected(chassis);
    states.forget(chassis);
    var channel = connection.channel();
    channel.executor().execute(channel.guarded(() -> connection.assign(chassis)));
  }

  /**
   * Reports the problem by address, without the port: the switch reconnects at once, each time from
   * another port.
   */
  private void refuse(OpenflowConnection connection, String datapathId) {
    var owner = directory.whyUnknown(datapathId);
    var why =
        connection
            .channel()
            .peer()
            .map(
                peer ->
                    "its certificate is that of %s, but %s; correct the certificate or the system-id"
                        .formatted(peer, owner))
            .orElse(
                owner
                    + ", which is bound to another address; if that host has several, list them with"
                    + " heddlectl admit HOST --address");
    LOG.warn("{}: {}", connection.remote(), why);
    waiting.remove(connection);
    connectionProblems.add(connection.address(), why);
    connection.channel().close(why);
  }

  private void loseControl(UUID chassis) {
    problems.replace(source(chassis), List.of());
    own.loses(chassis, scheduler.nanos());
  }

  void ended(OpenflowConnection connection, ChannelEnd ending) {
    var state = connection.state();
    LOG.info(
        "{} {}: connection ended: {}",
        state.chassis().map(directory::name).or(state::datapathId).orElse("unknown switch"),
        connection.remote(),
        ending.reason());
    executor.execute(
        () -> {
          waiting.remove(connection);
          if (ending.fault()) {
            connectionProblems.ended(connection, ending, isReportedElsewhere(state));
          }
          Optional.ofNullable(chassisOf.remove(connection))
              .ifPresent(chassis -> released(chassis, connection, ending));
        });
    open.remove(connection);
  }

  /** Whether the absence of the switch's host is a problem of its owner or of its database. */
  private boolean isReportedElsewhere(SwitchState state) {
    return state
        .chassis()
        .filter(
            chassis ->
                !directory.ownership().owns(directory.name(chassis))
                    || progress.hosts().lacks(ConnectedHosts.Protocol.OVSDB, chassis))
        .isPresent();
  }

  private void released(UUID chassis, OpenflowConnection connection, ChannelEnd ending) {
    assigned.remove(chassis);
    own.disconnected(chassis, scheduler.nanos());
    loseControl(chassis);
    if (directory.contains(chassis)) {
      states.lost(chassis, connection.state(), ending);
    } else {
      shared.forget(chassis);
    }
  }

  /** Reports a problem of a connection that belongs to no chassis. */
  void report(String remote, String message) {
    LOG.warn("{}: {}", remote, message);
    executor.execute(() -> connectionProblems.add(remote, message));
  }

  private static String source(UUID chassis) {
    return "openflow/" + chassis;
  }

  /**
   * Counts the chassis as controlled by this member; its switch may not have confirmed the role
   * yet.
   */
  void controls(SwitchSession session, OpenflowChannel channel) {
    whileAssigned(session, channel, own::drives);
  }

  /** Counts the chassis as missing, because this member no longer controls its switch. */
  void losesControl(SwitchSession session, OpenflowChannel channel) {
    whileAssigned(session, channel, this::loseControl);
  }

  /**
   * Reports the revision that the switch confirmed; ignored if another member owns the chassis by
   * now.
   */
  void installed(SwitchSession session, OpenflowChannel channel, long revision) {
    whileAssigned(session, channel, chassis -> own.installed(chassis, revision));
  }

  /** Replaces all problems of a session. */
  void report(SwitchSession session, OpenflowChannel channel, List<Problem> all) {
    whileAssigned(session, channel, chassis -> problems.replace(source(chassis), all));
  }

  /** Runs the action unless another connection has replaced the session's. */
  private void whileAssigned(
      SwitchSession session, OpenflowChannel channel, Consumer<UUID> action) {
    executor.execute(
        () -> {
          var connection = assigned.get(session.chassis());
          if (connection != null && connection.channel() == channel) {
            action.accept(session.chassis());
          }
        });
  }

  /** Its cost does not depend on the connected switches, which have alarms of their own. */
  private void check() {
    alarm.after(CHECKS);
    updateDeputies();
    // A member that diverges loses its chassis without a commit.
    if (hadOwners && !directory.ownership().agreed()) {
      divided();
    }
    connectionProblems.forgetOld();
    own.tick(directory.network(), directory.ownership(), assigned.keySet(), scheduler.nanos());
    own.deadlines().forEach(alarm::at);
  }

  private void updateDeputies() {
    if (shared.packets().deputies().update(scheduler.nanos())) {
      open.forEach(OpenflowConnection::beginPulses);
    }
  }

  List<SwitchState> switches() {
    return states.list(open);
  }

  /** The chassis whose switches are connected, as a view. */
  Set<UUID> connected() {
    return Collections.unmodifiableSet(assigned.keySet());
  }

  /** The open connections of switches that are assigned to a chassis. */
  List<OpenflowConnection> connections() {
    return open.stream().filter(c -> c.state().chassis().isPresent()).toList();
  }

  /**
   * Waits until all connections have ended, then clears the progress and problems of all switches.
   */
  void end(Duration patience) {
    scheduler.await(
        CompletableFuture.allOf(
            open.stream().map(OpenflowConnection::whenEnded).toArray(CompletableFuture[]::new)),
        patience);
    executor.execute(
        () -> {
          List.copyOf(assigned.keySet()).forEach(this::loseControl);
          own.end();
          connectionProblems.forgetAll();
        });
  }

  /** Tells the switches that no controller will answer, unless other members take them over. */
  void leave(Duration patience) {
    if (shared.packets().receiver().sendsHeartbeats() && directory.ownership().others().isEmpty()) {
      scheduler.await(
          CompletableFuture.allOf(
              assigned.values().stream()
                  .map(OpenflowConnection::leave)
                  .toArray(CompletableFuture[]::new)),
          patience);
    }
  }
}
