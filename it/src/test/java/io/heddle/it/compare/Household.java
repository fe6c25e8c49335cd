package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import io.heddle.it.compare.Draft.ProviderNetwork;
import io.heddle.it.compare.Habit.Connection;
import io.heddle.it.compare.Habit.End;
import io.heddle.it.compare.Habit.Question;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A tenant whose packets have known results: a client and a server behind a router, with SNAT, a
 * floating IP, a service, a security group, DHCP and DNS, and a VM in the provider network. All
 * households have the same inner subnet, MAC addresses, port numbers and DNS name.
 */
final class Household {
  /** Also that of the first random tenant. */
  static final Subnet INSIDE = new Subnet("10.0.11.", "fd00:11::");

  static final int SERVED = 8080;
  private static final int CLOSED = 22;
  private static final String INNER_MAC = "0e:00:00:00:00:01";

  final String name;
  final Machine client;
  final Machine server;

  /** Its VM in the provider network. */
  final Machine exposed;

  final boolean gatewayRouter;

  /** The numbers of its addresses in the provider network's subnet. */
  int outer;

  int floating;
  int vip;
  String outerMac;

  /** Empty if the gateway translates the floating IP. */
  String floatingMac;

  /** Whether it has no ACLs that drop packets. */
  boolean open;

  /** Further columns of its switch and its router. */
  String switchColumns = "";

  String routerColumns = "";

  private final Draft draft;
  private final ProviderNetwork provider;
  private final int number;
  private int sourcePort = 20_000;

  /** The host that is no gateway, if the router has two. */
  private Optional<String> spareHost = Optional.empty();

  private boolean serverOnStandby;

  /**
   * @param number from 0 to 8
   */
  Household(Draft draft, int number) {
    this.draft = draft;
    this.number = number;
    provider = draft.providers.get(0);
    name = "t" + number;
    outer = 160 + 10 * number;
    floating = outer + 1;
    vip = outer + 2;
    outerMac = draft.mac();
    gatewayRouter = draft.chance(25);
    floatingMac = !gatewayRouter && draft.chance(70) ? draft.mac() : "";
    client = machine(draft, INSIDE, 11, 1, name + "c", "0a:00:00:01:00:11");
    server = machine(draft, INSIDE, 12, 1, name + "s", "0a:00:00:01:00:12");
    exposed = exposed(draft, outer + 3, name + "p", "0a:00:00:02:00:0" + number);
  }

  /** Adds a machine for the provider network, without rows. */
  static Machine exposed(Draft draft, int host, String name, String mac) {
    return machine(draft, draft.providers.get(0).subnet(), host, Draft.UPSTREAM, name, mac);
  }

  private static Machine machine(
      Draft draft, Subnet subnet, int host, int router, String name, String mac) {
    var machine = Machine.in(subnet, host, name, name, mac);
    for (var family : Family.values()) {
      machine.route(Subnet.everything(family), subnet.address(family, router));
    }
    if (!draft.machines.contains(machine)) {
      draft.machines.add(machine);
    }
    return machine;
  }

  static String addresses(Machine machine) {
    return machine.mac() + " " + String.join(" ", machine.addresses());
  }

  String address(Family family, int host) {
    return provider.subnet().address(family, host);
  }

  String outerPort() {
    return name + "-out";
  }

  /** Adds its rows to the draft. */
  void create() {
    var hosts = new ArrayList<>(Draft.HOSTS);
    Collections.rotate(hosts, draft.between(0, 2));
    for (var family : Family.values()) {
      draft.add(
          "row DhcpOptions external_ids.id=%s%s cidr=%s %s",
          name,
          family,
          INSIDE.network(family),
          family == Family.IPV4
              ? "options.server_id=10.0.11.1 options.lease_time=3600 options.server_mac="
                  + INNER_MAC
              : "options.server_id=" + INNER_MAC);
    }
    draft.add(
        "row Dns external_ids.id=%s \"records.db=%s\"",
        name, String.join(" ", Subnet.both(this::named)));
    draft.add(
        "row LogicalSwitch name=%s dns_records=external_ids.id=%s%s", name, name, switchColumns);
    draft.add(
        "row LoadBalancer name=%s protocol=tcp vips.%s:80=%s:%d vips.[%s]:80=[%s]:%d",
        name,
        address(Family.IPV4, vip),
        server.address(Family.IPV4),
        SERVED,
        address(Family.IPV6, vip),
        server.address(Family.IPV6),
        SERVED);
    draft.add(
        "row LogicalRouter name=%s load_balancer=%s%s%s",
        name, name, gatewayRouter ? " options.chassis=" + hosts.get(0) : "", routerColumns);
    link(name + "-in", name, INNER_MAC, INSIDE.withLengths(1), "");
    link(
        outerPort(),
        provider.name(),
        outerMac,
        provider.subnet().withLengths(outer),
        " options.nat-addresses=router");
    for (int i = gatewayRouter ? 0 : draft.between(1, 2); i > 0; i--) {
      draft.add(
          "row GatewayChassis name=%s-%d router_ports=%s chassis_name=%s priority=%d",
          name, i, outerPort(), hosts.get(i), i);
      if (i == 2) {
        draft.add("set LogicalRouter %s options.search_connections=true", name);
        spareHost = Optional.of(hosts.get(0));
      }
    }
    serverOnStandby = createVms().equals(hosts.get(1));
    Subnet.both(family -> family).forEach(this::createTranslations);
  }

