package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Policy;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.v1.DomainSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The rows for {@code domainNames}. Each name of a policy has its own set, so that it keeps its
 * addresses when other names change.
 *
 * @param servers the cluster IPs of {@link #SERVICE}
 * @param further the servers of the settings
 * @param claims the externalIPs of services with the port of DNS, outside its namespace. Any author
 *     of a service can choose them, and so answer for a server whose address is no cluster IP
 */
record DomainRows(
    List<Address> servers, List<Address> further, Map<ObjectId, List<Address>> claims) {
  private static final int PORT = 53;

  static final ObjectId SERVICE = new ObjectId(ObjectKind.SERVICE, "kube-system", "kube-dns");

  /** Returns the state after some changes of objects. */
  DomainRows after(Map<ObjectId, Optional<ClusterObject>> changes) {
    var now =
        changes.containsKey(SERVICE)
            ? changes.get(SERVICE).map(one -> ((Service) one).clusterAddresses()).orElse(List.of())
            : servers;
    var claimed = new HashMap<>(claims);
    changes.forEach(
        (id, object) -> {
          claimed.remove(id);
          if (object.orElse(null) instanceof Service service
              && !service.externalAddresses().isEmpty()
              && !id.namespace().equals(SERVICE.namespace())
              && service.ports().stream().anyMatch(port -> port.number() == PORT)) {
            claimed.put(id, service.externalAddresses());
          }
        });
    return new DomainRows(now, further, claimed);
  }

  /**
   * The addresses from one server must not outlast the trust in it, so the servers are in the key.
   */
  static UUID set(Policy.Domain domain, Part policy) {
    return Names.uuid(policy.owner() + " domain " + domain.names().text() + " " + domain.servers());
  }

  /** Adds the set of a name to a policy's rows and returns true, or else adds a fault. */
  boolean add(Policy.Domain domain, UUID clients, Policy.Action action, Part policy) {
    var trusted =
        domain.servers().isEmpty()
            ? Stream.concat(servers.stream(), further.stream()).distinct().toList()
            : domain.servers();
    var effect =
        switch (action) {
          case ACCEPT -> "domainNames accept nothing";
          case PASS -> "a dnsName allows nothing";
          case DENY -> "a dnsName denies all destinations";
        };
    var fault = obstacle(trusted).map(why -> effect + ", because " + why);
    if (fault.isPresent()) {
      fault.filter(text -> !policy.faults().contains(text)).ifPresent(policy.faults()::add);
      return false;
    }
    var uuid = set(domain, policy);
    policy.add(
        uuid,
        DomainSet.newBuilder()
            .setName(Names.identifier(uuid))
            .addDomains(domain.names().text())
            .addAllServers(trusted.stream().map(Address::toString).toList())
            .addClients(clients.toString()));
    return true;
  }

  private Optional<String> obstacle(List<Address> trusted) {
    if (trusted.isEmpty()) {
      return Optional.of(
          "there is no service %s; name the DNS servers of the pods in the annotation %s"
              .formatted(SERVICE.path(), Policy.DNS_SERVERS));
    }
    return claims.entrySet().stream()
        .filter(claim -> !Collections.disjoint(claim.getValue(), trusted))
        .map(claim -> claim.getKey() + " could answer for their DNS server; remove its externalIPs")
        .min(Comparator.naturalOrder());
  }
}
