package io.heddle.kubernetes.rows;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.rows.Backends.Backend;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates one service into load balancers and notes. Nodes translate node ports and external
 * addresses into the cluster IP. If the service needs both traffic policies, its cluster IP serves
 * the second one on a spare port.
 */
final class ServiceBalancers {
  /** The most back ends of one port. They fit into a row, and Heddle's flows use no more. */
  static final int BACKENDS = 1_000;

  /** The most back ends in the rows of all nodes for one node port. */
  private static final int NODE_PORT_BACKENDS = 10_000;

  /**
   * Nodes hide the addresses of external clients, so session affinity needs ports to tell them
   * apart.
   */
  private static final int AFFINITY_PORTS = 16;

  /** The most endpoints, times ports, of a service that gets those ports. */
  private static final int AFFINITY_BACKENDS = 250;

  private static final int LONGEST_AFFINITY = 0xffff;
  private static final int PORTS = 0xffff;

  private record Key(Scope scope, Protocol protocol, boolean local) {}

  private final ObjectId id;
  private final Service service;
  private final Collection<EndpointSlice> slices;
  private final NodeRows nodes;
  private final Set<Integer> controllerPorts;

  /** Takes the place of {@link Scope#CLUSTER}. */
  private final Scope everywhere;

  /** The ports of the cluster IPs that the switches of nodes give to another load balancer. */
  private final List<Service.Port> taken;

  private final Part part;
  private final Map<Key, LoadBalancer.Builder> balancers = new LinkedHashMap<>();
  private final List<Notes.Entrance> entrances = new ArrayList<>();
  private final ListMultimap<String, Notes.Program> programs = ArrayListMultimap.create();
  private final Set<Integer> ports = new HashSet<>();
  private final List<Entry> attachments = new ArrayList<>();
  private final List<Entry> notes = new ArrayList<>();
  private final Set<String> faults = new LinkedHashSet<>();

  ServiceBalancers(
      ObjectId id,
      Service service,
      Collection<EndpointSlice> slices,
      NodeRows nodes,
      Set<Integer> controllerPorts,
      Scope everywhere,
      List<Service.Port> taken) {
    this.taken = taken;
    this.everywhere = everywhere;
    this.controllerPorts = controllerPorts;
    this.id = id;
    this.service = service;
    this.slices = slices;
    this.nodes = nodes;
    this.part = Part.of(id, service.uid());
    service.ports().forEach(port -> ports.add(port.number()));
    var spares = service.ports().stream().map(port -> spare(port.number())).toList();
    for (int i = 0; i < spares.size(); i++) {
      var port = service.ports().get(i);
      var affinity = affinityPorts(port);
      for (var address : service.clusterAddresses()) {
        serve(address, port, spares.get(i), affinity);
      }
    }
    programs.asMap().forEach((node, all) -> notes.add(Notes.programs(node, id, all)));
    balancers.forEach(this::attach);
    if (!entrances.isEmpty()) {
      notes.add(Notes.entrances(Scope.CLUSTER, id, entrances));
    }
    if (service.healthCheckPort() != 0) {
      healthCheck();
    }
    part.faults().addAll(faults);
  }

  Part part() {
    return part;
  }

  /** Returns the UUIDs of the load balancers, each with the nodes that need it. */
  List<Entry> attachments() {
    return attachments;
  }

  boolean isExposed() {
    return !entrances.isEmpty();
  }

  List<Entry> notes() {
    return notes;
  }

  private int spare(int port) {
    int spare = (port + (PORTS + 1) / 2) % PORTS + 1;
    for (int tries = 0; tries < PORTS && !ports.add(spare); tries++) {
      spare = spare % PORTS + 1;
    }
    return spare;
  }

  private List<Integer> affinityPorts(Service.Port port) {
    boolean exposed =
        port.nodePort() != 0
            || !service.externalAddresses().isEmpty()
            || !service.balancerAddresses().isEmpty();
    long endpoints = slices.stream().mapToLong(slice -> slice.endpoints().size()).sum();
    boolean fits = Math.max(1, endpoints) * service.ports().size() <= AFFINITY_BACKENDS;
    // Each further port of UDP or SCTP would multiply the connections to delete when a back end
    // leaves.
    return exposed
            && fits
            && port.protocol() == Protocol.TCP
            && service.affinitySeconds() > 0
            && !service.externalLocal()
        ? IntStream.range(0, AFFINITY_PORTS).mapToObj(any -> spare(port.number())).toList()
        : List.of();
  }

