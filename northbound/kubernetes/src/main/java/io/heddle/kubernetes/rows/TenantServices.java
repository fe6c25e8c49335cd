package io.heddle.kubernetes.rows;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.Message;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.EndpointSlice.Endpoint;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.OpenPorts;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.service.Aliases;
import io.heddle.kubernetes.service.ServiceBalancers;
import io.heddle.kubernetes.service.Site;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.PodInterface;
import io.heddle.kubernetes.tenant.ProbePort;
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
            .map(endpoint -> owner(id, endpoint.pod()))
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
   * balancers too. With the policy Local, they lead them to the pods' interfaces for probes.
   */
  ServiceBalancers translate(
      ObjectId id,
      Service service,
      Collection<EndpointSlice> slices,
      Tenant tenant,
      Site podNetwork) {
    // A VM that moved to another zone would lose its connections.
    boolean hints = podNetwork.current() && !tenant.hasMachines();
    var own =
        map(slices, one -> address(id, one, tenant).map((hints ? one : one.withoutHints())::at));
    var opened = opened(id, slices);
    var openPorts =
        service.ports().stream()
            .filter(
                port ->
                    opened.stream()
                        .anyMatch(slice -> slice.ports().get(0).name().equals(port.name())))
            .toList();
    boolean ofMachines = service.externalLocal() && hasMachines(id, slices);
    boolean local = service.externalLocal() && !ofMachines;
    var atNodes = local ? map(slices, one -> atNode(id, one, tenant)) : List.<EndpointSlice>of();
    var site =
        podNetwork.tenant(tenant.scope(Scope.Level.TENANT), tenant.subnets(), openPorts, atNodes);
    var balancers =
        new ServiceBalancers(id, local ? service : service.withoutLocalPolicy(), own, site);
    var part = balancers.part();
    if (tenant.hasMachines()) {
      part.rows().replaceAll((uuid, row) -> sameOnAllNodes(row));
    }
    part.faults()
        .addAll(
            new TenantServiceFaults(service, tenant.subnets(), topics.nodes())
                .of(slices, one -> address(id, one, tenant), ofMachines && balancers.isExposed()));
    if (balancers.isExposed()) {
      var router = tenant.scope(Scope.Level.ENTRANCE);
      balancers
          .forRouter()
          .forEach(uuid -> balancers.attachments().add(new Entry(router, uuid, "")));
      service.clusterAddresses().forEach(ip -> wayOut.expose(tenant, ip, part));
      wayOut.relay(tenant, outside(own, tenant), part);
      if (local) {
        slices.forEach(slice -> admitClients(id, slice, tenant, part));
      }
    }
    var forPodNetwork = new ServiceBalancers(id, service.inside(openPorts), opened, podNetwork);
    part.rows().putAll(forPodNetwork.part().rows());
    balancers.attachments().addAll(forPodNetwork.attachments());
    return balancers;
  }

  /** Adds the rows for the slices of a service without cluster IPs, and returns their groups. */
  List<Entry> headless(ObjectId id, Collection<EndpointSlice> slices, Part part) {
    if (topics.tenants().primaries(id.namespace()).isEmpty()) {
      return List.of();
    }
    var aliases = new Aliases(id);
    // Open connections must outlast a failed probe, so all pods count.
    for (var name : slices.stream().flatMap(slice -> slice.pods().stream()).toList()) {
      seat(id, name)
          .ifPresent(
              seat ->
                  aliases.add(
                      seat.tenant().scope(Scope.Level.TENANT),
                      pod(id, name).map(Pod::addresses).orElse(List.of()),
                      seat.ips()));
    }
    return aliases.finish(part);
  }

  /** Adds the rows by which tenants reach a service of the pod network, if they may. */
  void share(
      ObjectId id,
      Service service,
      Collection<EndpointSlice> slices,
      ServiceBalancers usual,
      Site podNetwork) {
    if (!SHARED.contains(id) || !wayOut.exists()) {
      return;
    }
    var shared =
        new ServiceBalancers(
            id,
            service.withoutLocalPolicy(),
            map(slices, one -> Optional.of(one.withoutHints())),
            podNetwork.tenant(Scope.TENANTS, List.of(), List.of(), List.of()));
    shared.part().rows().forEach((uuid, row) -> usual.part().rows().put(uuid, sameOnAllNodes(row)));
    usual.attachments().addAll(shared.attachments());
    for (var slice : slices) {
      var pods = slice.endpoints().stream().filter(this::isPod).map(Endpoint::address).toList();
      var ports = slice.ports().stream().map(TenantServices::match).toList();
      if (!pods.isEmpty() && !ports.isEmpty()) {
        TenantEgress.open(Acls.any("dst", pods) + " && " + Acls.or(ports), usual.part());
      }
    }
  }

  /** Opens the interfaces for probes to the clients that their nodes pass on. */
  private void admitClients(ObjectId service, EndpointSlice slice, Tenant tenant, Part part) {
    var ports = slice.ports().stream().map(TenantServices::match).toList();
    // Open connections must outlast a failed probe, so all pods count.
    for (var name : ports.isEmpty() ? List.<String>of() : slice.pods()) {
      var port = Names.podPort(podId(service, name), PodRows.PROBES);
      seat(service, name)
          .filter(seat -> seat.tenant().equals(tenant))
          .flatMap(_ -> pod(service, name))
          .filter(pod -> !pod.addresses().isEmpty() && topics.nodes().isConnected(pod.node()))
          .ifPresent(pod -> ProbePort.admitClients(port, pod.node(), Acls.or(ports), part));
    }
  }

  private static String match(EndpointSlice.Port port) {
    return port.protocol().word() + ".dst == " + port.number();
  }

  /** Returns the addresses of the back ends outside a tenant's network. */
  private static List<Address> outside(List<EndpointSlice> slices, Tenant tenant) {
    return slices.stream()
        .flatMap(slice -> slice.endpoints().stream())
        .map(Endpoint::address)
        .filter(ip -> !isInside(ip, tenant))
        .distinct()
        .toList();
  }

  private static boolean isInside(Address ip, Tenant tenant) {
    return tenant.subnets().stream().anyMatch(subnet -> subnet.contains(ip));
  }

  /** The guest of a VM has no interface for probes. */
  private boolean hasMachines(ObjectId service, Collection<EndpointSlice> slices) {
    return slices.stream()
        .flatMap(slice -> slice.pods().stream())
        .anyMatch(name -> pod(service, name).flatMap(Pod::launcher).isPresent());
  }

  /**
   * Returns a back end as its own node reaches it. The author of a slice can write any address into
   * it, so a pod must have that address.
   */
  private Optional<Endpoint> atNode(ObjectId service, Endpoint endpoint, Tenant tenant) {
    var ip = endpoint.address();
    boolean own =
        seat(service, endpoint.pod()).filter(seat -> seat.tenant().equals(tenant)).isPresent()
            && pod(service, endpoint.pod()).filter(pod -> pod.addresses().contains(ip)).isPresent();
    boolean ofNode =
        topics
            .nodes()
            .get(endpoint.node())
            .filter(node -> node.addresses().contains(ip))
            .isPresent();
    return Optional.of(endpoint).filter(_ -> own || ofNode);
  }

  /** Returns a slice for each port that pods have opened to the pod network, with these pods. */
  private List<EndpointSlice> opened(ObjectId service, Collection<EndpointSlice> slices) {
    var opened = new ArrayList<EndpointSlice>();
    for (var slice : slices) {
      for (var port : slice.ports()) {
        var endpoints =
            slice.endpoints().stream()
                .filter(one -> isPod(one) && opens(service, one, port))
                .map(Endpoint::withoutHints)
                .toList();
        if (!endpoints.isEmpty()) {
          opened.add(slice.with(List.of(port), endpoints));
        }
      }
    }
    return opened;
  }

  private boolean opens(ObjectId service, Endpoint endpoint, EndpointSlice.Port port) {
    return pod(service, endpoint.pod())
        .flatMap(pod -> pod.annotation(Pod.OPEN_PORTS))
        .map(OpenPorts::matches)
        .filter(open -> OpenPorts.has(open, port.protocol(), port.number()))
        .isPresent();
  }

  private static ObjectId podId(ObjectId service, String name) {
    return new ObjectId(ObjectKind.POD, service.namespace(), name);
  }

  private Optional<Pod> pod(ObjectId service, String name) {
    return topics.inventory().pod(podId(service, name));
  }

  private Optional<PodInterface> seat(ObjectId service, String name) {
    return topics.tenantLeases().seat(owner(service, name), Pod.TENANT_INTERFACE);
  }

  /** Returns the pod or VM with the ports of a back end, and notes the dependency on it. */
  private ObjectId owner(ObjectId service, String name) {
    var pod = podId(service, name);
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
  private Optional<Address> address(ObjectId service, Endpoint endpoint, Tenant tenant) {
    var seat = seat(service, endpoint.pod());
    return seat.isEmpty()
        ? Optional.of(endpoint.address()).filter(any -> !isPod(endpoint))
        : seat.get().ips().stream()
            .filter(
                ip -> seat.get().tenant().equals(tenant) && ip.bits() == endpoint.address().bits())
            .findFirst();
  }

  private boolean isPod(Endpoint endpoint) {
    return topics.nodes().isOfPod(endpoint.node(), endpoint.address());
  }

  /** With this hash, the new node of a VM chooses the back end that an open TCP connection has. */
  private static Message sameOnAllNodes(Message row) {
    return row instanceof LoadBalancer balancer && balancer.getProtocol().equals("tcp")
        ? balancer.toBuilder()
            .clearSelectionFields()
            .addSelectionFields("ip_src")
            .addSelectionFields("tp_src")
            .build()
        : row;
  }

  private static List<EndpointSlice> map(
      Collection<EndpointSlice> slices, Function<Endpoint, Optional<Endpoint>> mapping) {
    return slices.stream()
        .map(
            slice ->
                slice.with(
                    slice.ports(),
                    slice.endpoints().stream().map(mapping).flatMap(Optional::stream).toList()))
        .toList();
  }
}
