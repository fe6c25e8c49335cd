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
  /** The option of a router port that has the name of its node. */
  static final String ROUTE_TABLE = "route_table";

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

  /** Also returns the networks that only its older pods have. */
  public List<Prefix> allNetworks(String name) {
    return networks(name).isEmpty() ? List.of() : nodes.get(name).allNetworks();
  }

  /** Returns the ports of the router in a node's switch. */
  public List<String> routerPorts(String name) {
    var further = nodes.get(name).kept().further().stream().map(networks -> link(name, networks));
    return Stream.concat(Stream.of(name), further).map(Names::routerPort).toList();
  }

  /** Whether the node has a port in the pod network. */
  public boolean isConnected(String name) {
    return !networks(name).isEmpty() && !nodes.get(name).isFormer();
  }

  public FurtherAddresses further() {
    return further;
  }

  /** Returns the notes that all nodes get about one. */
  public List<SharedEntries.Entry> sharedNotes(String name) {
    var networks = allNetworks(name);
    return networks.isEmpty()
        ? List.of()
        : List.of(Notes.podNetworks(name, networks), Notes.addresses(name, nodes.get(name)));
  }

  public List<Prefix> fixedNetworks() {
    return fixedNetworks;
  }

  public void setFixedNetworks(List<Prefix> networks) {
    fixedNetworks = networks;
  }

  /** Returns the networks of all pods. */
  public Stream<Prefix> podNetworks() {
    var ofNodes = nodes.keySet().stream().flatMap(name -> allNetworks(name).stream());
    return Stream.concat(ofNodes, fixedNetworks.stream());
  }

  /** Whether a pod of a node can have the address. */
  public boolean isOfPod(String name, Address address) {
    return Stream.concat(allNetworks(name).stream(), fixedNetworks.stream())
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
      addLink(name, name, networks, machines, part);
      node.get()
          .kept()
          .further()
          .forEach(kept -> addLink(name, link(name, kept), kept, machines, part));
      networks.forEach(network -> addDefaultRoute(name, network, part));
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
      var addresses = Notes.addresses(name, nodes.get(name));
      part.add(
          Names.uuid("node port " + name),
          ownPort(name)
              .addAddresses(Names.hashedMac(name).toString())
              .putExternalIds(addresses.key(), addresses.value()));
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

  private static String link(String node, List<Prefix> kept) {
    return node + "/" + kept.get(0);
  }

  private static void addLink(
      String node, String link, List<Prefix> networks, boolean machines, Part part) {
    var routerPort = Names.routerPort(link);
    var port =
        LogicalRouterPort.newBuilder()
            .setName(routerPort)
            .setLogicalRouter(Names.uuid(Names.ROUTER).toString())
            .setMac(Names.mac(networks.get(0).at(NodeAddresses.ROUTER)))
            .putOptions(ROUTE_TABLE, node);
    networks.forEach(
        network -> port.addNetworks(network.at(NodeAddresses.ROUTER) + "/" + network.length()));
    if (machines) {
      Ports.advertise(port);
    }
    part.add(Names.routerPortUuid(link), port);
    part.add(
        Names.uuid("link " + link),
        Ports.link("k8s.link/" + link, Names.nodeSwitch(node), routerPort));
  }

  private static void addDefaultRoute(String node, Prefix network, Part part) {
    var all = network.isIpv6() ? "::/0" : "0.0.0.0/0";
    part.add(
        Names.uuid("route " + node + " " + all),
        StaticRoute.newBuilder()
            .setLogicalRouter(Names.uuid(Names.ROUTER).toString())
            .setRouteTable(node)
            .setIpPrefix(all)
            .setNexthop(network.at(NodeAddresses.NODE).toString()));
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
