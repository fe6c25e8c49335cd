package io.heddle.it.platform;

import static io.heddle.it.platform.Cloud.PROVIDER;

import io.heddle.it.platform.Cloud.Guest;
import io.heddle.it.platform.Cloud.Net;
import io.heddle.it.platform.Sketch.End;
import java.util.ArrayList;
import java.util.List;

/**
 * Two OVN networks of Incus with one uplink. Each has its own external switch, NAT for both IP
 * versions, a network forward, and base rules. All ACLs have the direction to-lport.
 */
public final class IncusShape {
  /** The matches of the base rules that name no port or address. They have the action allow. */
  public static final List<String> BASE_RULES =
      List.of(
          "arp || nd",
          "igmp && ip4.mcast && ip.ttl == 1",
          "icmp6.type == 143 && ip6.dst == ff02::16 && ip.ttl == 1",
          "icmp4.type == {3, 11, 12} && ip.ttl == 255",
          "icmp6.type == {1, 2, 3, 4} && ip.ttl == 255",
          "tcp && tcp.flags == 0x014");

  private record Network(String name, int outer, int forward, Guest client, Guest server) {
    End behindSnat(boolean six) {
      return End.of(client, six).as(PROVIDER.ip(six, outer));
    }

    End forwarded(boolean six) {
      return End.of(server, six).as(PROVIDER.ip(six, forward));
    }
  }

  private final Sketch sketch;

  IncusShape(Sketch sketch) {
    this.sketch = sketch;
  }

  void draw() {
    var first = network(1);
    var second = network(2);
    var rules = userRules(first, "%1$s.dst == 8080");
    userRules(second, "%1$s.dst == 8080");
    paths(first, second);
    sketch.step("Incus builds two networks", path -> false);

    sketch.deleteAcls(rules);
    userRules(first, "%1$s.dst == 443 || %1$s.dst == 8080");
    paths(first, second);
    sketch.step("An edit of an ACL replaces all its rows", path -> true);

    var moved = first.client();
    sketch.move(moved);
    paths(first, second);
    sketch.step("An instance migrates", path -> true);
  }

  private void paths(Network first, Network second) {
    for (boolean six : Sketch.VERSIONS) {
      sketch.path(End.of(first.client(), six), End.of(first.server(), six));
      sketch.path(first.behindSnat(six), End.outside(six));
    }
    boolean six = sketch.chance(40);
    sketch.closed(End.of(first.client(), six), End.of(first.server(), six));
    sketch.service(End.outside(six), first.forwarded(six));
    sketch.service(second.behindSnat(six), first.forwarded(six));
  }

  private Network network(int number) {
    var name = "in" + number;
    var net = new Net("10.9." + number + ".", "fd42:9:" + number + "::");
    var inside = name + "-int";
    int outer = sketch.external();
    // Both ports of the router have the same MAC address.
    var mac = sketch.mac();
    sketch.add(
        "row LogicalRouter name=%s options.always_learn_from_arp_request=false options.dynamic_neigh_routers=true",
        name);
    sketch.add("row HaChassisGroup name=%s", name);
    int priority = 3000;
    for (var host : sketch.some(Cloud.HOSTS, sketch.any(List.of(2, 3, 3)))) {
      sketch.add("row HaChassis groups=%s chassis_name=%s priority=%d", name, host, priority--);
    }
    var out =
        sketch.attach(
            name,
            sketch.externalSwitch(name),
            mac,
            Sketch.networks(PROVIDER, outer) + " options.gateway_mtu=1442 ha_chassis_group=" + name,
            "addresses=router options.nat-addresses=router");
    sketch.add("row LogicalSwitch name=%s other_config.mcast_snoop=true", inside);
    sketch.add("row PortGroup name=%s", name);
    sketch.add("row PortGroup name=%s_acl", name);
    var in =
        sketch.attach(
            name,
            inside,
            mac,
            Sketch.networks(net, 1) + " options.gateway_mtu=1442",
            "addresses=router port_groups=" + name);
    var network =
        new Network(
            name,
            outer,
            sketch.external(),
            instance(name, "c", net, 11),
            instance(name, "s", net, 12));
    var vips = new StringBuilder();
    for (boolean six : Sketch.VERSIONS) {
      var ip = six ? "ip6" : "ip4";
      var forward = network.forwarded(six);
      sketch.nat(name, "snat", PROVIDER.ip(six, outer), net.prefix(six), "");
      sketch.route(
          name, Sketch.everything(six), PROVIDER.ip(six, Cloud.UPSTREAM), " output_port=" + out);
      sketch.route(name, forward.seen() + (six ? "/128" : "/32"), net.ip(six, 1), "");
      sketch.add("row AddressSet name=%s_routes_%s addresses=%s", name, ip, net.prefix(six));
      policy(
          name, 600, "allow", in, " && %1$s && %1$s.src == $%2$s_routes_%1$s".formatted(ip, name));
      vips.append(" vips.").append(Sketch.endpoint(forward.seen(), 80));
      vips.append('=').append(Sketch.endpoint(forward.own(), Cloud.BACKEND));
    }
    policy(name, 500, "drop", in, "");
    sketch.add("row LoadBalancer name=%s-tcp protocol=tcp%s", name, vips);
    sketch.add("set LogicalRouter %s load_balancer=%s-tcp", name, name);
    sketch.add("set LogicalSwitch %s load_balancer=%s-tcp", inside, name);
    baseRules(inside, '"' + inside + "-" + name + '"', net);
    return network;
  }

