package io.heddle.kubernetes.rows;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.object.AddressPool;
import io.heddle.kubernetes.object.AddressRange;
import io.heddle.kubernetes.object.AddressRequest;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One division of the pools' addresses among services. The status of the services is the only
 * lasting record, so a new leader continues from there, also after another program such as MetalLB.
 */
final class PoolAllocation {
  /**
   * The result for one service.
   *
   * @param service as it was at that time
   * @param managed false if its status must stay as it is
   */
  record Share(Service service, boolean managed, List<Address> addresses, List<String> faults) {}

  /**
   * @param valid false if the pool gives no new addresses, and takes none away
   */
  record Pool(String name, AddressPool spec, boolean valid) {}

  private record Claim(
      ObjectId id, Service service, AddressRequest request, List<Address> named, Share share) {
    boolean lacks(Address like) {
      return hasVersion(service.clusterAddresses(), like) && !hasVersion(share.addresses, like);
    }
  }

  private final List<Pool> pools;
  private final Inventory inventory;
  private final Set<Address> reserved;
  private final List<Claim> claims = new ArrayList<>();
  private final ListMultimap<Address, Claim> users = ArrayListMultimap.create();
  private final SetMultimap<AddressRequest.Sharing, Address> shared = LinkedHashMultimap.create();
  private final SetMultimap<Address, ObjectId> inStatus = HashMultimap.create();
  private final Set<Address> named = new HashSet<>();
  private final Map<AddressRange, Iterator<Address>> untried = new HashMap<>();

  /**
   * @param reserved addresses that no service may get anew
   */
  PoolAllocation(List<Pool> pools, Inventory inventory, Set<Address> reserved) {
    this.pools = pools;
    this.inventory = inventory;
    this.reserved = reserved;
  }

  static Optional<Pool> poolOf(Address address, List<Pool> pools) {
    return pools.stream().filter(pool -> pool.spec.contains(address)).findFirst();
  }

  /**
   * @param before the last result, which the status may not show yet
   */
  Map<ObjectId, Share> divide(Map<ObjectId, Service> services, Map<ObjectId, Share> before) {
    var shares = new HashMap<ObjectId, Share>();
    services.forEach(
        (id, service) -> {
          service.balancerAddresses().forEach(address -> inStatus.put(address, id));
          service.request().ifPresent(request -> shares.put(id, enter(id, service, request)));
        });
    // Of two services with one address in their status, the known owner keeps it. Of two that have
    // shared it, the unchanged one does.
    claims.sort(
        Comparator.comparing(
                (Claim claim) ->
                    !former(claim, before).containsAll(claim.service.balancerAddresses()))
            .thenComparing(claim -> sharesDifferently(claim, before)));
    claims.forEach(claim -> keep(claim, claim.service.balancerAddresses()));
    var open = claims.stream().filter(claim -> claim.share.managed).toList();
    open.forEach(claim -> keep(claim, former(claim, before)));
    open.forEach(this::takeNamed);
    open.stream().filter(claim -> claim.request.addresses().isEmpty()).forEach(this::takeAny);
    return shares;
  }

  private Share enter(ObjectId id, Service service, AddressRequest request) {
    var share =
        new Share(service, manages(id, service, request), new ArrayList<>(), new ArrayList<>());
    if (request.wanted()) {
      var addresses = new ArrayList<Address>();
      for (var text : request.addresses()) {
        var address = AddressText.address(text);
        address.ifPresent(addresses::add);
        if (address.isEmpty() && share.managed) {
          share.faults.add("it asks for " + Quoted.of(text) + ", which is no IP address");
        }
      }
      named.addAll(addresses);
      claims.add(new Claim(id, service, request, addresses, share));
    }
    return share;
  }

  private boolean manages(ObjectId id, Service service, AddressRequest request) {
    var present = service.balancerAddresses();
    boolean pooled =
        !present.isEmpty() && present.stream().allMatch(ip -> poolOf(ip, pools).isPresent());
    return inventory.namespace(id.namespace()).isPresent()
        && switch (request.status()) {
          case EMPTY -> request.explicit() || !pools.isEmpty();
          case FOREIGN -> request.explicit() || pooled;
          // A typing error in a pool must not cost services their addresses.
          case OWN -> pooled || present.isEmpty() || pools.stream().allMatch(Pool::valid);
        };
  }

  private static List<Address> former(Claim claim, Map<ObjectId, Share> before) {
    var share = before.get(claim.id);
    return share != null && share.service.uid().equals(claim.service.uid())
        ? share.addresses
        : List.of();
  }

  private static boolean sharesDifferently(Claim claim, Map<ObjectId, Share> before) {
    var share = before.get(claim.id);
    return share == null
        || !share.service.request().orElseThrow().sharing().equals(claim.request.sharing())
        || !ports(share.service).containsAll(ports(claim.service));
  }

