package io.heddle.kubernetes.tenant;

import com.google.common.collect.BiMap;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.Cidr;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Connects primary tenant networks with the outside. The router of each has one address in a switch
 * that leads to the cluster's router, and a gateway node translates to it. That node then treats
 * the packets as those of a pod. So overlapping subnets never meet, a network needs no rows for
 * each node, and the translations stay where they are when a VM moves.
 */
public final class WayOut {
  /** The label of the nodes that are gateways. */
  static final String LABEL = "k8s.heddle.io/tenant-gateway";

  /** The gateways of one network, and of all if no node has the label. */
  private static final int GATEWAYS = 3;

  /** The most gateways. Each node watches them by BFD. */
  private static final int LABELLED = 16;

  /** Further routers would share zones of connection tracking with EgressAddresses. */
  private static final int MOST = 6_000;

  private static final String NAME = "k8s.tenants:out";
  private static final String PORT = NAME + ":router";
  private static final UUID SWITCH = Names.uuid(NAME);
  private static final String LEAVING = "inport == \"" + PORT + "\"";
  private static final long MACS = 0x0a5bL << Integer.SIZE;

  /** The priorities of policies, above those that lead to fixed addresses. */
  private static final int ENTERS = 31_000;

  private static final int CLOSED = ENTERS + 1;
  private static final int LEAVES = ENTERS + 2;
  private static final int SERVICES = ENTERS + 3;
  private static final int OPEN = ENTERS + 4;
  private static final int PROTECTS = ENTERS + 5;

  private final DesiredRows rows;
  private final NodeRows nodes;
  private final SharedEntries notes;
  private final ClusterSettings settings;

  /** The place of each network's address in the links; the cluster's router has 1. */
  private final BiMap<ObjectId, Integer> numbers = HashBiMap.create();

  private final Set<ObjectId> unnumbered = new LinkedHashSet<>();
  private List<String> gateways = List.of();

  /** The networks for which there was no number in the last round. */
  private int waiting;

  private boolean existed;
  private boolean outdated;

  public WayOut(DesiredRows rows, NodeRows nodes, SharedEntries notes, ClusterSettings settings) {
    this.rows = rows;
    this.nodes = nodes;
    this.notes = notes;
    this.settings = settings;
  }

  public boolean exists() {
    return !numbers.isEmpty() || !unnumbered.isEmpty();
  }

  /** Notes that nodes or the networks of services may be others. */
  public void clusterChanged() {
    outdated = true;
  }

  /** Leads the connections that nodes have translated to a cluster IP into its tenant network. */
  public void expose(Tenant tenant, Address clusterIp, Part part) {
    link(clusterIp)
        .filter(any -> numbers.containsKey(tenant.id))
        .ifPresent(
            link ->
                policy(
                    ENTERS,
                    Acls.any("dst", List.of(clusterIp)),
                    link.address(numbers.get(tenant.id)),
                    part));
  }

  /** Lets all tenants reach destinations in the pod network. */
  public static void open(String match, Part part) {
    policy(OPEN, LEAVING + " && " + match, "allow", part);
  }

  /**
   * Adds a network, or returns the reason against it. New addresses of the cluster end no running
   * network.
   */
  Optional<String> add(Tenant tenant, List<Cidr> serviceNetworks, Snapshot snapshot) {
    if (settings.secondary()) {
      return Optional.of("Heddle is not the pod network, so role must be Secondary");
    }
    var stored = snapshot.byName(LogicalRouterPort.class, port(tenant));
    var links = settings.tenantLinks();
    var added =
        tenant.spec.networks().stream()
            .filter(
                network ->
                    stored.isEmpty()
                        || (link(network.first()).isPresent()
                            && !translates(tenant.id, network, snapshot)))
            .toList();
    var cluster =
        Stream.of(serviceNetworks, settings.podNetworks(), nodes.fixedNetworks())
            .flatMap(List::stream)
            .filter(any -> !added.isEmpty())
            .collect(Collectors.toCollection(ArrayList::new));
    for (var node : added.isEmpty() ? List.<Node>of() : nodes.all()) {
      cluster.addAll(node.networks());
      node.addresses().forEach(ip -> cluster.add(Cidr.of(ip)));
    }
    var fault =
        overlap(stored.isEmpty() ? links : List.of(), cluster)
            .map(why -> why + "; set kubernetes.tenant.links to unused networks")
            .or(
                () ->
                    overlap(added, cluster)
                        .or(() -> overlap(tenant.spec.networks(), links))
                        .map(why -> why + "; choose another subnet"));
    if (fault.isEmpty()) {
      stored
          .map(port -> (int) PortAddresses.macBits(port.getMac()))
          .filter(this::isFree)
          .ifPresentOrElse(
              number -> numbers.put(tenant.id, number), () -> unnumbered.add(tenant.id));
    }
    return fault;
  }

