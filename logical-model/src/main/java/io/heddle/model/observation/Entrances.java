package io.heddle.model.observation;

import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.StaticRoute;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the ports by which connections from the outside enter, and the MAC addresses they go to.
 */
public final class Entrances {
  /** Entrances that are returned for one connection. Many tenants may route the same subnet. */
  private static final int MOST = 8;

  /**
   * @param port the name of a localnet or l2gateway port
   */
  public record Entrance(String port, Address mac, Target target) {}

  /**
   * @param router its UUID; empty for a VM in the provider network
   */
  private record Hop(String port, Address mac, String router) {}

  private final Snapshot snapshot;
  private final Grouped<Prefix, Hop> hops = new Grouped<>();
  private final Set<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

  /** Reads the rows only if one of these lines comes from outside. */
  public Entrances(List<ObservedConnection> lines, Snapshot snapshot) {
    this(
        lines.stream().map(ObservedConnection::getSource).allMatch(Conversations::isPort)
            ? Snapshot.empty()
            : snapshot.valid());
  }

  private Entrances(Snapshot valid) {
    this.snapshot = valid;
    for (var link : ProviderPort.all(this.snapshot)) {
      var own = this.snapshot.byName(LogicalSwitchPort.class, link.name()).orElseThrow();
      this.snapshot
          .values(LogicalSwitchPort.class, "logical_switch", own.getLogicalSwitch())
          .forEach(port -> add(link.name(), port));
    }
  }

  private void add(String link, LogicalSwitchPort port) {
    if (port.getType().equals("router")) {
      snapshot
          .byName(LogicalRouterPort.class, port.getOptionsOrDefault("router-port", ""))
          .ifPresent(gate -> add(link, gate));
    } else if (VirtualPort.is(port)) {
      VirtualPort.holder(port, snapshot).stream()
          .flatMap(vm -> PortAddresses.known(vm.as(LogicalSwitchPort.class)).limit(1))
          .forEach(
              vm ->
                  VirtualPort.address(port)
                      .ifPresent(
                          ip -> add(Prefix.host(ip), new Hop(link, Address.mac(vm.mac()), ""))));
    } else {
      PortAddresses.known(port)
          .forEach(
              known ->
                  known
                      .ips()
                      .forEach(
                          ip -> add(Prefix.host(ip), new Hop(link, Address.mac(known.mac()), ""))));
    }
  }

  private void add(String link, LogicalRouterPort gate) {
    var uuid = gate.getLogicalRouter();
    var hop = new Hop(link, AddressText.mac(gate.getMac()).orElseThrow(), uuid);
    snapshot
        .values(Nat.class, "routers", uuid)
        .forEach(
            nat ->
                add(
                    nat.getExternalIp(),
                    AddressText.mac(nat.getExternalMac())
                        .filter(mac -> nat.hasLogicalPort())
                        .map(mac -> new Hop(link, mac, uuid))
                        .orElse(hop)));
    var router = snapshot.get(LogicalRouter.class, UUID.fromString(uuid)).orElseThrow();
    Stream.concat(
            router.getLoadBalancerList().stream(),
            router.getLoadBalancerGroupList().stream()
                .flatMap(id -> snapshot.get(LoadBalancerGroup.class, UUID.fromString(id)).stream())
                .flatMap(group -> group.getLoadBalancerList().stream()))
        .flatMap(id -> snapshot.get(LoadBalancer.class, UUID.fromString(id)).stream())
        .flatMap(balancer -> balancer.getVipsMap().keySet().stream())
        .forEach(vip -> add(AddressText.withoutPort(vip), hop));
    for (var port : snapshot.values(LogicalRouterPort.class, "logical_router", uuid).toList()) {
      boolean outer = port.getName().equals(gate.getName());
      port.getNetworksList()
          .forEach(network -> add(outer ? network.replaceFirst("/.*", "") : network, hop));
    }
    snapshot
        .values(StaticRoute.class, "logical_router", uuid)
        .filter(route -> !route.getIpPrefix().endsWith("/0"))
        .forEach(route -> add(route.getIpPrefix(), hop));
  }

  private void add(String text, Hop hop) {
    Prefix.parseNetwork(text).ifPresent(subnet -> add(subnet, hop));
  }

  private void add(Prefix subnet, Hop hop) {
    hops.put(subnet, hop);
    lengths.add(subnet.length());
  }

  /**
   * The entrances of a line, the likeliest first.
   *
   * @param targets see {@link Conversations#targetsOutside}
   */
  public List<Entrance> of(ObservedConnection line, List<Target> targets) {
    var network = line.getNetwork().getUuid();
    var near =
        SwitchPorts.values(network, "router", snapshot)
            .flatMap(
                port ->
                    snapshot
                        .byName(
                            LogicalRouterPort.class, port.getOptionsOrDefault("router-port", ""))
                        .stream())
            .map(LogicalRouterPort::getLogicalRouter);
    var routers = Stream.concat(near, Stream.of(network)).collect(Collectors.toSet());
    return targets.stream()
        .flatMap(target -> hops(target).map(hop -> Map.entry(hop, target)))
        .sorted(Comparator.comparing(way -> !routers.contains(way.getKey().router())))
        .map(way -> new Entrance(way.getKey().port(), way.getKey().mac(), way.getValue()))
        .distinct()
        .limit(MOST)
        .toList();
  }

  /** The entrances for an address, that with the longest prefix first. */
  public static List<Entrance> to(Address destination, Snapshot snapshot) {
    var target = new Target(destination.toString(), "", 0);
    return new Entrances(snapshot.valid())
        .hops(target)
        .map(hop -> new Entrance(hop.port(), hop.mac(), target))
        .distinct()
        .limit(MOST)
        .toList();
  }

  private Stream<Hop> hops(Target target) {
    return AddressText.address(target.address()).stream()
        .flatMap(
            address ->
                lengths.stream()
                    .filter(length -> length <= address.bits())
                    .flatMap(length -> hops.get(Prefix.containing(address, length)).stream()));
  }
}
