package io.heddle.feature.l3;

import io.heddle.engine.Reads;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Finds the port towards a link-local next hop, although every port has a link-local network. */
final class LinkLocalHops {
  private LinkLocalHops() {}

  /**
   * Returns the port whose neighbours list the address, or else the port into a physical network.
   * Empty if there is none or several.
   */
  static Optional<UUID> port(UUID router, Address nexthop, Reads network) {
    var ports =
        network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
            .flatMap(uuid -> network.ask(new RouterPortOf(uuid)).stream())
            .filter(port -> !has(port, nexthop))
            .toList();
    var found = where(ports, port -> lists(port, nexthop, network));
    if (found.isEmpty()) {
      found = where(ports, port -> Uplinks.leadsOut(port.uuid(), network));
    }
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  private static List<UUID> where(List<RouterPort> ports, Predicate<RouterPort> condition) {
    return ports.stream().filter(condition).map(RouterPort::uuid).toList();
  }

  private static boolean has(RouterPort port, Address ip) {
    return port.addresses().ips().stream().anyMatch(ip::equals);
  }

  private static boolean lists(RouterPort port, Address ip, Reads network) {
    return network.ask(new PeerOf(port.uuid())).filter(peer -> has(peer, ip)).isPresent()
        || Routing.switchBehind(port.uuid(), network)
            .filter(
                in ->
                    !network.related(Addressing.PORTS_WITH_IP, new SwitchAddress(in, ip)).isEmpty())
            .isPresent();
  }
}
