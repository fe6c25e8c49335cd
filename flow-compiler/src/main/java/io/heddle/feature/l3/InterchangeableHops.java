package io.heddle.feature.l3;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.framework.flow.Action;
import io.heddle.framework.pipeline.DatapathHash;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Routing;
import io.heddle.v1.Nat;
import java.util.List;

/**
 * The next hops among which the {@link DatapathHash} may choose. Open connections move when the
 * option is switched, and when Linux gives a socket another hash. That would break them if the next
 * hops lead to different gateways, because only one of these has a connection's translation.
 */
final class InterchangeableHops {
  private InterchangeableHops() {}

  static boolean are(List<Hop.Out> hops, Reads network) {
    return hops.size() > 1
        && hops.size() < 1 << Action.Select.WIDTH
        && DatapathHash.isWanted(network)
        && hops.stream().noneMatch(hop -> isLogicalRouter(hop, network))
        && !translateInSeveralPlaces(hops, network);
  }

  private static boolean isLogicalRouter(Hop.Out hop, Reads network) {
    return !hop.port().peer().isEmpty()
        || Routing.switchBehind(hop.port().uuid(), network)
            .flatMap(in -> hop.nexthop().map(ip -> new Addressing.SwitchAddress(in, ip)))
            .flatMap(address -> Addressing.owner(network, Addressing.PORTS_WITH_IP, address))
            .flatMap(port -> network.ask(new Routing.RouterPortBehind(port.uuid())))
            .isPresent();
  }

  private static boolean translateInSeveralPlaces(List<Hop.Out> hops, Reads network) {
    var places = hops.stream().map(hop -> network.ask(new PlaceOf(hop.port().uuid())));
    var router = hops.get(0).port().router();
    return places.distinct().count() > 1
        && (!network.related(RouterZones.TRANSLATING, router).isEmpty()
            || !network.index(Nat.class, "routers", router.toString()).isEmpty());
  }
}