  private void policy(String router, int priority, String action, String port, String more) {
    sketch.add(
        "row LogicalRouterPolicy logical_router=%s priority=%d action=%s %s",
        router, priority, action, Sketch.match("inport == \"" + port + '"' + more));
  }

  private void baseRules(String inside, String link, Net net) {
    var matches = new ArrayList<>(BASE_RULES);
    var to = "outport == " + link + " && ";
    var from = "inport == " + link + " && ";
    matches.add(from + "nd_ra");
    matches.add(to + "nd_rs");
    matches.add(to + "((ip4 && udp.dst == 67) || (ip6 && udp.dst == 547))");
    matches.add(to + "icmp4.type == 8 && ip4.dst == " + net.ip(false, 1));
    matches.add(from + "icmp4.type == 0 && ip4.src == " + net.ip(false, 1));
    matches.add(to + "ip4.dst == 198.51.100.254 && (udp.dst == 53 || tcp.dst == 53)");
    matches.forEach(match -> rule("switches=" + inside, 200, "allow", match));
  }

  private Guest instance(String network, String role, Net net, int number) {
    var guest = sketch.guest(network + role, net, number, sketch.any(Cloud.HOSTS));
    sketch.add(
        "row LogicalSwitchPort name=%1$s logical_switch=%2$s-int \"addresses=%3$s\" port_groups=%2$s port_groups=%2$s_acl options.requested-chassis=%4$s",
        guest.name(), network, Sketch.addresses(guest), guest.host());
    var refusal = sketch.any(List.of("reject", "drop"));
    rule("port_groups=" + network, 111, refusal, "inport == \"" + guest.name() + '"');
    rule("port_groups=" + network, 100, refusal, "outport == \"" + guest.name() + '"');
    return guest;
  }

  /** Adds the rows of the user's ACL, and returns their names. */
  private List<String> userRules(Network network, String ports) {
    var group = network.name() + "_acl";
    var owner = "port_groups=" + group;
    var names = new ArrayList<String>();
    names.add(rule(owner, 0, "drop", "inport == @%1$s || outport == @%1$s".formatted(group)));
    for (var side : List.of("inport", "outport")) {
      for (var protocol : List.of("tcp", "udp")) {
        var match = "(%s == @%s) && (%s) && ".formatted(side, group, protocol);
        var all = ports.formatted(protocol) + " || " + protocol + ".dst == {80, 8081}";
        // Incus gives both sides one priority, but a packet file must not leave a choice.
        int priority = sketch.alone || side.equals("inport") ? 300 : 301;
        names.add(rule(owner, priority, "allow-related", match + "(" + all + ")"));
      }
    }
    return names;
  }

  private String rule(String owner, int priority, String action, String match) {
    return sketch.acl(
        "%s direction=to-lport priority=%d action=%s".formatted(owner, priority, action), match);
  }
}
