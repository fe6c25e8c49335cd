package io.heddle.ovsdb;

import com.google.common.collect.Iterables;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostText;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees tunnel addresses that another host needs. A host that reconnects with a new system-id still
 * has the address of its former chassis; the former chassis is deleted once it is absent. If both
 * hosts are connected, the first keeps the address. So does a remote chassis.
 *
 * <p>With TLS, a host may change only its own chassis, and any host can claim any address. So it
 * replaces another chassis only if it connects from that address, or had that chassis' name on the
 * same connection.
 *
 * <p>The member that owns the chassis decides, from its own connections.
 */
final class AddressConflicts {
  private static final Logger LOG = LoggerFactory.getLogger(AddressConflicts.class);

  /**
   * Factor of {@code Timing.absence} after which another host gets the address of an absent chassis
   * that this member has not been connected with yet: after a restart thousands of hosts reconnect.
   * For other chassis the factor is 1.
   */
  static final int UNSEEN = 3;

  /**
   * The same factor if both hosts were connected at the same time, so that the other host cannot be
   * this chassis under a new name. Leaves time for a machine to restart.
   */
  static final int CONTESTED = 60;

  private final SessionContext context;
  private final AtomicBoolean committing = new AtomicBoolean();

  /** {@link Scheduler#nanos} when each chassis was last connected, or first seen in the store. */
  private final Map<UUID, Long> present = new HashMap<>();

  private final Set<UUID> seen = new HashSet<>();

  /** The chassis that were connected at the last call, however long ago that was. */
  private Set<UUID> lastConnected = Set.of();

  /**
   * Chassis that were connected at the same time as another host with their address, mapped to that
   * host's chassis.
   */
  private final Map<UUID, UUID> contested = new HashMap<>();

  AddressConflicts(SessionContext context) {
    this.context = context;
  }

  /**
   * Resolves the conflicts of all connected hosts. One thread calls this within a second after each
   * change.
   *
   * @return whether a conflict exists, so that another call is needed a second later
   */
  boolean resolve() {
    var snapshot = context.store().snapshot();
    var connected = new TreeMap<>(context.byChassis());
    note(snapshot, connected);
    var operations = new ArrayList<Operation>();
    boolean conflicting = false;
    for (var host : connected.entrySet()) {
      var address = host.getValue().identity().address();
      var holder =
          address
              .flatMap(ip -> holder(snapshot, ip))
              .filter(row -> !row.uuid().equals(host.getKey()) && !RemoteChassis.is(row));
      if (holder.isPresent()) {
        conflicting = true;
        operations.addAll(resolve(snapshot, connected, holder.get(), host.getKey(), address.get()));
      }
    }
    if (!operations.isEmpty() && committing.compareAndSet(false, true)) {
      BackgroundTasks.whenComplete(
          context.store().commit(Edit.observation(operations)),
          (outcome, failure) -> {
            committing.set(false);
            LOG.debug("{}: {}", operations, failure == null ? outcome : failure);
          });
    }
    return conflicting;
  }

  private void note(Snapshot snapshot, Map<UUID, HostSession> connected) {
    long now = context.nanos();
    var rows = snapshot.rows(Chassis.class);
    rows.keySet().forEach(chassis -> present.putIfAbsent(chassis, now));
    Iterables.concat(lastConnected, connected.keySet())
        .forEach(chassis -> present.put(chassis, now));
    lastConnected = connected.keySet();
    seen.addAll(connected.keySet());
    present.keySet().retainAll(rows.keySet());
    seen.retainAll(rows.keySet());
    contested.entrySet().removeIf(c -> isOver(snapshot, connected, c.getKey(), c.getValue()));
  }

  /** Whether the other host's chassis is deleted or has another address now. */
  private static boolean isOver(
      Snapshot snapshot, Map<UUID, HostSession> connected, UUID holder, UUID rival) {
    var session = connected.get(rival);
    return snapshot.get(Chassis.class, rival).isEmpty()
        || (session != null
            && session
                .identity()
                .address()
                .flatMap(address -> holder(snapshot, address))
                .filter(row -> row.uuid().equals(holder))
                .isEmpty());
  }

  /** The chassis that has the address. */
  private static Optional<Row> holder(Snapshot snapshot, String address) {
    return snapshot
        .values(Encap.class, "ip", address)
        .findFirst()
        .flatMap(encap -> snapshot.row(Chassis.class, UUID.fromString(encap.getChassis())));
  }

  private List<Operation> resolve(
      Snapshot snapshot, Map<UUID, HostSession> connected, Row holder, UUID rival, String address) {
    var session = connected.get(rival);
    var current = connected.get(holder.uuid());
    if (current != null && current.identity().address().filter(a -> !a.equals(address)).isEmpty()) {
      if (current.heardSince(session.identity().addressNanos())) {
        contested.put(holder.uuid(), rival);
      }
      return List.of();
    }
    var ownership = context.ownership().apply(snapshot);
    if (!ownership.owns(holder.name()) || (current == null && !isGone(holder, session))) {
      return List.of();
    }
    var name = snapshot.get(Chassis.class, rival).map(Chassis::getName).orElse("");
    if (current == null && holder.as(Chassis.class).getTarget().isEmpty()) {
      LOG.info(
          "chassis {} is replaced by {}, which has its address {}",
          HostText.quote(holder.name()),
          HostText.quote(name),
          address);
      return List.of(Edit.delete(Chassis.class, holder.uuid()));
    }
    // Only the address is freed if the chassis is connected with another address, or if its row has
    // a target, because a client wrote that row.
    return snapshot.index(Encap.class, "ip", address).stream()
        .map(encap -> Edit.delete(Encap.class, encap))
        .toList();
  }

  private static boolean connectsFromItsAddress(HostSession session) {
    var peer = session.peer().getAddress().getAddress();
    return session
        .identity()
        .address()
        .flatMap(AddressText::address)
        .filter(ip -> Arrays.equals(ip.bytes(), peer))
        .isPresent();
  }

  private boolean isGone(Row chassis, HostSession successor) {
    if (successor.identity().formerChassis().equals(Optional.of(chassis.name()))) {
      return true;
    }
    if (context.settings().tls().isPresent() && !connectsFromItsAddress(successor)) {
      return false;
    }
    int times =
        contested.containsKey(chassis.uuid())
            ? CONTESTED
            : seen.contains(chassis.uuid()) ? 1 : UNSEEN;
    var limit = context.settings().timing().absence().multipliedBy(times);
    return context.nanos() - present.get(chassis.uuid()) >= limit.toNanos();
  }
}
