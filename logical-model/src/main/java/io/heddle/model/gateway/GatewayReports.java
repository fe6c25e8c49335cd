package io.heddle.model.gateway;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LostGateway;
import java.util.Comparator;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The {@link LostGateway} rows about a chassis. They arrive and leave one by one. A host that is
 * cut off may report a healthy gateway before any other host reports it, and may still do so after
 * the others have stopped. So one report proves nothing while another host could confirm it.
 */
final class GatewayReports {
  private static final int CONFIRMED = 2;

  /** Kinds of row that decide which hosts could confirm a report. */
  private static final Set<Class<?>> OF_WATCHED_HOSTS =
      Set.of(Chassis.class, GatewayChassis.class, HaChassis.class);

  private GatewayReports() {}

  /** The number of hosts that do not reach a chassis. */
  static int about(UUID lost, RowSource rows) {
    return rows.index(LostGateway.class, "gateway", lost.toString()).size();
  }

  /** The hosts that do not reach a chassis. */
  static Stream<UUID> reporters(UUID lost, RowSource rows) {
    return rows.values(LostGateway.class, "gateway", lost.toString())
        .map(report -> UUID.fromString(report.getChassis()));
  }

  /** Whether two hosts report a chassis, or the only host that can. */
  static boolean areConfirmed(UUID lost, AllRows rows) {
    int reports = about(lost, rows);
    return reports >= CONFIRMED || (reports > 0 && !rows.shared(GatewayReports::areAwaited, lost));
  }

  /** Whether a working host has not reported the chassis. */
  private static boolean areAwaited(UUID lost, AllRows rows) {
    var reporters = reporters(lost, rows).toList();
    return watched(rows)
        .filter(host -> !RemoteChassis.speaksOvn(host.as(Chassis.class)))
        .map(Row::uuid)
        .filter(host -> !host.equals(lost) && !reporters.contains(host))
        .anyMatch(host -> about(host, rows) < CONFIRMED);
  }

  /**
   * The gateways and their first witness. The failure of other hosts may leave no rows, so a
   * verdict that waited for them might never come.
   */
  private static Stream<Row> watched(AllRows rows) {
    var hosts = RemoteChassis.others(rows);
    var witness =
        hosts.stream()
            .filter(host -> !GatewayChoice.isCandidate(host.name(), rows))
            .min(Comparator.comparingInt(host -> host.as(Chassis.class).getChassisKey()));
    return Stream.concat(
        witness.stream(),
        hosts.stream().filter(host -> GatewayChoice.isCandidate(host.name(), rows)));
  }

  /**
   * Whether a change of such a row may alter a verdict about any gateway.
   *
   * @param after the snapshot after the change
   */
  static boolean dependOn(Class<?> type, Snapshot after) {
    return type == LostGateway.class
        || (OF_WATCHED_HOSTS.contains(type)
            && after
                .values(LostGateway.class)
                .anyMatch(report -> about(UUID.fromString(report.getGateway()), after) == 1));
  }
}
