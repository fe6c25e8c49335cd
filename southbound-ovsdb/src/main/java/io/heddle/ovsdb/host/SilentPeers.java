package io.heddle.ovsdb.host;

import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The other gateways that do not answer a gateway over provider networks. The faults leave out
 * peers that do not answer by tunnel either, and are worded for operators.
 *
 * @param names those that are silent in one of their common networks, or have none
 * @param lost faults of sessions that have been up
 * @param apart faults of the other sessions
 */
public record SilentPeers(List<String> names, List<String> lost, List<String> apart) {
  public static SilentPeers of(
      Row chassis, JoinRequest request, HostState host, Snapshot snapshot) {
    if (!WatchedHosts.isGateway(chassis.name(), snapshot)) {
      return new SilentPeers(List.of(), List.of(), List.of());
    }
    var names = new ArrayList<String>();
    var lost = new ArrayList<String>();
    var apart = new ArrayList<String>();
    var sessions = GatewayWatch.sessions(request, host);
    var links = GatewayLink.of(chassis.as(Chassis.class));
    for (var peer : WatchedHosts.of(chassis, snapshot).overLinks()) {
      int key = peer.as(Chassis.class).getChassisKey();
      var own = links.stream().filter(link -> link.peer() == key).toList();
      var down = own.stream().filter(link -> !isUp(link.name(), sessions)).toList();
      if (own.isEmpty() ? !isUp(GatewayLink.PREFIX + key, sessions) : !down.isEmpty()) {
        names.add(peer.name());
      }
      if (isUp(GatewayWatch.BY_TUNNEL + key, sessions)) {
        down.forEach(link -> (link.heard() ? lost : apart).add(fault(peer.name(), link)));
      }
    }
    return new SilentPeers(names.stream().sorted().toList(), List.copyOf(lost), List.copyOf(apart));
  }

  private static boolean isUp(String name, Map<String, Interface> sessions) {
    return sessions.containsKey(name)
        && "true".equals(sessions.get(name).bfdStatus().get("forwarding"));
  }

  private static String fault(String peer, GatewayLink link) {
    var where =
        (link.path().vlan() == 0 ? "" : "VLAN " + link.path().vlan() + " of ")
            + ("the provider network " + HostText.quote(link.path().network()));
    return link.heard()
        ? ("has lost gateway %s in %s, so frames leave by the uplinks of both; check their cables"
                + " and switch ports")
            .formatted(HostText.quote(peer), where)
        : ("has never heard gateway %s in %s, so neither can use the other's uplink; check their"
                + " cables and ovn-bridge-mappings, unless each host has an uplink of its own")
            .formatted(HostText.quote(peer), where);
  }
}
