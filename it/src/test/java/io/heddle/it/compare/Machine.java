package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A VM, or a machine in a physical network. It forwards nothing.
 *
 * @param port its interface, or the one by which hosts reach its physical network
 * @param addresses the first of each IP version is the one in its subnet
 * @param routes grows while a network is generated
 * @param macs those of the neighbours that it does not ask for, by IP address
 */
record Machine(
    String name,
    String port,
    String mac,
    List<String> addresses,
    List<Route> routes,
    Map<String, String> macs) {
  /** The beginning of the names of interfaces into physical networks. */
  static final String UPLINK = "ln-";

  /**
   * @param via empty if the destinations are neighbours
   */
  record Route(Prefix destinations, Optional<String> via) {}

  static Machine in(Subnet subnet, int host, String name, String port, String mac) {
    var addresses = new ArrayList<>(Subnet.both(family -> subnet.address(family, host)));
    var machine = new Machine(name, port, mac, addresses, new ArrayList<>(), new HashMap<>());
    Subnet.both(subnet::network).forEach(machine::neighbours);
    return machine;
  }

  /** The first interface of a physical network. Others add a dot and a word to its name. */
  static String network(String port) {
    return port.startsWith(UPLINK) ? port.split("\\.", 2)[0] : port;
  }

  /** Whether it has an address in its own subnet. */
  boolean answersFor(String ip) {
    return addresses.contains(ip) && nextHop(ip).equals(Optional.of(ip));
  }

  boolean isOutside() {
    return port.startsWith(UPLINK);
  }

  String address(Family family) {
    return addresses.stream().filter(ip -> Subnet.family(ip) == family).findFirst().orElseThrow();
  }

  void neighbours(String destinations) {
    routes.add(new Route(Prefix.of(destinations), Optional.empty()));
  }

  void route(String destinations, String via) {
    routes.add(new Route(Prefix.of(destinations), Optional.of(via)));
  }

  Optional<String> nextHop(String destination) {
    var address = Prefix.of(destination).address();
    return routes.stream()
        .filter(route -> route.destinations().contains(address))
        .max(Comparator.comparingInt(route -> route.destinations().length()))
        .map(route -> route.via().orElse(destination));
  }
}
