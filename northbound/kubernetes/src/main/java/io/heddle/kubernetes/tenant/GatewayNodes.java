package io.heddle.kubernetes.tenant;

import com.google.common.collect.Maps;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.Node;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the gateway nodes of all primary networks. A gateway has the SNAT entries of open
 * connections, so it stays while it works. Nodes that join or return become standbys.
 */
record GatewayNodes(TenantInputs in) implements Query<List<GatewayNodes.Gateway>> {
  /** The label of the nodes that are gateways. */
  static final String LABEL = "k8s.heddle.io/tenant-gateway";

  /** The gateways of one network, and of all if no node has the label. */
  static final int PER_NETWORK = 3;

  /** The most gateways. Each node watches them by BFD. */
  private static final int LABELLED = 16;

  /**
   * @param label the value of {@link #LABEL}
   */
  record Gateway(String name, boolean works, Optional<String> label, List<Prefix> networks) {}

  /**
   * The link addresses and gateways of one network.
   *
   * @param number the place of its addresses in the link networks
   * @param gateways the active one first
   * @param label that of the active gateway. Another value spreads the networks again
   */
  record Placement(int number, List<Address> links, List<String> gateways, Optional<String> label) {
    /**
     * @param key of the network, for rendezvous hashing
     */
    Placement among(List<Gateway> all, String key) {
      boolean relabelled =
          label.isPresent()
              && all.stream()
                  .filter(one -> gateways.indexOf(one.name) == 0)
                  .anyMatch(one -> one.label.isPresent() && !one.label.equals(label));
      var former = relabelled ? List.<String>of() : gateways;
      var chosen =
          all.stream()
              .sorted(
                  Comparator.comparing((Gateway one) -> !one.works)
                      .thenComparing(one -> !former.contains(one.name))
                      .thenComparingInt(one -> former.indexOf(one.name))
                      .thenComparing(one -> Names.uuid(key + one.name)))
              .limit(PER_NETWORK)
              .toList();
      return new Placement(
          number,
          links,
          chosen.stream().map(Gateway::name).toList(),
          chosen.stream().findFirst().flatMap(Gateway::label));
    }
  }

  /** Prefers old nodes, which autoscalers tend to keep. */
  @Override
  public List<Gateway> answer(Reads reads) {
    var former = in.gateways.get(TenantInputs.Only.KEY);
    if (former.isEmpty()) {
      return List.of();
    }
    var all =
        Maps.filterValues(
            in.nodes.all(), node -> !node.isFormer() && !NodeRows.networks(node).isEmpty());
    var labelled = Maps.filterValues(all, node -> node.labels().containsKey(LABEL));
    var order =
        Comparator.comparing((String name) -> !works(all.get(name)))
            .thenComparing(name -> !former.get().contains(name))
            .thenComparing(name -> all.get(name).isControlPlane())
            .thenComparing(name -> all.get(name).created())
            .thenComparing(Comparator.naturalOrder());
    return (labelled.isEmpty() ? all : labelled)
        .keySet().stream()
            .sorted(order)
            .limit(labelled.isEmpty() ? PER_NETWORK : LABELLED)
            .sorted()
            .map(name -> gateway(name, all.get(name)))
            .toList();
  }

  private static Gateway gateway(String name, Node node) {
    return new Gateway(
        name, works(node), Optional.ofNullable(node.labels().get(LABEL)), node.networks());
  }

  private static boolean works(Node node) {
    return node.ready() && !node.leaving();
  }
}