  boolean hasStandbyGateway() {
    return spareHost.isPresent();
  }

  /**
   * Whether its standby can take over the connections to its service. The host of a distributed
   * floating IP has stored them without their translation, as the manual says.
   */
  boolean keepsServices() {
    return floatingMac.isEmpty() || !serverOnStandby;
  }

  /** Adds the command that makes its standby gateway the active one. */
  void swapGateways() {
    draft.add("set GatewayChassis %s-1 priority=3", name);
  }

  /** Adds the commands after which none of its gateways knows the connections since the swap. */
  void replaceGateway() {
    draft.add(
        "row GatewayChassis name=%s-0 router_ports=%s chassis_name=%s priority=4",
        name, outerPort(), spareHost.orElseThrow());
    draft.add("delete GatewayChassis %s-1", name);
  }

  private String named(Family family) {
    return INSIDE.address(family, 100 + number);
  }

  private void link(String port, String to, String mac, List<String> networks, String more) {
    draft.add(
        "row LogicalRouterPort name=%s logical_router=%s mac=%s networks=%s",
        port, name, mac, String.join(" networks=", networks));
    draft.add(
        "row LogicalSwitchPort name=to-%s logical_switch=%s type=router addresses=router options.router-port=%s%s",
        port, to, port, more);
  }

  /** Returns the host of the server. */
  private String createVms() {
    draft.add("row PortGroup name=%s", name);
    if (draft.chance(30)) {
      // The server has migrated as in ovn-kubernetes, with a second port.
      draft.add(
          "port %s-old on %s disabled addresses \"%s\"", server.name(), name, addresses(server));
    }
    var host = "";
    for (var vm : List.of(client, server)) {
      draft.add(
          "row LogicalSwitchPort name=%s logical_switch=%s \"addresses=%s\" port_groups=%s dhcpv4_options=external_ids.id=%sIPV4 dhcpv6_options=external_ids.id=%sIPV6",
          vm.name(), name, addresses(vm), name, name, name);
      host = draft.any(Draft.HOSTS);
      draft.add("bind %s at %s", vm.name(), host);
    }
    draft.add(
        "port %s on %s at %s addresses \"%s\"",
        exposed.name(), provider.name(), draft.any(Draft.HOSTS), addresses(exposed));
    var to = "outport == @" + name + " && ";
    acl("from-lport", 1002, "allow-related", "inport == @" + name + " && ip");
    if (open) {
      acl("to-lport", 1002, "allow-related", to + "ip");
    } else {
      acl("to-lport", 1001, "drop", to + "ip");
      acl("to-lport", 1002, "allow-related", to + "(tcp.dst == 8080 || udp.dst == 8080)");
    }
    return host;
  }

  private void acl(String direction, int priority, String action, String match) {
    draft.add(
        "row Acl port_groups=%s direction=%s priority=%d action=%s \"match=%s\"",
        name, direction, priority, action, match);
  }

  private void createTranslations(Family family) {
    draft.add(
        "row StaticRoute logical_router=%s ip_prefix=%s nexthop=%s",
        name, Subnet.everything(family), provider.router().address(family));
    draft.add(
        "row Nat routers=%s type=snat external_ip=%s logical_ip=%s",
        name, address(family, outer), INSIDE.network(family));
    draft.add(
        "row Nat routers=%s type=dnat_and_snat external_ip=%s logical_ip=%s%s",
        name,
        address(family, floating),
        server.address(family),
        floatingMac.isEmpty()
            ? ""
            : " logical_port=" + server.name() + " external_mac=" + floatingMac);
  }

