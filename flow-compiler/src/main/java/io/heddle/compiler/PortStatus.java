package io.heddle.compiler;

import com.google.common.collect.Sets;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.LostHosts;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.LostHost;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes which ports are up: ports whose chassis has confirmed a revision in which they are bound
 * to it, ports on remote chassis, ports that lead to routers or switches, and machines in physical
 * networks that a chassis serves. A bound port also waits until the other chassis can reach it, but
 * no longer than {@link #OTHERS}. A port that was up before this controller started, or before it
 * became the chassis' owner, stays up while its binding stays. The ports of {@link LostHosts} are
 * down. In a cluster the owner of a port's chassis writes its status; one member writes the status
 * of all ports without a chassis.
 */
public final class PortStatus implements AutoCloseable {

  /** How long commits are collected before their ports are checked. */
  private static final Duration TOGETHER = Duration.ofMillis(5);

  /** How long a port waits for other chassis. Slower ones delay no port until they catch up. */
  static final Duration OTHERS = Duration.ofSeconds(5);

  /** Limit on ports per transaction; a large network that starts at once takes several. */
  private static final int PORTS_AT_ONCE = 1_000;

  /**
   * Chassis name that determines the writer for ports without a chassis: the member that would own
   * it.
   */
  private static final String NOWHERE = "";

  /** Kinds of row that affect the status of ports. */
  private static final Set<Class<?>> OTHER_KINDS =
      Set.of(
          PortBinding.class,
          Chassis.class,
          Division.class,
          HaChassis.class,
          LostGateway.class,
          LostHost.class);

  /** A revision that ports of a chassis need. */
  private record Need(UUID chassis, long revision) {}

  private final Store store;
  private final Progress progress;
  private final BiFunction<UUID, Long, CompletableFuture<Void>> probed;
  private final Function<Snapshot, Ownership> ownership;
  private final Scheduler scheduler;
  private final Loop thread;
  private final BatchWriter<UUID> writer;
  private final Store.Subscription subscription;
  private final long startedAt;

  /** Changes of commits that are not handled yet. */
  private final List<Change> pendingChanges = new ArrayList<>();

  /**
   * Ports to check again when their chassis confirms a revision. Used only on this class's thread.
   */
  private final Map<UUID, Set<UUID>> unconfirmed = new HashMap<>();

  /**
   * Ports that moved to an existing interface because options:requested-chassis changed, with the
   * revision of that change, which the chassis still has to confirm. Used only on this class's
   * thread.
   */
  private final Map<UUID, Long> movedBy = new HashMap<>();

  /** Ports that wait for more than the flows of their chassis. Used only on this class's thread. */
  private final Map<Need, Set<UUID>> unreachable = new HashMap<>();

  /** Ports to check again when a revision is compiled. Used only on this class's thread. */
  private final Map<Long, Set<UUID>> uncompiled = new HashMap<>();

  /**
   * Ports whose status another member has yet to write. Only these need a check when owners change.
   */
  private final Set<UUID> leftToOthers = new HashSet<>();

  /**
   * @param probed completes when the tunnels from a chassis to those of a revision have carried
   *     their first packets
   */
  public PortStatus(
      Store store,
      Progress progress,
      Function<Snapshot, Ownership> ownership,
      BiFunction<UUID, Long, CompletableFuture<Void>> probed,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.thread = scheduler.loop("heddle-port-status");
    this.probed = probed;
    this.store = store.valid();
    this.progress = progress;
    this.ownership = ownership;
    var batches = new Batches<UUID>(PORTS_AT_ONCE, BatchWriter.NO_DELAY);
    this.writer = new BatchWriter<>("the status of ports", this.store, scheduler, thread, batches);

    this.subscription = this.store.subscribe(this::arrived);
    var first = subscription.from();
    this.startedAt = first.revision();
    thread.execute(() -> check(first.rows(LogicalSwitchPort.class).keySet()));
    progress.onInstalled((chassis, revision) -> thread.execute(() -> confirmed(chassis)));
  }

  private void arrived(Snapshot after, List<Change> changes) {
    var relevant = changes.stream().filter(change -> canAffectStatus(after, change)).toList();
    synchronized (pendingChanges) {
      boolean first = pendingChanges.isEmpty();
      pendingChanges.addAll(relevant);
      if (!first || relevant.isEmpty()) {
        return;
      }
    }
    thread.after(TOGETHER, this::handleChanges);
  }

  /**
   * Whether the change can affect a port's status. Most new ports are down and already marked as
   * down.
   */
  private static boolean canAffectStatus(Snapshot after, Change change) {
    var type = change.kind().type();
    if (type != LogicalSwitchPort.class) {
      return OTHER_KINDS.contains(type);
    }
    if (!PortClaims.moved(after, change).isEmpty()) {
      return true;
    }
    if (change.before().isPresent() || change.after().isEmpty()) {
      return true;
    }
    var port = change.after().get().as(LogicalSwitchPort.class);
    boolean down = port.hasUp() && !port.getUp() && port.getType().isEmpty();
    return !down || PortClaims.of(port, after).holder().isPresent();
  }

  private void handleChanges() {
    List<Change> changes;
    synchronized (pendingChanges) {
      changes = List.copyOf(pendingChanges);
      pendingChanges.clear();
    }
    var snapshot = store.snapshot();
    changes.forEach(change -> noteMove(snapshot, change));
    check(affected(snapshot, changes));
  }

  private void noteMove(Snapshot snapshot, Change change) {
    if (change.kind().type() != LogicalSwitchPort.class) {
      return;
    }
    if (change.before().isEmpty()) {
      // A rollback gives a port its old age, but its host has no flows for it yet.
      var added = change.after().orElseThrow();
      if (added.created() != added.version()) {
        movedBy.put(change.uuid(), added.version());
      }
      return;
    }
    var before = change.before().get().as(LogicalSwitchPort.class);
    if (change.after().isEmpty()) {
      movedBy.remove(change.uuid());
      return;
    }
    var after = change.after().get().as(LogicalSwitchPort.class);
    if (PortClaims.requested(before).equals(PortClaims.requested(after))) {
      return;
    }
    var holder = PortClaims.of(after, snapshot).holder();
    // The new host of a migrating VM has had the flows of its networks since it got the interface.
    boolean awaited = holder.filter(PortClaims.locations(before, snapshot)::contains).isPresent();
    if (!(awaited && after.getUp()) && !PortClaims.of(before, snapshot).holder().equals(holder)) {
      movedBy.put(change.uuid(), change.after().get().version());
    }
  }

  private Set<UUID> affected(Snapshot after, List<Change> changes) {
    var ports = new HashSet<UUID>();
    for (var change : changes) {
      if (change.kind().type() == LogicalSwitchPort.class) {
        ports.add(change.uuid());
      } else if (change.kind().type() == Division.class) {
        ports.addAll(leftToOthers);
      }
      Sets.union(PortClaims.moved(after, change), onLostHosts(after, change))
          .forEach(name -> ports.addAll(after.index(LogicalSwitchPort.class, "name", name)));
      ports.addAll(ServedMachines.affected(after, change));
    }
    return ports;
  }

  /** Returns the names of the ports on a host that a change marks as lost or as found again. */
  private static Set<String> onLostHosts(Snapshot after, Change change) {
    if (change.kind().type() != LostHost.class) {
      return Set.of();
    }
    var claimed =
        change
            .sides()
            .map(row -> row.as(LostHost.class).getChassis())
            .flatMap(chassis -> after.values(PortBinding.class, "chassis", chassis))
            .map(PortBinding::getLogicalPort);
    return PortClaims.withDependents(claimed.collect(Collectors.toSet()), after);
  }

  private void confirmed(UUID chassis) {
    var ports = unconfirmed.remove(chassis);
    if (ports != null) {
      check(ports);
    }
  }

  private void check(Collection<UUID> ports) {
    ports.forEach(port -> writer.put(port, snapshot -> edit(snapshot, port)));
    writer.flush();
  }

  private Optional<Operation> edit(Snapshot snapshot, UUID uuid) {
    leftToOthers.remove(uuid);
    var port = snapshot.get(LogicalSwitchPort.class, uuid);
    return port.flatMap(row -> up(snapshot, ownership.apply(snapshot), uuid, row))
        .filter(up -> !port.get().hasUp() || port.get().getUp() != up)
        .map(up -> Edit.update(uuid, LogicalSwitchPort.newBuilder().setUp(up).build(), "up"));
  }

  /** Returns whether the port is up; empty if its status stays the same. */
  private Optional<Boolean> up(
      Snapshot snapshot, Ownership owners, UUID uuid, LogicalSwitchPort port) {
    Function<Boolean, Optional<Boolean>> written =
        up -> owners.owns(NOWHERE) ? Optional.of(up) : leave(uuid, port, up);
    if (Set.of("router", "switch", ProviderPort.LOCALNET).contains(port.getType())) {
      // Links and physical networks exist on several chassis, so no confirmation is needed.
      return written.apply(true);
    } else if (ServedMachines.is(port)) {
      boolean served = ServedMachines.chassis(port, snapshot).isPresent();
      return written.apply(served);
    }
    var binding = PortClaims.of(port, snapshot).holder();
    if (binding.isEmpty()) {
      return written.apply(false);
    }
    if (RemoteChassis.is(
        UUID.fromString(binding.get().as(PortBinding.class).getChassis()), snapshot)) {
      return written.apply(true);
    }
    return up(snapshot, owners, uuid, port, binding.get());
  }

  private Optional<Boolean> up(
      Snapshot snapshot, Ownership owners, UUID uuid, LogicalSwitchPort port, Row binding) {
    long created = snapshot.row(LogicalSwitchPort.class, uuid).map(Row::created).orElse(0L);
    // A later change of the binding, such as the arrival of a migrating VM, takes no port down.
    long claimed = port.getUp() ? binding.created() : binding.version();
    long needed = Math.max(Math.max(claimed, created), movedBy.getOrDefault(uuid, 0L));
    var chassis = UUID.fromString(binding.as(PortBinding.class).getChassis());
    var name = snapshot.get(Chassis.class, chassis).map(Chassis::getName).orElse("");

    // A localport is down as in OVN. Neutron would wait five seconds for a binding of each one.
    boolean down = port.getType().equals("localport") || LostHosts.contain(chassis, snapshot);
    if (!owners.owns(name)) {
      movedBy.remove(uuid);
      return leave(uuid, port, !down);
    }
    if (down) {
      return Optional.of(false);
    }
    boolean compiled = progress.compiled() >= needed;
    if (progress.installed(chassis).orElse(0) < needed) {
      unconfirmed.computeIfAbsent(chassis, c -> new HashSet<>()).add(uuid);
      if (!compiled) {
        checkWhenCompiled(needed, uuid);
      }
    } else if (port.getUp() || isReachable(new Need(chassis, needed), uuid)) {
      movedBy.remove(uuid);
      return Optional.of(true);
    }
    // The host may still have OVN's flows for the port.
    boolean bound =
        needed > Math.max(startedAt, owners.epoch())
            && !(port.getUp() && RemoteChassis.speaksOvn(chassis, snapshot));
    return bound || !port.hasUp() ? Optional.of(false) : Optional.empty();
  }

  /** Leaves a port to the member that will give it the expected status. */
  private Optional<Boolean> leave(UUID uuid, LogicalSwitchPort port, boolean expected) {
    if (!port.hasUp() || port.getUp() != expected) {
      leftToOthers.add(uuid);
    }
    return Optional.empty();
  }

  /** A chassis confirms no revision that leaves its flows unchanged. */
  private void checkWhenCompiled(long revision, UUID port) {
    if (!uncompiled.containsKey(revision)) {
      BackgroundTasks.whenComplete(
          progress.whenCompiled(revision),
          (nothing, failure) -> thread.execute(() -> check(uncompiled.remove(revision))));
    }
    uncompiled.computeIfAbsent(revision, r -> new HashSet<>()).add(port);
  }

  /** Returns whether packets pass to and from the port. If not, it is checked again later. */
  private boolean isReachable(Need need, UUID port) {
    if (!unreachable.containsKey(need)) {
      var reached = progress.whenReachable(need.chassis(), need.revision());
      boolean installed = reached.isDone();
      var awaited =
          installed
              ? probed.apply(need.chassis(), need.revision())
              : scheduler.orTimeout(reached, OTHERS);
      if (installed && awaited.isDone()) {
        return true;
      }
      BackgroundTasks.whenComplete(
          awaited, (nothing, late) -> thread.execute(() -> waited(need, late != null)));
    }
    unreachable.computeIfAbsent(need, n -> new HashSet<>()).add(port);
    return false;
  }

  private void waited(Need need, boolean late) {
    if (late) {
      progress.overdue(need.revision());
    }
    check(unreachable.remove(need));
  }

  @Override
  public void close() {
    subscription.close();
    thread.close();
  }
}
