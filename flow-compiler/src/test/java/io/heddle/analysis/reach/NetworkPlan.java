package io.heddle.analysis.reach;

import inet.ipaddr.IPAddress;
import inet.ipaddr.IPAddressString;
import inet.ipaddr.MACAddressString;
import inet.ipaddr.mac.MACAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A network as a user would plan it. All lists are in the order in which the elements are created.
 *
 * @param hosts the tunnel types of each host, by name
 * @param routers whether each router is enabled, by name
 */
record NetworkPlan(
    Map<String, Set<String>> hosts,
    List<String> switches,
    List<Vm> vms,
    Map<String, Boolean> routers,
    List<Port> ports,
    List<Link> links,
    List<Route> routes,
    List<Patch> patches) {

  /**
   * A port for a VM.
   *
   * @param host the host that it is on, if any
   * @param known whether the switch knows its addresses
   * @param unknown whether it accepts frames for unknown addresses
   */
  record Vm(
      String name,
      String network,
      Optional<String> host,
      boolean enabled,
      String mac,
      List<String> ips,
      boolean known,
      boolean unknown) {

    boolean placed() {
      return enabled && host.isPresent();
    }

    private String line() {
      var addresses = new ArrayList<String>();
      if (known) {
        addresses.add(
            '"' + String.join(" ", Stream.concat(Stream.of(mac), ips.stream()).toList()) + '"');
      }
      if (unknown) {
        addresses.add("\"unknown\"");
      }
      return "port "
          + name
          + " on "
          + network
          + host.map(h -> " at " + h).orElse("")
          + (enabled ? "" : " disabled")
          + (addresses.isEmpty() ? "" : " addresses " + String.join(" ", addresses));
    }
  }

  /**
   * A router port.
   *
   * @param networks addresses with their prefix lengths
   * @param peer the port at the other end of a link to another router, or empty
   * @param table the route table for packets from this port; empty for the main one
   */
  record Port(
      String name,
      String router,
      String mac,
      List<String> networks,
      String peer,
      boolean enabled,
      String table) {

    String linkLocal() {
      MACAddress address = new MACAddressString(mac).getAddress();
      return address.toLinkLocalIPv6().toCanonicalString();
    }

    /** Its addresses, the link-local one last. */
    List<String> ips() {
      var own = networks.stream().map(n -> n.substring(0, n.indexOf('/')));
      return Stream.concat(own, Stream.of(linkLocal())).toList();
    }

    private String line() {
      var line = new StringBuilder("row LogicalRouterPort name=" + name);
      line.append(" logical_router=").append(router).append(" mac=").append(mac);
      networks.forEach(n -> line.append(" networks=").append(n));
      line.append(peer.isEmpty() ? "" : " peer=" + peer);
      line.append(enabled ? "" : " enabled=false");
      return line.append(table.isEmpty() ? "" : " options.route_table=" + table).toString();
    }
  }

  /** A switch port that is linked with a router port. */
  record Link(String name, String network, String port, boolean enabled) {
    private String line() {
      return "row LogicalSwitchPort name="
          + name
          + " logical_switch="
          + network
          + " type=router addresses=router options.router-port="
          + port
          + (enabled ? "" : " enabled=false");
    }
  }

  /** A static route. Without a value, nexthop, port and table are empty. */
  record Route(
      String router, String prefix, boolean bySource, String nexthop, String port, String table) {
    private String line() {
      return "row StaticRoute logical_router="
          + router
          + " ip_prefix="
          + prefix
          + (bySource ? " policy=src-ip" : "")
          + (nexthop.isEmpty() ? "" : " nexthop=" + nexthop)
          + (port.isEmpty() ? "" : " output_port=" + port)
          + (table.isEmpty() ? "" : " route_table=" + table);
    }
  }

  /**
   * A link between two switches.
   *
   * @param enabled whether the port at the other end is enabled; the port at this end always is
   * @param mutual whether the port at the other end names the port at this end
   */
  record Patch(String name, String one, String other, boolean enabled, boolean mutual) {
    private List<String> lines() {
      return List.of(
          line(name + "a", one, name + "b", true),
          line(name + "b", other, mutual ? name + "a" : "nobody", enabled));
    }

    private static String line(String name, String network, String peer, boolean enabled) {
      return "row LogicalSwitchPort name="
          + name
          + " logical_switch="
          + network
          + " type=switch peer="
          + peer
          + (enabled ? "" : " enabled=false");
    }
  }

  /** The plan as lines of a data file for packet tests. */
  List<String> lines() {
    var lines = new ArrayList<String>();
    hosts.forEach(
        (name, types) ->
            lines.add(
                "host " + name + " " + String.join(",", types) + " 192.0.2." + (1 + lines.size())));
    switches.forEach(name -> lines.add("switch " + name));
    vms.forEach(vm -> lines.add(vm.line()));
    routers.forEach(
        (name, enabled) ->
            lines.add("row LogicalRouter name=" + name + (enabled ? "" : " enabled=false")));
    ports.forEach(port -> lines.add(port.line()));
    links.forEach(link -> lines.add(link.line()));
    routes.forEach(route -> lines.add(route.line()));
    patches.forEach(patch -> lines.addAll(patch.lines()));
    return lines;
  }

  /** Returns whether an address is in a network, which may be written as any of its addresses. */
  static boolean contains(String network, String ip) {
    return network(network).contains(new IPAddressString(ip).getAddress());
  }

  /** The network that an address with a prefix length is in. */
  static IPAddress network(String text) {
    return new IPAddressString(text).getAddress().toPrefixBlock();
  }
}
