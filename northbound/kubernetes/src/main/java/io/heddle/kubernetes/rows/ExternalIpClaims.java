package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Removes the externalIPs that are cluster IPs, can become ones, or are {@link ReservedAddresses}.
 * Any author of a service can choose them, and would get the connections of others.
 */
final class ExternalIpClaims {
  private final Map<ObjectId, Service> written = new HashMap<>();
  private final Multiset<Address> clusterIps = HashMultiset.create();
  private final SetMultimap<Address, ObjectId> claimants = HashMultimap.create();
  private List<Prefix> networks = List.of();
  private final ReservedAddresses reserved;

  ExternalIpClaims(Set<Integer> controllerPorts) {
    this.reserved = new ReservedAddresses(controllerPorts);
  }

  /**
   * Returns the changes without refused addresses, and with the other services that they affect.
   */
  Map<ObjectId, Optional<ClusterObject>> filter(
      Map<ObjectId, Optional<ClusterObject>> changes, List<Prefix> serviceNetworks) {
    var affected = new HashSet<ObjectId>();
    changes.forEach(
        (id, object) -> {
          if (id.kind() == ObjectKind.SERVICE) {
            forget(id, affected);
            object.ifPresent(service -> remember(id, (Service) service, affected));
          }
        });
    boolean moved = !networks.equals(serviceNetworks);
    for (var change : changes.entrySet()) {
      moved |= reserved.set(change.getKey(), change.getValue());
    }
    if (moved) {
      networks = serviceNetworks;
      affected.addAll(claimants.values());
    }
    if (affected.isEmpty()) {
      return changes;
    }
    var filtered = new LinkedHashMap<>(changes);
    affected.forEach(
        id -> filtered.put(id, Optional.ofNullable(written.get(id)).map(this::admitted)));
    return filtered;
  }

  /** Returns a fault for each refused address of an existing service. */
  List<String> faults(ObjectId id) {
    var service = written.get(id);
    return service.externalAddresses().stream()
        .flatMap(
            ip ->
                use(ip, service)
                    .map(
                        use ->
                            "%s in externalIPs is ignored, because it is reserved for %s; remove it"
                                .formatted(ip, use))
                    .stream())
        .toList();
  }

  private void forget(ObjectId id, Set<ObjectId> affected) {
    var old = written.remove(id);
    if (old != null) {
      old.externalAddresses().forEach(ip -> claimants.remove(ip, id));
      for (var ip : old.clusterAddresses()) {
        clusterIps.remove(ip);
        affected.addAll(claimants.get(ip));
      }
    }
  }

  private void remember(ObjectId id, Service service, Set<ObjectId> affected) {
    written.put(id, service);
    for (var ip : service.externalAddresses()) {
      claimants.put(ip, id);
      affected.add(id);
    }
    for (var ip : service.clusterAddresses()) {
      clusterIps.add(ip);
      affected.addAll(claimants.get(ip));
    }
  }

  private Service admitted(Service service) {
    return service.withExternalAddresses(
        service.externalAddresses().stream().filter(ip -> use(ip, service).isEmpty()).toList());
  }

  private Optional<String> use(Address ip, Service claimant) {
    return clusterIps.contains(ip) || networks.stream().anyMatch(network -> network.contains(ip))
        ? Optional.of("cluster IPs")
        : reserved.use(ip, claimant);
  }
}
