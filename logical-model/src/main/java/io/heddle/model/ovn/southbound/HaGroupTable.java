package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Groups of chassis that are used by routers' ports, or that serve machines. */
final class HaGroupTable implements RowDerivation {
  static final String TABLE = "HA_Chassis_Group";

  @Override
  public String table() {
    return TABLE;
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(HaChassisGroup.class);
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return isShown(row.uuid().toString(), snapshot);
  }

  static boolean isShown(String group, Snapshot snapshot) {
    return snapshot
            .streamRows(LogicalRouterPort.class, "ha_chassis_group", group)
            .anyMatch(port -> GatewayPortTable.isGateway(port, snapshot))
        || snapshot
            .values(LogicalSwitchPort.class, "ha_chassis_group", group)
            .anyMatch(ServedMachines::is);
  }

  /** Returns the groups of a switch port before and after a change. */
  static Stream<String> ofMachines(Change change) {
    return change
        .sides(LogicalSwitchPort.class)
        .filter(LogicalSwitchPort::hasHaChassisGroup)
        .map(LogicalSwitchPort::getHaChassisGroup);
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    return switch (column) {
      case "name" -> SouthboundData.text(row.name());
      case "ha_chassis" ->
          SouthboundData.rows(snapshot.index(HaChassis.class, "groups", row.uuid().toString()));
      default -> Optional.empty();
    };
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        HaChassis.class, LogicalRouterPort.class, LogicalRouter.class, LogicalSwitchPort.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    if (change.kind().type() == HaChassis.class) {
      return change
          .sides()
          .flatMap(row -> row.as(HaChassis.class).getGroupsList().stream())
          .map(UUID::fromString);
    } else if (change.kind().type() == LogicalSwitchPort.class) {
      return ofMachines(change).map(UUID::fromString);
    }
    var ports =
        change.kind().type() == LogicalRouterPort.class
            ? change.sides()
            : GatewayPortTable.affected(change, before, after)
                .flatMap(port -> after.row(LogicalRouterPort.class, port).stream());
    return ports
        .map(row -> row.as(LogicalRouterPort.class))
        .filter(LogicalRouterPort::hasHaChassisGroup)
        .map(port -> UUID.fromString(port.getHaChassisGroup()));
  }
}
