package io.heddle.kubernetes.cluster;

import com.google.common.collect.Streams;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.Policy.Block;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.List;

/**
 * The meaning of an ipBlock for the external clients that nodes hide behind an address of their pod
 * network. Such a client may have any address outside the cluster, so a block admits it only if it
 * contains all of those.
 */
public enum HiddenClients {
  /** The block contains all addresses outside the cluster. */
  ALL,
  /** It is just the address of one node's hidden clients. */
  NAMED,
  /** It contains such an address among those of pods, and must not admit it. */
  MISTAKEN,
  NONE;

  /** A wider IPv4 network, such as 10.0.0.0/8, is taken for that of a whole company. */
  private static final int WIDEST_IPV4 = 13;

  private static final int WIDEST_IPV6 = 32;

  /**
   * @param inner the cluster's own networks, except for the podCIDRs
   * @param whole the networks from which nodes get their podCIDRs, as far as they are known
   */
  public static HiddenClients of(
      Block block, NodeRows nodes, List<Prefix> inner, List<Prefix> whole) {
    if (block.network().length() == 0
        && block.except().stream().allMatch(hole -> isOfCluster(hole, nodes, inner, whole))) {
      return ALL;
    }
    if (nodes.all().stream().flatMap(NodeRows::clientSources).noneMatch(ip -> has(block, ip))) {
      return NONE;
    }
    return block.network().hostBits() == 0 ? NAMED : MISTAKEN;
  }

  /** Whether the meaning can change with a node. */
  public static boolean dependOn(Block block, Node node) {
    return block.network().length() == 0
        || NodeRows.clientSources(node).anyMatch(block.network()::contains);
  }

  public boolean areAdmitted() {
    return this == ALL || this == NAMED;
  }

  /** A network that contains a node's address has other machines too. */
  private static boolean isOfCluster(
      Prefix network, NodeRows nodes, List<Prefix> inner, List<Prefix> whole) {
    var known = Streams.concat(nodes.podNetworks(), inner.stream(), whole.stream());
    boolean unknown = whole.stream().noneMatch(one -> one.isIpv6() == network.isIpv6());
    return (known.anyMatch(own -> own.contains(network))
            || (unknown && mayBePodNetwork(network, nodes)))
        && nodes.all().stream()
            .flatMap(node -> node.addresses().stream())
            .noneMatch(network::contains);
  }

  /** Kubernetes does not publish the whole pod network, but only the parts that nodes have. */
  private static boolean mayBePodNetwork(Prefix network, NodeRows nodes) {
    return network.length() >= (network.isIpv6() ? WIDEST_IPV6 : WIDEST_IPV4)
        && nodes.names().stream()
            .flatMap(name -> nodes.allNetworks(name).stream())
            .anyMatch(network::overlaps);
  }

  private static boolean has(Block block, Address ip) {
    return block.network().contains(ip)
        && block.except().stream().noneMatch(network -> network.contains(ip));
  }
}
