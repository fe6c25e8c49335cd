package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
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
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The chassis in the groups of {@link HaGroupTable} and {@link PortGatewaysTable}. */
final class HaChassisTable implements RowDerivation {
  @Override
  public String table() {
    return "HA_Chassis";
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(HaChassis.class, GatewayChassis.class);
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return row.value() instanceof HaChassis member
        ? member.getGroupsList().stream().anyMatch(group -> HaGroupTable.isShown(group, snapshot))
        : row.as(GatewayChassis.class).getRouterPortsList().stream()
            .flatMap(port -> snapshot.row(LogicalRouterPort.class, UUID.fromString(port)).stream())
            .anyMatch(port -> PortGatewaysTable.isShown(port, snapshot));
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    boolean ofGroup = row.value() instanceof HaChassis;
    var name =
        ofGroup
            ? row.as(HaChassis.class).getChassisName()
            : row.as(GatewayChassis.class).getChassisName();
    return switch (column) {
      case "chassis" -> ChassisTable.shown(name, snapshot).flatMap(SouthboundData::row);
      case "priority" ->
          SouthboundData.number(
              ofGroup
                  ? row.as(HaChassis.class).getPriority()
                  : row.as(GatewayChassis.class).getPriority());
      case "external_ids" -> SouthboundData.pairs(Map.of("chassis-name", name));
      default -> Optional.empty();
    };
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        LogicalRouterPort.class,
        LogicalSwitchPort.class,
        LogicalRouter.class,
        Chassis.class,
        Encap.class);
  }

  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    var type = change.kind().type();
    if (type == LogicalSwitchPort.class) {
      return HaGroupTable.ofMachines(change).flatMap(group -> members(group, after)).distinct();
    } else if (type == LogicalRouterPort.class) {
      return change.sides().flatMap(row -> members(row, after)).distinct();
    }
    var ofRouters =
        GatewayPortTable.affected(change, before, after)
            .flatMap(port -> after.row(LogicalRouterPort.class, port).stream())
            .flatMap(row -> members(row, after));
    return Stream.concat(ofRouters, naming(change, before, after)).distinct();
  }

  /** Returns the members of groups that name a chassis which appears or disappears. */
  private static Stream<UUID> naming(Change change, Snapshot before, Snapshot after) {
    var names =
        change.kind().type() == Chassis.class
            ? change.sides().map(Row::name)
            : change.kind().type() == Encap.class
                ? ChassisTable.appeared(change, before, after)
                    .flatMap(chassis -> after.get(Chassis.class, chassis).stream())
                    .map(Chassis::getName)
                : Stream.<String>of();
    return names.flatMap(name -> after.index(HaChassis.class, "chassis_name", name).stream());
  }

  private static Stream<UUID> members(String group, Snapshot snapshot) {
    return snapshot.index(HaChassis.class, "groups", group).stream();
  }

  private static Stream<UUID> members(Row routerPort, Snapshot snapshot) {
    var port = routerPort.as(LogicalRouterPort.class);
    var own = snapshot.index(GatewayChassis.class, "router_ports", routerPort.uuid().toString());
    return port.hasHaChassisGroup()
        ? Stream.concat(own.stream(), members(port.getHaChassisGroup(), snapshot))
        : own.stream();
  }
}
