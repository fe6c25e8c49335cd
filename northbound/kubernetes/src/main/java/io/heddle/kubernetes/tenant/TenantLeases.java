package io.heddle.kubernetes.tenant;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.gson.Gson;
import io.heddle.kubernetes.cluster.Claims;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.object.AddressClaim;
import io.heddle.kubernetes.object.AddressWish;
import io.heddle.kubernetes.object.InterfaceRecord;
import io.heddle.kubernetes.object.NetworkSelection;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.store.Patch;
import io.heddle.model.net.Address;
import io.heddle.model.net.Quoted;
import io.heddle.model.state.Snapshot;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives pods and claims their addresses in tenant networks. */
public final class TenantLeases {
  private record Kept(Tenant tenant, TenantAddresses.Lease lease) {}

  /** The network and addresses that a new pod would get for an interface. */
  private record Request(Optional<Tenant> network, AddressWish wish) {
    static final Request NONE = new Request(Optional.empty(), AddressWish.NONE);
  }

  private static final Gson JSON = new Gson();

  private final DesiredRows rows;
  private final Inventory inventory;
  private final Tenants tenants;
  private final Memberships memberships;
  private final PodIsolation isolation;
  private final TenantRows networks;
  private final Claims claims;
  private final Map<ObjectId, Map<String, PodInterface>> seats = new HashMap<>();

  /** The addresses of claims, and the interfaces that use them. */
  private final Map<ObjectId, Kept> kept = new HashMap<>();

  private final Map<ObjectId, PodInterface> users = new HashMap<>();

  /** The pods and claims that need another one to give way. */
  private final SetMultimap<Tenant, ObjectId> waiting = HashMultimap.create();

  /** The networks of this update, and whether they had VMs before it. */
  private final Map<Tenant, Boolean> touched = new HashMap<>();

  public TenantLeases(
      DesiredRows rows,
      Inventory inventory,
      Tenants tenants,
      Memberships memberships,
      TenantRows networks,
      Claims claims) {
    this.memberships = memberships;
    this.isolation = new PodIsolation(inventory, tenants, memberships);
    this.rows = rows;
    this.inventory = inventory;
    this.tenants = tenants;
    this.networks = networks;
    this.claims = claims;
  }

  public Optional<PodInterface> seat(ObjectId pod, String interfaceName) {
    return Optional.ofNullable(seats.getOrDefault(pod, Map.of()).get(interfaceName));
  }

  public Collection<PodInterface> seats(ObjectId pod) {
    return seats.getOrDefault(pod, Map.of()).values();
  }

  /** Returns the interfaces that a pod has, but whose networks are gone, with their names. */
  public Map<String, String> lost(ObjectId id, Pod pod) {
    var lost = new TreeMap<String, String>();
    if (pod.launcher().isEmpty()) {
      InterfaceRecord.of(pod).forEach((name, one) -> lost.put(name, one.network()));
      memberships.of(id).forEach((name, network) -> lost.put(name, network.path()));
    }
    lost.keySet().removeIf(name -> seat(id, name).isPresent() || !pod.keepsInterface(name));
    return lost;
  }

  /**
   * Takes back the addresses of changed pods and claims, and gives them out again, to their former
   * holders first.
   *
   * @param pods gets the others added that depend on them
   * @return the networks that have got their first VM, or lost their last one
   */
  public Set<Tenant> update(Set<ObjectId> pods, Set<ObjectId> changedClaims, Snapshot snapshot) {
    var all = new LinkedHashSet<ObjectId>();
    var open = new ArrayDeque<>(Sets.union(pods, changedClaims));
    for (var id = open.poll(); id != null; id = open.poll()) {
      if (all.add(id)) {
        release(id, open);
      }
    }
    pods.addAll(Sets.filter(all, id -> id.kind() == ObjectKind.POD));
    pods.forEach(this::forgetIfWaiting);
    List.copyOf(pods).forEach(id -> isolation.decide(id, pods, snapshot));
    var asking =
        pods.stream()
            .flatMap(id -> request(id, snapshot))
            .sorted(Comparator.comparingInt(PodInterface::rank))
            .collect(
                Collectors.partitioningBy(seat -> seat.isRunning() && claimed(seat).isEmpty()));
    asking.get(true).forEach(this::serve);
    var inUse =
        asking.get(false).stream()
            .filter(PodInterface::isRunning)
            .flatMap(seat -> seat.wish.claim().stream())
            .collect(Collectors.toSet());
    Sets.difference(all, pods).stream()
        .sorted(Comparator.comparing(id -> !inUse.contains(id)))
        .forEach(this::keep);
    asking.get(false).forEach(this::serve);
    var changed =
        Set.copyOf(
            Sets.filter(touched.keySet(), tenant -> touched.get(tenant) != tenant.hasMachines()));
    touched.keySet().stream()
        .filter(tenant -> tenant.addresses.settle() || changed.contains(tenant))
        .forEach(networks::changed);
    touched.clear();
    return changed;
  }

