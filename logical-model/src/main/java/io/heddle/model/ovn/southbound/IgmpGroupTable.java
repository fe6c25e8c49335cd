package io.heddle.model.ovn.southbound;

import com.google.protobuf.Message;
import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The members of multicast groups. Heddle has a row for each member, and this table one for all
 * members that a group has in one switch on one chassis: that of the first.
 */
final class IgmpGroupTable implements RowDerivation {
  /** The place of a member, as far as it is known. */
  private record Place(String logicalSwitch, Optional<UUID> chassis) {}

  @Override
  public String table() {
    return "IGMP_Group";
  }

  @Override
  public List<Class<? extends Message>> kinds() {
    return List.of(IgmpGroup.class);
  }

  private static Optional<LogicalSwitchPort> port(Row row, Snapshot snapshot) {
    var port = UUID.fromString(row.as(IgmpGroup.class).getPort());
    return snapshot.get(LogicalSwitchPort.class, port);
  }

  private static Optional<Place> place(Row row, Snapshot snapshot) {
    return port(row, snapshot)
        .map(port -> new Place(port.getLogicalSwitch(), SwitchPortTable.holder(port, snapshot)));
  }

  /** All members of a row's group in the same switch on the same chassis. */
  private static Stream<Row> together(Row row, Snapshot snapshot) {
    var place = place(row, snapshot);
    var address = row.as(IgmpGroup.class).getAddress();
    return snapshot
        .streamRows(IgmpGroup.class, "address", address)
        .filter(other -> place(other, snapshot).equals(place));
  }

  @Override
  public boolean shows(Row row, Snapshot snapshot) {
    return together(row, snapshot)
        .map(Row::uuid)
        .min(Comparator.naturalOrder())
        .filter(row.uuid()::equals)
        .isPresent();
  }

  @Override
  public Optional<Datum> get(String column, Row row, Snapshot snapshot) {
    var group = row.as(IgmpGroup.class);
    var chassis = place(row, snapshot).flatMap(Place::chassis);
    return switch (column) {
      case "address" -> SouthboundData.text(group.getAddress());
      case "protocol" -> SouthboundData.text(group.getProtocol());
      case "chassis" -> chassis.flatMap(SouthboundData::row);
      case "chassis_name" ->
          chassis
              .flatMap(uuid -> snapshot.get(Chassis.class, uuid))
              .flatMap(found -> SouthboundData.text(found.getName()));
      case "datapath" ->
          port(row, snapshot)
              .flatMap(port -> SouthboundData.row(UUID.fromString(port.getLogicalSwitch())));
      case "ports" ->
          SouthboundData.rows(
              together(row, snapshot)
                  .map(other -> UUID.fromString(other.as(IgmpGroup.class).getPort()))
                  .toList());
      default -> Optional.empty();
    };
  }

  @Override
  public List<Class<? extends Message>> sources() {
    return List.of(
        IgmpGroup.class, LogicalSwitchPort.class, PortBinding.class, Chassis.class, Encap.class);
  }

  /** All rows of the groups whose members have changed or moved. */
  @Override
  public Stream<UUID> touched(Change change, Snapshot before, Snapshot after) {
    return changed(change, before, after)
        .map(row -> row.as(IgmpGroup.class).getAddress())
        .distinct()
        .flatMap(address -> after.index(IgmpGroup.class, "address", address).stream());
  }

  private static Stream<Row> changed(Change change, Snapshot before, Snapshot after) {
    if (change.kind().type() == IgmpGroup.class) {
      return change.sides();
    }
    var ports =
        change.kind().type() == LogicalSwitchPort.class
            ? Stream.of(change.uuid())
            : SwitchPortTable.moved(change, before, after);
    return ports.flatMap(port -> after.streamRows(IgmpGroup.class, "port", port.toString()));
  }

  /** The VMs join again with their next report. */
  @Override
  public boolean deletable() {
    return true;
  }

  @Override
  public Stream<Write> delete(UUID row, Snapshot before) {
    return before.row(IgmpGroup.class, row).stream()
        .flatMap(first -> together(first, before))
        .map(member -> new Write(member.kind(), member.uuid(), Optional.empty()));
  }
}
