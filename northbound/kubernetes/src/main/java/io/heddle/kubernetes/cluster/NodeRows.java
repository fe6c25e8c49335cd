package io.heddle.kubernetes.cluster;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of nodes. Each node has a switch for its pods, a link to the router, and a port of its
 * own. Packets that are for no pod go to the sender's node.
 */
public final class NodeRows {
  /** The node's interface in its switch. */
  private static final String INTERFACE = "heddle0";

  private final Map<String, Node> nodes = new HashMap<>();
  private final Multiset<String> zones = HashMultiset.create();
  private final FurtherAddresses further = new FurtherAddresses();
  private List<Prefix> fixedNetworks = List.of();

  /** Replaces a node, and returns the former one. */
  public Optional<Node> set(String name, Optional<Node> node) {
    var old = Optional.ofNullable(nodes.remove(name));
    old.ifPresent(one -> zones.remove(one.zone()));
    node.ifPresent(
        one -> {
          nodes.put(name, one);
          zones.add(one.zone());
        });
    return old;
  }

  public Optional<Node> get(String name) {
    return Optional.ofNullable(nodes.get(name));
  }

  public Set<String> names() {
    return nodes.keySet();
  }

  public Collection<Node> all() {
    return nodes.values();
  }

  /** Returns the zones of all nodes; the empty name is for nodes without one. */
  public Set<String> zones() {
    return zones.elementSet();
  }

  /** Returns the networks of a node's pods; none if the node is unknown or has no rows. */
  public List<Prefix> networks(String name) {
    return get(name).map(NodeRows::networks).orElse(List.of());
  }

  /** Whether the node has a port in the pod network. */
  public boolean isConnected(String name) {
    return !networks(name).isEmpty() && !nodes.get(name).isFormer();
  }

  public FurtherAddresses further() {
    return further;
  }

  public List<Prefix> fixedNetworks() {
    return fixedNetworks;
  }

  public void setFixedNetworks(List<Prefix> networks) {
    fixedNetworks = networks;
  }

  /** Returns the networks of all pods. */
  public Stream<Prefix> podNetworks() {
    var ofNodes = nodes.values().stream().flatMap(node -> networks(node).stream());
    return Stream.concat(ofNodes, fixedNetworks.stream());
  }

  /** Whether a pod of a node can have the address. */
  public boolean isOfPod(String name, Address address) {
    return Stream.concat(networks(name).stream(), fixedNetworks.stream())
        .anyMatch(network -> network.contains(address));
  }

  public static List<Prefix> networks(Node node) {
    return node.networks().stream().allMatch(NodeAddresses::fits) ? node.networks() : List.of();
  }

  /** Returns the addresses at which the node's own programs listen. */
  public static Stream<Address> ownAddresses(Node node) {
    var inPodNetworks = networks(node).stream().map(network -> network.at(NodeAddresses.NODE));
    return Stream.concat(node.addresses().stream(), inPodNetworks);
  }

  /** Returns the addresses that the node gives to external clients. */
  public static Stream<Address> clientSources(Node node) {
    return networks(node).stream().map(network -> network.at(NodeAddresses.CLIENT_SOURCE));
  }

  public static ObjectId id(String name) {
    return new ObjectId(ObjectKind.NODE, "", name);
  }

  /**
   * @param balancers the load balancers that only this node has
   * @param notes the notes that only this node gets
   * @param machines whether VMs are in its switch
   */
  public Part part(
      String name, Set<String> balancers, Map<String, String> notes, boolean machines) {
    var node = get(name);
    var part = Part.of(id(name), node.map(Node::uid).orElse(""));
    var networks = networks(name);
    if (!networks.isEmpty()) {
      part.add(
          Names.nodeSwitch(name),
          LogicalSwitch.newBuilder()
              .setName(Names.fit("k8s." + name))
              .addAllLoadBalancer(balancers)
              .addLoadBalancerGroup(ClusterRows.group(Scope.CLUSTER).toString())
              .addLoadBalancerGroup(ClusterRows.group(Scope.HOST_PORTS).toString())
              .addLoadBalancerGroup(ClusterRows.group(Scope.zone(node.get().zone())).toString()));
      link(name, networks, machines, part);
      if (isConnected(name)) {
        port(name, node.get(), notes, part);
        rules(name, networks, part);
      }
    } else if (node.isPresent()) {
      part.faults()
          .add(
              node.get().networks().isEmpty()
                  ? "the node has no podCIDR; run kube-controller-manager with"
                      + " --allocate-node-cidrs and --cluster-cidr, or set kubernetes.pod.networks"
                  : "a podCIDR of the node has fewer than 8 addresses; give nodes larger networks");
    }
    return part;
  }

