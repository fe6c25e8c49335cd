package io.heddle.kubernetes.service;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.service.Backends.Backend;
import io.heddle.kubernetes.service.BalancerRows.Kind;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates one service into load balancers and notes. Nodes translate node ports and external
 * addresses into the cluster IP. If the service needs both traffic policies, its cluster IP serves
 * the second one on a spare port.
 *
 * <p>The connections of pods pass no node, because policies must see both of their ends. So the
 * load balancers have the node ports and external addresses too.
 */
public final class ServiceBalancers {
  /** The most back ends in the rows of all nodes for one node port. */
  private static final int NODE_PORT_BACKENDS = 10_000;

  /**
   * Nodes hide the addresses of external clients, so session affinity needs ports to tell them
   * apart.
   */
  private static final int AFFINITY_PORTS = 16;

  /** The most endpoints, times ports, of a service that gets those ports. */
  private static final int AFFINITY_BACKENDS = 250;

  private static final int PORTS = 0xffff;

  /**
   * The further ports of the cluster IPs for one port.
   *
   * @param policy for the second traffic policy
   * @param entrance for the external clients of a tenant, with the policy Local; or for all hidden
   *     clients, if they have session affinity but no other ports for it
   */
  private record Spares(int policy, List<Integer> affinity, int entrance) {}

  private final ObjectId id;
  private final Service service;
  private final Collection<EndpointSlice> slices;
  private final Site site;
  private final NodeRows nodes;

  private final Part part;
  private final BalancerRows rows;
  private final List<Notes.Entrance> entrances = new ArrayList<>();
  private final ListMultimap<String, Notes.Program> programs = ArrayListMultimap.create();
  private final Set<Integer> ports = new HashSet<>();
  private final List<Entry> notes = new ArrayList<>();
  private final Set<String> faults = new LinkedHashSet<>();

  public ServiceBalancers(
      ObjectId id, Service service, Collection<EndpointSlice> slices, Site site) {
    this.id = id;
    this.service = service;
    this.slices = slices;
    this.site = site;
    this.nodes = site.nodes();
    this.part = Part.of(id, service.uid());
    this.rows = new BalancerRows(id, service, site, faults);
    service.ports().forEach(port -> ports.add(port.number()));
    var policies = service.ports().stream().map(port -> spare(port.number())).toList();
    var affinities = service.ports().stream().map(this::affinityPorts).toList();
    for (int i = 0; i < policies.size(); i++) {
      var port = service.ports().get(i);
      var spares = new Spares(policies.get(i), affinities.get(i), spare(port.number()));
      service.clusterAddresses().forEach(address -> serve(address, port, spares));
    }
    programs.asMap().forEach((node, all) -> notes.add(Notes.programs(node, id, all)));
    rows.finish(part);
    if (!entrances.isEmpty()) {
      notes.add(Notes.entrances(Scope.CLUSTER, id, entrances));
    }
    if (service.healthCheckPort() != 0) {
      healthCheck();
    }
    part.faults().addAll(faults);
  }

  public Part part() {
    return part;
  }

  /** Returns the UUIDs of the load balancers, each with the nodes that need it. */
  public List<Entry> attachments() {
    return rows.attachments;
  }

  /** Returns the UUIDs of the load balancers that a tenant's router needs for external clients. */
  public List<String> forRouter() {
    return rows.forRouter;
  }

  /** Returns the values that the variables of templates have on nodes. */
  public List<Entry> variables() {
    return rows.variables;
  }

  public boolean isExposed() {
    return !entrances.isEmpty();
  }

  public List<Entry> notes() {
    return notes;
  }

  private int spare(int port) {
    int spare = (port + (PORTS + 1) / 2) % PORTS + 1;
    for (int tries = 0; tries < PORTS && !ports.add(spare); tries++) {
      spare = spare % PORTS + 1;
    }
    return spare;
  }

  private boolean isExposed(Service.Port port) {
    return port.nodePort() != 0
        || !service.externalAddresses().isEmpty()
        || !service.balancerAddresses().isEmpty();
  }

  /** A tenant has them with either policy, because it falls back to Cluster while it has VMs. */
  private List<Integer> affinityPorts(Service.Port port) {
    long endpoints = slices.stream().mapToLong(slice -> slice.endpoints().size()).sum();
    boolean fits = Math.max(1, endpoints) * service.ports().size() <= AFFINITY_BACKENDS;
    // Each further port of UDP or SCTP would multiply the connections to delete when a back end
    // leaves.
    return isExposed(port)
            && fits
            && port.protocol() == Protocol.TCP
            && service.affinitySeconds() > 0
            && (!service.externalLocal() || site.isTenant())
        ? IntStream.range(0, AFFINITY_PORTS).mapToObj(any -> spare(port.number())).toList()
        : List.of();
  }

