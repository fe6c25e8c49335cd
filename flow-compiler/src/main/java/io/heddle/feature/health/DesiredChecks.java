package io.heddle.feature.health;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.migration.Migrations;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The health checks that rows ask for.
 *
 * @param services by the UUID of their {@link ServiceMonitor} row
 * @param ofOvn the names of their chassis that OVN serves
 * @param reports the checks of ports, so that an overwritten status is corrected
 */
record DesiredChecks(
    Map<UUID, CheckedService> services, Set<String> ofOvn, Map<UUID, Row> reports) {
  static LiveQuery<Domain.Once, DesiredChecks> query() {
    return new LiveQuery<>(
        "health checks", new Domain.Once(), (once, rows) -> Optional.of(of(rows)));
  }

  private static DesiredChecks of(AllRows rows) {
    var services = CheckedService.in(rows);
    var hosts =
        services.values().stream()
            .flatMap(service -> service.place().stream())
            .map(Place::chassisName)
            .distinct();
    return new DesiredChecks(
        services,
        hosts.filter(name -> Migrations.isOfOvn(rows, name)).collect(Collectors.toSet()),
        rows.rows(LogicalSwitchPortHealthCheck.class));
  }
}
