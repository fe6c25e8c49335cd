package io.heddle.kubernetes.tenant;

import io.heddle.engine.InputEngine.Rule;
import io.heddle.engine.Reads;
import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.ClusterRows;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.NodeAddresses;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Notes;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.kubernetes.tenant.GatewayNodes.Gateway;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Connects primary tenant networks with the outside. The router of each has one address in a switch
 * that leads to the cluster's router, and a gateway node translates to it. That node then treats
 * the packets as those of a pod. So overlapping subnets never meet, a network needs no rows for
 * each node, and the translations stay where they are when a VM moves.
 */
public final class TenantEgress {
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

  /** What the rows that all primary networks share depend on. */
  private record Surroundings(boolean needed, List<Gateway> gateways, List<Prefix> innerNetworks) {}

  private final TenantInputs in;
  private final DesiredRows rows;
  private final SharedEntries notes;
  private final ClusterSettings settings;
  private final Placements placements;

  /** The networks with another placement. */
  private final Set<ObjectId> moved = new HashSet<>();

  public TenantEgress(
      TenantInputs in, DesiredRows rows, SharedEntries notes, ClusterSettings settings) {
    this.in = in;
    this.rows = rows;
    this.notes = notes;
    this.settings = settings;
    this.placements = new Placements(in, settings.tenantLinks(), moved::add);
    in.engine.follow(new Share(this));
  }

  public boolean exists() {
    return placements.exist();
  }

  /** Leads the connections that nodes have translated to a cluster IP into its tenant network. */
  public void expose(Tenant tenant, Address clusterIp, Part part) {
    in.placements.get(tenant.id).stream()
        .flatMap(placement -> placement.links().stream())
        .filter(link -> link.bits() == clusterIp.bits())
        .findFirst()
        .ifPresent(link -> policy(ENTERS, Acls.any("dst", List.of(clusterIp)), link, part));
  }

  /**
   * Gives the network's link address to the external clients of back ends outside it. Otherwise the
   * replies would bypass its router.
   */
  public void relay(Tenant tenant, List<Address> backends, Part part) {
    for (var link :
        in.placements.get(tenant.id).stream().flatMap(one -> one.links().stream()).toList()) {
      var reached = backends.stream().filter(ip -> ip.bits() == link.bits()).sorted().toList();
      if (!reached.isEmpty()) {
        part.add(
            Names.uuid(part.owner() + " relay " + link),
            Nat.newBuilder()
                .addRouters(tenant.router().toString())
                .setType("snat")
                .setLogicalIp(link.isIpv6() ? "::/0" : "0.0.0.0/0")
                .setMatch(Acls.any("dst", reached))
                .setExternalIp(link.toString()));
      }
    }
  }

  /** Lets all tenants reach destinations in the pod network. */
  public static void open(String match, Part part) {
    policy(OPEN, LEAVING + " && " + match, "allow", part);
  }

  Placements placements() {
    return placements;
  }

  /** Returns the networks that have got another placement, and forgets them. */
  Set<ObjectId> takeMoved() {
    var taken = Set.copyOf(moved);
    moved.clear();
    return taken;
  }

  /**
   * Names the owner of a network's link addresses to its gateways. A node deletes the conntrack
   * entries of an address when its owner changes, so that no other network receives their replies.
   */
  void announce(ObjectId id, Optional<Tenant> tenant) {
    var entries = new ArrayList<SharedEntries.Entry>();
    for (var placement : in.placements.get(id).stream().toList()) {
      var uid = tenant.orElseThrow().spec.uid();
      placement.gateways().forEach(node -> entries.add(Notes.link(node, uid, placement.links())));
    }
    notes.replace(id, entries);
  }

