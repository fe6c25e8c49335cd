package io.heddle.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Settings that keep one packet from its receiver, each with a random value that is not usable. */
final class Restrictions {
  static final List<String> NETWORK =
      List.of(
          "host hv1 geneve 192.0.2.1",
          "switch s1",
          "switch s2",
          "port a on s1 at hv1 addresses \"0a:0a 10.0.1.10\"",
          "port b on s1 at hv1 addresses \"0a:0b 10.0.1.11\"",
          "port c on s1 at hv1 addresses \"0a:0c 10.0.1.12\"",
          "port d on s2 at hv1 addresses \"0a:0d 10.0.2.13\"",
          "port e on s2 at hv1 addresses \"0a:0e 10.0.2.14\"",
          "row LogicalRouter name=r",
          "row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24",
          "row LogicalRouterPort name=r-s2 logical_router=r mac=0e:02 networks=10.0.2.1/24",
          "row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router"
              + " options.router-port=r-s1",
          "row LogicalSwitchPort name=s2-r logical_switch=s2 type=router addresses=router"
              + " options.router-port=r-s2",
          "row PortGroup name=g",
          "set LogicalSwitchPort b port_groups=g");

  static final String SWITCHED = "a eth 0a:0a > 0a:0b ip 10.0.1.10 > 10.0.1.11 udp 1 > 9";
  static final String ROUTED = "a eth 0a:0a > 0e:01 ip 10.0.1.10 > 10.0.2.13 udp 1 > 9";
  static final String BESIDE = "a eth 0a:0a > 0a:0c ip 10.0.1.10 > 10.0.1.12 udp 1 > 9";
  static final String ELSEWHERE = "d eth 0a:0d > 0a:0e ip 10.0.2.13 > 10.0.2.14 udp 1 > 9";

  private static final String SPOOFED = "a eth 0a:0a > 0a:0b ip 10.0.1.99 > 10.0.1.11 udp 1 > 9";
  private static final String MAC = "0a:00:00:00:00:0a";
  private static final String ACL = "row Acl switches=s1 direction=to-lport ";
  private static final String POLICY = "row LogicalRouterPolicy logical_router=r priority=5 ";
  private static final String ROUTE = "row StaticRoute logical_router=r nexthop=discard ";

  /**
   * @param rows commands that add the restriction with valid values
   * @param row COLUMN=TEXT of the row that gets the value; empty for the only one of its kind
   * @param value a text, a list or a map
   * @param restricted the packet that must not arrive
   * @param unaffected a packet that must still arrive
   * @param reported whether Heddle cannot realise the value, so that there must be a problem
   */
  record Case(
      List<String> rows,
      String kind,
      String row,
      String column,
      Object value,
      String restricted,
      String unaffected,
      boolean reported) {}

  private final Random random;

  Restrictions(Random random) {
    this.random = random;
  }

  Map<String, Case> all() {
    var all = new TreeMap<String, Case>();
    addPorts(all);
    addRules(all);
    addSets(all);
    addRouters(all);
    return all;
  }

  private void addPorts(Map<String, Case> all) {
    var own = MAC + " 10.0.1.10";
    all.put("invalid port security", port("port_security", List.of(own + " " + junk()), true));
    all.put("long port security", port("port_security", List.of(own + ips(300)), false));
    all.put("oversized port security", port("port_security", List.of(own + ips(7000)), true));
    var blanks = new ArrayList<>(IntStream.range(1, 1001).mapToObj(" "::repeat).toList());
    blanks.add(own);
    all.put("many elements", port("port_security", blanks, false));
    var hosts = one(",", " , ", "hv2,".repeat(1100 + random.nextInt(100)));
    all.put("requested chassis", port("options", Map.of("requested-chassis", hosts), false));
    var options = new HashMap<>(Map.of("requested-chassis", "hv2"));
    IntStream.range(0, 1001).forEach(i -> options.put("a" + i, ""));
    all.put("many options", port("options", options, false));
    all.put(
        "VLANs",
        port(
            "options",
            Map.of("vlan_trunks", one(junk(), "5,".repeat(2100) + "7")),
            false,
            "switch s1 vlan-passthru=true"));
    all.put(
        "rate of a port",
        port(
            "options",
            Map.of("qos_max_rate", one("10M", "-1", "9".repeat(5000))),
            true,
            "port ln on s1 at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys"));
  }

  private static Case port(String column, Object value, boolean reported, String... rows) {
    return new Case(
        List.of(rows), "LogicalSwitchPort", "name=a", column, value, SPOOFED, ELSEWHERE, reported);
  }

