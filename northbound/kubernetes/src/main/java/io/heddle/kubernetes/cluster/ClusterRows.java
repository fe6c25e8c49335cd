package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.store.OwnedRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows that all nodes share: the router, groups, and rules that precede all policies. */
public final class ClusterRows {
  /** The sources of connections from a back end to itself, one for each IP version. */
  public static final List<Address> HAIRPINS =
      Stream.of("169.254.97.1", "fd68:6564:646c::1")
          .map(text -> AddressText.address(text).orElseThrow())
          .toList();

  public static final String NODE_ADDRESSES = "k8s_node_addresses";

  /** The set of the addresses behind which nodes hide external clients. */
  public static final String CLIENT_SOURCES = "k8s_client_sources";

  /** The set of the addresses with node ports, including the {@link FurtherAddresses}. */
  public static final String NODE_PORTS = "k8s_node_ports";

  public static final String POD_NETWORKS = "k8s_pod_networks";

  private static final List<String> ISOLATED =
      Stream.of(PolicyIsolation.values()).map(one -> Names.uuid(one.group()).toString()).toList();

  private ClusterRows() {}

  /** Adds an empty address set, by which a new leader knows that the object's kind must exist. */
  public static void record(Part part) {
    var uuid = Names.uuid(part.owner());
    part.add(uuid, AddressSet.newBuilder().setName(Names.identifier(uuid)));
  }

  /** Returns a policy of the router, without an action. */
  public static LogicalRouterPolicy.Builder policy(int priority, String match) {
    return LogicalRouterPolicy.newBuilder()
        .setLogicalRouter(Names.uuid(Names.ROUTER).toString())
        .setPriority(priority)
        .setMatch(match);
  }

  /** Matches connections to Heddle at the addresses of nodes. */
  public static String toController(SortedSet<Integer> controllerPorts) {
    var ports = controllerPorts.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return "(%s) && tcp.dst == {%s}"
        .formatted(Acls.in("dst", NODE_ADDRESSES, NODE_ADDRESSES), ports);
  }

  /** Returns the UUID of the load balancer group of all nodes, or of a zone. */
  public static UUID group(Scope scope) {
    return Names.uuid("group " + scope);
  }

  public static Part groupPart(Scope scope, Optional<Set<String>> balancers) {
    var part = Part.of("load balancers of " + scope);
    balancers.ifPresent(
        all ->
            part.add(
                group(scope),
                LoadBalancerGroup.newBuilder()
                    .setName(Names.fit(OwnedRows.GROUP_PREFIX + scope))
                    .addAllLoadBalancer(all)));
    return part;
  }

  /** Returns the group of the nodes' ports, with the notes that all of them get. */
  public static Part nodeGroup(Map<String, String> notes, Set<String> serviceNetworks) {
    var part = Part.of("nodes");
    var group = PortGroup.newBuilder().setName(Names.NODES).putAllExternalIds(notes);
    Notes.putServiceNetworks(group, serviceNetworks);
    part.add(Names.uuid(Names.NODES), group);
    return part;
  }

  public static Part nodeAddresses(NodeRows nodes) {
    var part = Part.of("addresses of nodes");
    var own = nodes.all().stream().flatMap(NodeRows::ownAddresses).toList();
    addSet(NODE_ADDRESSES, own.stream(), part);
    addSet(NODE_PORTS, Stream.concat(own.stream(), nodes.further().all().stream()), part);
    addSet(CLIENT_SOURCES, nodes.all().stream().flatMap(NodeRows::clientSources), part);
    addSet(POD_NETWORKS, nodes.podNetworks(), part);
    return part;
  }

  private static void addSet(String name, Stream<?> addresses, Part part) {
    var texts = addresses.map(Object::toString).distinct().sorted().toList();
    part.add(Names.uuid(name), AddressSet.newBuilder().setName(name).addAllAddresses(texts));
  }

  /**
   * @param controllerPorts the TCP ports of the nodes that pods must not reach
   */
  public static Part rules(SortedSet<Integer> controllerPorts) {
    var part = Part.of("pods");
    var pods = Names.uuid(Names.PODS);
    var nodes = Names.uuid(Names.NODES);
    part.add(pods, PortGroup.newBuilder().setName(Names.PODS));
    // No NetworkPolicy keeps a pod from itself. This rule also makes each switch with pods track
    // connections.
    var hairpin = Acls.any("src", HAIRPINS);
    var admitted = Acls.ingress("hairpin", "outport == @" + Names.PODS + " && " + hairpin);
    add(part, pods, admitted.setAction("allow-related"), Acls.ADMITS);
    var forged =
        Acls.beforeServices("forged hairpin", "inport == @" + Names.NODES + " && " + hairpin);
    add(part, nodes, forged.setAction("drop"), Acls.PROTECTS);
    // The interfaces of nodes accept such packets while a firewall has flushed their nftables
    // rules.
    var loopback = "outport == @" + Names.NODES + " && ip4.dst == 127.0.0.0/8";
    add(part, nodes, Acls.ingress("loopback of a node", loopback).setAction("drop"), Acls.PROTECTS);
    var toController = " && " + toController(controllerPorts);
    var direct = Acls.egress("ports of Heddle", "inport == @" + Names.PODS + toController);
    add(part, pods, direct.setAction("drop"), Acls.PROTECTS);
    // A pod can also reach a service through its node.
    var relayed =
        Acls.egress("ports of Heddle by a node", "inport == @" + Names.NODES + toController);
    add(part, nodes, relayed.setAction("drop"), Acls.PROTECTS);
    return part;
  }

  /** Returns the UUID of the group of all pods that policies isolate. */
  public static String isolated(PolicyIsolation direction) {
    return ISOLATED.get(direction.ordinal());
  }

  /** Returns the groups of isolated pods, and the ACLs that drop what no policy admits. */
  public static Part isolation() {
    var part = Part.of("isolated pods");
    for (var direction : PolicyIsolation.values()) {
      var group = Names.uuid(direction.group());
      part.add(group, PortGroup.newBuilder().setName(direction.group()));
      var packets = " == @" + direction.group() + " && ip";
      var acl =
          direction == PolicyIsolation.INGRESS
              ? Acls.ingress(direction.acl(), "outport" + packets)
              : Acls.egress(direction.acl(), "inport" + packets);
      acl.setAction("drop").setTier(Policy.Tier.NAMESPACE.number());
      add(part, group, acl, Acls.ISOLATES);
    }
    return part;
  }

  private static void add(Part part, UUID group, Acl.Builder acl, int priority) {
    part.add(Names.uuid(acl.getName()), acl.addPortGroups(group.toString()).setPriority(priority));
  }
}
