package io.heddle.openflow;

import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.openflow.update.Reconciler.Refused;
import java.util.Optional;
import java.util.UUID;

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