  /**
   * The rows of a node beside another pod network. Its port shows heddle-cni the MTU, and that a
   * controller knows it.
   */
  public Part withoutPods(String name) {
    var part = Part.of(id(name), get(name).map(Node::uid).orElse(""));
    if (get(name).isPresent()) {
      part.add(
          Names.nodeSwitch(name), LogicalSwitch.newBuilder().setName(Names.fit("k8s." + name)));
      part.add(
          Names.uuid("node port " + name),
          ownPort(name).addAddresses(Names.hashedMac(name).toString()));
    }
    return part;
  }

  private static LogicalSwitchPort.Builder ownPort(String name) {
    return LogicalSwitchPort.newBuilder()
        .setName(Names.nodePort(name))
        .setLogicalSwitch(Names.nodeSwitch(name).toString())
        .setHost(name)
        .putOptions("interface", INTERFACE)
        .putOptions("requested-chassis", name);
  }

  private static void link(String name, List<Prefix> networks, boolean machines, Part part) {
    var router = Names.uuid(Names.ROUTER).toString();
    var routerPort = Names.routerPort(name);
    var port =
        LogicalRouterPort.newBuilder()
            .setName(routerPort)
            .setLogicalRouter(router)
            .setMac(Names.mac(networks.get(0).at(NodeAddresses.ROUTER)))
            .putOptions("route_table", name);
    for (var network : networks) {
      port.addNetworks(network.at(NodeAddresses.ROUTER) + "/" + network.length());
      var all = network.isIpv6() ? "::/0" : "0.0.0.0/0";
      part.add(
          Names.uuid("route " + name + " " + all),
          StaticRoute.newBuilder()
              .setLogicalRouter(router)
              .setRouteTable(name)
              .setIpPrefix(all)
              .setNexthop(network.at(NodeAddresses.NODE).toString()));
    }
    if (machines) {
      Ports.advertise(port);
    }
    part.add(Names.routerPortUuid(name), port);
    part.add(
        Names.uuid("link " + name),
        Ports.link("k8s.link/" + name, Names.nodeSwitch(name), routerPort));
  }

  private static void port(String name, Node node, Map<String, String> notes, Part part) {
    var networks = node.networks();
    var addresses =
        addresses(
            networks, NodeAddresses.NODE, NodeAddresses.OWN_SOURCE, NodeAddresses.CLIENT_SOURCE);
    var port =
        ownPort(name)
            .addAddresses(Names.addresses(addresses))
            .addPortGroups(Names.uuid(Names.NODES).toString())
            .putAllExternalIds(notes);
    Notes.putNode(port, node);
    part.add(Names.uuid("node port " + name), port);
  }

  private static void rules(String name, List<Prefix> networks, Part part) {
    var port = "\"" + Names.nodePort(name) + "\"";
    var own = addresses(networks, NodeAddresses.NODE, NodeAddresses.OWN_SOURCE);
    var sources = addresses(networks, NodeAddresses.OWN_SOURCE, NodeAddresses.CLIENT_SOURCE);
    var rules =
        List.of(
            // No policy keeps a node from its own pods, so that kubelet's probes work.
            Acls.ingress("own node", Acls.any("src", own))
                .setAction("allow-related")
                .setPriority(Acls.ADMITS),
            // A connection that a service returns to the node must not be tracked a second time in
            // the zone of the node's port.
            Acls.ingress(
                    "returning request", "outport == " + port + " && " + Acls.any("src", sources))
                .setAction("allow-stateless")
                .setPriority(Acls.RETURNS),
            Acls.beforeServices(
                    "returning reply", "inport == " + port + " && " + Acls.any("dst", sources))
                .setAction("allow-stateless")
                .setPriority(Acls.RETURNS));
    for (var rule : rules) {
      part.add(
          Names.uuid(rule.getName() + " " + name),
          rule.addSwitches(Names.nodeSwitch(name).toString()));
    }
  }

  private static List<Address> addresses(List<Prefix> networks, int... offsets) {
    return networks.stream()
        .flatMap(network -> IntStream.of(offsets).mapToObj(network::at))
        .toList();
  }
}
