package io.heddle.model.bgp;

import io.heddle.model.net.Prefix;
import io.heddle.model.net.PrefixFilter;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LogicalRouterPort;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The networks of a router's ports. A learned route to a part of such a network would divert
 * packets between the router's own VMs. So the router ignores it, unless the peer's filter has an
 * entry that lies in one of these networks.
 *
 * @param byLength the networks by their prefix lengths
 */
public record OwnNetworks(Map<Integer, Set<Prefix>> byLength) {
  public static OwnNetworks of(UUID router, RowSource rows) {
    var byLength = new TreeMap<Integer, Set<Prefix>>();
    for (var port : rows.rows(LogicalRouterPort.class, "logical_router", router.toString())) {
      for (var text : port.as(LogicalRouterPort.class).getNetworksList()) {
        var network = Prefix.of(text).masked();
        byLength.computeIfAbsent(network.length(), length -> new HashSet<>()).add(network);
      }
    }
    return new OwnNetworks(byLength);
  }

  /** Whether a route leads to a part of a network, and so would take precedence over it. */
  public boolean isDivertedBy(Prefix route) {
    return contains(route, route.length() - 1);
  }

  /** Returns the entries of a peer's filter that permit such routes. */
  public List<PrefixFilter.Range> namedBy(BgpPeer peer) {
    return PrefixFilter.of(peer.getLearnFilterList()).permitted().stream()
        .filter(entry -> contains(entry.within(), entry.within().length()))
        .toList();
  }

  private boolean contains(Prefix part, int longest) {
    for (var networks : byLength.entrySet()) {
      if (networks.getKey() <= longest
          && networks.getValue().contains(Prefix.containing(part.network(), networks.getKey()))) {
        return true;
      }
    }
    return false;
  }
}