  /** Adds the commands that delete its rows. */
  void delete() {
    for (var vm : List.of(client, server, exposed)) {
      draft.add("unbind %s", vm.name());
    }
    draft.add("delete port %s", exposed.name());
    draft.add("delete port to-%s", outerPort());
    for (var kind : List.of("LogicalRouter", "switch", "PortGroup", "LoadBalancer")) {
      draft.add("delete %s %s", kind, name);
    }
    draft.add("delete Dns external_ids.id=%s", name);
    Subnet.both(family -> family)
        .forEach(family -> draft.add("delete DhcpOptions external_ids.id=%s%s", name, family));
  }

  /** The client's connection to the outside. */
  Connection outward(Family family) {
    return outward(Protocol.TCP, client, outer, family, 10_000);
  }

  /** Another one, which is none of its habits. */
  Connection lateOutward(Family family) {
    return outward(Protocol.TCP, client, outer, family, 10_050);
  }

  private Connection outward(Protocol protocol, Machine from, int as, Family family, int port) {
    var far = new End(provider.far().address(family, 9), 80);
    var own = new End(from.address(family), port);
    var seen = new End(address(family, as), port);
    return new Connection(protocol, from, own, far, provider.router(), seen, far, true);
  }

  /** A connection that the server has never opened to the outside. */
  Connection stray(Family family) {
    return outward(Protocol.TCP, server, floating, family, 9_000).forbidden();
  }

  /** The same for the client, which shares the router's address. */
  Connection strayOfClient(Family family) {
    return outward(Protocol.TCP, client, outer, family, 9_002).forbidden();
  }

  /** The same to another household's server, which answers from its floating IP. */
  Connection stray(Family family, Household other) {
    var own = new End(server.address(family), 9_001);
    var seen = new End(address(family, floating), own.port());
    var to = new End(address(family, other.floating), SERVED);
    var seenTo = new End(other.server.address(family), SERVED);
    return new Connection(Protocol.TCP, server, own, to, other.server, seen, seenTo, false);
  }

  /** A connection to a port that only an {@link #open} household serves. */
  Connection intrusion(Family family) {
    var from = new End(client.address(family), 10_001);
    var to = new End(server.address(family), CLOSED);
    return new Connection(Protocol.TCP, client, from, to, server, from, to, open);
  }

  /**
   * All that it does in one IP version.
   *
   * @param other a household whose floating IP it uses
   */
  List<Habit> habits(Family family, Household other) {
    var upstream = provider.router();
    var far = provider.far().address(family, 9);
    var toFloating = new End(address(family, floating), SERVED);
    var toServer = new End(server.address(family), SERVED);
    var toExposed = new End(exposed.address(family), SERVED);
    var toVip = new End(address(family, vip), 80);
    var toOther = new End(address(family, other.floating), SERVED);
    var closed = new End(toFloating.ip(), CLOSED);
    var fromExposed = exposed.address(family);
    var fromClient = client.address(family);
    var fromServer = toServer.ip();
    var protocol = draft.any(List.of(Protocol.TCP, Protocol.TCP, Protocol.UDP));
    var intruder = connection(protocol, upstream, far, far, closed, server, toServer);
    var sometimes =
        new ArrayList<Habit>(
            List.of(
                outward(Protocol.UDP, server, floating, family, 10_002),
                connection(Protocol.TCP, upstream, far, far, toVip, server, toServer),
                connection(protocol, upstream, far, far, toExposed, exposed, toExposed),
                connection(
                    protocol, exposed, fromExposed, fromExposed, toFloating, server, toServer),
                connection(
                    protocol,
                    client,
                    fromClient,
                    address(family, outer),
                    toExposed,
                    exposed,
                    toExposed),
                Question.lease(client, family),
                Question.name(client, INNER_MAC, far, named(family))));
    var habits = new ArrayList<Habit>();
    habits.add(outward(family));
    habits.add(connection(protocol, upstream, far, far, toFloating, server, toServer));
    habits.add(
        connection(protocol, server, fromServer, toFloating.ip(), toOther, other.server, toServer));
    habits.add(connection(protocol, client, fromClient, fromClient, toServer, server, toServer));
    habits.add(open || draft.chance(50) ? intrusion(family) : intruder.forbidden());
    sometimes.stream().filter(any -> draft.chance(50)).forEach(habits::add);
    return habits;
  }

  private Connection connection(
      Protocol protocol, Machine from, String own, String as, End to, Machine at, End seenTo) {
    int port = sourcePort++;
    return new Connection(
        protocol, from, new End(own, port), to, at, new End(as, port), seenTo, true);
  }
}
