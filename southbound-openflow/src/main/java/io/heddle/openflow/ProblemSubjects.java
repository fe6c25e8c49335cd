package io.heddle.openflow;

import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.update.Reconciler.Refused;
import io.heddle.v1.Chassis;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Names the configured rows that a problem concerns. */
final class ProblemSubjects {
  private ProblemSubjects() {}

  /** Problem of the row whose flow a switch refused. */
  static Problem refused(Snapshot network, String chassis, Refused refused) {
    var unit = refused.unit();
    var message =
        "chassis %s rejects a flow of %s: %s; update its Open vSwitch, or report this"
            .formatted(chassis, unit.feature(), refused.reason());
    return row(network, unit)
        .map(row -> new Problem(row.kind().name(), row.name(), message))
        .orElseGet(() -> new Problem(unit.feature(), String.valueOf(unit.subject()), message));
  }

  /** Problem of a full conntrack table or zone. It may read all routers and ports. */
  static Problem fullZone(Snapshot network, UUID chassis, int zone) {
    var host = network.row(Chassis.class, chassis).map(Row::name).orElseGet(chassis::toString);
    if (zone == ConntrackWatch.TABLE) {
      return new Problem(
          Impact.OUTAGE,
          "Chassis",
          host,
          "its conntrack table is full, so new connections fail; increase its size, or limit the"
              + " port or router that fills it, see hosts.md#a-full-conntrack-table");
    }
    var message =
        ("conntrack zone %d on chassis %s is full, so new connections in it fail; check what opens"
                + " them, or increase options:ct-zone-limit")
            .formatted(zone, host);
    return userOfZone(network, chassis, zone)
        .map(row -> new Problem(Impact.FAILURE, row.kind().name(), row.name(), message))
        .orElseGet(() -> new Problem(Impact.FAILURE, "Chassis", host, message));
  }

  private static Optional<Row> userOfZone(Snapshot network, UUID chassis, int zone) {
    var bound =
        network
            .values(PortBinding.class, "chassis", chassis.toString())
            .filter(binding -> binding.getCtZone() == zone)
            .flatMap(
                binding ->
                    network.streamRows(LogicalSwitchPort.class, "name", binding.getLogicalPort()));
    var kept =
        network
            .values(KeptZone.class, "chassis", chassis.toString())
            .filter(row -> row.getZone() == zone)
            .map(row -> UUID.fromString(row.getUser()))
            .flatMap(
                user ->
                    network
                        .row(LogicalRouter.class, user)
                        .or(() -> network.row(LogicalSwitchPort.class, user))
                        .stream());
    var routers =
        network.rows(LogicalRouter.class).values().stream()
            .filter(
                row ->
                    row.value() instanceof LogicalRouter router
                        && (router.getNatZone() == zone || router.getReplyZone() == zone));
    var others =
        network.rows(LogicalSwitchPort.class).values().stream()
            .filter(
                row ->
                    row.value() instanceof LogicalSwitchPort port
                        && (port.getContainerZone() == zone || port.getRouterZone() == zone));
    return Stream.of(bound, kept, routers, others).flatMap(rows -> rows).findFirst();
  }

  /**
   * Row of the unit's subject. If the subject is a value, the logical switch or chassis that it
   * belongs to.
   */
  private static Optional<Row> row(Snapshot network, UnitKey unit) {
    if (unit.subject() instanceof UUID uuid) {
      return row(network, uuid);
    }
    if (unit.layer() instanceof Layer.Datapath datapath) {
      return row(network, datapath.logicalSwitch());
    }
    if (unit.layer() instanceof Layer.Host host) {
      return row(network, host.chassis());
    }
    return Optional.empty();
  }

  private static Optional<Row> row(Snapshot network, UUID uuid) {
    return Schema.rows().kinds().stream()
        .flatMap(kind -> network.row(kind, uuid).stream())
        .findFirst();
  }
}