  /** Returns whether a subnet of a network already has its way out. */
  static boolean translates(ObjectId id, Cidr subnet, Snapshot snapshot) {
    return snapshot.get(Nat.class, nat(id, subnet)).isPresent();
  }

  private static UUID nat(ObjectId id, Cidr subnet) {
    return Names.uuid(Tenant.rowName(id, ":out") + " " + subnet);
  }

  void remove(ObjectId id) {
    numbers.remove(id);
    unnumbered.remove(id);
  }

  /** Returns whether the rows of all networks are outdated. */
  boolean settle(List<Cidr> serviceNetworks) {
    boolean changed = existed != exists() || (waiting > 0 && numbers.size() < capacity());
    var free = IntStream.range(2, 2 + capacity()).filter(this::isFree).iterator();
    unnumbered.removeIf(id -> free.hasNext() && numbers.put(id, free.next()) == null);
    waiting = unnumbered.size();
    existed = exists();
    if (changed || (outdated && existed)) {
      var before = gateways;
      gateways = choose();
      changed |= !gateways.equals(before);
      var part = Part.of("way out of tenants");
      if (existed) {
        addSwitch(part);
        addPolicies(serviceNetworks, part);
      }
      rows.replace(part);
      notes.replace(
          NodeRows.id(NAME),
          existed ? List.of(Notes.podNetworks(NAME, settings.tenantLinks())) : List.of());
    }
    outdated = false;
    return changed;
  }

  /** Adds the gateway port of a network's router. */
  void connect(Tenant tenant, LogicalRouter.Builder router, Part part) {
    if (!numbers.containsKey(tenant.id) || gateways.isEmpty()) {
      part.faults()
          .add(
              "the network has no way out, because "
                  + (gateways.isEmpty()
                      ? "there is no node"
                      : "there are more than " + capacity() + " primary networks"));
      return;
    }
    int number = numbers.get(tenant.id);
    var name = port(tenant);
    TenantRows.attach(routerPort(name, tenant.router(), number), SWITCH, part);
    router.addLoadBalancerGroup(ClusterRows.group(tenant.scope(Scope.Level.ENTRANCE)).toString());
    // Rendezvous hashing: a gateway that comes or goes moves only its own networks.
    int priority = GATEWAYS;
    for (var node :
        gateways.stream()
            .sorted(Comparator.comparing(one -> Names.uuid(name + one)))
            .limit(GATEWAYS)
            .toList()) {
      part.add(
          Names.uuid(name + " " + node),
          GatewayChassis.newBuilder()
              .setName(Names.fit(name + ":" + node))
              .addRouterPorts(Names.uuid(name).toString())
              .setChassisName(node)
              .setPriority(priority--));
    }
    for (var network : tenant.spec.networks()) {
      link(network.first())
          .ifPresent(
              link -> {
                route(tenant.router(), "", link, part);
                part.add(
                    nat(tenant.id, network),
                    Nat.newBuilder()
                        .addRouters(tenant.router().toString())
                        .setType("snat")
                        .setLogicalIp(network.toString())
                        .setExternalIp(link.address(number).toString()));
              });
    }
  }

  /** Prefers old nodes, which autoscalers tend to keep. */
  private List<String> choose() {
    var all =
        Maps.toMap(
            Sets.filter(nodes.names(), nodes::isConnected), name -> nodes.get(name).orElseThrow());
    var labelled = Maps.filterValues(all, node -> node.labels().containsKey(LABEL));
    var order =
        Comparator.comparing((Node node) -> !node.ready() || node.leaving())
            .thenComparing(Node::isControlPlane)
            .thenComparing(Node::created);
    return (labelled.isEmpty() ? all : labelled)
        .keySet().stream()
            .sorted()
            .sorted(Comparator.comparing(all::get, order))
            .limit(labelled.isEmpty() ? GATEWAYS : LABELLED)
            .sorted()
            .toList();
  }

