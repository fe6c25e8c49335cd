package io.heddle.ovsdb.host;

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
 * has one for itself too, which always answers and serves as a clock.
 */
public final class GatewayWatch {
  private static final String MARK_VALUE = "gateway";
  private static final String BY_TUNNEL = "heddle-gw";
  private static final String OVER_LINK = "heddle-link";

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
    for (var row : watched.byTunnel()) {
      int key = row.as(Chassis.class).getChassisKey();
      var pace = row.uuid().equals(chassis.uuid()) ? WatchTimers.DEFAULT : timers;
      patch(BY_TUNNEL + key, WatchPort.session(key), WatchPort.packets(key), pace, wanted);
    }
    for (var row : watched.overLinks()) {
      int key = row.as(Chassis.class).getChassisKey();
      patch(
          OVER_LINK + key, WatchPort.linkSession(key), WatchPort.linkPackets(key), timers, wanted);
    }
    return MarkedPorts.edits(MARK_VALUE, wanted, host, bridge, (end, row) -> {});
  }

  /** The names of the gateways whose sessions over the provider network are not up. */
  public static List<String> unheard(
      Row chassis, JoinRequest request, HostState host, Snapshot snapshot) {
    if (!WatchedHosts.isGateway(chassis.name(), snapshot)) {
      return List.of();
    }
    var down =
        request.bridge().flatMap(host::bridge).stream()
            .flatMap(bridge -> host.infrastructureOf(bridge).stream())
            .filter(port -> port.name().startsWith(OVER_LINK))
            .flatMap(port -> host.interfacesOf(port).stream())
            .filter(
                row -> !row.bfd().isEmpty() && !"true".equals(row.bfdStatus().get("forwarding")))
            .map(Interface::name)
            .collect(Collectors.toSet());
    return WatchedHosts.of(chassis, snapshot).overLinks().stream()
        .filter(row -> down.contains(OVER_LINK + row.as(Chassis.class).getChassisKey()))
        .map(Row::name)
        .sorted()
        .toList();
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