  private void serve(Address clusterIp, Service.Port port, int spare, List<Integer> affinity) {
    var backends = new Backends(slices, port, clusterIp.isIpv6());
    var external = sameVersion(service.externalAddresses(), clusterIp);
    var balanced = sameVersion(service.balancerAddresses(), clusterIp);
    boolean exposed = port.nodePort() != 0 || !external.isEmpty() || !balanced.isEmpty();
    int clusterPort =
        service.internalLocal() || (exposed && taken.contains(port)) ? spare : port.number();
    int localPort = service.internalLocal() ? port.number() : spare;
    var sources = sources(clusterIp);

    if (exposed || !service.internalLocal()) {
      // Pods reach external addresses without their node, unless it must check their source.
      var vips = new LinkedHashSet<>(List.of(Backends.text(clusterIp, clusterPort)));
      if (!service.internalLocal()) {
        vips.add(Backends.text(clusterIp, port.number()));
      }
      Stream.concat(external.stream(), sources.isEmpty() ? balanced.stream() : Stream.empty())
          .forEach(address -> vips.add(Backends.text(address, port.number())));
      affinity.forEach(number -> vips.add(Backends.text(clusterIp, number)));
      var scopes = backends.byScope(nodes.zones());
      scopes.forEach((scope, chosen) -> cluster(scope, port, vips, chosen));
      if (service.externalLocal() && port.nodePort() != 0) {
        nodes.names().forEach(node -> ownNodePort(node, clusterIp, port, scopes));
      }
    }
    boolean local = exposed && service.externalLocal();
    var ofNodes =
        local || service.internalLocal() ? backends.local(this::hasRows) : List.<Backend>of();
    if (local || service.internalLocal()) {
      local(port, Backends.text(clusterIp, localPort), ofNodes);
    }

    // A back end in the node's own network would reply to the client directly.
    boolean keepClient = local && ofNodes.stream().allMatch(this::isPod);
    int toPort = local ? localPort : clusterPort;
    if (local && !keepClient) {
      addPrograms(clusterIp, port, toPort, ofNodes);
    }
    if (port.nodePort() != 0) {
      entrances.add(
          new Notes.Entrance(
              Optional.empty(),
              port.protocol(),
              port.nodePort(),
              clusterIp,
              toPort,
              clusterPort,
              keepClient,
              Optional.empty(),
              affinity));
    }
    for (var address : Sets.union(balanced, external)) {
      entrances.add(
          new Notes.Entrance(
              Optional.of(address),
              port.protocol(),
              port.number(),
              clusterIp,
              toPort,
              clusterPort,
              keepClient,
              sources.filter(all -> balanced.contains(address)),
              affinity));
    }
  }

  /**
   * Linux itself passes external clients to a node's only back end if that has the node's address.
   */
  private void addPrograms(Address clusterIp, Service.Port port, int toPort, List<Backend> all) {
    for (var own :
        all.stream().collect(Collectors.groupingBy(one -> one.endpoint().node())).values()) {
      var endpoint = own.get(0).endpoint();
      int target = own.get(0).port();
      if (own.size() == 1
          && !controllerPorts.contains(target)
          && nodes.get(endpoint.node()).orElseThrow().addresses().contains(endpoint.address())) {
        var program = Backends.text(endpoint.address(), target);
        programs.put(
            endpoint.node(), new Notes.Program(port.protocol(), clusterIp, toPort, program));
      }
    }
  }

  /** Lets pods reach the port of their node without Linux, which would replace their address. */
  private void ownNodePort(
      String name, Address clusterIp, Service.Port port, Map<Scope, List<Backend>> scopes) {
    var node = nodes.get(name).orElseThrow();
    var all =
        Stream.of(Scope.node(name), Scope.zone(node.zone()), Scope.CLUSTER)
            .filter(scopes::containsKey)
            .map(scopes::get)
            .findFirst()
            .orElseThrow();
    var chosen =
        (long) all.size() * nodes.names().size() <= NODE_PORT_BACKENDS
            ? all
            : all.stream().filter(backend -> backend.endpoint().node().equals(name)).toList();
    if (!chosen.isEmpty()) {
      for (var address : sameVersion(node.addresses(), clusterIp)) {
        cluster(Scope.node(name), port, Set.of(Backends.text(address, port.nodePort())), chosen);
      }
    }
  }