  /** Tenants get only replies and the connections of nodes, and nothing from each other. */
  private void addSwitch(Part part) {
    part.add(SWITCH, LogicalSwitch.newBuilder().setName(NAME));
    TenantRows.attach(
        routerPort(PORT, Names.uuid(Names.ROUTER), 1).putOptions("route_table", NAME),
        SWITCH,
        part);
    var toLinks = any("dst", settings.tenantLinks());
    var fromLinks = any("src", settings.tenantLinks());
    var entering = "inport == \"" + PORT + ":link\" && ";
    var rules =
        List.of(
            Acls.beforeServices("service of a tenant", entering + "ip")
                .setAction("drop")
                .setPriority(1),
            Acls.beforeServices("another tenant", fromLinks + " && " + toLinks)
                .setAction("drop")
                .setPriority(1),
            Acls.beforeServices("to a tenant", entering + Acls.or(List.of(toLinks, ofNodes("src"))))
                .setAction("allow")
                .setPriority(2));
    rules.forEach(
        rule -> part.add(Names.uuid(rule.getName()), rule.addSwitches(SWITCH.toString())));
  }

  private void addPolicies(List<Cidr> serviceNetworks, Part part) {
    // A route to the port's own address leaves the next hop to the policies.
    settings.tenantLinks().forEach(link -> route(Names.uuid(Names.ROUTER), NAME, link, part));
    policy(CLOSED, LEAVING, "drop", part);
    policy(
        PROTECTS,
        LEAVING + " && " + ClusterRows.toController(settings.controllerPorts()),
        "drop",
        part);
    open("(" + ofNodes("dst") + ")", part);
    // Linux would lead these back into the pod network.
    var inner = Stream.concat(serviceNetworks.stream(), nodes.fixedNetworks().stream()).toList();
    if (!inner.isEmpty()) {
      policy(SERVICES, LEAVING + " && " + any("dst", inner), "drop", part);
    }
    for (var node : gateways) {
      var here =
          "%s && outport == \"%s\" && is_chassis_resident(\"%s\") && "
              .formatted(LEAVING, PORT, Names.nodePort(node));
      for (var network : nodes.networks(node)) {
        var own = network.address(NodeAddresses.NODE);
        policy(LEAVES, here + (own.isIpv6() ? "ip6" : "ip4"), own, part);
        settings.dnsServers().stream()
            .filter(ip -> ip.bits() == own.bits())
            .forEach(
                ip ->
                    policy(
                        OPEN,
                        here
                            + Acls.any("dst", List.of(ip))
                            + " && (udp.dst == 53 || tcp.dst == 53)",
                        own,
                        part));
      }
    }
  }

  private LogicalRouterPort.Builder routerPort(String name, UUID router, int number) {
    return LogicalRouterPort.newBuilder()
        .setName(name)
        .setLogicalRouter(router.toString())
        .setMac(Address.mac(MACS | number).toString())
        .addAllNetworks(
            settings.tenantLinks().stream()
                .map(link -> link.address(number) + "/" + link.length())
                .toList());
  }

  private static void route(UUID router, String table, Cidr link, Part part) {
    part.add(
        Names.uuid(part.owner() + " route " + link),
        StaticRoute.newBuilder()
            .setLogicalRouter(router.toString())
            .setRouteTable(table)
            .setIpPrefix(link.isIpv6() ? "::/0" : "0.0.0.0/0")
            .setNexthop(link.address(1).toString()));
  }

  private static void policy(int priority, String match, Address nextHop, Part part) {
    part.add(
        Names.uuid(part.owner() + match),
        ClusterRows.policy(priority, match).setAction("reroute").addNexthops(nextHop.toString()));
  }

  private static void policy(int priority, String match, String action, Part part) {
    part.add(
        Names.uuid(part.owner() + match), ClusterRows.policy(priority, match).setAction(action));
  }

  private static String ofNodes(String side) {
    return Acls.in(side, Names.NODES + "_ip4", Names.NODES + "_ip6");
  }

  private static String any(String side, List<Cidr> networks) {
    return Acls.or(
        networks.stream()
            .map(one -> Acls.field(side, one.first()) + " == " + one)
            .sorted()
            .toList());
  }

  private static Optional<String> overlap(List<Cidr> networks, Iterable<Cidr> others) {
    return networks.stream()
        .flatMap(
            one ->
                Streams.stream(others)
                    .filter(one::overlaps)
                    .map(other -> one + " overlaps the cluster's " + other))
        .min(Comparator.naturalOrder());
  }

  private Optional<Cidr> link(Address like) {
    return settings.tenantLinks().stream()
        .filter(link -> link.isIpv6() == like.isIpv6())
        .findFirst();
  }

  private int capacity() {
    return settings.tenantLinks().stream()
        .mapToInt(link -> link.subnets(link.first().bits()) - 3)
        .reduce(MOST, Math::min);
  }

  private boolean isFree(int number) {
    return !numbers.containsValue(number) && number >= 2 && number < 2 + capacity();
  }

  private static String port(Tenant tenant) {
    return tenant.rowName(":out");
  }
}
