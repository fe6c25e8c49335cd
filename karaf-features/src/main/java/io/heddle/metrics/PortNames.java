package io.heddle.metrics;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.PortPackets;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Finds the names of ports by the numbers that packets carry. */
final class PortNames {
  private final Snapshot snapshot;

  /** Switches and routers by number. */
  private final Map<Long, Row> datapaths = new HashMap<>();

  /** Names of the ports of a switch or router by number, for those that were asked for. */
  private final Map<UUID, Map<Long, String>> ports = new HashMap<>();

  PortNames(Snapshot snapshot) {
    this.snapshot = snapshot;
    snapshot
        .rows(LogicalSwitch.class)
        .values()
        .forEach(row -> datapaths.put(number(row.as(LogicalSwitch.class).getTunnelKey()), row));
    snapshot
        .rows(LogicalRouter.class)
        .values()
        .forEach(row -> datapaths.put(number(row.as(LogicalRouter.class).getTunnelKey()), row));
  }

  private static long number(int key) {
    return Integer.toUnsignedLong(key);
  }

  String of(PortPackets.Source source) {
    var datapath = datapaths.get(source.datapath());
    if (source.datapath() == 0) {
      // No switch or router has this key. The host's own probes of its tunnels have it.
      return "(the host)";
    } else if (datapath == null) {
      return "deleted (%d in %d)".formatted(source.port(), source.datapath());
    }
    var name = ports.computeIfAbsent(datapath.uuid(), uuid -> ports(datapath)).get(source.port());
    if (name != null) {
      return name;
    }
    var owner = datapath.name().isEmpty() ? datapath.uuid().toString() : datapath.name();
    return source.port() == 0 ? owner : "deleted (%d in %s)".formatted(source.port(), owner);
  }

  private Map<Long, String> ports(Row datapath) {
    var uuid = datapath.uuid().toString();
    if (datapath.kind().type() == LogicalRouter.class) {
      return snapshot
          .values(LogicalRouterPort.class, "logical_router", uuid)
          .collect(
              Collectors.toMap(
                  port -> number(port.getTunnelKey()),
                  LogicalRouterPort::getName,
                  (one, other) -> one));
    }
    return snapshot
        .values(LogicalSwitchPort.class, "logical_switch", uuid)
        .collect(
            Collectors.toMap(
                port -> number(port.getTunnelKey()),
                LogicalSwitchPort::getName,
                (one, other) -> one));
  }
}
