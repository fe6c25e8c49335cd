package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.service.Backends.Backend;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Collects the VIPs of one service into load balancers. */
final class BalancerRows {
  /** The most back ends of one port. They fit into a row, and Heddle's flows use no more. */
  static final int BACKENDS = 1_000;

  private static final int LONGEST_AFFINITY = 0xffff;

  /** The load balancers of one scope and protocol. */
  enum Kind {
    USUAL("false"),
    /** The ports of the groups of hidden clients with session affinity. */
    GROUPS("groups"),
    /** Each host uses only its own back ends. */
    LOCAL("true"),
    /** The same in the switches of nodes, for the external clients of a tenant. */
    ENTRANCE("entrance"),
    /** For the addresses of single nodes. */
    NODE_PORTS("node ports"),
    /** Each host has its back ends in a variable. */
    HINTED_IPV4("hinted 4"),
    HINTED_IPV6("hinted 6");

    /** A part of the UUID. */
    private final String word;

    Kind(String word) {
      this.word = word;
    }
  }

  private record Key(Scope scope, Protocol protocol, Kind kind) {}

  private final ObjectId id;
  private final Service service;
  private final Site site;
  private final Set<String> faults;
  private final Map<Key, LoadBalancer.Builder> balancers = new LinkedHashMap<>();

  /** The UUIDs of the load balancers, each with the nodes that need it. */
  final List<Entry> attachments = new ArrayList<>();

  /** The UUIDs of those that a tenant's router needs for external clients. */
  final List<String> forRouter = new ArrayList<>();

  final List<Entry> variables = new ArrayList<>();

  BalancerRows(ObjectId id, Service service, Site site, Set<String> faults) {
    this.id = id;
    this.service = service;
    this.site = site;
    this.faults = faults;
  }

  /** Returns a load balancer without VIPs, with the options that all have. */
  static LoadBalancer.Builder named(ObjectId id) {
    return LoadBalancer.newBuilder()
        .setName(id.path())
        .putOptions("hairpin_snat_ip", words(ClusterRows.HAIRPINS));
  }

  static LoadBalancer.Builder named(ObjectId id, Protocol protocol) {
    var balancer = named(id).setProtocol(protocol.word());
    return protocol == Protocol.TCP ? balancer : balancer.putOptions("ct_flush", "true");
  }

  void add(
      Kind kind, Scope scope, Service.Port port, Collection<String> vips, List<Backend> chosen) {
    if (scope.level() != Scope.Level.NODE || site.hasRows(scope.name())) {
      var text = text(port, chosen);
      vips.forEach(vip -> balancer(new Key(scope, port.protocol(), kind)).putVips(vip, text));
    }
  }

  /** A tenant's switch spans nodes and zones, so only variables can differ between them. */
  void addHinted(
      Service.Port port,
      boolean ipv6,
      Collection<String> vips,
      Function<String, List<Backend>> ofNode) {
    var kind = ipv6 ? Kind.HINTED_IPV6 : Kind.HINTED_IPV4;
    var name = Names.identifier(Names.uuid(id + " " + port.name() + " " + kind.word));
    var balancer =
        balancer(new Key(Scope.CLUSTER, port.protocol(), kind))
            .putOptions("template", "true")
            .putOptions("address-family", ipv6 ? "ipv6" : "ipv4");
    vips.forEach(vip -> balancer.putVips(vip, "^" + name));
    for (var node : site.nodes().names()) {
      variables.add(new Entry(Scope.node(node), name, text(port, ofNode.apply(node))));
    }
  }

  void addLocal(Kind kind, Service.Port port, String vip, List<Backend> chosen) {
    if (chosen.size() <= BACKENDS || (site.isTenant() && kind == Kind.LOCAL)) {
      addLocal(new Key(Scope.CLUSTER, port.protocol(), kind), port, vip, chosen);
    } else {
      // Each node gets its own load balancer. Nodes without one find no back end.
      chosen.stream()
          .collect(Collectors.groupingBy(backend -> Scope.node(backend.endpoint().node())))
          .forEach((node, own) -> addLocal(new Key(node, port.protocol(), kind), port, vip, own));
    }
  }

  /** Adds the rows to the service's part. */
  void finish(Part part) {
    balancers.forEach(
        (key, balancer) -> {
          boolean everywhere = key.scope.equals(Scope.CLUSTER) && key.kind != Kind.ENTRANCE;
          var scope = everywhere ? site.everywhere() : key.scope;
          var uuid = Names.uuid(id + " " + scope + " " + key.protocol + " " + key.kind.word);
          part.add(uuid, balancer);
          attachments.add(new Entry(scope, uuid.toString(), ""));
          if (everywhere && key.kind != Kind.LOCAL && key.kind != Kind.NODE_PORTS) {
            forRouter.add(uuid.toString());
          }
        });
  }

  /** The node's own port stands for the back end's, so back ends need not be pods. */
  private void addLocal(Key key, Service.Port port, String vip, List<Backend> chosen) {
    var balancer = balancer(key).putOptions("distributed", "true").putVips(vip, text(port, chosen));
    for (var backend : chosen) {
      var address = backend.endpoint().address();
      balancer.putIpPortMappings(
          address.isIpv6() ? "[" + address + "]" : address.toString(),
          Names.nodePort(backend.endpoint().node()));
    }
  }

  private String text(Service.Port port, List<Backend> chosen) {
    if (chosen.size() > BACKENDS) {
      faults.add(
          "port %d has more than %d endpoints, and the others get no connections; divide the service"
              .formatted(port.number(), BACKENDS));
    }
    return chosen.stream()
        .limit(BACKENDS)
        .map(backend -> Backends.text(backend.endpoint().address(), backend.port()))
        .collect(Collectors.joining(","));
  }

  private LoadBalancer.Builder balancer(Key key) {
    return balancers.computeIfAbsent(key, this::newBalancer);
  }

  private LoadBalancer.Builder newBalancer(Key key) {
    var balancer =
        named(id, key.protocol)
            .putOptions("reject", "true")
            // Traces prefer them to the service's other addresses.
            .putExternalIds("k8s.heddle.io/cluster-ips", words(service.clusterAddresses()));
    if (service.affinitySeconds() > 0) {
      // All nodes begin with the same back end for a group, so its clients can change their node.
      // With a hash of source ports, each new connection passes ovs-vswitchd, so a learned back end
      // applies at once. After the timeout, the next port leads to any back end.
      balancer
          .addAllSelectionFields(
              key.kind == Kind.GROUPS ? List.of("ip_dst", "tp_dst") : List.of("ip_src", "tp_src"))
          .putOptions(
              "affinity_timeout", "" + Math.min(LONGEST_AFFINITY, service.affinitySeconds()));
    }
    return balancer;
  }

  private static String words(List<Address> addresses) {
    return addresses.stream().map(Address::toString).collect(Collectors.joining(" "));
  }
}
