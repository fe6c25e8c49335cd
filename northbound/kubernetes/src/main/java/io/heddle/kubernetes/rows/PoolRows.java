package io.heddle.kubernetes.rows;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.Message;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.AddressPool;
import io.heddle.kubernetes.object.AddressRange;
import io.heddle.kubernetes.object.AddressRequest;
import io.heddle.kubernetes.object.Attraction;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Selector;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.rows.PoolAllocation.Pool;
import io.heddle.kubernetes.rows.PoolAllocation.Share;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Grant;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives services the addresses of pools, and has nodes attract the packets for them. */
final class PoolRows {
  private final DesiredRows rows;
  private final NodeRows nodes;
  private final Inventory inventory;
  private final Holders holders;
  private final AnnouncedRows announced;
  private final Map<ObjectId, AddressPool> objects =
      new TreeMap<>(Comparator.comparing(ObjectId::name));

  /** The services that have or want the address of a load balancer. */
  private final Map<ObjectId, Service> services =
      new TreeMap<>(Comparator.comparing(ObjectId::namespace).thenComparing(ObjectId::name));

  private List<Pool> pools = List.of();
  private Map<ObjectId, Share> shares = Map.of();
  private Set<Grant> grants = Set.of();

  /**
   * The addresses that stay on a cordoned node while it has their back ends. With the policy Local,
   * another node would give the clients of session affinity other ones.
   */
  private Set<Address> pinned = Set.of();

  PoolRows(
      DesiredRows rows,
      NodeRows nodes,
      Inventory inventory,
      Holders holders,
      AnnouncedRows announced) {
    this.rows = rows;
    this.nodes = nodes;
    this.inventory = inventory;
    this.holders = holders;
    this.announced = announced;
  }

  void setPool(ObjectId id, Optional<AddressPool> pool) {
    objects.remove(id);
    rows.remove("status of " + id);
    pool.ifPresentOrElse(one -> objects.put(id, one), () -> rows.remove(id.toString()));
  }

  /** Replaces a service, and returns whether that concerns the pools. */
  boolean setService(ObjectId id, Optional<Service> service) {
    var old = Optional.ofNullable(services.remove(id));
    var now =
        service.filter(one -> one.request().isPresent() || !one.balancerAddresses().isEmpty());
    now.ifPresent(one -> services.put(id, one));
    return !old.equals(now);
  }

  boolean exist() {
    return !objects.isEmpty();
  }

  Set<Grant> grants() {
    return grants;
  }

  Set<Address> addressesOfServices() {
    return services.values().stream()
        .flatMap(one -> one.balancerAddresses().stream())
        .collect(Collectors.toSet());
  }

  /**
   * Finds the faults of all pools.
   *
   * @param inner the networks of pods and services
   */
  void check(List<Prefix> inner) {
    var checked = new ArrayList<Pool>();
    objects.forEach(
        (id, pool) -> {
          var part = Part.of(id, pool.uid());
          Stream.concat(
                  pool.faults().stream(),
                  pool.ranges().stream().flatMap(range -> overlap(id, range, inner).stream()))
              .forEach(fault -> part.faults().add(fault + ", so the pool gives no new addresses"));
          checked.add(new Pool(id.name(), pool, part.faults().isEmpty()));
          if (eligible(pool).findAny().isEmpty()) {
            part.faults()
                .add(
                    "no node announces its addresses; check its nodeSelector, and the nodes' label "
                        + AnnouncedRows.EXCLUDED);
          }
          announced.fault(pool.attraction()).ifPresent(part.faults()::add);
          ClusterRows.record(part);
          rows.replace(part);
        });
    pools = checked;
  }

  /** Divides the addresses, and returns the services with another result. */
  List<ObjectId> allocate(Set<Address> reserved) {
    var before = shares;
    shares = new PoolAllocation(pools, inventory, reserved).divide(services, before);
    grants =
        shares.entrySet().stream()
            .filter(
                one ->
                    one.getValue().managed()
                        && !isWritten(services.get(one.getKey()), one.getValue()))
            .map(
                one ->
                    new Grant(
                        new Part.Subject(one.getKey(), one.getValue().service().uid()),
                        one.getValue().addresses()))
            .collect(Collectors.toUnmodifiableSet());
    var assigned =
        shares.values().stream()
            .flatMap(one -> one.addresses().stream())
            .collect(Collectors.toSet());
    objects.forEach((id, pool) -> count(id, pool, assigned, Sets.union(assigned, reserved)));
    var now =
        shares.values().stream()
            .filter(one -> one.service().externalLocal() && one.service().affinitySeconds() > 0)
            .flatMap(one -> one.addresses().stream())
            .collect(Collectors.toSet());
    var changed = Sets.symmetricDifference(pinned, now);
    pinned = now;
    return shares.keySet().stream()
        .filter(
            id ->
                !shares.get(id).equals(before.get(id))
                    || shares.get(id).addresses().stream().anyMatch(changed::contains))
        .toList();
  }