  private void keep(Claim claim, List<Address> addresses) {
    for (var address : addresses) {
      if (claim.lacks(address)
          && (claim.named.size() < claim.request.addresses().size()
              || claim.named.isEmpty()
              || claim.named.contains(address))
          && poolOf(address, pools).filter(pool -> !pool.valid || admits(pool, claim)).isPresent()
          && canShare(claim, address)) {
        take(claim, address);
      }
    }
  }

  private void takeNamed(Claim claim) {
    for (var address : claim.named) {
      if (!claim.share.addresses.contains(address)) {
        obstacle(claim, address)
            .ifPresentOrElse(
                why -> claim.share.faults.add("it cannot have " + address + ": " + why),
                () -> take(claim, address));
      }
    }
  }

  private Optional<String> obstacle(Claim claim, Address address) {
    if (!claim.lacks(address)) {
      return Optional.of("it may ask for one address of each of its ipFamilies");
    }
    if (poolOf(address, pools).filter(pool -> pool.valid && admits(pool, claim)).isEmpty()) {
      return Optional.of("no valid AddressPool that admits the service has this address");
    }
    if (reserved.contains(address)) {
      return Optional.of("a node or an EgressAddress has this address");
    }
    // An address is free only when the status of its former service has lost it.
    var known = users.get(address).stream().map(Claim::id).toList();
    return canShare(claim, address) && known.containsAll(inStatus.get(address))
        ? Optional.empty()
        : Optional.of(
            "another service has this address; to share it, both need the same namespace, allow-shared-ip and traffic policy, and different ports");
  }

  private void takeAny(Claim claim) {
    var open =
        pools.stream()
            .filter(pool -> pool.valid && admits(pool, claim))
            .filter(pool -> pool.spec.autoAssign() || !claim.request.pool().isEmpty())
            .toList();
    for (var address : List.copyOf(claim.request.sharing().map(shared::get).orElse(Set.of()))) {
      if (poolOf(address, open).isPresent() && obstacle(claim, address).isEmpty()) {
        take(claim, address);
      }
    }
    open.forEach(pool -> pool.spec.ranges().forEach(range -> takeFree(claim, pool, range)));
    if (claim.request.allVersions() || claim.share.addresses.isEmpty()) {
      claim.service.clusterAddresses().stream()
          .filter(claim::lacks)
          .map(like -> shortage(claim, open, like))
          .distinct()
          .forEach(claim.share.faults::add);
    }
  }

  private void takeFree(Claim claim, Pool pool, AddressRange range) {
    var rest = untried.computeIfAbsent(range, AddressRange::iterator);
    while (claim.lacks(range.first()) && rest.hasNext()) {
      var address = rest.next();
      if (pool.spec.contains(address)
          && !users.containsKey(address)
          && !inStatus.containsKey(address)
          && !named.contains(address)
          && !reserved.contains(address)) {
        take(claim, address);
      }
    }
  }

  private static String shortage(Claim claim, List<Pool> open, Address like) {
    if (open.isEmpty()) {
      var pool = claim.request.pool();
      return "no valid AddressPool %s admits the service; check kubectl describe addresspools"
          .formatted(pool.isEmpty() ? "with autoAssign" : "named " + Quoted.of(pool));
    }
    return "no %s address is free in AddressPool %s; add addresses"
        .formatted(
            like.isIpv6() ? "IPv6" : "IPv4",
            open.stream().map(Pool::name).collect(Collectors.joining(", ")));
  }

  private boolean admits(Pool pool, Claim claim) {
    return (claim.request.pool().isEmpty() || claim.request.pool().equals(pool.name))
        && pool.spec.services().matches(claim.request.labels())
        && inventory
            .namespace(claim.id.namespace())
            .filter(own -> pool.spec.namespaces().matches(own.labels()))
            .isPresent();
  }

  private boolean canShare(Claim claim, Address address) {
    var sharing = claim.request.sharing();
    return users.get(address).stream()
        .allMatch(
            other ->
                sharing.isPresent()
                    && sharing.equals(other.request.sharing())
                    && Collections.disjoint(ports(claim.service), ports(other.service)));
  }

  private static List<String> ports(Service service) {
    return service.ports().stream().map(port -> port.protocol() + "/" + port.number()).toList();
  }

  private void take(Claim claim, Address address) {
    boolean primary = address.bits() == claim.service.clusterAddresses().get(0).bits();
    claim.share.addresses.add(primary ? 0 : claim.share.addresses.size(), address);
    users.put(address, claim);
    claim.request.sharing().ifPresent(sharing -> shared.put(sharing, address));
  }

  private static boolean hasVersion(List<Address> addresses, Address like) {
    return addresses.stream().anyMatch(one -> one.bits() == like.bits());
  }
}
