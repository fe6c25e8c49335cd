package io.heddle.model.gateway;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import io.heddle.v1.LostGateway;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * The hosts that can have the router ports without a gateway in a physical network. The first few
 * connected hosts watch each other by tunnel, and the controller moves the ports when they report
 * the loss of one. A host that has only lost its controller keeps them: it would go on using their
 * addresses.
 */
public final class DesignatedHosts {
  /** One has the ports, the next one replaces it, and the third confirms the loss. */
  public static final int MOST = 3;

  private static final int CONFIRMED = 2;

  private DesignatedHosts() {}

  /** The order of connected hosts: by key, and drained ones last. */
  public static Comparator<UUID> order(RowSource rows) {
    return Comparator.comparing((UUID chassis) -> Drain.is(chassis, rows))
        .thenComparingInt(chassis -> row(chassis, rows).getChassisKey());
  }

  /** Of connected hosts in their order, those that watch each other; none unless there are two. */
  public static List<UUID> group(List<UUID> connected, RowSource rows) {
    var group =
        connected.stream()
            .limit(MOST)
            .takeWhile(chassis -> !RemoteChassis.speaksOvn(chassis, rows))
            .takeWhile(chassis -> row(chassis, rows).getChassisKey() <= WatchPort.MOST)
            .toList();
    return group.size() < 2 ? List.of() : group;
  }

  /** The first host of a group that no later one has replaced. */
  public static UUID active(List<UUID> group, AllRows rows) {
    var active = group.get(0);
    for (var next : group.subList(1, group.size())) {
      if (reports(next, active, rows)
          && GatewayReports.about(active, rows) > GatewayReports.about(next, rows)
          && isConfirmed(active, group, rows)) {
        active = next;
      }
    }
    return active;
  }

  /** A host that is cut off reports the others, so one report suffices only without a third. */
  private static boolean isConfirmed(UUID lost, List<UUID> group, AllRows rows) {
    if (GatewayChoice.isCandidate(row(lost, rows).getName(), rows)
        && !GatewayReports.areConfirmed(lost, rows)) {
      return false;
    }
    return GatewayReports.about(lost, rows) >= CONFIRMED
        || group.stream()
            .filter(other -> !other.equals(lost) && !reports(other, lost, rows))
            .allMatch(other -> GatewayReports.about(other, rows) >= CONFIRMED);
  }

  private static boolean reports(UUID chassis, UUID lost, RowSource rows) {
    return !rows.index(LostGateway.class, "chassis,gateway", chassis + "," + lost).isEmpty();
  }

  private static Chassis row(UUID chassis, RowSource rows) {
    return rows.get(Chassis.class, chassis).orElseThrow();
  }
}
