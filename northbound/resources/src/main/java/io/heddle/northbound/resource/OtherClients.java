package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.change.ForeignRows;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.resource.draft.Dependents;
import io.heddle.northbound.resource.network.Networks;
import io.heddle.northbound.resource.network.RouterPlan;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.topology.Router;
import io.heddle.v1.Difference;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the rows of other clients that a change of resources concerns. */
final class OtherClients {
  private static final int NAMED = 10;

  private OtherClients() {}

  /** The rows that refer to those of an owner or to its routers. They survive pruning. */
  static Difference staying(Rows rows, List<String> owners) {
    Set<String> routers =
        rows.snapshot()
            .values(LogicalRouterPort.class)
            .filter(port -> owners.contains(port.getExternalIdsOrDefault(ExternalIds.OWNER, "")))
            .map(LogicalRouterPort::getLogicalRouter)
            .collect(Collectors.toSet());
    return ForeignRows.of(
        rows.snapshot(),
        row -> owners.contains(OwnerMarks.of(row)) || routers.contains(row.uuid().toString()),
        row -> !owners.contains(OwnerMarks.of(row)) && !isShared(row, rows));
  }

  /**
   * Refuses to delete rows that belong to no resource, and returns notes about those that a change
   * deletes or edits.
   *
   * @param changes may have a row several times
   * @param own the rows of the request itself
   */
  static List<String> check(
      Collection<Change> changes, Rows before, Snapshot after, Predicate<Row> own, boolean force) {
    var affected =
        ForeignRows.changedBy(changes, before.snapshot())
            .filter(row -> !own.test(row) && !belongsToResource(row, before))
            .collect(Collectors.partitioningBy(row -> after.row(row.kind(), row.uuid()).isEmpty()));
    Dependents.refuse(
        "the change would delete rows of other clients",
        affected.get(true).stream().filter(any -> !force).map(ForeignRows::called),
        "delete them first, or give --force");
    return Stream.concat(note("deletes", affected.get(true)), note("edits", affected.get(false)))
        .toList();
  }

  private static Stream<String> note(String verb, List<Row> rows) {
    var names = rows.stream().map(ForeignRows::called).distinct().sorted().toList();
    var more = names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "";
    var first = String.join(", ", names.subList(0, Math.min(NAMED, names.size())));
    return Stream.of("warning: the change " + verb + " rows of other clients: " + first + more)
        .filter(any -> !names.isEmpty());
  }

  /** Whether it is a part of a router or uplink, or an implied row. These have no owner. */
  private static boolean isShared(Row row, Rows rows) {
    var snapshot = rows.snapshot();
    if (row.value() instanceof HaChassis host) {
      return host.getGroupsList().stream()
          .flatMap(group -> snapshot.get(HaChassisGroup.class, UUID.fromString(group)).stream())
          .anyMatch(group -> group.containsExternalIds(Mark.UPLINK.key()));
    } else if (row.value() instanceof StaticRoute route && !Implied.has(route)) {
      var ports = rows.where(LogicalRouterPort.class, "logical_router", route.getLogicalRouter());
      return route.getIpPrefix().endsWith("/0")
          && RouterPlan.ledThrough(route, Router.outside(ports).id(Mark.UPLINK), rows);
    }
    var ids = ids(row);
    return ids.containsKey(Implied.KEY)
        || (ids.containsKey(Mark.ROUTER.key())
            && !ids.containsKey(Mark.SERVICE.key())
            && !ids.containsKey(Mark.NETWORK.key()));
  }

  static boolean belongsToResource(Row row, Rows rows) {
    return hasMark(row.value())
        || isShared(row, rows)
        || (row.value() instanceof LogicalSwitchPort port && isLink(port, rows));
  }

  /** The switch of a deleted network loses its mark together with this port. */
  private static boolean isLink(LogicalSwitchPort port, Rows rows) {
    return Networks.isLink(port)
        && rows.snapshot()
            .get(LogicalSwitch.class, UUID.fromString(port.getLogicalSwitch()))
            .filter(OtherClients::hasMark)
            .isPresent();
  }

  static boolean hasMark(Message row) {
    return ExternalIds.existIn(Schema.rows().kind(row))
        && Stream.of(Mark.values()).anyMatch(mark -> ExternalIds.of(row).containsKey(mark.key()));
  }

  private static Map<String, String> ids(Row row) {
    return ExternalIds.existIn(row.kind()) ? ExternalIds.of(row.value()) : Map.of();
  }
}
