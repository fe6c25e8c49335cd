package io.heddle.ovsdb;

import static io.heddle.model.Eventually.NEVER;
import static io.heddle.model.Eventually.eventually;

import io.heddle.model.FreePort;
import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.host.Admission;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.OvsdbSettings.Timing;
import io.heddle.ovsdb.wire.HostSockets;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Assertions;

/** A controller's OVSDB side on a store in memory, listening on a free port of loopback. */
final class ControllerSide implements AutoCloseable {
  /** Short pauses, and no limit that ends the connection of a slow host. */
  static final Timing QUICK = limits(NEVER, NEVER, NEVER);

  /** Switches dial this port. At the default one, they could reach a controller of this machine. */
  static final int OPENFLOW_PORT = FreePort.next();

  final StoppableTime time = new StoppableTime();
  final MemoryStore store;
  UUID cluster = new UUID(0, 1);
  final Progress progress = new Progress();
  final Problems problems = new Problems();
  private final Function<Snapshot, Ownership> ownership;
  private OvsdbSettings settings;
  private OvsdbSouthbound southbound;

  ControllerSide() {
    this(loopback().withTiming(QUICK));
  }

  ControllerSide(OvsdbSettings settings) {
    this(settings, new MemoryStore(), snapshot -> Ownership.sole("m1", 1));
  }

  /** One of several cluster members that share a store. */
  ControllerSide(
      OvsdbSettings settings, MemoryStore store, Function<Snapshot, Ownership> ownership) {
    this.store = store;
    this.ownership = ownership;
    southbound = open(settings);
    this.settings = settings.withListen(southbound.address());
  }

  static OvsdbSettings loopback() {
    return OvsdbSettings.defaults()
        .withOpenFlowPort(OPENFLOW_PORT)
        .withListen(FreePort.loopback())
        .withAdmission(Admission.of("0.0.0.0/0 ::/0"));
  }

  static Timing limits(Duration handshake, Duration deadAfter, Duration takeover) {
    var second = Duration.ofSeconds(1);
    return new Timing(
        handshake,
        second,
        deadAfter,
        takeover,
        second,
        Duration.ofMillis(100),
        second,
        Duration.ofSeconds(2));
  }

  void restart(Timing timing) {
    stop();
    settings = settings.withTiming(timing);
    start();
  }

  void stop() {
    southbound.close();
  }

  /**
   * Starts the OVSDB side again on the same port, as after a restart of the controller. A program
   * that another test starts has all sockets of this process for a moment, so the port may still be
   * in use.
   */
  void start() {
    eventually("its port is free", this::starts);
  }

  private OvsdbSouthbound open(OvsdbSettings with) {
    return new OvsdbSouthbound(
        store,
        cluster,
        progress,
        problems,
        ownership,
        with,
        new Observations(time.clock(), () -> 0),
        HostSockets.tcp(),
        time);
  }

  /** Starts it unless its port is still in use. */
  private boolean starts() {
    try {
      southbound = open(settings);
      return true;
    } catch (PortTakenException taken) {
      return false;
    }
  }

  int port() {
    return settings.listen().getPort();
  }

  OvsdbSouthbound southbound() {
    return southbound;
  }

  void commit(Operation... operations) {
    Assertions.assertInstanceOf(
        Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
  }

  Optional<Row> chassisRow(String name) {
    var kind = Schema.rows().kind(Chassis.class);
    return store.snapshot().rows(kind).values().stream()
        .filter(r -> r.name().equals(name))
        .findFirst();
  }

  Optional<Chassis> chassis(String name) {
    return chassisRow(name).map(r -> r.as(Chassis.class));
  }

  /** The chassis' encapsulations as "TYPE IP OPTIONS", sorted. */
  List<String> encaps(String chassis) {
    return store.snapshot().rows(Encap.class).values().stream()
        .map(r -> r.as(Encap.class))
        .filter(e -> isOf(chassis, e.getChassis()))
        .map(e -> e.getType() + " " + e.getIp() + " " + new java.util.TreeMap<>(e.getOptionsMap()))
        .sorted()
        .toList();
  }

  List<Row> bindingRows(String chassis) {
    return store.snapshot().rows(PortBinding.class).values().stream()
        .filter(r -> isOf(chassis, r.as(PortBinding.class).getChassis()))
        .toList();
  }

  /** The chassis' port bindings as "PORT INTERFACE", sorted. */
  List<String> bindings(String chassis) {
    return bindingRows(chassis).stream()
        .map(r -> r.as(PortBinding.class))
        .map(b -> b.getLogicalPort() + " " + b.getInterface())
        .sorted()
        .toList();
  }

  private boolean isOf(String name, String uuid) {
    return store
        .snapshot()
        .get(Chassis.class, UUID.fromString(uuid))
        .filter(c -> c.getName().equals(name))
        .isPresent();
  }

  boolean hasProblem(String name, String part) {
    return problems.list().stream()
        .filter(p -> p.name().equals(name))
        .map(Problem::message)
        .anyMatch(m -> m.contains(part));
  }

  @Override
  public void close() {
    southbound.close();
  }
}
