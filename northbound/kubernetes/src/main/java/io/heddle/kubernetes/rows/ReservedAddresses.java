package io.heddle.kubernetes.rows;

import com.google.common.base.Splitter;
import io.heddle.kubernetes.object.AddressPool;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EgressAddress;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The addresses of pods, nodes, pools and EgressAddresses, which externalIPs must not take. */
final class ReservedAddresses {
  /**
   * etcd, the API server and the kubelet. Other ports of a node are a usual place for a service.
   */
  private static final Set<Integer> CONTROL_PLANE = Set.of(2379, 2380, 6443, 10250);

  private final Set<Integer> controllerPorts;
  private final Map<ObjectId, ClusterObject> owners = new HashMap<>();

  ReservedAddresses(Set<Integer> controllerPorts) {
    this.controllerPorts = controllerPorts;
  }

  /**
   * Notes a changed object of any kind, and returns whether other addresses may be reserved now.
   */
  boolean set(ObjectId id, Optional<ClusterObject> object) {
    var owner = object.filter(ReservedAddresses::reserves);
    return owner.isEmpty()
        ? owners.remove(id) != null
        : !Objects.equals(owners.put(id, owner.get()), owner.get());
  }

  /** Returns the use that keeps a service from having an address. */
  Optional<String> use(Address ip, Service claimant) {
    return owners.entrySet().stream()
        .flatMap(
            owner -> use(owner.getValue(), ip, claimant).map(use -> use + owner.getKey()).stream())
        .min(Comparator.naturalOrder());
  }

  private Optional<String> use(ClusterObject owner, Address ip, Service claimant) {
    if (owner instanceof Node node && node.addresses().contains(ip)) {
      return claimant.ports().stream()
          .filter(port -> port.protocol() == Protocol.TCP)
          .map(Service.Port::number)
          .filter(port -> CONTROL_PLANE.contains(port) || controllerPorts.contains(port))
          .findFirst()
          .map(port -> "port " + port + " of ");
    } else if (owner instanceof AddressPool pool) {
      return Optional.of("services of ")
          .filter(any -> pool.contains(ip) && !claimant.balancerAddresses().contains(ip));
    }
    return Optional.of("pods of ").filter(any -> isForPods(owner, ip));
  }

  private static boolean isForPods(ClusterObject owner, Address ip) {
    if (owner instanceof EgressAddress egress) {
      return egress.addresses().contains(ip);
    }
    var networks =
        owner instanceof Node node
            ? node.allNetworks().stream()
            : Splitter.on(',').splitToList(((Namespace) owner).fixedNetworks()).stream()
                .flatMap(text -> Cidrs.parse(text).stream());
    return networks.anyMatch(network -> network.contains(ip));
  }

  private static boolean reserves(ClusterObject object) {
    return object instanceof Node
        || object instanceof AddressPool
        || object instanceof EgressAddress
        || (object instanceof Namespace namespace && !namespace.fixedNetworks().isBlank());
  }
}
