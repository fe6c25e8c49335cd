package io.heddle.feature.provider;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.Nat;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Physical networks whose switch has load balancers. The chassis with a router's address there
 * balances the connections of external machines, and only it can translate their replies back. So
 * the other hosts route by themselves only to the addresses of VMs.
 */
final class BalancedVlans {
  static final Rule<?> RULE = Rule.forEach(Domain.keys(Uplinks.UPLINKS), BalancedVlans::emit);

  /** The logical addresses of distributed floating IPs, by the name of their port. */
  static final Relation<String, Address> FLOATING =
      new Relation<>(
          "FLOATING_OF_PORTS",
          Domain.rows(Nat.class, row -> row.hasLogicalPort() && row.hasExternalMac()),
          (uuid, network) -> {
            var row = network.get(Nat.class, uuid).orElseThrow();
            return Prefix.parse(row.getLogicalIp().strip()).stream()
                .map(ip -> new Pair<>(row.getLogicalPort(), ip.address()))
                .toList();
          });

  private BalancedVlans() {}

  private static void emit(Site site, Reads network, Emission.Sink out) {
    var routers = network.ask(new LocalRouting.BesideServices(site.logicalSwitch()));
    if (routers.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    var macs = routers.stream().map(RouterPort::mac).distinct().toList();
    BiConsumer<Layer, Stream<Address>> route =
        (layer, ips) ->
            ips.distinct()
                .flatMap(ip -> MixedHops.to(ip, site.logicalSwitch(), here, network).stream())
                .flatMap(to -> macs.stream().map(mac -> to.and(Field.ETH_SRC, mac)))
                .forEach(leaving -> out.flow(layer, RoutingHosts.routedHere(leaving)));
    var ports =
        network.related(BoundPorts.PORTS_AT, site).stream()
            .map(uuid -> network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow())
            .filter(placed -> placed.binding().chassis().equals(site.chassis()))
            .map(placed -> placed.port())
            .toList();
    route.accept(
        new Layer.Datapath(site.logicalSwitch()),
        ports.stream().flatMap(port -> addresses(port, network)));
    // A packet that this host has translated would return from the VLAN like one from a gateway.
    route.accept(
        new Layer.Host(site.chassis()), ports.stream().flatMap(port -> unlisted(port, network)));
  }

  private static Stream<Address> addresses(Port port, Reads network) {
    return network.ask(new Addressing.AddressesOf(port.uuid())).held().stream()
        .flatMap(held -> held.ips().stream())
        .filter(ip -> owner(port, ip, network).equals(Optional.of(port)));
  }

  /** The addresses of a port that only its floating IPs name. */
  private static Stream<Address> unlisted(Port port, Reads network) {
    return network.related(FLOATING, port.name()).stream()
        .filter(ip -> owner(port, ip, network).isEmpty());
  }

  private static Optional<Port> owner(Port neighbour, Address ip, Reads network) {
    return Addressing.owner(
        network,
        Addressing.PORTS_WITH_IP,
        new Addressing.SwitchAddress(neighbour.logicalSwitch(), ip));
  }
}