  /** The fields of the status are MetalLB's. */
  private void count(ObjectId id, AddressPool pool, Set<Address> assigned, Set<Address> taken) {
    var status = new HashMap<String, Long>();
    for (var version : List.of("IPv4", "IPv6")) {
      boolean ipv6 = version.equals("IPv6");
      Predicate<Address> own = ip -> ip.isIpv6() == ipv6 && pool.contains(ip);
      status.put("assigned" + version, assigned.stream().filter(own).count());
      status.put("available" + version, pool.size(ipv6) - taken.stream().filter(own).count());
    }
    var part = Part.about(id, pool.uid(), "status of " + id);
    if (!pool.status().equals(Maps.transformValues(status, String::valueOf))) {
      part.setStatus(status);
    }
    rows.replace(part);
  }

  /** Returns the test for the nodes that may be next hops of an address; none in a Layer2 pool. */
  Predicate<String> nextHops(Address address) {
    var attraction = PoolAllocation.poolOf(address, pools).map(pool -> pool.spec().attraction());
    if (attraction.filter(Attraction::layer2).isPresent()) {
      return name -> false;
    }
    var selector = attraction.map(Attraction::nodes).orElse(Selector.ALL);
    return name ->
        holders.replies(name)
            && nodes.get(name).filter(node -> selector.matches(node.labels())).isPresent();
  }

  /** Adds faults and descriptions to a service's part, and returns its notes for nodes. */
  List<SharedEntries.Entry> attract(
      ObjectId id, Service service, Collection<EndpointSlice> slices, Part part) {
    var share = shares.get(id);
    if (share == null) {
      return List.of();
    }
    part.faults().addAll(share.faults());
    var notes = new ArrayList<SharedEntries.Entry>();
    var places = new ArrayList<String>();
    for (var address :
        share.addresses().stream().filter(service.balancerAddresses()::contains).toList()) {
      var pool = PoolAllocation.poolOf(address, pools).orElseThrow();
      var eligible = eligible(pool.spec()).collect(Collectors.toSet());
      var serving = service.externalLocal() ? serving(slices, address, eligible, part) : eligible;
      var place = "by BGP";
      if (pool.spec().attraction().layer2()) {
        var candidates = holders.handOver(serving.stream(), address, !pinned.contains(address));
        var withBackends = service.externalLocal() ? serving : nodes.names();
        notes.addAll(holders.notes(id, address, candidates, withBackends, true, Optional.empty()));
        place = "at " + holders.holder(candidates).orElse("no node");
      } else if (service.externalLocal()) {
        var draining =
            EndpointSlice.inUse(slices, address).stream()
                .map(EndpointSlice.Endpoint::node)
                .filter(node -> eligible.contains(node) && !serving.contains(node));
        var nextHops =
            serving.stream().filter(node -> announced.isNextHop(id, address, node, part));
        notes.addAll(holders.passOn(id, address, nextHops, draining));
      }
      places.add("%s %s (AddressPool %s)".formatted(address, place, pool.name()));
    }
    if (!places.isEmpty()) {
      part.rows().replaceAll((uuid, row) -> described(row, String.join(", ", places)));
    }
    return notes;
  }

  private static Message described(Message row, String places) {
    return row instanceof LoadBalancer balancer
        ? balancer.toBuilder().putExternalIds(ExternalMarks.PLACES, places).build()
        : row;
  }

  /** Returns the eligible nodes with ready endpoints, or else those with terminating ones. */
  private static Set<String> serving(
      Collection<EndpointSlice> slices, Address address, Set<String> eligible, Part part) {
    var all = EndpointSlice.inUse(slices, address);
    var usable = all.stream().filter(one -> eligible.contains(one.node())).toList();
    if (usable.isEmpty() && !all.isEmpty()) {
      part.faults()
          .add(
              address
                  + " is not announced: externalTrafficPolicy is Local, but no endpoint is on a node of its AddressPool");
    }
    return EndpointSlice.preferredNodes(slices, usable).collect(Collectors.toSet());
  }

  private Stream<String> eligible(AddressPool pool) {
    return holders
        .selected(pool.attraction().nodes())
        .filter(
            name -> !nodes.get(name).orElseThrow().labels().containsKey(AnnouncedRows.EXCLUDED));
  }

  private static boolean isWritten(Service service, Share share) {
    boolean marked = service.request().orElseThrow().status() == AddressRequest.Status.OWN;
    return marked != share.addresses().isEmpty()
        && Set.copyOf(share.addresses()).equals(Set.copyOf(service.balancerAddresses()));
  }

  private Optional<String> overlap(ObjectId own, AddressRange range, List<Prefix> inner) {
    return Stream.concat(
            objects.keySet().stream()
                .filter(
                    id ->
                        !id.equals(own)
                            && objects.get(id).ranges().stream().anyMatch(range::overlaps))
                .map(ObjectId::toString),
            inner.stream()
                .filter(network -> AddressRange.of(network).overlaps(range))
                .map(network -> "the cluster's network " + network))
        .findFirst()
        .map(other -> range + " overlaps " + other);
  }
}
