package io.heddle.ovsdb.host;

import io.heddle.model.WatchedHosts;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostState.Bridge;
import io.heddle.ovsdb.host.HostState.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Computes the patches by which a host watches others ({@link WatchPort}), one for each. A gateway
 * has one for itself too, which always answers and serves as a clock.
 */
final class GatewayWatch {
  private static final String MARK_VALUE = "gateway";
  private static final String BY_TUNNEL = "heddle-gw";
  private static final String OVER_LINK = "heddle-link";

  private GatewayWatch() {}

  private record End(String name, int ofport, String peer, Map<String, String> bfd) {
    boolean is(Interface row) {
      return row.type().equals("patch")
          && row.options().equals(Map.of("peer", peer))
          && row.ofportRequest().equals(OptionalInt.of(ofport))
          && row.bfd().equals(bfd);
    }

    RowValues columns() {
      return RowValues.of()
          .with("type", "patch")
          .with("options", Map.of("peer", peer))
          .with("ofport_request", (long) ofport)
          .with("bfd", bfd);
    }
  }

  static List<HostEdit> edits(Row chassis, HostState host, Bridge bridge, Snapshot snapshot) {
    var missing = new TreeMap<String, End>();
    var watched = WatchedHosts.of(chassis, snapshot);
    var timers = WatchTimers.of(snapshot);
    for (var row : watched.byTunnel()) {
      int key = row.as(Chassis.class).getChassisKey();
      var pace = row.uuid().equals(chassis.uuid()) ? WatchTimers.DEFAULT : timers;
      patch(BY_TUNNEL + key, WatchPort.session(key), WatchPort.packets(key), pace, missing);
    }
    for (var row : watched.overLinks()) {
      int key = row.as(Chassis.class).getChassisKey();
      patch(
          OVER_LINK + key, WatchPort.linkSession(key), WatchPort.linkPackets(key), timers, missing);
    }
    var edits = new ArrayList<HostEdit>();
    for (var port : host.portsOf(bridge)) {
      if (MARK_VALUE.equals(port.externalIds().get(HostConfiguration.MARK))) {
        var end = missing.remove(port.name());
        var rows = host.interfacesOf(port);
        if (end == null || rows.size() != 1) {
          edits.add(new HostEdit.RemovePort(bridge.uuid(), port.uuid()));
        } else if (!end.is(rows.get(0))) {
          edits.add(new HostEdit.SetInterface(rows.get(0).uuid(), end.columns()));
        }
      }
    }
    var marks = RowValues.of().with("external_ids", Map.of(HostConfiguration.MARK, MARK_VALUE));
    missing
        .values()
        .forEach(
            end ->
                edits.add(new HostEdit.AddPort(bridge.uuid(), end.name(), marks, end.columns())));
    return edits;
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
    ends.put(name, new End(name, session, other, bfd));
    ends.put(other, new End(other, packets, name, Map.of()));
  }
}
