package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Gateways of routers' ports. In OVN, the row "cr-PORT" of type chassisredirect is the instance of
 * a port on the chassis that is its gateway now.
 */
final class GatewayPortTable implements RowDerivation {
  private static final String REDIRECT_TYPE = "redirect-type";
  private static final int LAST_KEY = 32767;

  /** Returns the name of the row for a router's port. */
  static String name(String routerPort) {
    return "cr-" + routerPort;
  }

  /** Returns whether the table has a row for a router's port. */
  static boolean isGateway(Row routerPort, Snapshot snapshot) {
    return choice(routerPort, snapshot).isOfPort();
  }

  private static GatewayChoice choice(Row routerPort, Snapshot snapshot) {
    return GatewayChoice.of(routerPort.uuid(), routerPort.as(LogicalRouterPort.class), snapshot);
  }

  @Override
  public String table() {
    return RouterPortTable.TABLE;
  }

  @Override
  public UUID counterpart(UUID row) {
    return SouthboundData.second(row);
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(LogicalRouterPort.class);
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return isGateway(row, snapshot);
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var port = row.as(LogicalRouterPort.class);
    return switch (column) {
      case "logical_port" -> SouthboundData.text(name(port.getName()));
      case "type" -> SouthboundData.text("chassisredirect");
      case "options" -> SouthboundData.pairs(options(port));
      case "datapath" -> SouthboundData.row(UUID.fromString(port.getLogicalRouter()));
      case "tunnel_key" -> SouthboundData.number(tunnelKey(port));
      case "chassis" -> chassis(row, snapshot).flatMap(SouthboundData::row);
      case "ha_chassis_group" ->
          SouthboundData.row(
              port.hasHaChassisGroup()
                  ? UUID.fromString(port.getHaChassisGroup())
                  : SouthboundData.second(row.uuid()));
      case "mac" -> SouthboundData.texts(List.of(RouterPortTable.addresses(port)));
      case "up" -> SouthboundData.truth(chassis(row, snapshot).isPresent());
      case "external_ids" -> SouthboundData.pairs(port.getExternalIdsMap());
      default -> Optional.empty();
    };
  }

  /**
   * Returns the chassis in the port's status, which is written after the row exists. Neutron looks
   * for the gateway only when the row changes, and in OVN the gateway writes the column.
   */
  private static Optional<UUID> chassis(Row row, Snapshot snapshot) {
    var name =
        row.as(LogicalRouterPort.class).getStatusOrDefault(GatewayChoice.HOSTING_CHASSIS, "");
    return snapshot.index(Chassis.class, "name", name).stream()
        .findFirst()
        .filter(chassis -> ChassisTable.isShown(chassis.toString(), snapshot));
  }

  private static Map<String, String> options(LogicalRouterPort port) {
    var options = new TreeMap<>(Map.of("distributed-port", port.getName()));
    if (port.containsOptions(REDIRECT_TYPE)) {
      options.put(REDIRECT_TYPE, port.getOptionsOrThrow(REDIRECT_TYPE));
    }
    return options;
  }

  /**
   * Returns the key for remote chassis, or else a number that no port of the router has: the keys
   * of ports are given out from below.
   */
  private static int tunnelKey(LogicalRouterPort port) {
    return RemoteChassis.redirectKey(port.getOptionsMap()).orElse(LAST_KEY - port.getTunnelKey());
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        LogicalRouter.class, GatewayChassis.class, HaChassis.class, Chassis.class, Encap.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return affected(change, before, after);
  }

  /** Returns the router ports whose gateway, as this database shows it, may have changed. */
  static Stream<UUID> affected(Change change, Snapshot before, Snapshot after) {
    var ports =
        change.kind().type() == Encap.class
            ? ChassisTable.appeared(change, before, after)
                .findFirst()
                .map(c -> GatewayChoice.all(after))
            : Optional.of(GatewayChoice.affected(after, change));
    return ports.orElse(Set.of()).stream();
  }
}