  private static Set<Address> sameVersion(List<Address> addresses, Address clusterIp) {
    return addresses.stream()
        .filter(address -> address.isIpv6() == clusterIp.isIpv6())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the clients that may use the load balancer's addresses; empty for all. */
  private Optional<List<Prefix>> sources(Address clusterIp) {
    var sources = new ArrayList<Prefix>();
    for (var text : service.sourceRanges()) {
      Cidrs.parse(text)
          .ifPresentOrElse(
              sources::add,
              () ->
                  faults.add(
                      "the source range "
                          + Quoted.of(text)
                          + " is not a network, so it admits no client"));
    }
    sources.removeIf(network -> network.isIpv6() != clusterIp.isIpv6());
    return service.sourceRanges().isEmpty() || sources.stream().anyMatch(one -> one.length() == 0)
        ? Optional.empty()
        : Optional.of(sources);
  }

  private boolean hasRows(String node) {
    return !nodes.networks(node).isEmpty();
  }

  private boolean isPod(Backend backend) {
    return nodes.isOfPod(backend.endpoint().node(), backend.endpoint().address());
  }

  private void cluster(Scope scope, Service.Port port, Set<String> vips, List<Backend> chosen) {
    if (scope.level() != Scope.Level.NODE || hasRows(scope.name())) {
      var text = text(port, chosen);
      vips.forEach(vip -> balancer(new Key(scope, port.protocol(), false)).putVips(vip, text));
    }
  }

  private void local(Service.Port port, String vip, List<Backend> chosen) {
    if (chosen.size() <= BACKENDS || !everywhere.equals(Scope.CLUSTER)) {
      local(Scope.CLUSTER, port, vip, chosen);
    } else {
      // Each node gets its own load balancer. Nodes without one find no back end.
      chosen.stream()
          .collect(Collectors.groupingBy(backend -> Scope.node(backend.endpoint().node())))
          .forEach((node, own) -> local(node, port, vip, own));
    }
  }

  /** The node's own port stands for the back end's, so back ends need not be pods. */
  private void local(Scope scope, Service.Port port, String vip, List<Backend> chosen) {
    var balancer = balancer(new Key(scope, port.protocol(), true));
    balancer.putOptions("distributed", "true").putVips(vip, text(port, chosen));
    for (var backend : chosen) {
      var address = backend.endpoint().address();
      balancer.putIpPortMappings(
          address.isIpv6() ? "[" + address + "]" : address.toString(),
          Names.nodePort(backend.endpoint().node()));
    }
  }

  private String text(Service.Port port, List<Backend> chosen) {
    if (chosen.size() > BACKENDS) {
      faults.add(
          "port %d has more than %d endpoints, and the others get no connections; divide the service"
              .formatted(port.number(), BACKENDS));
    }
    return chosen.stream()
        .limit(BACKENDS)
        .map(backend -> Backends.text(backend.endpoint().address(), backend.port()))
        .collect(Collectors.joining(","));
  }

  private LoadBalancer.Builder balancer(Key key) {
    return balancers.computeIfAbsent(key, this::newBalancer);
  }

  private LoadBalancer.Builder newBalancer(Key key) {
    var balancer =
        LoadBalancer.newBuilder()
            .setName(id.path())
            .setProtocol(key.protocol.word())
            .putOptions("reject", "true")
            .putOptions("hairpin_snat_ip", words(ClusterRows.HAIRPINS))
            // Traces prefer them to the service's other addresses.
            .putExternalIds("k8s.heddle.io/cluster-ips", words(service.clusterAddresses()));
    if (key.protocol != Protocol.TCP) {
      balancer.putOptions("ct_flush", "true");
    }
    if (service.affinitySeconds() > 0) {
      // With a hash of ports, each new connection passes ovs-vswitchd, so a learned back end
      // applies at once. After the timeout, the next port leads to any back end.
      balancer
          .addSelectionFields("ip_src")
          .addSelectionFields("tp_src")
          .putOptions(
              "affinity_timeout", "" + Math.min(LONGEST_AFFINITY, service.affinitySeconds()));
    }
    return balancer;
  }

  private static String words(List<Address> addresses) {
    return addresses.stream().map(Address::toString).collect(Collectors.joining(" "));
  }

  private void attach(Key key, LoadBalancer.Builder balancer) {
    var scope = key.scope.equals(Scope.CLUSTER) ? everywhere : key.scope;
    var uuid = Names.uuid(id + " " + scope + " " + key.protocol + " " + key.local);
    part.add(uuid, balancer);
    attachments.add(new Entry(scope, uuid.toString(), ""));
  }

  private void healthCheck() {
    notes.add(Notes.healthCheck(id, service.healthCheckPort()));
    boolean ipv6 = service.clusterAddresses().get(0).isIpv6();
    var ready = HashMultimap.<String, Address>create();
    slices.stream()
        .flatMap(slice -> slice.endpoints().stream())
        .filter(endpoint -> endpoint.ready() && endpoint.address().isIpv6() == ipv6)
        .forEach(endpoint -> ready.put(endpoint.node(), endpoint.address()));
    ready.asMap().forEach((node, all) -> notes.add(Notes.localEndpoints(id, node, all.size())));
  }
}
