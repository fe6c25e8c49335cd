package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the sessions of a gateway over provider networks ({@link GatewayLink}): one with each
 * gateway that it shares a router port with, in each network and VLAN where it does. A session
 * keeps its number, so that other networks never disturb it.
 */
public final class GatewayLinks {
  /** Limit on the sessions in further VLANs of a network. Each costs both hosts some CPU time. */
  public static final int FURTHER_VLANS = 32;

  /** Limit on all sessions, which must fit into the chassis' row. */
  static final int MOST = 500;

  private record Wanted(int peer, Path path) {
    Wanted untagged() {
      return new Wanted(peer, new Path(path.network(), 0));
    }
  }

  private GatewayLinks() {}

  /**
   * Returns the sessions that the row of the chassis should report.
   *
   * @param sessions the host's interfaces with a session, and whether each has been up
   */
  public static List<GatewayLink> of(
      Row chassis, BridgeMappings mappings, Map<String, Boolean> sessions, Snapshot snapshot) {
    if (!WatchedHosts.isGateway(chassis.name(), snapshot)) {
      return List.of();
    }
    var stored = GatewayLink.of(chassis.as(Chassis.class));
    var wanted = wanted(chassis, mappings, snapshot);
    var links = new ArrayList<GatewayLink>();
    for (var link : stored) {
      if (wanted.remove(new Wanted(link.peer(), link.path()))) {
        links.add(current(link, sessions));
      }
    }
    // The state of another session's interface says nothing about a new one.
    var taken = new HashSet<>(sessions.keySet());
    stored.forEach(link -> taken.add(link.name()));
    var networks = new HashSet<Wanted>();
    links.forEach(link -> networks.add(new Wanted(link.peer(), link.path()).untagged()));
    for (var one : wanted) {
      boolean first = networks.add(one.untagged());
      if (links.size() < MOST && (first || links.size() - networks.size() < FURTHER_VLANS)) {
        numbers(one.peer)
            .filter(number -> taken.add(GatewayLink.PREFIX + number))
            .findFirst()
            .ifPresent(
                number ->
                    links.add(
                        current(new GatewayLink(number, one.peer, one.path, false), sessions)));
      }
    }
    return links;
  }

  /** The key of the peer, and then the numbers that are the least likely to become keys. */
  private static IntStream numbers(int peer) {
    return IntStream.concat(
        IntStream.of(peer), IntStream.iterate(WatchPort.MOST_OVER_LINK, n -> n > 0, n -> n - 1));
  }

  /** Open vSwitch forgets at a restart that a session has been up; the row does not. */
  private static GatewayLink current(GatewayLink link, Map<String, Boolean> sessions) {
    boolean heard =
        sessions.containsKey(link.name()) && (link.heard() || sessions.get(link.name()));
    return new GatewayLink(link.number(), link.peer(), link.path(), heard);
  }

  /** In the order of the switches' keys. */
  private static Set<Wanted> wanted(Row chassis, BridgeMappings mappings, Snapshot snapshot) {
    var wanted = new LinkedHashSet<Wanted>();
    if (chassis.as(Chassis.class).getChassisKey() > WatchPort.MOST_OVER_LINK) {
      return wanted;
    }
    var peers = new HashMap<String, Integer>();
    WatchedHosts.of(chassis, snapshot)
        .overLinks()
        .forEach(row -> peers.put(row.name(), row.as(Chassis.class).getChassisKey()));
    for (var uplink : uplinks(mappings, snapshot).values()) {
      var partners = new TreeSet<Integer>();
      var ports = SwitchPorts.values(uplink.getLogicalSwitch(), "router", snapshot).iterator();
      while (partners.size() < peers.size() && ports.hasNext()) {
        var gateways = gateways(ports.next(), snapshot).toList();
        if (gateways.contains(chassis.name())) {
          gateways.stream().filter(peers::containsKey).map(peers::get).forEach(partners::add);
        }
      }
      partners.forEach(peer -> wanted.add(new Wanted(peer, Path.of(uplink))));
    }
    return wanted;
  }

  /** The port by which the host is connected to each switch, by the key of the switch. */
  private static Map<Integer, LogicalSwitchPort> uplinks(
      BridgeMappings mappings, Snapshot snapshot) {
    var uplinks = new TreeMap<Integer, LogicalSwitchPort>();
    snapshot
        .values(LogicalSwitchPort.class, "type", ProviderPort.LOCALNET)
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .filter(port -> mappings.bridge(Path.of(port).network()).isPresent())
        .sorted(Comparator.comparingInt(LogicalSwitchPort::getTunnelKey))
        .forEach(
            port ->
                snapshot
                    .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
                    .ifPresent(row -> uplinks.putIfAbsent(row.getTunnelKey(), port)));
    return uplinks;
  }

  /** The names of the gateways that share the router port behind a switch's port. */
  private static Stream<String> gateways(LogicalSwitchPort toRouter, Snapshot snapshot) {
    return GatewayChoice.behind(toRouter, snapshot).stream()
        .map(GatewayChoice::candidates)
        .filter(names -> names.size() > 1)
        .flatMap(List::stream);
  }
}
