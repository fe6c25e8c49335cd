package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Prefix;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.Qos;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows that all EgressAddresses share. Packets that take a node's default route enter a chain
 * of policies. Its first ones exempt destinations in the cluster, and replies, which must return by
 * the node that their request came from.
 */
final class EgressChain {
  static final String OWNER = "egress addresses";

  private static final String CHAIN = "k8s_egress";
  private static final String INNER = "k8s_inner_networks";

  /** Each node has its own services there, such as NodeLocal DNSCache. */
  private static final String LINK_LOCAL = "169.254.0.0/16";

  /** The mark of replies; ovn-kubernetes uses the same one for this. */
  private static final int REPLY = 42;

  private static final String REPLIES = " && ct.trk && ct.rpl";

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final Inventory inventory;
  private final Selections selections;

  /** The pods with a limit on the bandwidth that they send. */
  private final Set<ObjectId> limited = new HashSet<>();

  private Set<String> groups = Set.of();

  EgressChain(DesiredRows rows, NodeRows nodes, Inventory inventory, Selections selections) {
    this.rows = rows;
    this.nodes = nodes;
    this.inventory = inventory;
    this.selections = selections;
  }

  /** Returns a policy of the chain that keeps the route. */
  static LogicalRouterPolicy.Builder policy(int priority, String match) {
    return ClusterRows.policy(priority, match).setChain(CHAIN).setAction("allow");
  }

  /**
   * @param selected the groups of all pods with an EgressAddress
   * @param inner the networks of pods and services
   */
  void build(List<Selections.Group> selected, List<Prefix> inner) {
    var part = Part.of(OWNER);
    var names =
        selected.isEmpty()
            ? List.<String>of()
            : nodes.names().stream()
                .filter(node -> !nodes.networks(node).isEmpty())
                .sorted()
                .toList();
    if (!names.isEmpty()) {
      exemptCluster(inner, part);
      exemptReplies(selected, names, part);
    }
    for (var node : names) {
      var senders = nodes.routerPorts(node).stream().map(port -> '"' + port + '"').toList();
      var match =
          "inport == %s && outport == %s"
              .formatted(
                  senders.size() == 1 ? senders.get(0) : "{" + String.join(", ", senders) + "}",
                  senders.get(0));
      part.add(
          Names.uuid("egress of " + node),
          policy(1, match).clearChain().setAction("jump").setJumpChain(CHAIN));
    }
    rows.replace(part);
    var before = groups;
    groups = selected.stream().map(group -> group.uuid().toString()).collect(Collectors.toSet());
    if (!groups.equals(before)) {
      List.copyOf(limited).forEach(this::podChanged);
    }
  }

  /** Only one QoS rule applies to a packet, so a limited pod needs one that also marks replies. */
  void podChanged(ObjectId id) {
    var pod =
        inventory
            .pod(id)
            .filter(
                one ->
                    one.annotation(Pod.EGRESS_BANDWIDTH).isPresent()
                        && inventory.isInPodNetwork(id, one)
                        && !inventory.isIsolated(id, one));
    if (!limited.remove(id) && pod.isEmpty()) {
      return;
    }
    var limits = Part.of("");
    if (pod.isPresent()) {
      limited.add(id);
      var node = pod.get().node();
      if (!nodes.networks(node).isEmpty()
          && !Collections.disjoint(groups, selections.groupsOf(id))) {
        Bandwidth.add(id, pod.get(), Names.nodeSwitch(node), limits);
      }
    }
    var part = Part.of("replies of " + id);
    for (var row : limits.rows().values()) {
      if (row instanceof Qos limit && limit.getDirection().equals("from-lport")) {
        part.add(
            Names.uuid(part.owner()),
            limit.toBuilder()
                .clearExternalIds()
                .setPriority(limit.getPriority() + 1)
                .setMatch(limit.getMatch() + REPLIES)
                .putAction("mark", REPLY));
      }
    }
    rows.replace(part);
  }

  private static void exemptCluster(List<Prefix> inner, Part part) {
    var networks =
        Stream.concat(inner.stream().map(Prefix::toString), Stream.of(LINK_LOCAL))
            .distinct()
            .sorted()
            .toList();
    part.add(Names.uuid(INNER), AddressSet.newBuilder().setName(INNER).addAllAddresses(networks));
    var sets = Stream.of(INNER, ClusterRows.NODE_ADDRESSES).map(set -> Acls.in("dst", set, set));
    part.add(
        Names.uuid("egress to the cluster"), policy(EgressRows.MOST + 1, Acls.or(sets.toList())));
  }

  private static void exemptReplies(
      List<Selections.Group> selected, List<String> nodes, Part part) {
    var senders = selected.stream().map(group -> "inport == @" + group.name()).toList();
    part.add(
        Names.uuid("mark of replies"),
        Qos.newBuilder()
            .addAllSwitches(nodes.stream().map(node -> Names.nodeSwitch(node).toString()).toList())
            .setDirection("from-lport")
            .setPriority(1)
            .setMatch(Acls.or(senders) + REPLIES)
            .putAction("mark", REPLY));
    part.add(Names.uuid("egress of replies"), policy(EgressRows.MOST + 2, "pkt.mark == " + REPLY));
  }
}
