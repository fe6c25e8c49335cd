package io.heddle.firewall;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A random network that can be built on one host or on several. The switches s1 and s2 have a
 * router between them. There may be a switch s3, which is linked with s1 and shares its subnet. Or
 * the switches may have VLANs, which connect some of the hosts.
 */
final class ScatteredNetwork {
  private static final List<String> HOSTS = List.of("hv1", "hv2", "hv3", "hv4");
  private static final List<String> TUNNELS = List.of("geneve", "vxlan", "gre");

  /** The hosts on which the router forwards packets. */
  private enum Routing {
    ALL_HOSTS(0),
    ONE_HOST(0),
    GATEWAY(1),
    GATEWAY_AND_STANDBY(2);

    /** The number of gateway chassis of a router port. */
    final int gateways;

    Routing(int gateways) {
      this.gateways = gateways;
    }
  }

  private final Random random;

  /** A tunnel type that all hosts have. Some have another one, too. */
  private final String tunnel;

  private final List<String> tunnels;
  private final Routing routing;
  private final End gatewayPort;
  private final int gateway;
  private final boolean linked;

  /** Whether the switch s1 has a service. It then tracks connections by its VLAN, too. */
  private final boolean balancing;

  /** The hosts that have the VLAN of a switch, by its port. */
  private final Map<String, Set<String>> vlans = new TreeMap<>();

  /** The VMs of each switch. */
  private final Map<String, List<End>> vms = new LinkedHashMap<>();

  ScatteredNetwork(Random random) {
    this.random = random;
    this.tunnel = one(TUNNELS);
    this.tunnels =
        HOSTS.stream()
            .map(host -> one(TUNNELS))
            .map(other -> other.equals(tunnel) ? tunnel : tunnel + "," + other)
            .toList();
    this.routing = one(List.of(Routing.values()));
    this.gatewayPort = one(End.LINKS);
    this.gateway = random.nextInt(HOSTS.size());
    this.linked = random.nextBoolean();
    this.balancing = random.nextInt(4) == 0;
    vms.put("s1", List.of(vm("a", 1, 10), vm("b", 1, 11)));
    vms.put("s2", List.of(vm("c", 2, 12), vm("d", 2, 13)));
    if (linked) {
      vms.put("s3", List.of(vm("e", 1, 14), vm("f", 1, 15)));
    } else if (routing != Routing.ONE_HOST) {
      End.LINKS.stream()
          // Replies do not pass a gateway's host if they come there by a VLAN.
          .filter(link -> routing == Routing.ALL_HOSTS || !link.equals(gatewayPort))
          .filter(link -> random.nextInt(4) > 0)
          .forEach(link -> vlans.put("vlan-" + link.network(), connected(link.network())));
    }
  }

  private End vm(String name, int subnet, int number) {
    return End.vm(name, subnet, one(HOSTS), number);
  }

  private <T> T one(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }

  /** Hosts with the VLAN of a switch: those with its VMs, and some of the others. */
  private Set<String> connected(String network) {
    return HOSTS.stream()
        .filter(
            host ->
                vms.get(network).stream().anyMatch(vm -> vm.host().equals(host))
                    || random.nextInt(1) == 0)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * The ports of a switch at which verdicts depend on places. As in OVN, rules apply to the replies
   * for a gateway on another host, and to frames between hosts at a VLAN's port.
   */
  List<String> placeDependentPorts(String network) {
    var toGateway =
        Stream.of(network + "-r")
            .filter(port -> routing != Routing.ALL_HOSTS)
            .filter(ports(network)::contains);
    return Stream.concat(toGateway, Stream.of("vlan-" + network).filter(vlans::containsKey))
        .toList();
  }

  /** Whether a switch tracks the connections that pass its VLAN. */
  boolean tracksVlans() {
    return balancing && vlans.containsKey("vlan-s1");
  }

  /** The hosts that have a VLAN, by the ports of the switches. */
  Map<String, Set<String>> vlans() {
    return vlans;
  }

  List<String> switches() {
    return List.copyOf(vms.keySet());
  }

  List<End> vms() {
    return vms.values().stream().flatMap(List::stream).toList();
  }

  List<End> vms(String network) {
    return vms.get(network);
  }

  /** The ports of a switch: those of VMs, and those to the router and to another switch. */
  List<String> ports(String network) {
    var links =
        switch (network) {
          case "s1" -> linked ? List.of("s1-r", "s1-s3") : List.of("s1-r");
          case "s2" -> List.of("s2-r");
          default -> List.of("s3-s1");
        };
    return Stream.concat(vms.get(network).stream().map(End::name), links.stream()).toList();
  }

  /**
   * Whether packets between two VMs pass a switch that has neither of them. It tracks no
   * connections for them, so its rules decide about replies, too.
   */
  boolean distant(End one, End other) {
    return linked
        && !one.network().equals(other.network())
        && Stream.of(one, other).anyMatch(vms.get("s3")::contains);
  }

  /**
   * The commands that build the network.
   *
   * @param together whether all VMs and gateways are on one host
   */
  List<String> commands(boolean together) {
    var commands = new ArrayList<String>();
    IntStream.range(0, together ? 1 : HOSTS.size())
        .mapToObj(i -> "host %s %s 192.0.2.%d".formatted(HOSTS.get(i), tunnels.get(i), i + 1))
        .forEach(commands::add);
    commands.addAll(router(together));
    vlans.forEach((port, hosts) -> commands.addAll(vlan(port, hosts, together)));
    if (linked) {
      commands.add("switch s3");
      commands.add("port s1-s3 on s1");
      commands.add("port s3-s1 on s3");
      commands.add("set LogicalSwitchPort s1-s3 type=switch peer=s3-s1");
      commands.add("set LogicalSwitchPort s3-s1 type=switch peer=s1-s3");
      // The router knows only the addresses in s1 by itself.
      for (var vm : vms.get("s3")) {
        for (var ip : List.of(vm.ip4(), vm.ip6())) {
          commands.add(
              "row StaticMacBinding logical_port=r-s1 ip=%s mac=%s".formatted(ip, vm.mac()));
        }
      }
    }
    if (balancing) {
      commands.add("row LoadBalancer name=l vips.203.0.113.80:80=10.0.1.10:80");
      commands.add("set LogicalSwitch s1 load_balancer=l");
    }
    vms.forEach(
        (network, members) ->
            members.forEach(
                vm ->
                    commands.add(
                        "port %s on %s at %s addresses \"%s %s %s\""
                            .formatted(
                                vm.name(),
                                network,
                                together ? HOSTS.get(0) : vm.host(),
                                vm.mac(),
                                vm.ip4(),
                                vm.ip6()))));
    return commands;
  }

  private static List<String> vlan(String port, Set<String> hosts, boolean together) {
    var commands = new ArrayList<String>();
    var network = port.substring(port.length() - 2);
    commands.add("port " + port + " on " + network);
    commands.add(
        "set LogicalSwitchPort %s type=localnet addresses=unknown options.network_name=%s"
            .formatted(port, network));
    (together ? List.of(HOSTS.get(0)) : hosts)
        .forEach(host -> commands.add("bind " + port + " at " + host));
    return commands;
  }

  private List<String> router(boolean together) {
    var commands = new ArrayList<String>();
    commands.add(
        "row LogicalRouter name=r"
            + (routing == Routing.ONE_HOST ? " options.chassis=" + gateway(0, together) : ""));
    End.LINKS.forEach(link -> commands.addAll(link.connect()));
    for (int i = 0; i < (together ? Math.min(1, routing.gateways) : routing.gateways); i++) {
      commands.add(
          "row GatewayChassis name=g%d router_ports=r-%s chassis_name=%s priority=%d"
              .formatted(i, gatewayPort.network(), gateway(i, together), 20 - i));
    }
    return commands;
  }

  private String gateway(int number, boolean together) {
    return HOSTS.get(together ? 0 : (gateway + number) % HOSTS.size());
  }
}
