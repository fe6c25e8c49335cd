package io.heddle.kubernetes.store;

import com.google.common.base.Splitter;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the chassis that leaves together with a node, so that removed nodes leave no tunnels. */
final class NodeChassis {
  /** The word that {@code heddle-cni node} adds to {@code ovn-cms-options}. */
  private static final String MARK = "heddle-kubernetes";

  private NodeChassis() {}

  /** Returns the chassis of a node's port, unless it has ports of other clients. */
  static Optional<Row> of(Row port, Snapshot snapshot) {
    var host = port.as(LogicalSwitchPort.class).getHost();
    return snapshot
        .streamRows(Chassis.class, "name", host)
        .filter(chassis -> isMarked(chassis.as(Chassis.class)))
        .filter(chassis -> ports(chassis, snapshot).allMatch(OwnedRows::isOwned))
        .findFirst();
  }

  private static boolean isMarked(Chassis chassis) {
    var options = chassis.getOtherConfigOrDefault("ovn-cms-options", "");
    return Splitter.on(',').trimResults().splitToList(options).contains(MARK);
  }

  private static Stream<Row> ports(Row chassis, Snapshot snapshot) {
    return snapshot
        .values(PortBinding.class, "chassis", chassis.uuid().toString())
        .flatMap(
            binding ->
                snapshot.streamRows(LogicalSwitchPort.class, "name", binding.getLogicalPort()));
  }
}
