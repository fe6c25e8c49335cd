package io.heddle.model.gateway;

import io.heddle.model.schema.AllRows;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Ports of type "external" (ovn-nb(5)): machines in a physical network, such as VMs with SR-IOV and
 * bare metal. No chassis has an interface of theirs, but the active one of the port's group serves
 * them.
 */
public final class ServedMachines {
  public static final String TYPE = "external";

  private ServedMachines() {}

  public static boolean is(LogicalSwitchPort port) {
    return port.getType().equals(TYPE);
  }

  /** Returns the chassis that serves a machine, if one does. */
  public static Optional<UUID> chassis(LogicalSwitchPort port, AllRows rows) {
    return port.hasHaChassisGroup()
        ? GatewayChoice.ofGroup(port.getHaChassisGroup(), rows).active(rows)
        : Optional.empty();
  }

  /**
   * Returns the ports whose {@link #chassis} may differ because another row than theirs changed.
   *
   * @param after the snapshot after the change
   */
  public static Set<UUID> affected(Snapshot after, Change change) {
    var type = change.kind().type();
    if (GatewayReports.dependOn(type, after)) {
      return all(after);
    }
    if (type == HaChassis.class) {
      return change
          .sides()
          .flatMap(row -> row.as(HaChassis.class).getGroupsList().stream())
          .flatMap(
              group -> after.index(LogicalSwitchPort.class, "ha_chassis_group", group).stream())
          .collect(Collectors.toSet());
    }
    boolean any = Drain.isToggledBy(change) || (type == Chassis.class && change.changesName());
    return any ? all(after) : Set.of();
  }

  /** Returns the ports of all machines. */
  public static Set<UUID> all(Snapshot snapshot) {
    return snapshot.index(LogicalSwitchPort.class, "type", TYPE);
  }
}
