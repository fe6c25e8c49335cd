package io.heddle.analysis.reach;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A random network as commands of a {@code TestScene}: two routers, three switches with two VMs
 * each, a provider network with one more, and random ACLs, routes, policies, NAT rules and
 * services. VMs have both IP versions; the random rows are about one of them.
 */
final class AccessPlan {
  static final String OUTSIDE_MAC = "0c:00:00:00:00:fe";
  static final List<String> GROUPS = List.of("g1", "g2", "g3");

  /** A VM, in a switch from 1 to 3 or in the provider network 9. */
  record Vm(int network, int host) {
    String name() {
      return "v" + network + host;
    }

    String mac() {
      return "0a:00:00:00:00:" + network + host;
    }
  }

  static final List<Vm> VMS =
      List.of(
          new Vm(1, 2),
          new Vm(1, 3),
          new Vm(2, 2),
          new Vm(2, 3),
          new Vm(3, 2),
          new Vm(3, 3),
          new Vm(9, 2));

  final boolean six;
  final List<String> commands = new ArrayList<>();
  private final Random random;
  private final String ip;
  private int names;

  /**
   * How the second router is attached: to the first as a peer, by a switch, or to the provider
   * network.
   */
  private final int second;

  AccessPlan(long seed) {
    this.random = new Random(seed * 0x9e37_79b9_7f4a_7c15L);
    this.six = seed % 2 == 0;
    this.ip = six ? "ip6" : "ip4";
    this.second = random.nextInt(3);
    // Linux has no limit of connection look-ups, which the analysis only names as an assumption.
    add("host hv1 geneve 192.0.2.1 without nd_ext");
    add("host hv2 geneve 192.0.2.2 without nd_ext");
    add("row NbGlobal options.default_acl_drop=%s", random.nextInt(12) == 0);
    GROUPS.forEach(group -> add("row PortGroup name=%s", group));
    add("row AddressSet name=some addresses=%s addresses=%s", any(destinations()), any(sources()));
    Stream.of(1, 2, 3, 9).forEach(number -> add("switch s%d", number));
    add("port ln on s9 at hv1 addresses unknown");
    add("set LogicalSwitchPort ln type=localnet options.network_name=phys");
    add("bind ln at hv2");
    VMS.forEach(this::vm);
    routers();
    for (int i = random.nextInt(14); i >= 0; i--) {
      commands.addAll(change());
    }
  }

  private void add(String command, Object... values) {
    commands.add(String.format(Locale.ROOT, command, values));
  }

