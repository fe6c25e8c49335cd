package io.heddle.feature.multicast;

import io.heddle.feature.multicast.SnoopedSwitches.Snooped;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.punt.ConnectedSwitches;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Asks VMs for their groups at regular intervals. Each member of the cluster asks on the chassis
 * that it controls, and each chassis passes the question on to its own VMs only. So each VM gets
 * one. VMs are also asked when the controller begins to control their chassis, because it may have
 * missed reports. For one thread at a time; times are nanoseconds of one clock.
 */
final class Querier {
  private final ConnectedSwitches sender;
  private final RandomGenerator random;

  /** When each switch asks next. */
  private final Map<UUID, Long> due = new HashMap<>();

  private final Set<UUID> connected = new HashSet<>();

  Querier(ConnectedSwitches sender, RandomGenerator random) {
    this.sender = sender;
    this.random = random;
  }

  void connected(UUID chassis) {
    connected.add(chassis);
  }

  /** Sends the queries that are due. */
  void tick(Collection<Snooped> switches, Snapshot snapshot, long now) {
    due.keySet().retainAll(switches.stream().map(Snooped::uuid).toList());
    if (!switches.isEmpty()) {
      connected.forEach(chassis -> askAt(chassis, switches, snapshot));
    }
    connected.clear();
    switches.stream()
        .filter(one -> one.settings().queries().isPresent())
        .filter(one -> now - due.computeIfAbsent(one.uuid(), uuid -> soon(now)) >= 0)
        .sorted(Comparator.comparingLong(one -> due.get(one.uuid()) - now))
        .limit(MulticastLimits.QUERIES_PER_TICK)
        .toList()
        .forEach(
            one -> {
              var interval = one.settings().queries().orElseThrow().interval();
              due.put(one.uuid(), now + interval.toNanos());
              LinkedSwitches.chassisOf(snapshot, one.uuid())
                  .distinct()
                  .forEach(chassis -> ask(one, chassis));
              RelayGateway.of(one.uuid(), snapshot)
                  .ifPresent(at -> ask(one, at.chassis(), at.uplink(), Stage.EGRESS));
              askLinks(one, snapshot);
            });
  }

  /**
   * Asks the linked switches from one chassis of this member, because they flood the question to
   * the others.
   */
  private void askLinks(Snooped one, Snapshot snapshot) {
    if (!one.links().isEmpty()) {
      LinkedSwitches.chassisOfSegment(snapshot, one.uuid())
          .filter(sender::reaches)
          .min(Comparator.naturalOrder())
          .ifPresent(chassis -> one.links().forEach(link -> ask(one, chassis, link, Stage.LINKS)));
    }
  }

  private long soon(long now) {
    return now + random.nextLong(MulticastLimits.FIRST_QUERY.toNanos());
  }

  /** Asks the VMs of one chassis. */
  private void askAt(UUID chassis, Collection<Snooped> switches, Snapshot snapshot) {
    var here = new HashSet<String>();
    snapshot
        .values(PortBinding.class, "chassis", chassis.toString())
        .flatMap(claim -> named(claim.getLogicalPort(), snapshot))
        .forEach(port -> here.add(port.getLogicalSwitch()));
    switches.stream()
        .filter(one -> here.contains(one.uuid().toString()))
        .forEach(one -> ask(one, chassis));
  }

  private static Stream<LogicalSwitchPort> named(String name, Snapshot snapshot) {
    return snapshot.values(LogicalSwitchPort.class, "name", name);
  }

  private void ask(Snooped one, UUID chassis) {
    ask(one, chassis, ReservedPorts.FLOOD, Stage.DELIVERY);
    // Floods from other hosts do not reach these ports, so they need a query of their own.
    one.local().forEach(port -> ask(one, chassis, port, Stage.EGRESS));
  }

  private void ask(Snooped one, UUID chassis, int port, Stage stage) {
    var registers = Map.of(Field.DATAPATH, Bits.of(one.datapath()), Field.OUTPORT, Bits.of(port));
    one.settings().queries().stream()
        .flatMap(queries -> QueryFrames.of(queries).stream())
        .map(query -> new Injection(query, registers, stage))
        .forEach(query -> sender.inject(chassis, query));
  }
}