  private void addRules(Map<String, Case> all) {
    for (var action : List.of("drop", "reject", "pass")) {
      var rows =
          List.of(
              "row Acl name=x port_groups=g direction=to-lport priority=5 match=udp action="
                  + action,
              ACL + "tier=1 priority=1 match=outport==@g action=drop",
              ACL + "priority=1 match=udp action=allow");
      var confined = "outport == @g && " + condition() + " && udp";
      all.put(action, new Case(rows, "Acl", "name=x", "match", confined, SWITCHED, BESIDE, true));
      all.put(
          "unreadable " + action,
          new Case(rows, "Acl", "name=x", "match", match(), SWITCHED, ELSEWHERE, true));
    }
    var rate = List.of("row Qos switches=s1 direction=to-lport match=udp bandwidth.rate=10");
    all.put("rate", new Case(rate, "Qos", "", "match", match(), SWITCHED, ELSEWHERE, true));
    var others = List.of("row NbGlobal nb_cfg=0", ACL + "match=tcp action=allow");
    var drop = Map.of("default_acl_drop", one("yes", "1", "ture", "true" + " ".repeat(5000)));
    all.put(
        "default", new Case(others, "NbGlobal", "", "options", drop, SWITCHED, ELSEWHERE, false));
    var variable =
        List.of(
            "row ChassisTemplateVar chassis=hv1 variables.v=9",
            ACL + "action=drop \"match=outport == @g && udp.dst == ^v\"");
    var values = Map.of(one("v", "v", "w"), one(junk(), "$none", "9" + " ".repeat(70_000)));
    all.put(
        "variable",
        new Case(variable, "ChassisTemplateVar", "", "variables", values, SWITCHED, BESIDE, true));
    var grouped = List.of("row Acl port_groups=g direction=to-lport match=udp action=drop");
    all.put(
        "name of a group",
        new Case(grouped, "PortGroup", "", "name", "g".repeat(300), SWITCHED, ELSEWHERE, false));
  }

  private void addSets(Map<String, Case> all) {
    var set = "row AddressSet name=s addresses=10.0.1.10";
    var users =
        Map.of(
            "dropped set",
            List.of(set, ACL + "action=drop \"match=outport == @g && ip4.src == $s\""),
            "set that is not accepted",
            List.of(
                set,
                ACL + "action=drop match=outport==@g",
                ACL + "priority=1 action=allow \"match=!(ip4.src == $s)\""));
    users.keySet().stream()
        .sorted()
        .forEach(
            name -> {
              var rows = users.get(name);
              all.put(
                  name,
                  new Case(rows, "AddressSet", "", "addresses", members(), SWITCHED, BESIDE, true));
            });
    var policy = List.of(set, POLICY + "action=drop match=ip4.src==$s");
    all.put(
        "set of a policy",
        new Case(policy, "AddressSet", "", "addresses", members(), ROUTED, BESIDE, true));
  }

  private void addRouters(Map<String, Case> all) {
    var kind = "LogicalRouterPolicy";
    var drop = List.of(POLICY + "action=drop match=udp");
    all.put("policy", new Case(drop, kind, "", "match", match(), ROUTED, BESIDE, true));
    all.put("next hop", new Case(drop, kind, "", "nexthop", junk(), ROUTED, BESIDE, false));
    var jump =
        List.of(
            POLICY + "action=jump match=udp jump_chain=x",
            POLICY + "action=drop match=ip4 chain=x");
    all.put("jump", new Case(jump, kind, "action=jump", "match", match(), ROUTED, BESIDE, true));
    var route = List.of(ROUTE + "ip_prefix=10.0.2.13/32");
    var prefix = one(junk(), "", "10.0.2.13/33", "10.0.2.13, 10.0.2.14");
    all.put(
        "discard", new Case(route, "StaticRoute", "", "ip_prefix", prefix, ROUTED, BESIDE, true));
    all.put(
        "output port",
        new Case(route, "StaticRoute", "", "output_port", "p".repeat(300), ROUTED, BESIDE, false));
  }

  /** A condition that no flow can match. */
  private String condition() {
    return one(
        "ip4.src == " + junk(),
        "udp.dst == 65536",
        "reg0[3] == 1",
        "ip4.src == $none",
        "!(ip4.src != $none)",
        "inport == @none",
        IntStream.range(0, 5000)
            .mapToObj(i -> "(udp.src == %d && udp.dst == %d)".formatted(i, i + 8))
            .collect(Collectors.joining(" || ", "(", ")")),
        "ip4.src == ^none",
        "(tcp || udp.dts == 9)",
        "(".repeat(101) + "udp" + ")".repeat(101),
        "ip4.src == {10.0.1.10" + ", 10.9.9.9".repeat(110_000) + "}");
  }

  private String match() {
    return one(
        condition(),
        "",
        "tcp || " + condition(),
        "eth.type != 0x806",
        "tcp && ip6 || udp",
        "tcp && ip6) || (udp",
        "!(tcp && " + condition() + ")",
        "udp /* && tcp",
        "udp // && tcp\n" + junk());
  }

  private List<String> members() {
    if (random.nextInt(8) > 0) {
      return List.of("10.9.9.9", one(junk(), "10.0.1.10,10.0.1.12", "10.0.1.10/33"));
    }
    return IntStream.rangeClosed(0, 100_000)
        .mapToObj(
            i ->
                i == 100_000
                    ? "10.0.1.10"
                    : "1." + (i >> 16) + "." + (i >> 8 & 255) + "." + (i & 255))
        .toList();
  }

  private String ips(int least) {
    return IntStream.range(0, least + random.nextInt(100))
        .mapToObj(i -> " 10.100." + (100 + i / 100) + "." + (100 + i % 100))
        .collect(Collectors.joining());
  }

  /** A text that is neither an address nor a number. */
  private String junk() {
    return one("10.0.1.256", "10.0.1.10;", "fd00:::1", "ten", "１0.0.1.10", "x".repeat(300));
  }

  private String one(String... values) {
    return values[random.nextInt(values.length)];
  }
}