  /** Adds the gateway port of a network's router. */
  void connect(Tenant tenant, LogicalRouter.Builder router, Part part) {
    var placement = in.placements.get(tenant.id);
    if (placement.filter(one -> !one.gateways().isEmpty()).isEmpty()) {
      part.faults()
          .add(
              "the network has no way out, because "
                  + (placement.isPresent()
                      ? "there is no node"
                      : "there are more than " + placements.capacity() + " primary networks"));
      return;
    }
    int number = placement.get().number();
    var name = port(tenant.id);
    TenantRows.attach(routerPort(name, tenant.router(), number), SWITCH, part);
    router.addLoadBalancerGroup(ClusterRows.group(tenant.scope(Scope.Level.ENTRANCE)).toString());
    int priority = GatewayNodes.PER_NETWORK;
    for (var node : placement.get().gateways()) {
      var row =
          GatewayChassis.newBuilder()
              .setName(Names.fit(name + ":" + node))
              .addRouterPorts(Names.uuid(name).toString())
              .setChassisName(node)
              .setPriority(priority--);
      placement.get().label().ifPresent(value -> row.putExternalIds(GatewayNodes.LABEL, value));
      part.add(Names.uuid(name + " " + node), row);
    }
    for (var network : tenant.spec.networks()) {
      link(network.network())
          .ifPresent(
              link -> {
                route(tenant.router(), "", link, part);
                part.add(
                    Names.uuid(name + " " + network),
                    Nat.newBuilder()
                        .addRouters(tenant.router().toString())
                        .setType("snat")
                        .setLogicalIp(network.toString())
                        .setExternalIp(link.at(number).toString()));
              });
    }
  }

  /** Keeps the rows that all primary networks share. */
  private record Share(TenantEgress out) implements Rule<Surroundings> {
    @Override
    public Surroundings answer(Reads reads) {
      return new Surroundings(
          out.in.gateways.get(TenantInputs.Only.KEY).isPresent(),
          reads.ask(new GatewayNodes(out.in)),
          out.in.cluster().innerNetworks());
    }

    @Override
    public void apply(Surroundings now) {
      var part = Part.of("way out of tenants");
      var links = new ArrayList<SharedEntries.Entry>();
      if (now.needed) {
        out.in.gateways.set(
            TenantInputs.Only.KEY, Optional.of(now.gateways.stream().map(Gateway::name).toList()));
        out.addSwitch(part);
        out.addPolicies(now, part);
        links.add(Notes.podNetworks(NAME, out.settings.tenantLinks()));
      }
      out.rows.replace(part);
      out.notes.replace(NodeRows.id(NAME), links);
    }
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

  private void addPolicies(Surroundings now, Part part) {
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
    var inner = now.innerNetworks;
    if (!inner.isEmpty()) {
      policy(SERVICES, LEAVING + " && " + any("dst", inner), "drop", part);
    }
    for (var node : now.gateways) {
      var here =
          "%s && outport == \"%s\" && is_chassis_resident(\"%s\") && "
              .formatted(LEAVING, PORT, Names.nodePort(node.name()));
      for (var network : node.networks()) {
        var own = network.at(NodeAddresses.NODE);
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
                .map(link -> link.at(number) + "/" + link.length())
                .toList());
  }

  private static void route(UUID router, String table, Prefix link, Part part) {
    part.add(
        Names.uuid(part.owner() + " route " + link),
        StaticRoute.newBuilder()
            .setLogicalRouter(router.toString())
            .setRouteTable(table)
            .setIpPrefix(link.isIpv6() ? "::/0" : "0.0.0.0/0")
            .setNexthop(link.at(1).toString()));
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

  private static String any(String side, List<Prefix> networks) {
    return Acls.or(
        networks.stream()
            .map(one -> Acls.field(side, one.network()) + " == " + one)
            .sorted()
            .toList());
  }

  private Optional<Prefix> link(Address like) {
    return settings.tenantLinks().stream()
        .filter(link -> link.isIpv6() == like.isIpv6())
        .findFirst();
  }

  static String port(ObjectId network) {
    return Tenant.rowName(network, ":out");
  }
}
