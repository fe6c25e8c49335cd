package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps the networks of a deleted Node while its pods run, also after its kubelet has registered
 * again with other podCIDRs. The pods stay in the node's switch, which gets a further port of the
 * router for them. A network ends with its last pod, or when another Node gets it.
 */
public final class FormerNetworks {
  private final Inventory inventory;
  private final Map<String, Node> written = new HashMap<>();

  /** The nodes as they were passed on, or at first as the store has them. */
  private final Map<String, Node> realised = new HashMap<>();

  /** The nodes that keep a network. */
  private final Set<String> keeping = new HashSet<>();

  private final Set<String> outdated = new HashSet<>();
  private boolean started;

  public FormerNetworks(Inventory inventory) {
    this.inventory = inventory;
  }

  /** Whether a pod has started with its stored port. Its status shows that only later. */
  public static boolean hasStarted(Pod pod, LogicalSwitchPort port) {
    return pod.addresses().isEmpty()
        ? port.getUp()
        : !Collections.disjoint(pod.addresses(), PortAddresses.listed(port));
  }

  /** Returns the network with the gateway of each of a pod's addresses. */
  public static List<Prefix> of(
      ObjectId id, Pod pod, List<Address> ips, NodeRows nodes, Snapshot snapshot) {
    var all = nodes.allNetworks(pod.node());
    if (all.size() == ips.size()
        && all.get(0).contains(ips.get(0))
        && all.equals(nodes.networks(pod.node()))) {
      return all;
    }
    var gateways = runningPort(id, pod, snapshot).map(Notes::gateways).orElse(List.of());
    // A fixed address is in no network of the node.
    return ips.stream()
        .map(
            ip ->
                all.stream()
                    .filter(network -> network.isIpv6() == ip.isIpv6())
                    .min(
                        Comparator.comparing((Prefix network) -> !network.contains(ip))
                            .thenComparing(
                                network -> gateways.stream().noneMatch(network::contains)))
                    .orElse(all.get(0)))
        .toList();
  }

  /** Notes a change of the store. A pod may lose its port, and so its need for a network. */
  public void changed(Change change) {
    if (!keeping.isEmpty()
        && change.before().map(Row::value).orElse(null) instanceof LogicalSwitchPort port) {
      Optional.of(port.getOptionsOrDefault("requested-chassis", ""))
          .filter(keeping::contains)
          .ifPresent(outdated::add);
    }
  }

  /**
   * Returns the changes with the nodes as their pods need them. The inventory must not have them
   * yet.
   */
  public Map<ObjectId, Optional<ClusterObject>> filter(
      Map<ObjectId, Optional<ClusterObject>> changes, Snapshot snapshot) {

    if (!started) {
      started = true;
      recover(snapshot);
      outdated.addAll(realised.keySet());
    }
    changes.forEach(
        (id, object) -> {
          if (id.kind() == ObjectKind.NODE) {
            written.compute(id.name(), (name, old) -> (Node) object.orElse(null));
            outdated.add(id.name());
            outdated.addAll(keeping);
          } else if (id.kind() == ObjectKind.POD && !keeping.isEmpty()) {
            inventory.pod(id).map(Pod::node).filter(keeping::contains).ifPresent(outdated::add);
          }
        });
    var others = new HashMap<ObjectId, Optional<ClusterObject>>();
    for (var name : outdated) {
      var node = needed(name, changes, snapshot);
      boolean kept = keeping.remove(name);
      if (node.filter(one -> !one.kept().equals(Node.Kept.NOTHING)).isPresent()) {
        keeping.add(name);
      }
      realised.compute(name, (key, old) -> node.orElse(null));
      if (kept || keeping.contains(name)) {
        others.put(NodeRows.id(name), node.map(ClusterObject.class::cast));
      }
    }
    outdated.clear();
    if (others.isEmpty()) {
      return changes;
    }
    var all = new LinkedHashMap<>(changes);
    all.putAll(others);
    return all;
  }

