package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Ports of routers. Those of a router with {@code options:chassis} are on that chassis. */
final class RouterPortTable implements RowDerivation {
  static final String TABLE = "Port_Binding";
  static final String PATCH = "patch";
  static final String GATEWAY = "l3gateway";

  /** The option with the chassis of such a port. */
  static final String GATEWAY_CHASSIS = "l3gateway-chassis";

  @Override
  public String table() {
    return TABLE;
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(LogicalRouterPort.class);
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var port = row.as(LogicalRouterPort.class);
    var gateway = GatewayChoice.ofRouter(UUID.fromString(port.getLogicalRouter()), snapshot);
    return switch (column) {
      case "logical_port" -> SouthboundData.text(port.getName());
      case "type" -> SouthboundData.text(gateway.isPresent() ? GATEWAY : PATCH);
      case "options" -> SouthboundData.pairs(options(row, gateway, snapshot));
      case "datapath" -> SouthboundData.row(UUID.fromString(port.getLogicalRouter()));
      case "tunnel_key" -> SouthboundData.number(port.getTunnelKey());
      case "chassis" ->
          gateway.flatMap(name -> ChassisTable.shown(name, snapshot)).flatMap(SouthboundData::row);
      case "mac" -> SouthboundData.texts(List.of(addresses(port)));
      case "up" ->
          SouthboundData.truth(
              gateway.flatMap(name -> ChassisTable.shown(name, snapshot)).isPresent());
      case "external_ids" -> SouthboundData.pairs(port.getExternalIdsMap());
      default -> Optional.empty();
    };
  }

  static String addresses(LogicalRouterPort port) {
    return (port.getMac() + " " + String.join(" ", port.getNetworksList())).strip();
  }

  private static Map<String, String> options(Row row, Optional<String> gateway, Snapshot snapshot) {
    var port = row.as(LogicalRouterPort.class);
    var options = new TreeMap<String, String>();
    peer(port, snapshot).ifPresent(peer -> options.put("peer", peer));
    gateway.ifPresent(chassis -> options.put(GATEWAY_CHASSIS, chassis));
    if (options.containsKey("peer") && GatewayPortTable.isGateway(row, snapshot)) {
      options.put("chassis-redirect-port", GatewayPortTable.name(port.getName()));
    }
    return options;
  }

  /**
   * Returns the port at the other end of the link: of another router, or the oldest of a switch.
   */
  private static Optional<String> peer(LogicalRouterPort port, Snapshot snapshot) {
    return port.hasPeer()
        ? Optional.of(port.getPeer())
        : SwitchPorts.leadingTo(port.getName(), snapshot).findFirst().map(Row::name);
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        LogicalSwitchPort.class,
        LogicalRouter.class,
        Chassis.class,
        Encap.class,
        GatewayChassis.class,
        HaChassis.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return change.kind().type() == LogicalSwitchPort.class
        ? change
            .sides()
            .flatMap(row -> AnnouncedAddresses.end(row.as(LogicalSwitchPort.class)).stream())
            .distinct()
            .flatMap(name -> after.rowByName(LogicalRouterPort.class, name).stream())
            .map(Row::uuid)
        : GatewayPortTable.affected(change, before, after);
  }
}
