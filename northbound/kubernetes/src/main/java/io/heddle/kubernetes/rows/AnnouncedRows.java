package io.heddle.kubernetes.rows;

import com.google.common.collect.Comparators;
import com.google.common.hash.Hashing;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.Attraction;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.bgp.RouteKind;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LogicalRouter;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The routes that BGP announces if the options of the router ask for them: the pod networks of
 * nodes for "connected", and the addresses of load balancers for "lb". Nodes are the next hops,
 * because Linux passes these packets on.
 */
final class AnnouncedRows {
  /** The most nodes that share the packets for one address. */
  static final int NEXT_HOPS = 16;

  static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

  private final NodeRows nodes;
  private Optional<RoutingOptions> options = Optional.empty();

  AnnouncedRows(NodeRows nodes) {
    this.nodes = nodes;
  }

  /** Reads the router's options, and returns whether they have changed. */
  boolean follow(Snapshot snapshot) {
    var before = options;
    options =
        snapshot.get(LogicalRouter.class, Names.uuid(Names.ROUTER)).flatMap(RoutingOptions::of);
    return !options.equals(before);
  }

  /** Whether a change of a node concerns the routes of load balancers. */
  boolean dependOn(Optional<Node> before, Optional<Node> after) {
    return announces(RouteKind.LB)
        && !before
            .filter(AnnouncedRows::accepts)
            .map(Node::addresses)
            .equals(after.filter(AnnouncedRows::accepts).map(Node::addresses));
  }

  /** A node's pods are nowhere else, so their route stays while the node is not ready. */
  void addNetworks(String node, Part part) {
    if (announces(RouteKind.CONNECTED)) {
      for (var network : nodes.allNetworks(node)) {
        add(
            "node " + node,
            network.toString(),
            address(node, network.isIpv6()).stream().toList(),
            part);
      }
    }
  }

  /**
   * Leaves out {@code externalIPs}, by which any author of a service could attract foreign traffic.
   */
  void addAddresses(
      ObjectId id,
      Service service,
      Collection<EndpointSlice> slices,
      Function<Address, Predicate<String>> nextHops,
      Part part) {
    for (var address : announces(RouteKind.LB) ? service.balancerAddresses() : List.<Address>of()) {
      var candidates =
          service.externalLocal()
              ? EndpointSlice.preferredNodes(slices, EndpointSlice.inUse(slices, address))
              : nodes.names().stream();
      // Rendezvous hashing: a node that comes or goes moves no other one.
      var chosen =
          candidates
              .filter(nextHops.apply(address))
              .filter(node -> nodes.get(node).filter(AnnouncedRows::accepts).isPresent())
              .flatMap(node -> address(node, address.isIpv6()).stream())
              .collect(
                  Comparators.least(
                      NEXT_HOPS, Comparator.<Address>comparingLong(hop -> rank(hop, address))));
      add(id.path(), Prefix.host(address).toString(), chosen, part);
    }
  }

  /** Whether {@link #addAddresses} has chosen a node. */
  boolean isNextHop(ObjectId id, Address address, String node, Part part) {
    return part.rows().get(uuid(id.path(), Prefix.host(address).toString()))
            instanceof BgpRoute route
        && address(node, address.isIpv6())
            .filter(ip -> route.getNexthopsList().contains(ip.toString()))
            .isPresent();
  }

  void addEgress(ObjectId id, Address address, String node, Part part) {
    var nextHop = address(node, address.isIpv6());
    if (nextHop.isEmpty()) {
      part.faults()
          .add(
              "BGP does not announce %s, because node %s has no address of that IP version"
                  .formatted(address, node));
    } else if (announces(RouteKind.LB)) {
      add(id.toString(), Prefix.host(address).toString(), List.of(nextHop.get()), part);
    }
  }

  /** Describes why BGP does not announce addresses that rely on it. */
  Optional<String> fault(Attraction attraction) {
    return attraction.layer2() || announces(RouteKind.LB)
        ? Optional.empty()
        : Optional.of(
            "BGP does not announce its addresses; give the router k8s.router the options dynamic-routing=true and dynamic-routing-redistribute=lb");
  }

  private boolean announces(RouteKind kind) {
    return options.filter(own -> own.announces(kind)).isPresent();
  }

  private static boolean accepts(Node node) {
    return node.ready()
        && !node.labels().containsKey(EXCLUDED)
        && !NodeRows.networks(node).isEmpty();
  }

  private Optional<Address> address(String node, boolean ipv6) {
    return nodes.get(node).stream()
        .flatMap(one -> one.addresses().stream())
        .filter(ip -> ip.isIpv6() == ipv6)
        .findFirst();
  }

  static long rank(Address node, Address service) {
    return Hashing.murmur3_128()
        .newHasher()
        .putBytes(node.bytes())
        .putBytes(service.bytes())
        .hash()
        .asLong();
  }

  private static UUID uuid(String owner, String prefix) {
    return Names.uuid("announced " + owner + " " + prefix);
  }

  private static void add(String owner, String prefix, List<Address> nextHops, Part part) {
    if (!nextHops.isEmpty()) {
      part.add(
          uuid(owner, prefix),
          BgpRoute.newBuilder()
              .setName(Names.fit(owner))
              .setLogicalRouter(Names.uuid(Names.ROUTER).toString())
              .setIpPrefix(prefix)
              .addAllNexthops(nextHops.stream().map(Address::toString).sorted().toList()));
    }
  }
}
