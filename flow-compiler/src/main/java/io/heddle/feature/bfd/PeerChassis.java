package io.heddle.feature.bfd;

import io.heddle.feature.bfd.HostPorts.Claim;
import io.heddle.framework.flow.IpAddress;
import io.heddle.framework.topology.LinkedSwitches;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the chassis of hosts that routers watch. A host is where the port with its address is
 * bound, in the router's switch or in a linked one; the oldest port wins. If no port has the
 * address, the uplink to a physical network wins, and then the oldest bound port that accepts
 * frames for unknown addresses wins. For one thread at a time.
 */
final class PeerChassis {
  /**
   * The chassis of a host, if it is known.
   *
   * @param dependencies the facts that this depends on
   */
  record Place(Optional<UUID> chassis, Set<SessionDependency> dependencies) {}

  /** Rosters of the switches in which hosts were looked for, and of switches linked with them. */
  private final Map<UUID, HostPorts> hostPorts = new HashMap<>();

  private final Map<UUID, Set<UUID>> segments = new HashMap<>();

  /** Updates the rosters; returns the facts that the change may have affected. */
  Set<SessionDependency> follow(Snapshot after, Change change) {
    var type = change.kind().type();
    if (hostPorts.isEmpty()) {
      return Set.of();
    }
    var touched = new HashSet<SessionDependency>();
    if (type == LogicalSwitchPort.class && !onlyUp(change)) {
      change
          .before()
          .ifPresent(row -> hostPorts(row).ifPresent(hostPorts -> hostPorts.remove(row)));
      change.after().ifPresent(row -> hostPorts(row).ifPresent(hostPorts -> hostPorts.add(row)));
      change.sides().forEach(row -> touch(after, row.as(LogicalSwitchPort.class), touched));
    } else {
      PortClaims.moved(after, change).stream()
          .flatMap(name -> named(after, name))
          .forEach(port -> touch(after, port, touched));
    }
    return touched;
  }

  /** Whether at most {@code up} changed, as in most changes of ports. */
  private static boolean onlyUp(Change change) {
    return change
        .before()
        .map(PeerChassis::withoutUp)
        .equals(change.after().map(PeerChassis::withoutUp));
  }

  private static LogicalSwitchPort withoutUp(Row row) {
    return row.as(LogicalSwitchPort.class).toBuilder().clearUp().build();
  }

  private Optional<HostPorts> hostPorts(Row port) {
    return Optional.ofNullable(hostPorts.get(owner(port.as(LogicalSwitchPort.class))));
  }

  private static UUID owner(LogicalSwitchPort port) {
    return UUID.fromString(port.getLogicalSwitch());
  }

  private void touch(Snapshot after, LogicalSwitchPort port, Set<SessionDependency> touched) {
    var owner = owner(port);
    if (port.getType().equals("switch")) {
      segments.clear();
      touched.add(new SessionDependency.Segment(owner));
      named(after, port.getPeer())
          .forEach(peer -> touched.add(new SessionDependency.Segment(owner(peer))));
    } else if (port.getType().equals(ProviderPort.LOCALNET)
        || port.getType().equals(ProviderPort.L2GATEWAY)) {
      touched.add(new SessionDependency.Segment(owner));
    } else if (HostPorts.isHost(port) && hostPorts.containsKey(owner)) {
      HostPorts.ips(port).forEach(ip -> touched.add(new SessionDependency.Address(owner, ip)));
      if (PortAddresses.takesUnknown(port)) {
        touched.add(new SessionDependency.Unknown(owner));
      }
    }
  }

  private static Stream<LogicalSwitchPort> named(Snapshot snapshot, String port) {
    return snapshot.values(LogicalSwitchPort.class, "name", port);
  }

  /**
   * Finds the host with an address in a switch.
   *
   * @param uplink the chassis by which the router reaches the switch's physical network
   */
  Place place(Snapshot snapshot, UUID logicalSwitch, IpAddress ip, Optional<UUID> uplink) {
    var segment = segments.computeIfAbsent(logicalSwitch, s -> LinkedSwitches.with(snapshot, s));
    var dependencies = new HashSet<SessionDependency>();
    for (var member : segment) {
      hostPorts.computeIfAbsent(member, m -> hostPorts(snapshot, m));
      dependencies.add(new SessionDependency.Segment(member));
      dependencies.add(new SessionDependency.Address(member, ip));
    }
    var owner =
        segment.stream().flatMap(m -> hostPorts.get(m).first(ip).stream()).sorted().findFirst();
    if (owner.isPresent()) {
      return new Place(chassis(snapshot, owner.get()), dependencies);
    }
    if (uplink.isPresent()) {
      return new Place(uplink, dependencies);
    }
    segment.forEach(member -> dependencies.add(new SessionDependency.Unknown(member)));
    var first =
        segment.stream()
            .flatMap(member -> firstBound(snapshot, hostPorts.get(member)).stream())
            .sorted()
            .findFirst();
    return new Place(first.flatMap(claim -> chassis(snapshot, claim)), dependencies);
  }

  private static HostPorts hostPorts(Snapshot snapshot, UUID logicalSwitch) {
    var hostPorts = new HostPorts();
    snapshot
        .streamRows(LogicalSwitchPort.class, "logical_switch", logicalSwitch.toString())
        .forEach(hostPorts::add);
    return hostPorts;
  }

  private static Optional<Claim> firstBound(Snapshot snapshot, HostPorts hostPorts) {
    return hostPorts.unknown().stream()
        .filter(claim -> chassis(snapshot, claim).isPresent())
        .findFirst();
  }

  private static Optional<UUID> chassis(Snapshot snapshot, Claim claim) {
    return named(snapshot, claim.name())
        .findFirst()
        .flatMap(port -> PortClaims.of(port, snapshot).holder())
        .map(binding -> UUID.fromString(binding.as(PortBinding.class).getChassis()));
  }

  /** Drops all rosters. They are built again when needed. */
  void forget() {
    hostPorts.clear();
    segments.clear();
  }
}
