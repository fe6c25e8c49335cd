package io.heddle.feature.sender;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PacketInServices;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.DifferentMacs;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Writes the MAC address from which a VM sends to its port binding if the port has another address.
 * {@link Senders} copies such frames to the controller; {@link DifferentMacs} reports the port.
 */
public final class SenderWatch implements PacketInHandler {

  /** The switch port that a frame came from, by its keys. */
  private record Entrance(UUID chassis, long datapath, long port) {}

  /**
   * Changes of one binding.
   *
   * @param since time of the first change, as {@link Scheduler#nanos}
   * @param last the value of the last change, whose commit may need several attempts
   */
  private record Changes(int count, long since, String last) {
    boolean old(long now) {
      return now - since > SenderLimits.PERIOD.toNanos();
    }
  }

  private final Scheduler scheduler;
  private final Loop loop;
  private final BatchWriter<Entrance> writer;

  /** The bindings that hold a port, by chassis. Kept only for one task of the loop. */
  private final Map<UUID, Map<Entrance, Row>> holders = new HashMap<>();

  /** By UUID of the binding. Used only on the loop. */
  private final Map<UUID, Changes> changes = new HashMap<>();

  SenderWatch(PacketInServices services) {
    this(services.store(), services.scheduler());
  }

  SenderWatch(Store store, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.loop = scheduler.loop("heddle-senders");
    var batches =
        new Batches<>(SenderLimits.EDITS_PER_COMMIT, SenderLimits.TICK, Entrance::chassis);
    this.writer =
        new BatchWriter<>("MAC addresses of VMs", store.valid(), scheduler, loop, batches);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    var at =
        new Entrance(
            chassis, packet.register(Field.DATAPATH).low(), packet.register(Field.INPORT).low());
    long mac = Bits.of(Arrays.copyOfRange(packet.packet().bytes(), 6, 12)).low();
    if (writer.hasRoom(at, SenderLimits.PORTS)) {
      writer.put(at, snapshot -> edit(snapshot, at, mac));
    }
  }

  private Optional<Operation> edit(Snapshot snapshot, Entrance at, long mac) {
    long now = scheduler.nanos();
    if (holders.isEmpty()) {
      // The first port of a batch.
      changes.values().removeIf(some -> some.old(now));
      loop.execute(holders::clear);
    }
    var binding = holders.computeIfAbsent(at.chassis(), host -> holders(snapshot, host)).get(at);
    if (binding == null) {
      return Optional.empty();
    }
    var row = binding.as(PortBinding.class);
    return snapshot
        .byName(LogicalSwitchPort.class, row.getLogicalPort())
        .flatMap(port -> seen(port, mac))
        .filter(seen -> !seen.equals(row.getSeenMac()) && counts(binding.uuid(), seen, now))
        .map(seen -> PortBinding.newBuilder().setSeenMac(seen).build())
        .map(seen -> Edit.update(binding.uuid(), seen, "seen_mac"));
  }

  private static Map<Entrance, Row> holders(Snapshot snapshot, UUID chassis) {
    var found = new HashMap<Entrance, Row>();
    for (var binding : snapshot.streamRows(PortBinding.class, "chassis", "" + chassis).toList()) {
      var row = binding.as(PortBinding.class);
      snapshot
          .byName(LogicalSwitchPort.class, row.getLogicalPort())
          .filter(port -> holds(binding, PortClaims.of(port, snapshot)))
          .ifPresent(port -> found.put(entrance(snapshot, row, port), binding));
    }
    return found;
  }

  private static boolean holds(Row binding, PortClaims claims) {
    return claims.holder().filter(row -> row.uuid().equals(binding.uuid())).isPresent();
  }

  private static Entrance entrance(Snapshot snapshot, PortBinding binding, LogicalSwitchPort port) {
    var logicalSwitch = UUID.fromString(port.getLogicalSwitch());
    var datapath = snapshot.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getTunnelKey();
    return new Entrance(UUID.fromString(binding.getChassis()), datapath, port.getTunnelKey());
  }

  /**
   * The value for {@code seen_mac}: "" if the port has the address, nothing if no port can have it.
   */
  private static Optional<String> seen(LogicalSwitchPort port, long mac) {
    var senders = PortAddresses.senders(port);
    if (senders.isEmpty() || senders.contains(mac)) {
      return Optional.of("");
    }
    return PortAddresses.text(mac);
  }

  /**
   * Counts a change and returns whether to write it. For a VM that alternates between addresses the
   * writes stop after a while. The last one permitted is never "", so the VM stays reported.
   */
  private boolean counts(UUID binding, String seen, long now) {
    var before = changes.getOrDefault(binding, new Changes(0, now, ""));
    if (before.count() > 0 && seen.equals(before.last())) {
      return true;
    }
    if (before.count() >= SenderLimits.CHANGES - (seen.isEmpty() ? 1 : 0)) {
      return false;
    }
    changes.put(binding, new Changes(before.count() + 1, before.since(), seen));
    return true;
  }

  @Override
  public void close() {
    loop.close();
  }
}
