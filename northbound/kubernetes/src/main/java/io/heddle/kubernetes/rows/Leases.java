package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.FormerNetworks;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/** The addresses that pods have in the networks of their nodes. */
final class Leases {
  /** The addresses of a pod, one in each of its node's networks. */
  record Lease(String uid, String node, List<Address> addresses) {}

  private final DesiredRows rows;
  private final Inventory inventory;
  private final Map<String, NodeAddresses> nodes = new HashMap<>();
  private final Map<ObjectId, Lease> leases = new HashMap<>();

  /** Pods for which their node had no free address. */
  private final SetMultimap<String, ObjectId> waiting = HashMultimap.create();

  private final Set<String> changed = new HashSet<>();

  /** The nodes by the UUIDs of their switches, and of their sets of resting addresses. */
  private final Map<UUID, String> byRow = new HashMap<>();

  /** False on a follower, whose pods wait for the addresses that the leader writes. */
  private boolean allocates = true;

  Leases(DesiredRows rows, Inventory inventory) {
    this.rows = rows;
    this.inventory = inventory;
  }

  /** Replaces the networks of a node. Its pods lose their leases, and must be updated. */
  void setNetworks(String node, List<Prefix> networks, List<Prefix> all, Snapshot snapshot) {
    inventory.podsOn(node).forEach(leases::remove);
    waiting.removeAll(node);
    nodes.remove(node);
    var stored = List.of(Names.nodeSwitch(node), NodeAddresses.uuid(node));
    stored.forEach(byRow::remove);
    if (!networks.isEmpty()) {
      stored.forEach(uuid -> byRow.put(uuid, node));
      nodes.put(node, new NodeAddresses(node, networks, all, snapshot));
    }
    changed.add(node);
  }

  boolean allocates() {
    return allocates;
  }

  /** Returns the pods that must be updated. */
  Set<ObjectId> setAllocating(boolean allocating) {
    allocates = allocating;
    var pods = Set.copyOf(waiting.values());
    waiting.clear();
    return pods;
  }

  /** Returns the pods that may have got their addresses from the leader by a change. */
  Set<ObjectId> dependingOn(Change change) {
    if (allocates) {
      return Set.of();
    }
    var pods = new HashSet<ObjectId>();
    change
        .sides()
        .map(
            row ->
                row.value() instanceof LogicalSwitchPort port
                    ? UUID.fromString(port.getLogicalSwitch())
                    : row.uuid())
        .filter(byRow::containsKey)
        .map(byRow::get)
        .forEach(
            node -> {
              changed.add(node);
              pods.addAll(waiting.removeAll(node));
            });
    return pods;
  }

  Optional<Lease> of(ObjectId pod) {
    return Optional.ofNullable(leases.get(pod));
  }

  /**
   * Ends and begins the leases of changed pods. A pod keeps the addresses of its stored port, or
   * else those of its status, as after the loss of the store.
   *
   * @param pods gets the waiting pods added that may find an address now
   */
  void update(Set<ObjectId> pods, Snapshot snapshot) {
    List.copyOf(pods).forEach(id -> end(id, pods, snapshot));
    pods.forEach(this::followStatus);
    var asking = new ArrayList<ObjectId>();
    var uncertain = new ArrayList<ObjectId>();
    for (var id : pods) {
      if (!leases.containsKey(id)
          && inventory.pod(id).filter(pod -> asks(id, pod, snapshot)).isPresent()) {
        var named = inventory.pod(id).flatMap(pod -> pod.annotation(Pod.SWITCH));
        (named.isPresent() ? uncertain : asking).add(id);
      }
    }
    asking.removeIf(id -> begin(id, (node, pod) -> claimStored(node, id, pod, snapshot)));
    asking.removeIf(id -> begin(id, (node, pod) -> node.claim(pod.addresses())));
    uncertain.forEach(id -> begin(id, (node, pod) -> node.claim(pod.addresses())));
    if (allocates) {
      asking.removeIf(id -> begin(id, (node, pod) -> node.allocate()));
    }
    asking.forEach(id -> waiting.put(inventory.pod(id).orElseThrow().node(), id));
    for (var node : changed) {
      var addresses = nodes.get(node);
      if (addresses != null && !allocates) {
        addresses.restAsStored(snapshot);
      }
      rows.replace(addresses == null ? Part.of(NodeAddresses.owner(node)) : addresses.settle());
    }
    changed.clear();
  }

  /**
   * A running pod without a port may have named its switch only after its start. No new pod must
   * get its addresses then.
   */
  private boolean asks(ObjectId id, Pod pod, Snapshot snapshot) {
    return inventory.isInPodNetwork(id, pod)
        && nodes.containsKey(pod.node())
        && (pod.annotation(Pod.SWITCH).isEmpty()
            ? pod.annotation(Pod.ADDRESSES).isEmpty()
            : !pod.addresses().isEmpty() && stored(id, pod, snapshot).isEmpty());
  }

  private void end(ObjectId id, Set<ObjectId> pods, Snapshot snapshot) {
    var lease = leases.get(id);
    if (lease != null
        && inventory
            .pod(id)
            .filter(
                pod ->
                    asks(id, pod, snapshot)
                        && pod.sandboxUid().equals(lease.uid)
                        && pod.node().equals(lease.node))
            .isEmpty()) {
      leases.remove(id);
      nodes.get(lease.node).release(lease.addresses);
      changed.add(lease.node);
      pods.addAll(waiting.removeAll(lease.node));
    }
  }

  /** The new mirror of a running static pod gets its status only after its first lease. */
  private void followStatus(ObjectId id) {
    var lease = leases.get(id);
    if (lease == null) {
      return;
    }
    var status = inventory.pod(id).map(Pod::addresses).orElse(List.of());
    if (!status.isEmpty() && !status.containsAll(lease.addresses)) {
      nodes.get(lease.node).release(lease.addresses);
      begin(id, (node, pod) -> node.claim(status).or(() -> node.claim(lease.addresses)));
    }
  }

  private static Optional<List<Address>> claimStored(
      NodeAddresses node, ObjectId id, Pod pod, Snapshot snapshot) {
    return snapshot
        .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
        .flatMap(
            port -> {
              var stored = PortAddresses.listed(port);
              return node.mayDiffer(stored) && FormerNetworks.hasStarted(pod, port)
                  ? node.keep(stored).or(() -> node.claim(stored))
                  : node.claim(stored);
            });
  }

  static List<Address> stored(ObjectId id, Pod pod, Snapshot snapshot) {
    return snapshot
        .get(LogicalSwitchPort.class, Names.podPortUuid(id, pod))
        .map(PortAddresses::listed)
        .orElse(List.of());
  }

  private boolean begin(
      ObjectId id, BiFunction<NodeAddresses, Pod, Optional<List<Address>>> choice) {
    var pod = inventory.pod(id).orElseThrow();
    var addresses = choice.apply(nodes.get(pod.node()), pod);
    addresses.ifPresent(
        given -> {
          leases.put(id, new Lease(pod.sandboxUid(), pod.node(), given));
          changed.add(pod.node());
        });
    return addresses.isPresent();
  }
}
