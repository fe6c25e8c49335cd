package io.heddle.it.platform;

import static io.heddle.it.platform.Cloud.PROVIDER;

import io.heddle.it.platform.Cloud.Guest;
import io.heddle.it.platform.Cloud.Net;
import io.heddle.it.platform.Sketch.End;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Two projects of Neutron's ML2/OVN driver in one external network. The first has both kinds of
 * Octavia's load balancers: a pair of amphorae, and one of the OVN provider. IPv6 is routed.
 */
final class NeutronShape {
  private static final String ROUTER =
      "enabled=true options.always_learn_from_arp_request=false options.dynamic_neigh_routers=true";
  private static final String DROP = "neutron_pg_drop";
  private static final String PORTS = "%1$s.dst >= 8080 && %1$s.dst <= 8081";
  private static final int VIP = 50;

  private record Project(
      String name, Net net, int outer, int floating, Guest client, Guest server) {
    End behindSnat() {
      return End.of(client, false).as(PROVIDER.ip(false, outer));
    }

    End atFloatingIp() {
      return End.of(server, false).as(PROVIDER.ip(false, floating));
    }
  }

  private final Sketch sketch;
  private final boolean distributed;

  /** Mostly not all hosts, because only a host that is no gateway has to ask for routers. */
  private final List<String> gatewayHosts;

  private final List<Guest> amphorae = new ArrayList<>();
  private final String amphoraeIp;
  private final String providerIp;

  NeutronShape(Sketch sketch) {
    this.sketch = sketch;
    this.distributed = sketch.chance(75);
    this.gatewayHosts = sketch.some(Cloud.HOSTS, sketch.any(List.of(2, 2, 3)));
    this.amphoraeIp = PROVIDER.ip(false, sketch.external());
    this.providerIp = PROVIDER.ip(false, sketch.external());
  }

  void draw() {
    sketch.add("row PortGroup name=%s", DROP);
    rule(DROP, "to-lport", "ip");
    rule(DROP, "from-lport", "ip");
    var first = project(1);
    var second = project(2);
    var open = ingress(first, PORTS);
    ingress(second, PORTS);
    octavia(first);
    // With the projects' own, 32 routers are the most that all hosts know.
    int crowd = sketch.alone ? sketch.any(List.of(0, 0, 0, 30, 31, 38)) : 0;
    IntStream.rangeClosed(1, crowd).forEach(number -> router("nc" + number, number, 1));
    var vip = first.net().ip(false, VIP);
    sketch.takeOver(vip, amphorae.getFirst());
    paths(first, second, amphorae.getFirst());
    sketch.step("Neutron builds two projects beside " + crowd + " routers", path -> false);

    ingress(first, "%1$s.dst >= 8000 && %1$s.dst <= 8999");
    sketch.deleteAcls(open);
    paths(first, second, amphorae.getFirst());
    sketch.step("A range of ports replaces a rule", path -> true);

    sketch.takeOver(vip, amphorae.getLast());
    paths(first, second, amphorae.getLast());
    sketch.step(
        "The other amphora takes the VIP",
        path ->
            !path.server().equals(amphorae.get(0).name())
                && !path.client().equals(amphorae.get(0).name()));

    var moved = first.client();
    sketch.move(moved);
    paths(first, second, amphorae.getLast());
    // Without NAT or another VM, nothing tracks the other end.
    sketch.step(
        "A VM migrates",
        path ->
            !path.client().equals(moved.name())
                || (path.port() == Cloud.SERVED && path.server().equals(first.server().name()))
                || (path.server().equals(Cloud.OUTSIDE) && !path.source().contains(":")));
  }

  private void paths(Project first, Project second, Guest holder) {
    var outside = End.outside(false);
    var vip = new End(holder.name(), first.net().ip(false, VIP), first.net().ip(false, VIP));
    boolean six = sketch.chance(40);
    sketch.path(End.of(first.client(), six), End.of(first.server(), six));
    sketch.path(first.behindSnat(), outside);
    sketch.path(outside, first.atFloatingIp());
    sketch.closed(outside, first.atFloatingIp());
    sketch.path(End.of(first.client(), true), End.outside(true));
    sketch.path(End.outside(true), End.of(second.server(), true));
    sketch.path(first.atFloatingIp(), second.atFloatingIp());
    sketch.path(second.behindSnat(), first.atFloatingIp());
    sketch.path(End.of(first.server(), false), vip);
    sketch.path(outside, vip.as(amphoraeIp));
    sketch.path(vip.as(amphoraeIp), outside);
    sketch.path(second.atFloatingIp(), vip.as(amphoraeIp));
    sketch.service(outside, End.of(amphorae.getFirst(), false).as(providerIp));
  }

  private Project project(int number) {
    var name = "np" + number;
    var net = new Net("10.9." + number + ".", "2001:db8:9:" + number + "::");
    int outer = sketch.external();
    router(name, outer, sketch.any(List.of(1, 2, 2, 3)));
    sketch.add(
        "row LogicalSwitch name=%s-net other_config.mcast_snoop=false other_config.vlan-passthru=false",
        name);
    sketch.attach(name, name + "-net", sketch.mac(), Sketch.networks(net, 1), "addresses=router");
    sketch.add(
        "row LogicalSwitchPort name=%s-metadata logical_switch=%s-net type=localport \"addresses=%s %s\"",
        name, name, sketch.mac(), net.ip(false, 2));
    for (boolean six : Sketch.VERSIONS) {
      sketch.route(name, Sketch.everything(six), PROVIDER.ip(six, Cloud.UPSTREAM), "");
    }
    sketch.routes.put(net.prefix(true), PROVIDER.ip(true, outer));
    sketch.nat(name, "snat", PROVIDER.ip(false, outer), net.prefix(false), "");
    group(name);
    var project =
        new Project(
            name,
            net,
            outer,
            sketch.external(),
            vm(name, "c", net, 11, ""),
            vm(name, "s", net, 12, ""));
    var server = project.atFloatingIp();
    floatingIp(name, server.seen(), server.own(), server.machine(), distributed);
    return project;
  }

