package io.heddle.feature.bfd;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.neighbour.Links;
import io.heddle.framework.topology.links.LinkedSwitches;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.v1.Bfd;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the chassis of hosts that routers watch. A host is where the port with its address is
 * bound, in the router's switch or in a linked one; the oldest port wins. If no port has the
 * address, the uplink to a physical network wins, and then the oldest bound port that accepts
 * frames for unknown addresses.
 */
final class PeerChassis {
  /**
   * @param ip empty for unknown addresses
   */
  private record Host(String logicalSwitch, Optional<Address> ip) {}

  /** The switches in which the peer of each session can be. */
  private static final Relation<String, UUID> WATCHED =
      Relation.toSubjects(
          "WATCHED_SWITCHES",
          Domain.rows(Bfd.class),
          (uuid, rows) ->
              rows
                  .get(Bfd.class, uuid)
                  .flatMap(row -> Links.named(rows, row.getLogicalPort()))
                  .stream()
                  .flatMap(link -> segment(link, rows)));

  private static final Relation<Host, UUID> PORTS =
      Relation.toSubjects("PORTS_OF_WATCHED_HOSTS", Domain.portsOf(WATCHED), PeerChassis::hosts);

  /** Queries that use this class must list it. */
  static final Relation<?, ?> RELATION = PORTS;

  private PeerChassis() {}

  static Optional<UUID> of(Links.Link link, Address ip, Reads rows) {
    var owner = ports(link, Optional.of(ip), rows).findFirst();
    if (owner.isPresent()) {
      return PortClaims.of(owner.get(), rows).chassis();
    }
    return uplink(link, rows)
        .or(
            () ->
                ports(link, Optional.empty(), rows)
                    .flatMap(port -> PortClaims.of(port, rows).chassis().stream())
                    .findFirst());
  }

  private static Stream<String> segment(Links.Link link, Reads rows) {
    return LinkedSwitches.with(rows, link.logicalSwitch()).stream().map(UUID::toString);
  }

  private static Stream<Host> hosts(UUID uuid, Reads rows) {
    var port = rows.get(LogicalSwitchPort.class, uuid).orElseThrow();
    if (!port.getType().isEmpty()) {
      return Stream.of();
    }
    var own = PortAddresses.known(port).flatMap(known -> known.ips().stream()).map(Optional::of);
    var unknown =
        Stream.of(Optional.<Address>empty()).filter(any -> PortAddresses.takesUnknown(port));
    return Stream.concat(own, unknown).map(ip -> new Host(port.getLogicalSwitch(), ip));
  }

  private static Stream<LogicalSwitchPort> ports(
      Links.Link link, Optional<Address> ip, Reads rows) {
    return segment(link, rows)
        .flatMap(in -> rows.related(PORTS, new Host(in, ip)).stream())
        .flatMap(uuid -> rows.row(LogicalSwitchPort.class, uuid).stream())
        .sorted(Row.OLDEST_FIRST)
        .map(row -> row.as(LogicalSwitchPort.class));
  }

  /** The chassis by which a router's port reaches the physical network of its switch, if any. */
  private static Optional<UUID> uplink(Links.Link link, Reads rows) {
    var designated = PhysicalNetworks.designated(link.logicalSwitch().toString(), rows);
    return rows.rowByName(LogicalRouterPort.class, link.name())
        .filter(port -> designated.isPresent())
        .map(port -> GatewayChoice.of(port.uuid(), port.as(LogicalRouterPort.class), rows))
        .flatMap(
            choice ->
                choice.origin() == GatewayChoice.Origin.NONE
                    ? designated
                    : choice.sharedActive(rows));
  }
}
