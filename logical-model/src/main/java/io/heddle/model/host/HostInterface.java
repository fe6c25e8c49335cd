package io.heddle.model.host;

import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A network interface that Heddle creates on a host, because a logical port names this host.
 *
 * @param port the logical port, whose addresses the interface has
 * @param name the interface's name on its host
 */
public record HostInterface(LogicalSwitchPort port, String name) {
  /** Limit on routes in {@link #commands}. */
  static final int ROUTES = 8;

  /** The longest name of a network interface in Linux (IFNAMSIZ), and safe characters. */
  private static final String VALID = "(?!\\.\\.?$)[A-Za-z0-9_.-]{1,15}";

  /** Returns the interfaces of a chassis, the oldest port first. */
  public static List<HostInterface> of(Row chassis, Snapshot snapshot) {
    var hostname = chassis.as(Chassis.class).getHostname();
    var names = new LinkedHashSet<>(List.of(chassis.name()));
    if (!hostname.isEmpty() && snapshot.index(Chassis.class, "name", hostname).isEmpty()) {
      names.add(hostname);
    }
    return names.stream()
        .flatMap(name -> snapshot.streamRows(LogicalSwitchPort.class, "host", name))
        .sorted(Row.OLDEST_FIRST)
        .map(row -> row.as(LogicalSwitchPort.class))
        .filter(port -> port.getType().isEmpty() && port.getParentName().isEmpty())
        .map(port -> new HostInterface(port, name(port)))
        .toList();
  }

  private static String name(LogicalSwitchPort port) {
    var chosen = port.getOptionsOrDefault("interface", "").strip();
    return chosen.isEmpty() ? port.getName() : chosen;
  }

  /** Returns whether Linux and Open vSwitch accept the name. */
  public boolean isValid() {
    return name.matches(VALID);
  }

  /** Returns the first MAC address of the port; empty if it has none. */
  public Optional<String> mac() {
    return known().findFirst().map(known -> Address.mac(known.mac()).toString());
  }

  private Stream<Known> known() {
    return PortAddresses.known(port);
  }

  /**
   * Returns the commands that make the interface usable on its host: Open vSwitch can set neither
   * IP addresses nor routes.
   */
  public String commands(Snapshot snapshot) {
    var commands = new ArrayList<String>();
    var routes = new LinkedHashSet<String>();
    var neighbours = routerPorts(snapshot);
    for (var ip : known().flatMap(known -> known.ips().stream()).toList()) {
      var gateway = neighbours.stream().filter(port -> network(port, ip).isPresent()).findFirst();
      var length =
          gateway
              .flatMap(port -> network(port, ip))
              .map(network -> "" + network.length())
              .or(() -> length(snapshot, ip))
              .orElse("LENGTH");
      commands.add("ip address add " + ip + "/" + length + " dev " + name);
      gateway.ifPresent(
          port ->
              destinations(snapshot, port, ip)
                  .map(to -> "ip route add " + to + " via " + network(port, ip).get().address())
                  .forEach(routes::add));
    }
    commands.add("ip link set " + name + " up");
    routes.stream().limit(ROUTES).forEach(commands::add);
    return String.join(" && ", commands);
  }

  /** Returns the router ports that are connected to the port's switch. */
  private List<LogicalRouterPort> routerPorts(Snapshot snapshot) {
    return SwitchPorts.values(port.getLogicalSwitch(), "router", snapshot)
        .map(other -> other.getOptionsOrDefault("router-port", ""))
        .sorted()
        .flatMap(
            end ->
                snapshot.named(Schema.rows().kind(LogicalRouterPort.class), end).stream()
                    .flatMap(uuid -> snapshot.get(LogicalRouterPort.class, uuid).stream()))
        .toList();
  }

  private static Optional<Prefix> network(LogicalRouterPort port, Address ip) {
    return port.getNetworksList().stream()
        .map(Prefix::of)
        .filter(network -> network.contains(Prefix.of(ip.toString()).address()))
        .findFirst();
  }

  /** Returns the prefix length of the switch's subnet, if it contains the address. */
  private Optional<String> length(Snapshot snapshot, Address ip) {
    var config = config(snapshot);
    return Stream.of("subnet", "ipv6_prefix")
        .flatMap(key -> Stream.ofNullable(config.get(key)))
        .map(text -> text.contains(":") && !text.contains("/") ? text + "/64" : text)
        .flatMap(text -> Prefix.parse(text).stream())
        .filter(subnet -> subnet.contains(Prefix.of(ip.toString()).address()))
        .map(subnet -> "" + subnet.length())
        .findFirst();
  }

  private Map<String, String> config(Snapshot snapshot) {
    return snapshot
        .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
        .map(LogicalSwitch::getOtherConfigMap)
        .orElse(Map.of());
  }

  /**
   * Returns the networks behind a router port: the pool of the switch's subnet, or the networks of
   * the router's other ports.
   */
  private Stream<String> destinations(Snapshot snapshot, LogicalRouterPort gateway, Address ip) {
    var pools =
        SubnetPool.of(config(snapshot), (key, why) -> {}).stream()
            .map(SubnetPool::toString)
            .filter(pool -> pool.contains(":") == ip.isIpv6())
            .toList();
    if (!pools.isEmpty()) {
      return pools.stream();
    }
    return snapshot
        .values(LogicalRouterPort.class, "logical_router", gateway.getLogicalRouter())
        .filter(other -> !other.getName().equals(gateway.getName()))
        .flatMap(other -> other.getNetworksList().stream())
        .map(Prefix::of)
        .filter(network -> network.address().isIpv6() == ip.isIpv6())
        .map(network -> network.network() + "/" + network.length())
        .sorted();
  }
}
