package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.AddressAnnotation;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The addresses that pods have on any node. Such a pod is in its node's switch like all others, so
 * services and the way out are the same. Each node has its own route table, so a policy of the
 * router, not a route, leads to each address.
 */
final class FixedAddresses {
  /** Above policies that steer packets by their source. */
  private static final int PRIORITY = 30_000;

  /** A pod's addresses, or the reason why it has none. */
  private record Request(List<Address> addresses, Optional<String> fault) {}

  private final Inventory inventory;
  private final NodeRows nodes;
  private final FixedNetworks networks;

  /** The requests of all pods with the annotation. */
  private final Map<ObjectId, Request> requests = new HashMap<>();

  private final SetMultimap<Address, ObjectId> claimants = HashMultimap.create();
  private final Map<Address, ObjectId> holders = new HashMap<>();

  FixedAddresses(Inventory inventory, NodeRows nodes, FixedNetworks networks) {
    this.inventory = inventory;
    this.nodes = nodes;
    this.networks = networks;
  }

  /** Returns the pods with the annotation. */
  Set<ObjectId> pods() {
    return requests.keySet();
  }

  /**
   * Follows changed pods. An address stays with the pod whose stored port has it, or else its
   * status.
   *
   * @param pods gets the other pods added that ask for the same addresses
   */
  void update(Set<ObjectId> pods, Snapshot snapshot) {
    var contested = new ArrayDeque<Address>();
    for (var id : pods) {
      contested.addAll(claimed(id));
      claimed(id).forEach(ip -> claimants.remove(ip, id));
      requests.remove(id);
      inventory
          .pod(id)
          .filter(
              pod -> pod.annotation(Pod.ADDRESSES).isPresent() && inventory.isInPodNetwork(id, pod))
          .ifPresent(pod -> requests.put(id, request(id, pod)));
      contested.addAll(claimed(id));
      claimed(id).forEach(ip -> claimants.put(ip, id));
    }
    // All claimants compete again, so that a new leader makes the same choice.
    for (var freed = new HashSet<Address>(); !contested.isEmpty(); ) {
      var ip = contested.remove();
      if (freed.add(ip)) {
        holders.remove(ip);
        pods.addAll(claimants.get(ip));
        claimants.get(ip).forEach(id -> contested.addAll(claimed(id)));
      }
    }
    var order =
        Comparator.<ObjectId>comparingInt(id -> rank(id, snapshot)).thenComparing(ObjectId::path);
    for (var id : pods.stream().filter(requests::containsKey).sorted(order).toList()) {
      if (claimed(id).stream().noneMatch(holders::containsKey)) {
        claimed(id).forEach(ip -> holders.put(ip, id));
      }
    }
  }

  /**
   * Returns the addresses of a pod with the annotation; none, and a fault, if it cannot have them.
   */
  List<Address> of(ObjectId id, Part part) {
    requests.get(id).fault().ifPresent(part.faults()::add);
    for (var ip : claimed(id)) {
      var holder = holders.getOrDefault(ip, id);
      if (!holder.equals(id)) {
        part.faults()
            .add(
                "pod %s has the address %s; delete that pod, or choose another address"
                    .formatted(holder.path(), ip));
        return List.of();
      }
    }
    var node = inventory.pod(id).orElseThrow().node();
    return nodes.networks(node).isEmpty() ? List.of() : requested(id);
  }

  /** Adds the rows that lead packets to a pod's node. */
  static void route(Pod pod, List<Address> addresses, Part part) {
    for (var ip : addresses) {
      part.add(
          Names.uuid(part.owner() + " fixed " + ip + " on " + pod.node()),
          ClusterRows.policy(PRIORITY, Acls.field("dst", ip) + " == " + ip)
              .setAction("reroute")
              .addNexthops(ip.toString())
              .setOutputPort(Names.routerPortUuid(pod.node()).toString()));
    }
  }

  private List<Address> requested(ObjectId id) {
    return requests.containsKey(id) ? requests.get(id).addresses() : List.of();
  }

  /** Also returns the MAC address, which two IPv6 addresses can share. */
  private List<Address> claimed(ObjectId id) {
    var ips = requested(id);
    return Stream.concat(ips.stream(), ips.stream().limit(1).map(Names::fixedMac)).toList();
  }

  private int rank(ObjectId id, Snapshot snapshot) {
    var pod = inventory.pod(id).orElseThrow();
    if (Leases.stored(id, pod, snapshot).containsAll(requested(id))) {
      return 0;
    }
    return pod.addresses().containsAll(requested(id)) ? 1 : 2;
  }

  private Request request(ObjectId id, Pod pod) {
    if (pod.annotation(Pod.SWITCH).isPresent()) {
      return refused(Pod.ADDRESSES + " does not work with " + Pod.SWITCH + "; remove one");
    } else if (nodes.networks(pod.node()).isEmpty() && RunningPods.asksFor(pod, pod.addresses())) {
      // The pod still runs if its node is registered again.
      return new Request(pod.addresses(), Optional.empty());
    }
    try {
      var addresses =
          nodes.networks(pod.node()).stream()
              .map(network -> AddressAnnotation.of(pod, network.isIpv6()))
              .toList();
      return addresses.stream()
          .filter(ip -> !networks.admits(id.namespace(), ip))
          .findFirst()
          .map(
              ip ->
                  refused(
                      "%s is in no usable network of the namespace; add one to its annotation %s"
                          .formatted(ip, Namespace.FIXED_NETWORKS)))
          .orElse(new Request(addresses, Optional.empty()));
    } catch (IllegalArgumentException invalid) {
      return refused(invalid.getMessage());
    }
  }

  private static Request refused(String why) {
    return new Request(List.of(), Optional.of(why));
  }
}
