package io.heddle.openflow;

import static io.heddle.model.Eventually.NEVER;
import static io.heddle.model.Eventually.eventually;

import io.heddle.framework.plan.Unit;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.host.Admission;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.Chassis;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Assertions;

/** The OpenFlow side of a controller, with an in-memory store and with plans that a test sets. */
final class OpenflowSide implements AutoCloseable {
  /** Short pauses, and no limit that ends the connection of a slow switch. */
  static final OpenflowSettings QUICK =
      new OpenflowSettings(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
          Optional.empty(),
          Admission.DEFAULT,
          Duration.ofSeconds(1),
          NEVER,
          NEVER,
          NEVER,
          Duration.ofMillis(500),
          NEVER,
          Duration.ofMillis(500),
          Duration.ZERO,
          Duration.ofSeconds(2),
          8);

  final StoppableTime time = new StoppableTime();
  final MemoryStore store;
  final TablePlans plans;
  final Progress progress = new Progress();
  final Problems problems = new Problems();
  final AtomicLong generation = new AtomicLong(1);
  private final Function<Snapshot, Ownership> ownership;
  private final PacketInReceiver packetInReceiver;
  private final OpenflowSettings settings;
  private OpenflowSouthbound southbound;

  /** Switches that would still leave a controller that pauses for five seconds. */
  private final Map<UUID, OvsSwitch> probing = new HashMap<>();

  OpenflowSide() {
    this(QUICK);
  }

  OpenflowSide(OpenflowSettings settings) {
    this(settings, PacketInReceiver.NOTHING);
  }

  OpenflowSide(OpenflowSettings settings, PacketInReceiver packetInReceiver) {
    this.store = new MemoryStore();
    this.plans = new TablePlans();
    this.ownership = snapshot -> Ownership.sole("m1", generation.get());
    this.packetInReceiver = packetInReceiver;
    this.settings = atFreePort(settings);
    start();
  }

  /** One of several cluster members that share a store and plans. */
  OpenflowSide(MemoryStore store, TablePlans plans, Function<Snapshot, Ownership> ownership) {
    this(store, plans, ownership, PacketInReceiver.NOTHING);
  }

  OpenflowSide(
      MemoryStore store,
      TablePlans plans,
      Function<Snapshot, Ownership> ownership,
      PacketInReceiver packetInReceiver) {
    this.store = store;
    this.plans = plans;
    this.ownership = ownership;
    this.packetInReceiver = packetInReceiver;
    this.settings = atFreePort(QUICK);
    start();
  }

  private static OpenflowSettings atFreePort(OpenflowSettings settings) {
    return settings.listen().getPort() == 0 ? settings.withListen(FreePort.loopback()) : settings;
  }

  /** Opens a further port for the same store and plans. The caller closes it. */
  OpenflowSouthbound open(OpenflowSettings with) throws ListenException {
    return new OpenflowSouthbound(
        store,
        plans,
        packetInReceiver,
        progress,
        problems,
        new TrafficTotals(System::nanoTime),
        ownership,
        with,
        SwitchSockets.tcp(),
        time);
  }

  private void start() {
    eventually("its port is free", this::starts);
  }

  /**
   * After a restart the port may still be in use, because a program that another test starts has
   * all sockets of this process for a moment.
   */
  private boolean starts() {
    try {
      southbound = open(settings);
      return true;
    } catch (ListenException taken) {
      return false;
    }
  }

  int port() {
    return southbound.port();
  }

  /** Stops it and starts another one on the same port, as after a restart of the controller. */
  void restart() {
    restart(() -> {});
  }

  /**
   * @param meanwhile runs while no controller listens
   */
  void restart(Runnable meanwhile) {
    southbound.close();
    meanwhile.run();
    generation.incrementAndGet();
    start();
  }

  UUID chassis(String name, OvsSwitch host) {
    var chassis = chassis(name, host.datapathId());
    probing.put(chassis, host);
    return chassis;
  }

  UUID chassis(String name, String datapathId) {
    var row = Chassis.newBuilder().setName(name).setDatapathId(datapathId).build();
    var outcome = store.commit(Edit.observation(Edit.put(row))).join();
    var committed = Assertions.assertInstanceOf(Outcome.Committed.class, outcome);
    return UUID.fromString(committed.receipt().getRows(0).getUuid());
  }

  void plan(UUID chassis, Unit... units) {
    plans.plan(chassis, List.of(units));
  }

  /** Sets the plan and waits until the switch confirms it. */
  void install(UUID chassis, Unit... units) {
    install(chassis, List.of(units));
  }

  void install(UUID chassis, List<Unit> units) {
    long revision = plans.plan(chassis, units);
    Eventually.becomes(OptionalLong.of(revision), () -> progress.installed(chassis));
    Optional.ofNullable(probing.remove(chassis)).ifPresent(OvsSwitch::endProbes);
  }

  /** Returns whether the switch has confirmed the newest plan. */
  boolean current(UUID chassis) {
    return progress.installed(chassis).equals(OptionalLong.of(plans.revision()));
  }

  Optional<SwitchState> state(UUID chassis) {
    return southbound.switches().stream()
        .filter(s -> s.chassis().filter(chassis::equals).isPresent())
        .findFirst();
  }

  SwitchState.Role role(UUID chassis) {
    return state(chassis).map(SwitchState::role).orElse(SwitchState.Role.NONE);
  }

  List<SwitchState> switches() {
    return southbound.switches();
  }

  /** Reads what all switches have counted for rows. */
  CounterReport count(UUID... rows) {
    return counting(rows).join();
  }

  CompletableFuture<CounterReport> counting(UUID... rows) {
    return southbound.read(Set.of(rows));
  }

  boolean hasProblem(String name, String part) {
    return problems.list().stream()
        .anyMatch(p -> p.name().equals(name) && p.message().contains(part));
  }

  @Override
  public void close() {
    southbound.close();
  }
}
