package io.heddle.ovsdb.host;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.heddle.model.gateway.DesignatedWatch;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.gateway.GatewayLinks;
import io.heddle.model.gateway.SilentPeers;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Computes the patches by which a host watches others ({@link WatchPort}), one for each. A gateway
 * has one for itself too, which always answers and serves as a clock, and one for each of its
 * {@link GatewayLinks}.
 */
public final class GatewayWatch {
  private static final String MARK_VALUE = "gateway";
  private static final String BY_TUNNEL = "heddle-gw";

  private GatewayWatch() {}

  private record End(int ofport, String peer, Map<String, String> bfd)
      implements MarkedPorts.Wanted {
    @Override
    public boolean is(Interface row) {
      return row.type().equals("patch")
          && row.options().equals(Map.of("peer", peer))
          && row.ofportRequest().equals(OptionalInt.of(ofport))
          && row.bfd().equals(bfd);
    }

    @Override
    public RowValues columns() {
      return RowValues.of()
          .with("type", "patch")
          .with("options", Map.of("peer", peer))
          .with("ofport_request", (long) ofport)
          .with("bfd", bfd);
    }
  }

  static List<HostEdit> edits(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var wanted = new TreeMap<String, End>();
    var watched = WatchedHosts.of(chassis, snapshot);
    var timers = WatchTimers.of(snapshot);
    var designated = DesignatedWatch.peers(chassis.uuid(), snapshot);
    for (var row : Iterables.concat(watched.byTunnel(), designated)) {
      int key = row.as(Chassis.class).getChassisKey();
      var pace = row.uuid().equals(chassis.uuid()) ? WatchTimers.DEFAULT : timers;
      patch(BY_TUNNEL + key, WatchPort.session(key), WatchPort.packets(key), pace, wanted);
    }
    for (var stored : GatewayLink.of(chassis.as(Chassis.class))) {
      int link = stored.number();
      var name = GatewayLink.PREFIX + link;
      patch(name, WatchPort.linkSession(link), WatchPort.linkPackets(link), timers, wanted);
    }
    return MarkedPorts.edits(MARK_VALUE, wanted, host, bridge, (end, row) -> {});
  }

  /** The sessions over provider networks that the row of a chassis should report. */
  static List<GatewayLink> links(
      Row chassis, JoinRequest request, HostState host, Snapshot snapshot) {
    var wereUp = Maps.transformValues(sessions(request, host), row -> !LostGateways.neverUp(row));
    return GatewayLinks.of(chassis, request.bridgeMappings(), wereUp, snapshot);
  }

  public static SilentPeers silent(
      Row chassis, JoinRequest request, HostState host, Snapshot snapshot) {
    if (!WatchedHosts.isGateway(chassis.name(), snapshot)) {
      return SilentPeers.NONE;
    }
    var up =
        sessions(request, host).values().stream()
            .filter(row -> "true".equals(row.bfdStatus().get("forwarding")))
            .map(row -> row.ofport().orElse(0))
            .collect(Collectors.toSet());
    return SilentPeers.of(chassis, up, snapshot);
  }

  /** The ends of these patches that have a session, by name. */
  static Map<String, Interface> sessions(JoinRequest request, HostState host) {
    return request.bridge().flatMap(host::bridge).stream()
        .flatMap(bridge -> host.marked(bridge, MARK_VALUE).stream())
        .flatMap(port -> host.interfacesOf(port).stream())
        .filter(row -> !row.bfd().isEmpty())
        .collect(Collectors.toMap(Interface::name, row -> row, (one, other) -> one));
  }

  private static void patch(
      String name, int session, int packets, WatchTimers timers, Map<String, End> ends) {
    var bfd =
        Map.of(
            "enable",
            "true",
            "min_tx",
            String.valueOf(timers.minTx()),
            "min_rx",
            String.valueOf(timers.minRx()),
            "mult",
            String.valueOf(timers.multiplier()));
    var other = name + "-p";
    ends.put(name, new End(session, other, bfd));
    ends.put(other, new End(packets, name, Map.of()));
  }
}
