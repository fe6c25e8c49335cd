package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A real machine: where it is plugged in, and how it configures itself.
 *
 * @param logicalSwitch that of its port, or that of its physical network
 * @param vlan the VLAN tag of its frames; 0 for none
 * @param listed whether its port's row has its first addresses
 * @param dhcp whether it gets its first IPv4 address and its routes by DHCP
 * @param advertised whether it gets its IPv6 gateway and a further address from advertisements
 */
record Guest(
    Machine machine,
    String logicalSwitch,
    String host,
    int vlan,
    boolean listed,
    boolean dhcp,
    boolean advertised) {
  String name() {
    return machine.name();
  }

  boolean isOutside() {
    return machine.isOutside();
  }

  /** The guard's end that has only this machine. */
  String end() {
    return isOutside() ? "outside" : "port:" + name();
  }

  boolean isFirst(String address) {
    return machine.address(Subnet.family(address)).equals(address);
  }

  /** The commands of ip(8) for everything that it does not get from the network. */
  List<String> commands() {
    var commands = new ArrayList<String>();
    for (var address : machine.addresses()) {
      if (!isFirst(address) || !isLeased(address)) {
        var device = isOutside() && !isFirst(address) ? "lo" : "eth0";
        commands.add("address replace %s dev %s".formatted(address, device));
      }
    }
    machine.routes().stream()
        .sorted(Comparator.comparing(route -> route.via().isPresent()))
        .filter(route -> !isLeased(text(route.destinations())))
        .filter(route -> !advertised || !text(route.destinations()).equals("::/0"))
        .map(
            route ->
                "route replace %s dev eth0%s"
                    .formatted(
                        text(route.destinations()), route.via().map(" via "::concat).orElse("")))
        .forEach(commands::add);
    machine
        .macs()
        .forEach(
            (ip, mac) ->
                commands.add("neighbour replace %s lladdr %s dev eth0".formatted(ip, mac)));
    return commands;
  }

  private boolean isLeased(String address) {
    return dhcp && Subnet.family(address) == Family.IPV4;
  }

  private static String text(Prefix prefix) {
    return prefix.network().toString() + "/" + prefix.length();
  }
}
