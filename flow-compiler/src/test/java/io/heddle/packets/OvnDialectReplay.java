package io.heddle.packets;

import io.heddle.packets.Script.Entry;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Plays a file with OVN's dialect in the tunnels between all hosts. */
final class OvnDialectReplay extends Replay {
  private static final Pattern ROUTER_PORT =
      Pattern.compile(
          "row LogicalRouterPort name=(\\S+) .*|set LogicalRouterPort (\\S+) .*options\\..*");

  /**
   * Files about properties of tunnels that the dialect replaces: type, MTU, BFD, direct routing.
   */
  private static final String ABOUT_TUNNELS =
      "acl-routers-vxlan.,direct.,disabled.,encapsulation-direct.,encapsulation-ipv6.,"
          + "gateway-failover.,gateway-quarrels.,gateway-replaced.,gateway-returning.,gateway-separated.,isolation.,"
          + "mixed.,mtu.,multicast.,switch-links-vxlan.,vlan-ports.";

  /** Files that need more than the dialect carries; docs/zones.md lists the cases. */
  private static final String LIMITED =
      // Clients on other hosts reach a back end outside with the address of the router's port.
      "balancer-outside-sources.,balancer-outside.,nat-outlying.,"
          // A reply loses its mark on the way back from a network function.
          + "functions-networks.,"
          // Forwarded multicast leaves on the sender's host, not at the gateway.
          + "multicast-gateways.,"
          // With redirect-type=bridged, the gateway cannot tell a VM's packets from those outside.
          + "nat-bridged-hairpin.,"
          // The dialect has no marks.
          + "moved-connections.,acl-one-sided-others.,"
          // A gateway passes no segments to the former one, and asks no other chassis.
          + "nat-former-gateway.,recovery-,"
          // Hosts learn no MAC addresses from tunnels, and flood instead.
          + "switch-links.";

  private final Map<String, Integer> keys = new HashMap<>();

  OvnDialectReplay(Script script) {
    super(script, Installation.NEW);
  }

  static boolean fits(Path file) {
    return !Script.isNamed(file, ABOUT_TUNNELS) && !Script.isNamed(file, LIMITED);
  }

  @Override
  boolean compares(Entry question) {
    return question.sends();
  }

  @Override
  void change(Entry entry) {
    var command = entry.command();
    var port = ROUTER_PORT.matcher(command);
    if (port.matches()) {
      var name = Objects.requireNonNullElse(port.group(1), port.group(2));
      keys.putIfAbsent(name, 1000 + keys.size());
      scene.perform(command + " options.redirect-tnl-key=" + keys.get(name));
    } else if (command.startsWith("host ")) {
      var words = command.split(" ", 4);
      scene.perform("host %s geneve %s".formatted(words[1], words[3]));
      scene.perform("set Chassis " + words[1] + " external_ids.tunnel-dialect=ovn");
    } else {
      super.change(entry);
    }
  }

  @Override
  boolean agrees(Entry question, List<String> actual) {
    return deliveries(question.expected()).equals(deliveries(actual));
  }

  /** Packets may end on another host, or go to the controller from there. */
  private static List<String> deliveries(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.startsWith("dropped") && !line.contains(" to controller "))
        .toList();
  }
}
