package io.heddle.feature.remote;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.host.RemoteChassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * A router's port into a switch that packets pass on certain chassis only.
 *
 * @param at the switch's port at the other end
 * @param redirect the key of OVN's port "cr-NAME" in the router
 */
record GatewayPort(RouterPort port, Port at, List<UUID> gateways, OptionalInt redirect) {
  static Optional<GatewayPort> of(UUID uuid, Reads network) {
    var gateways = network.ask(new PlaceOf(uuid)).chassis(network);
    var redirect = redirect(uuid, network);
    return network
        .ask(new RouterPortOf(uuid))
        .filter(port -> !gateways.isEmpty() && port.peer().isEmpty())
        .flatMap(
            port ->
                Routing.attached(port.name(), network)
                    .filter(at -> Addressing.owns(at, port.mac(), network))
                    .map(at -> new GatewayPort(port, at, gateways, redirect)));
  }

  static OptionalInt redirect(UUID routerPort, Reads network) {
    return RemoteChassis.redirectKey(
        network.get(LogicalRouterPort.class, routerPort).orElseThrow().getOptionsMap());
  }

  /** Packets that have left the router by the port. */
  Match leaving() {
    return Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
  }

  /** The gateways that speak OVN's dialect. */
  List<UUID> remote(Reads network) {
    return gateways.stream().filter(one -> network.ask(new Remotes.SpeaksOvn(one))).toList();
  }
}