  private void router(String name, int outer, int gateways) {
    sketch.add("row LogicalRouter name=%s %s", name, ROUTER);
    var port =
        sketch.attach(
            name,
            Cloud.NETWORK,
            sketch.mac(),
            Sketch.networks(PROVIDER, outer) + " options.gateway_mtu=1442",
            "addresses=router options.nat-addresses=router options.exclude-lb-vips-from-garp=true");
    for (var host : sketch.some(gatewayHosts, gateways)) {
      sketch.add(
          "row GatewayChassis name=%s_%s router_ports=%s chassis_name=%s priority=%d",
          port, host, port, host, gateways--);
    }
  }

  /** Adds a security group with the default rules, and one for an address group. */
  private void group(String name) {
    sketch.add("row PortGroup name=%s", name);
    var members =
        IntStream.range(0, sketch.any(List.of(1, 3, 200)))
            .mapToObj(i -> " addresses=192.168.7." + i)
            .collect(Collectors.joining());
    sketch.add("row AddressSet name=ag_%s_ip4%s", name, members);
    rule(name, "to-lport", "ip4 && ip4.src == $ag_" + name + "_ip4 && tcp && tcp.dst == 22");
    for (var ip : List.of("ip4", "ip6")) {
      rule(name, "from-lport", ip);
      rule(name, "to-lport", "%1$s && %1$s.src == $%2$s_%1$s && icmp".formatted(ip, name));
    }
  }

  private List<String> ingress(Project project, String ports) {
    var names = new ArrayList<String>();
    for (boolean six : Sketch.VERSIONS) {
      for (var protocol : List.of("tcp", "udp")) {
        var match =
            "%1$s && %1$s.src == %2$s && %3$s && "
                .formatted(six ? "ip6" : "ip4", Sketch.everything(six), protocol);
        names.add(rule(project.name(), "to-lport", match + ports.formatted(protocol)));
      }
    }
    return names;
  }

  private String rule(String group, String direction, String match) {
    var verdict = group.equals(DROP) ? "1001 action=drop" : "1002 action=allow-related";
    return sketch.acl(
        "port_groups=%s direction=%s priority=%s".formatted(group, direction, verdict),
        (direction.equals("to-lport") ? "outport" : "inport") + " == @" + group + " && " + match);
  }

  /**
   * @param pair an allowed address pair, after a space
   */
  private Guest vm(String project, String role, Net net, int number, String pair) {
    var vm = sketch.guest(project + role, net, number, sketch.any(Cloud.HOSTS));
    sketch.add(
        "row LogicalSwitchPort name=%s logical_switch=%s-net enabled=true \"addresses=%s\" \"port_security=%s\" port_groups=%s port_groups=%s options.requested-chassis=%s options.mcast_flood_reports=true",
        vm.name(),
        project,
        Sketch.addresses(vm),
        Sketch.addresses(vm) + pair,
        DROP,
        project,
        vm.host());
    return vm;
  }

  /** Neutron sets external_mac only while the port is up. */
  private void floatingIp(String router, String external, String logical, String port, boolean up) {
    var mac = up ? " external_mac=" + sketch.mac() : "";
    sketch.nat(
        router,
        "dnat_and_snat",
        external,
        logical,
        " logical_port=" + port + mac + " options.stateless=false");
  }

  /** Octavia creates the port of a VIP with admin_state_up=false. */
  private void octavia(Project project) {
    var name = project.name();
    var vip = project.net().ip(false, VIP);
    amphorae.add(vm(name, "a", project.net(), 21, " " + vip));
    amphorae.add(vm(name, "b", project.net(), 22, " " + vip));
    sketch.add(
        "row LogicalSwitchPort name=%1$s-vip logical_switch=%1$s-net type=virtual enabled=false \"addresses=%2$s %3$s\" options.virtual-ip=%3$s options.virtual-parents=%1$sa,%1$sb port_groups=%4$s port_groups=%1$s",
        name, sketch.mac(), vip, DROP);
    floatingIp(name, amphoraeIp, vip, name + "-vip", distributed);

    var own = project.net().ip(false, VIP + 1);
    var member = Sketch.endpoint(amphorae.getFirst().ip(false), Cloud.BACKEND);
    sketch.add("row LogicalSwitchPort name=%s-lb logical_switch=%s-net enabled=false", name, name);
    sketch.add(
        "row LoadBalancer name=%s protocol=tcp vips.%s:80=%s vips.%s:80=%s",
        name, own, member, providerIp, member);
    sketch.add("set LogicalRouter %s load_balancer=%s", name, name);
    sketch.add("set LogicalSwitch %s-net load_balancer=%s", name, name);
    floatingIp(name, providerIp, own, name + "-lb", false);
  }
}
