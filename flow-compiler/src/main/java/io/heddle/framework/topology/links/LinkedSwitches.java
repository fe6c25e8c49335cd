package io.heddle.framework.topology.links;

import io.heddle.model.host.PortClaims;
import io.heddle.model.net.SwitchPeer;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads segments directly from rows, for code outside of the compiler. See {@code Segments}. */
public final class LinkedSwitches {
  private LinkedSwitches() {}

  /** All switches of a switch's segment, that switch first. */
  public static Set<UUID> with(RowSource snapshot, UUID logicalSwitch) {
    var found = new LinkedHashSet<>(Set.of(logicalSwitch));
    var pending = new ArrayDeque<>(List.of(logicalSwitch));
    while (!pending.isEmpty()) {
      SwitchPorts.values(pending.remove().toString(), "switch", snapshot)
          .flatMap(port -> peer(snapshot, port).stream())
          .map(peer -> UUID.fromString(peer.getLogicalSwitch()))
          .filter(found::add)
          .forEach(pending::add);
    }
    return found;
  }

  /** Chassis with ports of a switch; may contain duplicates. */
  public static Stream<UUID> chassisOf(RowSource snapshot, UUID logicalSwitch) {
    return ports(snapshot, logicalSwitch)
        .flatMap(port -> PortClaims.of(port, snapshot).holder().stream())
        .map(claim -> UUID.fromString(claim.as(PortBinding.class).getChassis()));
  }

  /** Chassis with ports of a switch's segment. */
  public static Stream<UUID> chassisOfSegment(RowSource snapshot, UUID logicalSwitch) {
    return with(snapshot, logicalSwitch).stream()
        .flatMap(one -> chassisOf(snapshot, one))
        .distinct();
  }

  private static Stream<LogicalSwitchPort> ports(RowSource snapshot, UUID logicalSwitch) {
    return snapshot.values(LogicalSwitchPort.class, "logical_switch", logicalSwitch.toString());
  }

  private static Optional<LogicalSwitchPort> peer(RowSource snapshot, LogicalSwitchPort port) {
    return Optional.of(port)
        .filter(LinkedSwitches::works)
        .flatMap(own -> snapshot.byName(LogicalSwitchPort.class, SwitchPeer.of(own)))
        .filter(peer -> works(peer) && SwitchPeer.of(peer).equals(port.getName()));
  }

  private static boolean works(LogicalSwitchPort port) {
    return port.getType().equals("switch") && (!port.hasEnabled() || port.getEnabled());
  }
}
