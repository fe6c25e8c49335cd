package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.OpenPorts;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.tenant.PodInterface;
import io.heddle.kubernetes.tenant.Tenant;
import io.heddle.kubernetes.tenant.TenantEgress;
import io.heddle.model.net.Address;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The load balancers in primary tenant networks: for their own services, and for DNS and the API
 * server.
 */
final class TenantServices {
  /** The services of the pod network that all tenants reach. */
  static final List<ObjectId> SHARED =
      List.of(DomainRows.SERVICE, new ObjectId(ObjectKind.SERVICE, "default", "kubernetes"));

  private final Topics topics;
  private final TenantEgress wayOut;
  private final SetMultimap<ObjectId, ObjectId> podsOfService = HashMultimap.create();
  private final SetMultimap<ObjectId, ObjectId> servicesOfPod = HashMultimap.create();

  TenantServices(Topics topics, TenantEgress wayOut) {
    this.topics = topics;
    this.wayOut = wayOut;
  }

  Set<ObjectId> dependingOn(ObjectId pod) {
    return servicesOfPod.get(pod);
  }

  void forget(ObjectId service) {
    podsOfService.removeAll(service).forEach(pod -> servicesOfPod.remove(pod, service));
  }

  /**
   * Returns the network of a service; empty for the pod network. It is that of the namespace's new
   * pods, unless all back ends have started in another one.
   */
  Optional<Tenant> network(ObjectId id, Collection<EndpointSlice> slices) {
    var primaries = topics.tenants().primaries(id.namespace());
    if (primaries.isEmpty()) {
      return Optional.empty();
    }
    var owners =
        slices.stream()
            .flatMap(slice -> slice.endpoints().stream())
            .map(endpoint -> owner(id, endpoint))
            .toList();
    var ofPods =
        owners.stream()
            .flatMap(pod -> topics.tenantLeases().seat(pod, Pod.TENANT_INTERFACE).stream())
            .map(PodInterface::tenant)
            .collect(Collectors.toSet());
    var inventory = topics.inventory();
    boolean inPodNetwork =
        owners.stream()
            .anyMatch(
                pod ->
                    inventory.pod(pod).filter(one -> !inventory.isIsolated(pod, one)).isPresent());
    return primaries.stream()
        .filter(ofPods::contains)
        .findFirst()
        .or(() -> Optional.of(primaries.get(0)).filter(any -> !inPodNetwork));
  }

  /**
   * Translates a service of a tenant. Nodes lead outside clients to its router, which has the load
   * balancers too.
   */
  ServiceBalancers translate(
      ObjectId id, Service service, Collection<EndpointSlice> slices, Tenant tenant) {
    var own = map(slices, endpoint -> address(id, endpoint, tenant));
    var opened = opened(id, slices);
    var openPorts =
        service.ports().stream()
            .filter(
                port ->
                    opened.stream()
                        .anyMatch(slice -> slice.ports().get(0).name().equals(port.name())))
            .toList();
    var balancers =
        balancers(
            id, service.withoutLocalPolicy(), own, tenant.scope(Scope.Level.TENANT), openPorts);
    var part = balancers.part();
    if (tenant.hasMachines()) {
      part.rows().replaceAll((uuid, row) -> sameOnAllNodes((LoadBalancer) row));
    }
    part.faults()
        .addAll(
            new TenantServiceFaults(service, tenant.subnets(), topics, balancers.isExposed())
                .of(slices, one -> address(id, one, tenant)));
    if (balancers.isExposed()) {
      part.rows()
          .forEach(
              (uuid, row) -> {
                if (!((LoadBalancer) row).containsOptions("distributed")) {
                  balancers
                      .attachments()
                      .add(
                          new SharedEntries.Entry(
                              tenant.scope(Scope.Level.ENTRANCE), uuid.toString(), ""));
                }
              });
      service.clusterAddresses().forEach(ip -> wayOut.expose(tenant, ip, part));
    }
    var forPodNetwork = balancers(id, service.inside(openPorts), opened, Scope.CLUSTER, List.of());
    part.rows().putAll(forPodNetwork.part().rows());
    balancers.attachments().addAll(forPodNetwork.attachments());
    return balancers;
  }