  private void serve(Address clusterIp, Service.Port port, Spares spares) {
    var backends = new Backends(slices, port, clusterIp.isIpv6());
    var external = sameVersion(service.externalAddresses(), clusterIp);
    var balanced = sameVersion(service.balancerAddresses(), clusterIp);
    boolean exposed = port.nodePort() != 0 || !external.isEmpty() || !balanced.isEmpty();
    boolean local = exposed && service.externalLocal();
    boolean moved = service.internalLocal() || (exposed && site.taken().contains(port));
    int clusterPort = moved ? spares.policy : port.number();
    int localPort = service.internalLocal() ? port.number() : spares.policy;
    boolean oneGroup =
        site.current()
            && exposed
            && !local
            && service.affinitySeconds() > 0
            && spares.affinity.isEmpty();
    var sources = SourceRanges.of(service, clusterIp.isIpv6(), faults);
    var ofNodes =
        local || service.internalLocal() ? backends.local(site::hasRows) : List.<Backend>of();

    if (exposed || !service.internalLocal()) {
      var vips = new LinkedHashSet<>(List.of(Backends.text(clusterIp, clusterPort)));
      if (!service.internalLocal()) {
        vips.add(Backends.text(clusterIp, port.number()));
      }
      boolean admitted = sources.admitPods(balanced, port, site, part);
      Stream.concat(external.stream(), admitted ? balanced.stream() : Stream.empty())
          .forEach(address -> vips.add(Backends.text(address, port.number())));

      if (port.nodePort() != 0 && site.current()) {
        var set = "$" + ClusterRows.NODE_PORTS;
        vips.add((clusterIp.isIpv6() ? "[" + set + "]" : set) + ":" + port.nodePort());
      }
      var scopes = backends.byScope(nodes.zones());
      var groups =
          (oneGroup ? List.of(spares.entrance) : spares.affinity)
              .stream().map(number -> Backends.text(clusterIp, number)).toList();
      if (site.isTenant() && !scopes.keySet().equals(Set.of(Scope.CLUSTER))) {
        vips.addAll(groups);
        rows.addHinted(port, clusterIp.isIpv6(), vips, node -> preferred(node, scopes));
      } else {
        var kind = site.current() ? Kind.GROUPS : Kind.USUAL;
        scopes.forEach((scope, chosen) -> rows.add(Kind.USUAL, scope, port, vips, chosen));
        scopes.forEach((scope, chosen) -> rows.add(kind, scope, port, groups, chosen));
      }
      if (local && port.nodePort() != 0) {
        localNodePorts(clusterIp, port, ofNodes, scopes);
      }
    }
    if (service.internalLocal() || (local && !site.isTenant())) {
      rows.addLocal(Kind.LOCAL, port, Backends.text(clusterIp, localPort), ofNodes);
    }

    // A tenant's gateway would hide the client, so nodes lead it to the interfaces for probes.
    boolean enters = local && site.isTenant();
    int toPort = enters || oneGroup ? spares.entrance : local ? localPort : clusterPort;
    var reached =
        enters
            ? new Backends(site.atNodes(), port, clusterIp.isIpv6()).local(site::hasRows)
            : ofNodes;
    if (enters) {
      rows.addLocal(Kind.ENTRANCE, port, Backends.text(clusterIp, toPort), reached);
    }
    // A back end in the node's own network would reply to the client directly.
    boolean keepClient = local && reached.stream().allMatch(this::isPod);
    if (local && !keepClient) {
      addPrograms(clusterIp, port, toPort, reached);
    }
    BiConsumer<Optional<Address>, Optional<List<Prefix>>> enter =
        (address, clients) ->
            entrances.add(
                new Notes.Entrance(
                    address,
                    port.protocol(),
                    address.isEmpty() ? port.nodePort() : port.number(),
                    clusterIp,
                    toPort,
                    clusterPort,
                    keepClient,
                    clients,
                    local ? List.of() : spares.affinity));
    if (port.nodePort() != 0) {
      enter.accept(Optional.empty(), Optional.empty());
    }
    for (var address : Sets.union(balanced, external)) {
      enter.accept(
          Optional.of(address), sources.admitted().filter(all -> balanced.contains(address)));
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
          && !site.settings().controllerPorts().contains(target)
          && nodes.get(endpoint.node()).orElseThrow().addresses().contains(endpoint.address())) {
        var program = Backends.text(endpoint.address(), target);
        programs.put(
            endpoint.node(), new Notes.Program(port.protocol(), clusterIp, toPort, program));
      }
    }
  }

  /**
   * With the policy Local, the port of a node with back ends leads to these. The node's own pods
   * reach all back ends there.
   */
  private void localNodePorts(
      Address clusterIp, Service.Port port, List<Backend> all, Map<Scope, List<Backend>> scopes) {
    var byNode = Multimaps.index(all, backend -> backend.endpoint().node());
    var names = site.current() ? byNode.keySet() : nodes.names();
    for (var name : names) {
      var vips =
          sameVersion(nodes.get(name).orElseThrow().addresses(), clusterIp).stream()
              .map(address -> Backends.text(address, port.nodePort()))
              .toList();
      var own = byNode.get(name);
      if (!own.isEmpty()) {
        rows.add(Kind.NODE_PORTS, Scope.CLUSTER, port, vips, own);
      }
      var preferred = preferred(name, scopes);
      if (!site.isTenant()
          && !preferred.equals(own)
          && (long) preferred.size() * names.size() <= NODE_PORT_BACKENDS) {
        rows.add(Kind.USUAL, Scope.node(name), port, vips, preferred);
      }
    }
  }

  /** Returns the back ends that the clients on a node use with the policy Cluster. */
  private List<Backend> preferred(String node, Map<Scope, List<Backend>> scopes) {
    var zone = nodes.get(node).orElseThrow().zone();
    return Stream.of(Scope.node(node), Scope.zone(zone), Scope.CLUSTER)
        .filter(scopes::containsKey)
        .map(scopes::get)
        .findFirst()
        .orElseThrow();
  }

  private static Set<Address> sameVersion(List<Address> addresses, Address clusterIp) {
    return addresses.stream()
        .filter(address -> address.isIpv6() == clusterIp.isIpv6())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private boolean isPod(Backend backend) {
    return nodes.isOfPod(backend.endpoint().node(), backend.endpoint().address());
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
