package io.heddle.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Random access rules about UDP packets and the ports by which they enter and leave a switch. */
final class PortRules {
  private static final int RULES = 8;
  private static final List<String> GROUPS = List.of("g", "h");
  private static final List<String> PACKETS =
      List.of("udp.dst==53", "udp.dst==9", "udp.src==53", "udp", "udp.dst=={9,53}", "ip");
  private static final List<String> ACTIONS =
      List.of(
          "allow-related",
          "allow-related",
          "allow-related",
          "allow-related",
          "allow",
          "allow-stateless",
          "drop",
          "reject");

  private final Random random;
  private final ScatteredNetwork network;

  /**
   * Whether the rules let all replies pass: each switch tracks connections, and {@code from-lport}
   * rules are only about packets of VMs.
   */
  private final boolean stateful;

  private final boolean dropsOthers;

  /** The ports of each group. */
  private final Map<String, List<String>> groups = new TreeMap<>();

  /** The rules that may be deleted. */
  private final List<Rule> rules = new ArrayList<>();

  private int created;

  PortRules(Random random, ScatteredNetwork network) {
    this.random = random;
    this.network = network;
    this.stateful = !network.vlans().isEmpty() || random.nextBoolean();
    this.dropsOthers = !stateful && sometimes(4);
    for (var group : GROUPS) {
      groups.put(
          group,
          network.switches().stream()
              .flatMap(s -> network.ports(s).stream())
              .filter(port -> random.nextBoolean())
              .toList());
    }
  }

  /** Whether replies and ICMP errors pass in all switches that have one of the two VMs. */
  boolean stateful() {
    return stateful;
  }

  private <T> T one(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }

  private boolean sometimes(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  /** The commands that create the port groups and the first rules. */
  List<String> commands() {
    var commands = new ArrayList<String>();
    commands.add("row NbGlobal options.default_acl_drop=" + dropsOthers);
    GROUPS.forEach(group -> commands.add("row PortGroup name=" + group));
    for (var port : network.switches().stream().flatMap(s -> network.ports(s).stream()).toList()) {
      var of = GROUPS.stream().filter(group -> groups.get(group).contains(port)).toList();
      if (!of.isEmpty()) {
        commands.add(
            of.stream()
                .map(group -> " port_groups=" + group)
                .collect(Collectors.joining("", "set LogicalSwitchPort " + port, "")));
      }
    }
    for (var owner : network.switches()) {
      for (var port : network.placeDependentPorts(owner)) {
        commands.add(
            "row Acl switches=%s direction=to-lport priority=2000 action=allow match=outport==\"%s\""
                .formatted(owner, port));
      }
      if (stateful || !sometimes(4)) {
        commands.add(general(owner, "allow-related", "udp.dst==53").create());
      }
      if (!sometimes(4)) {
        commands.add(general(owner, "drop", one(List.of("ip", "udp"))).create());
      }
    }
    for (int i = 0; i < RULES; i++) {
      commands.add(add());
    }
    return commands;
  }

  /** A rule for all ports of a switch. Its priority is lower than those of {@link #add}. */
  private Rule general(String owner, String action, String match) {
    int number = created++;
    return new Rule(number, owner, false, true, false, 0, 100 - number, action, 0, "", match);
  }

  /** The command that creates another rule. */
  String add() {
    boolean grouped = network.vlans().isEmpty() && sometimes(3);
    boolean leaving = !sometimes(3);
    var owner = one(grouped ? GROUPS : network.switches());
    var action =
        stateful
            ? one(
                network.vlans().isEmpty()
                    ? List.of("allow-related", "drop")
                    : List.of("allow-related", "drop", "reject"))
            : one(ACTIONS);
    int number = created++;
    var rule =
        new Rule(
            number,
            owner,
            grouped,
            leaving,
            !leaving && sometimes(4),
            sometimes(5) ? 1 : 0,
            100 * (1 + random.nextInt(9)) + number,
            action,
            0,
            grouped ? (leaving ? "outport" : "inport") + "==@" + owner : "",
            match(owner, grouped, leaving));
    rules.add(rule);
    boolean persistent = action.equals("allow-related") && sometimes(4);
    return rule.create() + (persistent ? " options.persist-established=true" : "");
  }

  /** The command that deletes a rule. */
  String delete() {
    return "delete Acl name=" + rules.remove(random.nextInt(rules.size())).name();
  }

  private String match(String owner, boolean grouped, boolean leaving) {
    var match = "(" + one(PACKETS) + ")";
    if (stateful && !leaving) {
      var vms = grouped ? network.vms() : network.vms(owner);
      return match + "&&inport==\"" + one(vms).name() + '"';
    }
    if (!network.vlans().isEmpty()) {
      // Between hosts, frames leave and enter a switch by the port of its VLAN.
      return match;
    }
    if (!sometimes(4)) {
      match += "&&inport==" + (grouped ? group() : port(network.ports(owner)));
    }
    if (leaving && random.nextBoolean()) {
      match += "&&outport==" + (grouped ? group() : port(network.ports(owner)));
    }
    return match;
  }

  private String group() {
    return "@" + one(GROUPS);
  }

  private String port(List<String> ports) {
    return '"' + one(ports) + '"';
  }
}