  /** Adds the rows by which tenants reach a service of the pod network, if they may. */
  void share(
      ObjectId id, Service service, Collection<EndpointSlice> slices, ServiceBalancers usual) {
    if (!SHARED.contains(id) || !wayOut.exists()) {
      return;
    }
    var shared =
        balancers(
            id,
            service.withoutLocalPolicy(),
            map(slices, one -> Optional.of(one.address())),
            Scope.TENANTS,
            List.of());
    shared
        .part()
        .rows()
        .forEach((uuid, row) -> usual.part().rows().put(uuid, sameOnAllNodes((LoadBalancer) row)));
    usual.attachments().addAll(shared.attachments());
    for (var slice : slices) {
      var pods =
          slice.endpoints().stream()
              .filter(this::isPod)
              .map(EndpointSlice.Endpoint::address)
              .toList();
      var ports =
          slice.ports().stream()
              .map(port -> port.protocol().word() + ".dst == " + port.number())
              .toList();
      if (!pods.isEmpty() && !ports.isEmpty()) {
        TenantEgress.open(Acls.any("dst", pods) + " && " + Acls.or(ports), usual.part());
      }
    }
  }

  private ServiceBalancers balancers(
      ObjectId id,
      Service service,
      List<EndpointSlice> slices,
      Scope scope,
      List<Service.Port> taken) {
    return new ServiceBalancers(
        id, service, slices, topics.nodes(), topics.settings().controllerPorts(), scope, taken);
  }

  /** Returns a slice for each port that pods have opened to the pod network, with these pods. */
  private List<EndpointSlice> opened(ObjectId service, Collection<EndpointSlice> slices) {
    var opened = new ArrayList<EndpointSlice>();
    for (var slice : slices) {
      for (var port : slice.ports()) {
        var endpoints =
            slice.endpoints().stream()
                .filter(one -> isPod(one) && opens(service, one, port))
                .map(one -> one.at(one.address()))
                .toList();
        if (!endpoints.isEmpty()) {
          opened.add(new EndpointSlice(slice.service(), List.of(port), endpoints));
        }
      }
    }
    return opened;
  }

  private boolean opens(
      ObjectId service, EndpointSlice.Endpoint endpoint, EndpointSlice.Port port) {
    return topics
        .inventory()
        .pod(new ObjectId(ObjectKind.POD, service.namespace(), endpoint.pod()))
        .flatMap(pod -> pod.annotation(Pod.OPEN_PORTS))
        .map(OpenPorts::matches)
        .filter(open -> OpenPorts.has(open, port.protocol(), port.number()))
        .isPresent();
  }

  /** Returns the pod or VM with the ports of a back end, and notes the dependency on it. */
  private ObjectId owner(ObjectId service, EndpointSlice.Endpoint endpoint) {
    var pod = new ObjectId(ObjectKind.POD, service.namespace(), endpoint.pod());
    var owner =
        topics
            .inventory()
            .pod(pod)
            .flatMap(Pod::launcher)
            .map(launcher -> launcher.machine(pod.namespace()))
            .orElse(pod);
    for (var id : List.of(pod, owner)) {
      podsOfService.put(service, id);
      servicesOfPod.put(id, service);
    }
    return owner;
  }

  /** Kubernetes knows only the address that a pod has for probes. */
  private Optional<Address> address(
      ObjectId service, EndpointSlice.Endpoint endpoint, Tenant tenant) {
    var seat = topics.tenantLeases().seat(owner(service, endpoint), Pod.TENANT_INTERFACE);
    return seat.isEmpty()
        ? Optional.of(endpoint.address()).filter(any -> !isPod(endpoint))
        : seat.get().ips().stream()
            .filter(
                ip -> seat.get().tenant().equals(tenant) && ip.bits() == endpoint.address().bits())
            .findFirst();
  }

  private boolean isPod(EndpointSlice.Endpoint endpoint) {
    return topics.nodes().isOfPod(endpoint.node(), endpoint.address());
  }

  /** With this hash, the new node of a VM chooses the back end that an open TCP connection has. */
  private static LoadBalancer sameOnAllNodes(LoadBalancer row) {
    return row.getProtocol().equals("tcp")
        ? row.toBuilder()
            .clearSelectionFields()
            .addSelectionFields("ip_src")
            .addSelectionFields("tp_src")
            .build()
        : row;
  }

  /** Also removes the hints, because a tenant's switch belongs to no zone. */
  private static List<EndpointSlice> map(
      Collection<EndpointSlice> slices,
      Function<EndpointSlice.Endpoint, Optional<Address>> address) {
    return slices.stream()
        .map(
            slice ->
                new EndpointSlice(
                    slice.service(),
                    slice.ports(),
                    slice.endpoints().stream()
                        .flatMap(one -> address.apply(one).map(one::at).stream())
                        .toList()))
        .toList();
  }
}
