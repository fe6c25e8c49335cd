package io.heddle.framework.rule;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Residence.GatewaysFor;
import io.heddle.framework.topology.Residence.OnGateway;
import io.heddle.framework.topology.Routing.Attachment;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The packets that pass a router's port on one of its gateways. Hosts choose the gateway
 * themselves, and the controller follows late or not at all. So {@code is_chassis_resident("cr-…")}
 * holds for these packets on each gateway of the port.
 */
final class PassingPackets {
  /** Routers also accept their second MAC address. */
  private static final Bits EITHER_MAC =
      Bits.of(Field.ETH_DST.all().low() ^ 1L << PortAddresses.SECOND_MAC_BIT);

  private PassingPackets() {}

  /**
   * Those in the switch that the port leads into. Frames between the router and a VM on the gateway
   * are included only at the router's end, because the VM's end also sees those of other gateways.
   */
  static List<Match> inSwitch(
      String name, Optional<UUID> chassis, Scope scope, RuleSet set, Reads network) {
    var port = at(name, chassis, network);
    var peer =
        port.flatMap(found -> network.ask(new Attachment(found.name())))
            .flatMap(uuid -> network.ask(new PortOf(uuid)))
            .filter(found -> isIn(scope, found.logicalSwitch()));
    if (peer.isEmpty()) {
      return List.of();
    }
    var from = Match.of(Field.ETH_SRC, port.orElseThrow().mac());
    var to = to(port.orElseThrow());
    boolean leaving = set == RuleSet.LEAVING;
    var own = leaving ? Field.OUTPORT : Field.INPORT;
    var all = new ArrayList<Match>();
    all.add((leaving ? to : from).and(own, peer.get().key()));
    network.related(Uplinks.NETWORK_PORTS, peer.get().logicalSwitch()).stream()
        .map(uuid -> network.ask(new PortOf(uuid)).orElseThrow().key())
        .sorted()
        .forEach(uplink -> all.add((leaving ? from : to).and(own, uplink)));
    return all;
  }

  /** Those that enter a router by the port. Leaving packets are routed where they begin. */
  static List<Match> inRouter(String name, Optional<UUID> chassis, UUID router, Reads network) {
    return at(name, chassis, network)
        .filter(port -> port.router().equals(router))
        .map(port -> to(port).and(Field.INPORT, port.key()))
        .stream()
        .toList();
  }

  /** A port group has the scope of links if it contains a router's end or a localnet port. */
  private static boolean isIn(Scope scope, UUID logicalSwitch) {
    return scope.equals(new Scope.Switch(logicalSwitch))
        || (scope instanceof Scope.Links links && links.logicalSwitch().equals(logicalSwitch));
  }

  /** Packets for distributed floating IPs have other addresses, and need no gateway. */
  private static Match to(RouterPort port) {
    return Match.ALL.and(Field.ETH_DST, Bits.of(port.mac()).and(EITHER_MAC), EITHER_MAC);
  }

  /** The router's port that a name with "cr-" stands for, if the chassis is one of its gateways. */
  private static Optional<RouterPort> at(String name, Optional<UUID> chassis, Reads network) {
    return chassis
        .filter(here -> network.ask(new GatewaysFor(name)).contains(here))
        .flatMap(here -> network.ask(new OnGateway(name)))
        .flatMap(uuid -> network.ask(new RouterPortOf(uuid)));
  }
}
