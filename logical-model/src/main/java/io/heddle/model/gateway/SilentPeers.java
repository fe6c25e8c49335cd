package io.heddle.model.gateway;

import io.heddle.model.gateway.GatewayLink.Path;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.Quoted;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The other gateways that do not answer a gateway over provider networks. The faults leave out
 * peers that do not answer by tunnel either, and are worded for operators.
 *
 * @param names those that cannot take over: they have fallen silent in a common network, have none,
 *     or answer nowhere
 * @param lost faults of sessions that have been up
 * @param apart faults of the other sessions
 */
public record SilentPeers(List<String> names, List<String> lost, List<String> apart) {
  public static final SilentPeers NONE = new SilentPeers(List.of(), List.of(), List.of());

  /**
   * Finds those of a gateway.
   *
   * @param up the OpenFlow ports of its sessions that are up
   */
  public static SilentPeers of(Row chassis, Set<Integer> up, Snapshot snapshot) {
    var names = new ArrayList<String>();
    var lost = new HashMap<Path, List<String>>();
    var apart = new HashMap<Path, List<String>>();
    var links = GatewayLink.of(chassis.as(Chassis.class));
    for (var peer : WatchedHosts.of(chassis, snapshot).overLinks()) {
      int key = peer.as(Chassis.class).getChassisKey();
      var own = links.stream().filter(link -> link.peer() == key).toList();
      var down =
          own.stream().filter(link -> !up.contains(WatchPort.linkSession(link.number()))).toList();
      boolean byTunnel = up.contains(WatchPort.session(key));
      if (own.isEmpty()
          ? !up.contains(WatchPort.linkSession(key))
          : down.stream().anyMatch(link -> link.heard() || !byTunnel)) {
        names.add(peer.name());
      }
      if (byTunnel) {
        for (var link : down) {
          var peers = link.heard() ? lost : apart;
          peers.computeIfAbsent(link.path(), first -> new ArrayList<>()).add(peer.name());
        }
      }
    }
    return new SilentPeers(
        names.stream().sorted().toList(),
        faults(SilentPeers::loss, lost),
        faults(SilentPeers::absence, apart));
  }

  private static List<String> faults(UnaryOperator<String> fault, Map<Path, List<String>> peers) {
    return peers.entrySet().stream()
        .map(one -> fault.apply(text(one.getValue()) + " in " + text(one.getKey())))
        .sorted()
        .toList();
  }

  private static String text(List<String> peers) {
    var first = "gateway " + Quoted.of(peers.get(0));
    return peers.size() == 1 ? first : first + " and " + (peers.size() - 1) + " more";
  }

  private static String text(Path path) {
    return (path.vlan() == 0 ? "" : "VLAN " + path.vlan() + " of ")
        + ("the provider network " + Quoted.of(path.network()));
  }

  private static String loss(String peers) {
    return ("has lost " + peers)
        + ", so routers may use the standby's uplink; check the cables and switch ports of these"
        + " hosts, and whether a switch now drops the frames between gateways";
  }

  private static String absence(String peers) {
    return ("has never heard " + peers)
        + ", so a dead uplink goes unnoticed; check their cables and ovn-bridge-mappings, unless"
        + " each host has its own uplink or the network drops the frames between gateways";
  }
}
