package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.Patch;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a pod network writes into Nodes: the end of NetworkUnavailable, and podCIDRs if no other
 * program does.
 */
final class NodeDuties {
  private static final int IPV4_LENGTH = 24;
  private static final int IPV6_LENGTH = 64;

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final List<Prefix> podNetworks;

  /** The nodes that need a write, with the podCIDRs that they will get. */
  private final Map<String, List<Prefix>> open = new TreeMap<>();

  private boolean outdated;

  NodeDuties(DesiredRows rows, NodeRows nodes, List<Prefix> podNetworks) {
    this.rows = rows;
    this.nodes = nodes;
    this.podNetworks = podNetworks;
  }

  void changed(Change change) {
    outdated |=
        !open.isEmpty()
            && change
                .after()
                .filter(
                    row ->
                        row.value() instanceof LogicalSwitchPort port
                            && open.containsKey(port.getHost()))
                .isPresent();
  }

  /** Another leader may have given the chosen podCIDRs to other nodes. */
  void forgetChoices() {
    open.replaceAll((name, chosen) -> List.of());
    outdated = true;
  }

  void nodeChanged(String name) {
    outdated = true;
    if (nodes.get(name).filter(node -> node.unavailable() || lacksNetworks(node)).isPresent()) {
      open.putIfAbsent(name, List.of());
    } else if (open.remove(name) != null) {
      rows.remove(owner(name));
    }
  }

  void settle(Snapshot snapshot) {
    if (outdated && !open.isEmpty()) {
      var used =
          Stream.concat(nodes.all().stream().map(Node::allNetworks), open.values().stream())
              .flatMap(List::stream)
              .toList();
      var free = podNetworks.stream().map(network -> free(network, used)).toList();
      open.keySet().forEach(name -> build(name, free, snapshot));
    }
    outdated = false;
  }

  private void build(String name, List<Iterator<Prefix>> free, Snapshot snapshot) {
    var node = nodes.get(name).orElseThrow();
    var part = Part.about(NodeRows.id(name), node.uid(), owner(name));
    if (lacksNetworks(node)) {
      if (open.get(name).isEmpty() && isOurs(node.networks())) {
        open.put(name, node.networks()); // Its running pods have them.
      } else if (open.get(name).isEmpty() && free.stream().allMatch(Iterator::hasNext)) {
        open.put(name, free.stream().map(Iterator::next).toList());
      }
      assign(open.get(name).stream().map(Prefix::toString).toList(), part);
    } else if (snapshot
        .byName(LogicalSwitchPort.class, Names.nodePort(name))
        .filter(LogicalSwitchPort::getUp)
        .isPresent()) {
      var condition =
          Patch.condition(Node.UNAVAILABLE, false, "HeddleIsUp", "Heddle has connected the node");
      part.setStatus(Map.of("conditions", List.of(condition)));
    }
    rows.replace(part);
  }

  private static void assign(List<String> networks, Part part) {
    var node = part.subject().orElseThrow();
    if (networks.isEmpty()) {
      part.faults().add("kubernetes.pod.networks has no free podCIDR; set larger networks");
    } else {
      var spec = Map.of("podCIDR", networks.get(0), "podCIDRs", networks);
      part.patches()
          .add(new Patch(node, "its podCIDR", Patch.Verb.PATCH, node.id(), Map.of("spec", spec)));
    }
  }

  private static Iterator<Prefix> free(Prefix network, List<Prefix> used) {
    int length = network.isIpv6() ? IPV6_LENGTH : IPV4_LENGTH;
    return IntStream.range(0, Cidrs.subnets(network, length))
        .mapToObj(index -> Cidrs.subnet(network, length, index))
        .filter(subnet -> used.stream().noneMatch(subnet::overlaps))
        .iterator();
  }

  private boolean lacksNetworks(Node node) {
    return (node.networks().isEmpty() || node.kept().own())
        && !node.uid().isEmpty()
        && !podNetworks.isEmpty();
  }

  private boolean isOurs(List<Prefix> networks) {
    return networks.size() == podNetworks.size()
        && IntStream.range(0, networks.size())
            .allMatch(i -> podNetworks.get(i).contains(networks.get(i)));
  }

  private static String owner(String node) {
    return "fields of " + NodeRows.id(node);
  }
}
