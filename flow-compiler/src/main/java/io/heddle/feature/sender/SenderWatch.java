package io.heddle.feature.sender;

import io.heddle.flow.Bits;
import io.heddle.flow.Field;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.DifferentMacs;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.punt.FairChanges;
import io.heddle.punt.Injector;
import io.heddle.punt.PacketInHandler;
import io.heddle.punt.PacketInServices;
import io.heddle.punt.PuntedPacket;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the MAC address from which a VM sends to its port binding if the port has another address.
 * {@link Senders} copies such frames to the controller; {@link DifferentMacs} reports the port.
 */
public final class SenderWatch implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(SenderWatch.class);

  /** The switch port that a frame came from, by its keys. */
  private record Entrance(UUID chassis, long datapath, long port) {}

  /**
   * Changes of one binding.
   *
   * @param since time of the first change, as {@link Scheduler#nanos}
   */
  private record Changes(int count, long since) {
    boolean old(long now) {
      return now - since > SenderLimits.PERIOD.toNanos();
    }
  }

  private final Store store;
  private final AtomicBoolean due = new AtomicBoolean();
  private final Scheduler scheduler;
  private final Loop loop;

  /** Chassis take turns. Guarded by itself. */
  private final FairChanges<Entrance, Long> reported = new FairChanges<>(Entrance::chassis);

  /** By UUID of the binding. Guarded by this. */
  private final Map<UUID, Changes> changes = new HashMap<>();

  SenderWatch(PacketInServices services) {
    this(services.store(), services.scheduler());
  }

  SenderWatch(Store store, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.loop = scheduler.loop("heddle-senders");
    this.store = store.valid();
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    var at =
        new Entrance(
            chassis, packet.register(Field.DATAPATH).low(), packet.register(Field.INPORT).low());
    synchronized (reported) {
      if (reported.hasRoom(at, SenderLimits.PORTS)) {
        reported.put(at, Bits.of(Arrays.copyOfRange(packet.packet().bytes(), 6, 12)).low());
      }
    }
    schedule();
  }

  private void schedule() {
    if (due.compareAndSet(false, true)) {
      loop.after(SenderLimits.TICK, this::run);
    }
  }

  /** Writes the reported addresses to the port bindings. */
  synchronized void run() {
    due.set(false);
    try {
      var batch = take();
      var edits = edits(store.snapshot(), batch);
      if (!edits.isEmpty()) {
        BackgroundTasks.whenComplete(
            store.commit(Edit.observation(edits)), (outcome, f) -> done(batch, outcome));
      }
    } catch (RuntimeException fault) {
      LOG.error("could not process the MAC addresses of VMs", fault);
    }
    synchronized (reported) {
      if (!reported.isEmpty()) {
        schedule();
      }
    }
  }

  private Map<Entrance, Long> take() {
    synchronized (reported) {
      return reported.take(SenderLimits.EDITS_PER_COMMIT);
    }
  }

  /** Tries the batch again if the store returned no outcome. */
  private void done(Map<Entrance, Long> batch, Outcome outcome) {
    if (outcome == null) {
      synchronized (reported) {
        batch.forEach(reported::restore);
      }
      schedule();
    } else if (outcome instanceof Outcome.Refused refused) {
      // Some rows are gone. The controller gets the next frames of the other ports again.
      LOG.info("MAC addresses of VMs were not written: {}", refused);
    }
  }

  private List<Operation> edits(Snapshot snapshot, Map<Entrance, Long> batch) {
    long now = scheduler.nanos();
    changes.values().removeIf(some -> some.old(now));
    var edits = new ArrayList<Operation>();
    if (FormatVersion.of(snapshot) >= FormatVersion.SEEN_MAC) {
      batch.keySet().stream()
          .map(Entrance::chassis)
          .distinct()
          .flatMap(chassis -> snapshot.streamRows(PortBinding.class, "chassis", "" + chassis))
          .forEach(binding -> edit(snapshot, binding, batch, now).ifPresent(edits::add));
    }
    return edits;
  }

  private Optional<Operation> edit(
      Snapshot snapshot, Row binding, Map<Entrance, Long> batch, long now) {
    var row = binding.as(PortBinding.class);
    return snapshot
        .byName(LogicalSwitchPort.class, row.getLogicalPort())
        .filter(port -> holds(binding, PortClaims.of(port, snapshot)))
        .flatMap(
            port ->
                Optional.ofNullable(batch.get(entrance(snapshot, row, port)))
                    .filter(mac -> FormatVersion.allowsMac(FormatVersion.of(snapshot), mac))
                    .flatMap(mac -> seen(port, mac)))
        .filter(seen -> !seen.equals(row.getSeenMac()) && counts(binding.uuid(), seen, now))
        .map(seen -> PortBinding.newBuilder().setSeenMac(seen).build())
        .map(seen -> Edit.update(binding.uuid(), seen, "seen_mac"));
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
    var before = changes.getOrDefault(binding, new Changes(0, now));
    if (before.count() >= SenderLimits.CHANGES - (seen.isEmpty() ? 1 : 0)) {
      return false;
    }
    changes.put(binding, new Changes(before.count() + 1, before.since()));
    return true;
  }

  @Override
  public void close() {
    loop.close();
  }
}
