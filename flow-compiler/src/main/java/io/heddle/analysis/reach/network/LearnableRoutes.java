package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.RouteTables.Hop;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Routing;
import io.heddle.model.bgp.OwnNetworks;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.PrefixFilter;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The routes that a router may learn by BGP. Learned routes are facts, which no guard checks. So a
 * guard must hold with every route that the filter of a peer and {@link OwnNetworks} let in.
 */
final class LearnableRoutes {
  /** Stands for the next hops that are no port of the switch. */
  private static final Address STRANGER = Address.ip(new byte[4]);

  private LearnableRoutes() {}

  /** The packets that a route of a peer may match, and the greatest length of such a route. */
  record Offer(UUID peer, int length, PacketSet packets, Hop hop) {}

  /**
   * @param field the one that has the destination
   */
  static List<Offer> of(UUID router, HeaderField field, Reads network) {
    var offers = new ArrayList<Offer>();
    var options = network.get(LogicalRouter.class, router).flatMap(RoutingOptions::of);
    if (options.isEmpty()) {
      return offers;
    }
    var hops = hops(router, options.get(), network);
    var own = OwnNetworks.of(router, network);
    for (var uuid : new TreeSet<>(network.all(BgpPeer.class))) {
      var peer = network.get(BgpPeer.class, uuid).orElseThrow();
      if ((peer.hasEnabled() && !peer.getEnabled())
          || !(peer.getVrf().equals(options.get().vrf())
              || peer.getFamiliesList().contains("evpn"))) {
        continue;
      }
      var filter = PrefixFilter.of(peer.getLearnFilterList());
      var space = Packets.space(network);
      var named = own.namedBy(peer);
      var shielded = shielded(own, field, space);
      var longer = space.none();
      for (int length = Family.IPV6.width(); length >= 0; length--) {
        var ignored =
            shielded.lowerEntry(length).getValue().minus(within(named, length, field, space));
        var packets = passing(filter, length, field, space).minus(ignored).minus(longer);
        if (!packets.isEmpty()) {
          longer = longer.or(packets);
          for (var hop : hops) {
            offers.add(new Offer(uuid, length, packets, hop));
          }
        }
      }
    }
    return offers;
  }

  /** The packets for the router's networks of at most each prefix length. */
  private static NavigableMap<Integer, PacketSet> shielded(
      OwnNetworks own, HeaderField field, PacketSpace space) {
    var upTo = new TreeMap<>(Map.of(-1, space.none()));
    new TreeMap<>(own.byLength())
        .forEach(
            (length, networks) ->
                upTo.put(
                    length,
                    upTo.lastEntry().getValue().or(space.subnets(field, List.copyOf(networks)))));
    return upTo;
  }

  /** The packets of all routes with this prefix length that pass the filter. */
  private static PacketSet passing(
      PrefixFilter filter, int length, HeaderField field, PacketSpace space) {
    var any = length > Family.IPV4.width() ? space.of(Family.IPV6) : space.all();
    return (filter.permitted().isEmpty() ? any : within(filter.permitted(), length, field, space))
        .minus(within(filter.denied(), length, field, space));
  }

  private static PacketSet within(
      List<PrefixFilter.Range> ranges, int length, HeaderField field, PacketSpace space) {
    return space.subnets(
        field,
        ranges.stream()
            .filter(range -> range.shortest() <= length && length <= range.longest())
            .map(PrefixFilter.Range::within)
            .map(net -> new Prefix(net.network(), net.length()))
            .toList());
  }

  /** At each port that learns: the packets' own receiver, each other router, and a stranger. */
  private static List<Hop> hops(UUID router, RoutingOptions options, Reads network) {
    var ports =
        new TreeSet<>(network.index(LogicalRouterPort.class, "logical_router", router.toString()));
    boolean bound = ports.stream().anyMatch(port -> GatewayChoice.hasGateway(port, network));
    var hops = new ArrayList<Hop>();
    for (var port : ports) {
      var behind = Routing.switchBehind(port, network);
      if (options.at(network.get(LogicalRouterPort.class, port).orElseThrow()).learns()
          && (!bound
              || GatewayChoice.hasGateway(port, network)
              || behind.flatMap(in -> EvpnSwitches.of(in, network)).isPresent())) {
        hops.add(new Hop(port, Optional.empty()));
        hops.add(new Hop(port, Optional.of(STRANGER)));
        behind.stream()
            .flatMap(in -> network.ask(new SwitchModel.Of(in)).links().stream())
            .filter(link -> !link.router().uuid().equals(port))
            .flatMap(link -> link.router().addresses().ips().stream().limit(1))
            .forEach(ip -> hops.add(new Hop(port, Optional.of(ip))));
      }
    }
    return hops;
  }
}