  @SafeVarargs
  private <T> T one(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String address(boolean six, int network, int host) {
    return six ? "fd00:" + network + "::" + host : "10.0." + network + "." + host;
  }

  String address(int network, int host) {
    return address(six, network, host);
  }

  String address(Vm vm) {
    return address(vm.network(), vm.host());
  }

  private String subnet(int network) {
    return address(network, 0) + (six ? "/64" : "/24");
  }

  /** A machine beyond the provider network. */
  String remote() {
    return six ? "2001:db8:ffff::7" : "203.0.113.7";
  }

  /** The addresses of all VMs, and one outside. */
  List<String> sources() {
    return Stream.concat(VMS.stream().map(this::address), Stream.of(remote())).toList();
  }

  /** These, and the external addresses of NAT rules and services. */
  List<String> destinations() {
    return Stream.concat(
            sources().stream(),
            Stream.of(
                address(9, 10),
                address(9, 11),
                address(9, 12),
                address(9, 21),
                address(9, 80),
                address(8, 80)))
        .toList();
  }

  private void vm(Vm vm) {
    var addresses =
        vm.mac()
            + " "
            + address(false, vm.network(), vm.host())
            + " "
            + address(true, vm.network(), vm.host());
    add(
        "port %s on s%d at hv%d addresses \"%s\"",
        vm.name(), vm.network(), 1 + random.nextInt(2), addresses);
    if (random.nextInt(4) > 0) {
      add("set LogicalSwitchPort %s \"port_security=%s\"", vm.name(), addresses);
    }
    if (random.nextInt(4) > 0) {
      commands.add(groups(vm));
    }
  }

  private String groups(Vm vm) {
    var groups = Stream.of(any(GROUPS), any(GROUPS)).limit(1 + random.nextInt(2)).distinct();
    return "set LogicalSwitchPort "
        + vm.name()
        + groups.map(group -> " port_groups=" + group).collect(Collectors.joining());
  }

  private void routers() {
    for (int router = 1; router <= 2; router++) {
      boolean central = random.nextInt(3) == 0;
      add("row LogicalRouter name=r%d%s", router, central ? " options.chassis=hv" + router : "");
      if (router == 1 || second == 2) {
        link(router, 9, 10 * router);
        if (!central && random.nextInt(5) > 0) {
          add(
              "row GatewayChassis name=gw%d router_ports=r%d-s9 chassis_name=hv2 priority=9",
              router, router);
        }
        for (var host : List.of(254, 7)) {
          for (var version : List.of(false, true)) {
            add(
                "row StaticMacBinding logical_port=r%d-s9 ip=%s mac=%s",
                router, address(version, 9, host), OUTSIDE_MAC);
          }
        }
        add(
            "row StaticRoute logical_router=r%d ip_prefix=%s nexthop=%s",
            router, six ? "::/0" : "0.0.0.0/0", address(9, 254));
      }
    }
    link(1, 1, 1);
    link(1, 2, 1);
    link(2, 3, 1);
    if (second == 0) {
      add(port(1, 5, 1) + " peer=r2-s5");
      add(port(2, 5, 2) + " peer=r1-s5");
    } else if (second == 1) {
      add("switch s5");
      link(1, 5, 1);
      link(2, 5, 2);
    }
    if (random.nextInt(6) > 0) {
      add("row StaticRoute logical_router=r1 ip_prefix=%s nexthop=%s", subnet(3), towards(2));
    }
    if (random.nextInt(6) > 0) {
      add(
          "row StaticRoute logical_router=r2 ip_prefix=%s nexthop=%s",
          second == 2 ? subnet(1) : six ? "::/0" : "0.0.0.0/0", towards(1));
    }
  }

  private String towards(int router) {
    return second == 2 ? address(9, 10 * router) : address(5, router);
  }

  private String port(int router, int network, int host) {
    return "row LogicalRouterPort name=r%d-s%d logical_router=r%d mac=0e:%d%d networks=%s/24 networks=%s/64"
        .formatted(
            router,
            network,
            router,
            router,
            network,
            address(false, network, host),
            address(true, network, host));
  }

  private void link(int router, int network, int host) {
    add(port(router, network, host));
    add(
        "row LogicalSwitchPort name=s%2$d-r%1$d logical_switch=s%2$d type=router addresses=router options.router-port=r%1$d-s%2$d",
        router, network);
  }

  /** The commands of one random change. */
  List<String> change() {
    var vm = any(VMS);
    return switch (random.nextInt(20)) {
      case 0, 1 -> List.of(policy());
      case 2 -> List.of(route());
      case 3, 4, 5 -> List.of(nat());
      case 6, 7 -> service();
      case 8 -> List.of(groups(vm));
      case 9 ->
          List.of(
              one(
                  "disable " + vm.name(),
                  "set LogicalRouterPort r1-s2 enabled=false",
                  "set AddressSet some addresses=" + any(sources())));
      default -> List.of(acl());
    };
  }

  private String acl() {
    boolean leaving = random.nextInt(3) > 0;
    var own = leaving ? "outport" : "inport";
    var group = any(GROUPS);
    boolean grouped = random.nextBoolean();
    var port =
        grouped
            ? one(own + "==@" + group + "&&", own + "==@" + group + "&&", "")
            : one(
                "",
                "",
                own + "==\"" + any(VMS).name() + "\"&&",
                "inport" + one("==", "!=") + "@" + group + "&&");
    return "row Acl name=a%d %s direction=%s priority=%d tier=%d action=%s match=%s%s%s"
        .formatted(
            ++names,
            grouped
                ? "port_groups=" + group
                : "switches=s" + one(1, 1, 2, 2, 3, 9, second == 1 ? 5 : 3),
            leaving ? "to-lport" : "from-lport",
            random.nextInt(40),
            random.nextInt(6) == 0 ? 1 : 0,
            one(
                "drop",
                "drop",
                "drop",
                "drop",
                "reject",
                "allow",
                "allow-related",
                "allow-related",
                "allow-stateless",
                "pass"),
            port,
            match(2),
            !leaving && random.nextInt(3) == 0 ? " options.apply-after-lb=true" : "");
  }

  private String match(int depth) {
    var field = ip + one(".src", ".dst");
    return switch (random.nextInt(depth == 0 ? 8 : 12)) {
      case 0, 1 ->
          one("ip", ip, "tcp", "udp", "icmp", random.nextInt(4) == 0 ? "ip&&ip.ttl>9" : "ip");
      case 2, 3 ->
          one(
              "tcp.dst==80",
              "tcp.dst>=81",
              "tcp.dst!=80",
              "udp.dst=={53,54}",
              "tcp.src==80",
              "tcp.dst==8080",
              "tcp.dst<1024");
      case 4 -> field + one("==", "==", "!=") + any(destinations());
      case 5 -> field + "==" + subnet(one(1, 2, 3, 9));
      case 6 -> field + one("==", "==", "!=") + "$" + any(GROUPS) + "_" + ip;
      case 7 -> field + "==$some";
      case 8, 9 -> "(" + match(depth - 1) + ")&&(" + match(depth - 1) + ")";
      case 10 -> "((" + match(depth - 1) + ")||(" + match(depth - 1) + "))";
      default -> "ip&&!(" + field + "==" + subnet(one(1, 2, 3)) + ")";
    };
  }

  private String policy() {
    int router = one(1, 1, 2);
    var port = one("", "", "inport==\"r1-s1\"&&", "outport==\"r1-s2\"&&");
    var action =
        one(
            "drop",
            "drop",
            "drop",
            "allow",
            "reroute nexthops=" + towards(3 - router),
            "jump jump_chain=c",
            "drop chain=c");
    return "row LogicalRouterPolicy logical_router=r%d priority=%d match=%s%s action=%s"
        .formatted(router, ++names, router == 1 ? port : "", match(1), action);
  }

  private String route() {
    int router = one(1, 2);
    return "row StaticRoute logical_router=r%d ip_prefix=%s policy=%s nexthop=%s"
        .formatted(
            router,
            one(any(sources()), subnet(one(1, 2, 3))),
            one("dst-ip", "dst-ip", "src-ip"),
            one("discard", towards(3 - router), address(router == 1 ? 2 : 3, 2)));
  }

  private String nat() {
    int router = second == 2 ? one(1, 2) : 1;
    var vm =
        any(
            VMS.stream()
                .filter(
                    one ->
                        one.network() != 9
                            && (second != 2 || (one.network() == 3) == (router == 2)))
                .toList());
    var external = address(9, router == 1 ? one(11, 12) : 21);
    var row = "row Nat routers=r" + router + " ";
    var some =
        one(
            "",
            "",
            "",
            "",
            " allowed_ext_ips=some",
            " exempted_ext_ips=some",
            " match=tcp.dst==80");
    return switch (random.nextInt(6)) {
      case 0, 1 ->
          row
              + "type=snat external_ip=%s logical_ip=%s%s"
                  .formatted(
                      one(address(9, 10 * router), external),
                      one(subnet(vm.network()), six ? "::/0" : "0.0.0.0/0"),
                      some);
      case 2 ->
          row
              + "type=dnat external_ip=%s logical_ip=%s%s"
                  .formatted(
                      one(external, address(8, 80), address(9, 10 * router)), address(vm), some);
      default ->
          row
              + "type=dnat_and_snat external_ip=%s logical_ip=%s%s"
                  .formatted(
                      external,
                      address(vm),
                      one(
                          some,
                          some,
                          " options.stateless=true",
                          " logical_port=%s external_mac=0e:f%s"
                              .formatted(vm.name(), external.substring(external.length() - 1))));
    };
  }

  private List<String> service() {
    UnaryOperator<String> bracket = address -> six ? "[" + address + "]" : address;
    var vip = one(address(9, 80), address(8, 80), address(9, 10));
    boolean ports = random.nextInt(4) > 0;
    var backends =
        Stream.generate(() -> any(VMS.subList(0, 6)))
            .limit(one(1, 1, 2))
            .map(vm -> ports ? bracket.apply(address(vm)) + one(":80", ":8080") : address(vm))
            .collect(Collectors.joining(","));
    var name = "l" + ++names;
    return List.of(
        "row LoadBalancer name=%s vips.%s=%s"
            .formatted(name, ports ? bracket.apply(vip) + ":80" : vip, backends),
        "set %s load_balancer=%s"
            .formatted(
                one(
                    "LogicalSwitch s1",
                    "LogicalSwitch s1",
                    "LogicalSwitch s2",
                    "LogicalRouter r1",
                    "LogicalRouter r1",
                    "LogicalSwitch s9"),
                name));
  }
}