  /** Has a pod's addresses written into its annotation and its claims. */
  public void record(ObjectId id, Pod pod, Part part) {
    var all = new TreeMap<String, Object>();
    for (var seat : seats.getOrDefault(id, Map.of()).values()) {
      if (seat.fault.isEmpty()) {
        var attachment = seat.attachment();
        all.put(
            seat.interfaceName,
            ImmutableMap.of(
                "network",
                seat.network(),
                "mac",
                attachment.mac(),
                "ips",
                attachment.addresses(),
                "gateways",
                attachment.gateways().stream().map(Address::toString).toList(),
                "pod",
                pod.uid()));
        if (seat.wish.claim().map(users::get).filter(seat::equals).isPresent()) {
          claims.fill(seat.wish, attachment.addresses(), part);
        }
      }
    }
    var recorded = new HashSet<>(InterfaceRecord.of(pod).keySet());
    // After the loss of the store, a forged entry would take a pod out of the pod network.
    boolean forged =
        pod.launcher().isEmpty()
            && !inventory.isIsolated(id, pod)
            && recorded.remove(Pod.TENANT_INTERFACE);
    // An incomplete record would lose the addresses of a network that is missing for a while.
    if ((forged || !all.isEmpty())
        && recorded.stream().allMatch(name -> all.containsKey(name) || !pod.keepsInterface(name))
        && !pod.annotation(Pod.INTERFACES).equals(Optional.of(JSON.toJson(all)))) {
      var subject = part.subject().orElseThrow();
      var metadata =
          Map.of("uid", subject.uid(), "annotations", Map.of(Pod.INTERFACES, JSON.toJson(all)));
      // By the status, Heddle needs no right to change the containers of pods.
      part.patches()
          .add(
              new Patch(
                  subject,
                  "its addresses",
                  Patch.Verb.STATUS,
                  subject.id(),
                  Map.of("metadata", metadata)));
    }
  }

  /** Without its namespace a pod has no port, so nothing shows that a waiting one has started. */
  private void forgetIfWaiting(ObjectId id) {
    if (inventory.namespace(id.namespace()).isEmpty()
        && inventory.pod(id).filter(one -> one.addresses().isEmpty()).isPresent()) {
      memberships.of(id).keySet().forEach(name -> memberships.leave(id, name));
    }
  }

  private void release(ObjectId id, Collection<ObjectId> affected) {
    affected.addAll(claims.pods(id));
    var ofClaim = kept.remove(id);
    if (ofClaim != null) {
      addresses(ofClaim.tenant).release(ofClaim.lease);
      affected.addAll(waiting.removeAll(ofClaim.tenant));
    }
    for (var seat :
        Objects.requireNonNullElse(seats.remove(id), Map.<String, PodInterface>of()).values()) {
      var addresses = addresses(seat.tenant);
      seat.lease.filter(any -> !seat.borrowed).ifPresent(addresses::release);
      seat.mac.ifPresent(addresses::releaseMac);
      seat.wish.claim().ifPresent(claim -> users.remove(claim, seat));
      seat.tenant.machines.remove(seat.uuid);
      affected.addAll(waiting.removeAll(seat.tenant));
    }
  }

  private Stream<PodInterface> request(ObjectId id, Snapshot snapshot) {
    var namespace = id.namespace();
    var found =
        inventory
            .pod(id)
            .filter(one -> one.launcher().isEmpty() && !tenants.of(namespace).isEmpty());
    if (found.isEmpty()) {
      return Stream.empty();
    }
    var pod = found.get();
    var requests = new LinkedHashMap<String, Request>();
    var primary = tenants.networks(namespace).open().stream().filter(one -> one.spec.primary());
    requests.put(Pod.TENANT_INTERFACE, new Request(primary.findFirst(), pod.wish(namespace)));
    for (var further : pod.furtherInterfaces(namespace)) {
      requests.putIfAbsent(
          further.interfaceName(),
          new Request(tenants.secondary(further.definition(), namespace), further.wish()));
    }
    var joined = memberships.of(id);
    joined.keySet().forEach(name -> requests.putIfAbsent(name, Request.NONE));
    var own = new LinkedHashMap<String, PodInterface>();
    requests.forEach(
        (name, request) ->
            (joined.containsKey(name)
                    ? networks.get(joined.get(name))
                    : request.network.filter(any -> own.size() <= NetworkSelection.PER_POD))
                .filter(tenant -> isolation.admits(tenant, id, pod, name, snapshot))
                .ifPresent(
                    tenant -> {
                      var seat = new PodInterface(id, pod, tenant, name, request.wish, snapshot);
                      seat.redirected = !request.network.equals(Optional.of(tenant));
                      own.put(name, seat);
                    }));
    joined.keySet().stream()
        .filter(name -> !own.containsKey(name) && networks.get(joined.get(name)).isPresent())
        .forEach(name -> memberships.leave(id, name));
    seats.put(id, own);
    return own.values().stream();
  }

