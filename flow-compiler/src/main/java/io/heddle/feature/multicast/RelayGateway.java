package io.heddle.feature.multicast;

import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The chassis that learns the groups of machines in a switch's physical network: the gateway of a
 * router with {@code mcast_relay}, or else the designated one. All chassis hear the machines, so
 * one has to be chosen.
 *
 * @param uplink the key of the switch's port into that network
 */
record RelayGateway(UUID chassis, int uplink) {
  /** Empty if the switch has no physical network. */
  static Optional<RelayGateway> of(UUID logicalSwitch, Snapshot snapshot) {
    var in = logicalSwitch.toString();
    var gateways =
        SwitchPorts.values(in, "router", snapshot)
            .sorted(Comparator.comparingInt(LogicalSwitchPort::getTunnelKey))
            .flatMap(port -> AnnouncedAddresses.end(port).stream())
            .flatMap(name -> snapshot.index(LogicalRouterPort.class, "name", name).stream())
            .flatMap(uuid -> gateway(uuid, in, snapshot).stream());
    return Stream.concat(gateways, PhysicalNetworks.designated(in, snapshot).stream())
        .flatMap(
            chassis ->
                PhysicalNetworks.uplink(chassis, in, snapshot).stream()
                    .mapToObj(uplink -> new RelayGateway(chassis, uplink)))
        .findFirst();
  }

  private static Optional<UUID> gateway(UUID routerPort, String in, Snapshot snapshot) {
    var port = snapshot.get(LogicalRouterPort.class, routerPort).orElseThrow();
    return snapshot
        .get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
        .filter(router -> Snooping.isTrue(router.getOptionsMap(), "mcast_relay"))
        .map(router -> GatewayChoice.of(routerPort, port, snapshot))
        .flatMap(
            choice ->
                choice.origin() == GatewayChoice.Origin.NONE
                    ? PhysicalNetworks.designated(in, snapshot)
                    : choice.active(snapshot));
  }
}