  private static Optional<LogicalSwitchPort> runningPort(ObjectId id, Pod pod, Snapshot snapshot) {
    return snapshot
        .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
        .filter(port -> hasStarted(pod, port));
  }

  private void recover(Snapshot snapshot) {
    var ports =
        snapshot
            .values(LogicalRouterPort.class, "logical_router", Names.uuid(Names.ROUTER).toString())
            .filter(port -> port.getName().startsWith(Names.routerPort("")))
            .sorted(Comparator.comparing(LogicalRouterPort::getName));
    // The name of a node's own port is the beginning of its others.
    for (var port : ports.toList()) {
      var name = port.getOptionsOrDefault(NodeRows.ROUTE_TABLE, "");
      var networks =
          port.getNetworksList().stream()
              .flatMap(text -> Prefix.parse(text).stream())
              .map(Prefix::masked)
              .toList();
      var known = realised.get(name);
      realised.put(
          name,
          known == null
              ? Node.deleted().with(networks, Node.Kept.NOTHING)
              : known.with(
                  known.networks(),
                  new Node.Kept(
                      Stream.concat(known.kept().further().stream(), Stream.of(networks)).toList(),
                      false)));
    }
  }

  private Optional<Node> needed(
      String name, Map<ObjectId, Optional<ClusterObject>> changes, Snapshot snapshot) {
    var node = Optional.ofNullable(written.get(name));
    var own = node.map(Node::networks).orElse(List.of());
    var before = realised.get(name);
    if (before == null
        || own.containsAll(before.allNetworks())
        || !own.stream().allMatch(NodeAddresses::fits)) {
      return node;
    }
    var free =
        before.allNetworks().stream()
            .filter(network -> own.contains(network) || isFree(network))
            .toList();
    var used =
        pods(name, changes).entrySet().stream()
            .flatMap(pod -> runningPort(pod.getKey(), pod.getValue(), snapshot).stream())
            .filter(port -> port.getLogicalSwitch().equals(Names.nodeSwitch(name).toString()))
            .map(Notes::gateways)
            .distinct()
            .map(
                gateways ->
                    gateways.stream()
                        .map(ip -> free.stream().filter(one -> one.contains(ip)).findFirst())
                        .toList())
            .filter(networks -> !networks.isEmpty() && !networks.contains(Optional.<Prefix>empty()))
            .map(networks -> networks.stream().map(Optional::orElseThrow).toList())
            .sorted(Comparator.comparing(List::toString))
            .toList();
    if (used.isEmpty()) {
      return node;
    }
    // Without a podCIDR, the node itself keeps its addresses too.
    var main =
        !own.isEmpty()
            ? own
            : free.containsAll(before.networks()) ? before.networks() : used.get(0);
    var linked = new HashSet<>(main);
    var further = new ArrayList<List<Prefix>>();
    used.forEach(networks -> further.add(networks.stream().filter(linked::add).toList()));
    further.removeIf(List::isEmpty);
    return Optional.of(
        node.orElseGet(Node::deleted)
            .with(main, new Node.Kept(List.copyOf(further), own.isEmpty())));
  }

  private boolean isFree(Prefix network) {
    return written.values().stream()
        .flatMap(node -> node.networks().stream())
        .noneMatch(network::overlaps);
  }

  /** Leaves out VMs, whose networks outlast their nodes in another way. */
  private Map<ObjectId, Pod> pods(String node, Map<ObjectId, Optional<ClusterObject>> changes) {
    var pods = new HashMap<ObjectId, Pod>();
    inventory.podsOn(node).forEach(id -> pods.put(id, inventory.pod(id).orElseThrow()));
    changes.forEach(
        (id, object) -> {
          if (id.kind() == ObjectKind.POD) {
            pods.remove(id);
            object
                .map(Pod.class::cast)
                .filter(pod -> pod.node().equals(node))
                .ifPresent(pod -> pods.put(id, pod));
          }
        });
    pods.values().removeIf(pod -> pod.machine().isPresent());
    return pods;
  }
}