  private void keep(ObjectId id) {
    var claim = claims.get(id).filter(one -> !one.addresses().isEmpty());
    var part = Part.about(id, claim.map(AddressClaim::uid).orElse(""), "addresses of " + id);
    var tenant =
        tenants.of(id.namespace()).stream()
            .filter(one -> claim.filter(one::serves).isPresent())
            .findFirst();
    if (tenant.isPresent()) {
      addresses(tenant.get())
          .take(claim.get().addresses(), "")
          .ifPresent(lease -> kept.put(id, new Kept(tenant.get(), lease)));
      if (!kept.containsKey(id)) {
        part.faults().add("it " + unavailable(claim.get().addresses(), tenant.get()));
        waiting.put(tenant.get(), id);
      }
    }
    rows.replace(part);
  }

  private void serve(PodInterface seat) {
    var addresses = addresses(seat.tenant);
    seat.fault =
        seat.recordedNetwork()
            .filter(name -> !name.equals(seat.network()))
            .map(
                name ->
                    "was in the network "
                        + Quoted.of(name)
                        + ", and does not move; create the pod again")
            .or(() -> seat.wishFault().filter(any -> !seat.hasStarted()))
            .or(() -> seat.wish.claim().flatMap(claim -> useClaim(seat, claim)))
            .or(() -> lease(seat));
    if (seat.fault.isEmpty()) {
      seat.mac =
          seat.macs().stream()
              .filter(mac -> addresses.takeMac(mac, seat.lease.orElseThrow().segment()))
              .findFirst();
      seat.fault =
          seat.mac.isEmpty()
              ? Optional.of(unavailable(seat.macs(), seat.tenant))
              : Optional.empty();
    }
    if (seat.fault.isPresent()) {
      // A lease without a port would keep a switch, but only while the pod is offered the network.
      seat.lease.filter(any -> !seat.borrowed).ifPresent(addresses::release);
      seat.lease = Optional.empty();
      waiting.put(seat.tenant, seat.id);
      memberships.leave(seat.id, seat.interfaceName);
      return;
    }
    memberships.join(seat.id, seat.pod, seat.interfaceName, seat.tenant.id);
    if (seat.pod.machine().isPresent()) {
      seat.tenant.machines.add(seat.uuid);
    }
  }

  /** Returns the fault, if any. A running pod outlasts its claim, and ignores its edits. */
  private Optional<String> useClaim(PodInterface seat, ObjectId id) {
    var claim = claims.get(id);
    if (seat.hasStarted() && claimed(seat).isEmpty()) {
      if (claim.filter(one -> seat.tenant.serves(one) && one.addresses().isEmpty()).isPresent()) {
        users.putIfAbsent(id, seat);
      }
      return Optional.empty();
    } else if (claim.isEmpty()) {
      return Optional.of("waits for " + id).filter(any -> seat.former().isEmpty());
    } else if (!seat.tenant.serves(claim.get())) {
      return Optional.of("needs spec.network " + seat.tenant.configuration() + " in " + id);
    }
    return Optional.ofNullable(users.putIfAbsent(id, seat))
        .map(other -> "waits for " + id + ", which " + other.id.path() + " uses");
  }

  /** Returns the fault, if any. */
  private Optional<String> lease(PodInterface seat) {
    var wished = seat.wish.ips();
    seat.borrowed = !claimed(seat).isEmpty();
    if (seat.borrowed) {
      if (!seat.hasStarted() && !claimed(seat).containsAll(wished)) {
        return Optional.of(
            "asks for other ips than its claim has; remove them, or delete the claim");
      }
      wished = claimed(seat);
      seat.lease =
          seat.wish
              .claim()
              .map(kept::get)
              .filter(one -> one.tenant.equals(seat.tenant))
              .map(Kept::lease);
    } else if (seat.hasStarted()) {
      seat.lease = seat.tenant.addresses.take(seat.former(), seat.pod.node());
    } else {
      var addresses = seat.tenant.addresses;
      seat.lease =
          Optional.of(seat.former())
              .filter(former -> former.containsAll(seat.wish.ips()))
              .flatMap(former -> addresses.take(former, seat.pod.node()))
              .or(() -> addresses.take(seat.wish.ips(), seat.pod.node()));
    }
    if (seat.hasStarted() && !seat.former().isEmpty() && seat.lease.filter(seat::fits).isEmpty()) {
      return Optional.of(
          "has %s, which %s no longer offers; create the pod again"
              .formatted(seat.former(), seat.tenant.id));
    }
    return seat.lease.isPresent()
        ? Optional.empty()
        : Optional.of(unavailable(wished, seat.tenant));
  }

  private List<Address> claimed(PodInterface seat) {
    return seat.wish
        .claim()
        .flatMap(claims::get)
        .filter(
            claim ->
                !seat.hasStarted()
                    || (seat.tenant.serves(claim)
                        && Set.copyOf(claim.addresses()).equals(Set.copyOf(seat.former()))))
        .map(AddressClaim::addresses)
        .orElse(List.of());
  }

  private TenantAddresses addresses(Tenant tenant) {
    touched.putIfAbsent(tenant, tenant.hasMachines());
    return tenant.addresses;
  }

  private static String unavailable(List<Address> wished, Tenant tenant) {
    return wished.isEmpty()
        ? "finds no free address in " + tenant.id
        : "cannot have " + wished + ": that is in use, or no address for pods of " + tenant.id;
  }
}
