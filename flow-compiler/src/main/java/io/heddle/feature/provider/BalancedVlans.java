package io.heddle.feature.provider;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.LocalRouting;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.IpAddress;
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
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Physical networks whose switch has load balancers. The chassis with a router's address there
 * balances the connections of external machines, and only it can translate their replies back. So
 * the other hosts route by themselves only to the addresses of VMs.
 */
final class BalancedVlans {
  static final Rule<?> RULE = Rule.forEach(Domain.keys(Uplinks.UPLINKS), BalancedVlans::emit);

  private BalancedVlans() {}

  private static void emit(Site site, Reads network, Emission.Sink out) {
    var routers = network.ask(new LocalRouting.BesideServices(site.logicalSwitch()));
    var layer = new Layer.Datapath(site.logicalSwitch());
    if (routers.isEmpty()) {
      return;
    }
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    var macs = routers.stream().map(RouterPort::mac).distinct().toList();
    network.related(BoundPorts.PORTS_AT, site).stream()
        .map(uuid -> network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow())
        .filter(placed -> placed.binding().chassis().equals(site.chassis()))
        .flatMap(placed -> addresses(placed.port(), network))
        .flatMap(ip -> MixedHops.to(ip, site.logicalSwitch(), here, network).stream())
        .flatMap(to -> macs.stream().map(mac -> to.and(Field.ETH_SRC, mac)))
        .forEach(leaving -> out.flow(layer, RoutingHosts.routedHere(leaving)));
  }

  private static Stream<IpAddress> addresses(Port port, Reads network) {
    return network.ask(new Addressing.AddressesOf(port.uuid())).held().stream()
        .flatMap(held -> held.ips().stream())
        .distinct()
        .filter(
            ip ->
                Addressing.owner(
                        network,
                        Addressing.PORTS_WITH_IP,
                        new Addressing.Address(port.logicalSwitch(), ip))
                    .equals(Optional.of(port)));
  }
}
