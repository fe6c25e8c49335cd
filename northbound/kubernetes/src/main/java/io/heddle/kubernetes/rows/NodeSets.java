package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.HiddenClients;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Policy.Peer;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.AddressSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The addresses of the nodes that policies select, as one address set for each selector or ipBlock.
 */
final class NodeSets {
  private final DesiredRows rows;
  private final NodeRows nodes;
  private final List<Prefix> podNetworks;
  private final SetMultimap<Peer, ObjectId> policies = HashMultimap.create();
  private final Set<Peer> outdated = new HashSet<>();

  private final Map<Peer, Boolean> needed = new HashMap<>();
  private final Map<Policy.Block, HiddenClients> hidden = new HashMap<>();
  private List<Prefix> innerNetworks = List.of();
  private final Consumer<ObjectId> outdatedPolicies;

  NodeSets(
      DesiredRows rows,
      NodeRows nodes,
      List<Prefix> podNetworks,
      Consumer<ObjectId> outdatedPolicies) {
    this.podNetworks = podNetworks;
    this.outdatedPolicies = outdatedPolicies;
    this.rows = rows;
    this.nodes = nodes;
  }

  private static String name(Peer peer) {
    return Names.identifier(Names.uuid(owner(peer)));
  }

  private static String owner(Peer peer) {
    if (peer instanceof Policy.Block block) {
      return "nodes in "
          + block.network()
          + (block.except().isEmpty() ? "" : " except " + Names.uuid(block.except().toString()));
    }
    return "nodes [" + ((Policy.Nodes) peer).selector() + "]";
  }

  /** Returns the name of the set; empty for an ipBlock that needs none. */
  Optional<String> use(Peer peer, ObjectId policy) {
    if (policies.put(peer, policy)) {
      outdated.add(peer);
    }
    return Optional.of(peer).filter(this::isNeeded).map(NodeSets::name);
  }

  /** The policy must also {@link #use} the block. */
  HiddenClients hiddenClients(Policy.Block block) {
    return hidden.computeIfAbsent(
        block, _ -> HiddenClients.of(block, nodes, innerNetworks, podNetworks));
  }

  /** Sets the cluster's own networks, except for the podCIDRs. */
  void setInnerNetworks(List<Prefix> networks) {
    innerNetworks = networks;
    List.copyOf(hidden.keySet()).forEach(this::reconsider);
  }

  private void reconsider(Policy.Block block) {
    if (hidden.remove(block) != hiddenClients(block)) {
      policies.get(block).forEach(outdatedPolicies);
    }
  }

  private boolean isNeeded(Peer peer) {
    return peer instanceof Policy.Nodes
        || needed.computeIfAbsent(
            peer,
            block ->
                nodes.all().stream()
                    .anyMatch(node -> addresses(block, node).findAny().isPresent()));
  }

  void release(Peer peer, ObjectId policy) {
    policies.remove(peer, policy);
    outdated.add(peer);
  }

  /** Notes a node as it was before a change, or as it is afterwards. */
  void changed(Node node) {
    List.copyOf(hidden.keySet()).stream()
        .filter(block -> HiddenClients.dependOn(block, node))
        .forEach(this::reconsider);
    for (var peer : policies.keySet()) {
      if (addresses(peer, node).findAny().isPresent()) {
        outdated.add(peer);
        var before = needed.remove(peer);
        if (before != null && before != isNeeded(peer)) {
          policies.get(peer).forEach(outdatedPolicies);
        }
      }
    }
  }

  void settle() {
    for (var peer : outdated) {
      var part = Part.of(owner(peer));
      if (!policies.containsKey(peer)) {
        needed.remove(peer);
        hidden.remove(peer);
      } else if (isNeeded(peer)) {
        var addresses =
            nodes.all().stream()
                .flatMap(node -> addresses(peer, node))
                .map(Address::toString)
                .distinct()
                .sorted()
                .toList();
        part.add(
            Names.uuid(part.owner()),
            AddressSet.newBuilder().setName(name(peer)).addAllAddresses(addresses));
      }
      rows.replace(part);
    }
    outdated.clear();
  }

  /** A node connects to pods from two addresses of its pod network, which stand for its own. */
  private static Stream<Address> addresses(Peer peer, Node node) {
    if (peer instanceof Policy.Nodes selected) {
      return selected.selector().matches(node.labels())
          ? NodeRows.ownAddresses(node)
          : Stream.empty();
    }
    var block = (Policy.Block) peer;
    boolean contained =
        node.addresses().stream().anyMatch(block.network()::contains)
            && block.except().stream()
                .noneMatch(network -> node.addresses().stream().anyMatch(network::contains));
    return NodeRows.networks(node).stream()
        .filter(network -> contained && network.isIpv6() == block.network().isIpv6())
        .flatMap(
            network -> Stream.of(NodeAddresses.NODE, NodeAddresses.OWN_SOURCE).map(network::at))
        .filter(
            ip ->
                !block.network().contains(ip)
                    || block.except().stream().anyMatch(network -> network.contains(ip)));
  }
}
