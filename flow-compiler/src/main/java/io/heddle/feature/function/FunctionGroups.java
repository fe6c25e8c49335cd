package io.heddle.feature.function;

import io.heddle.framework.topology.Routing;
import io.heddle.model.host.PortClaims;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.NetworkFunctionHealthCheck;
import io.heddle.v1.ServiceMonitor;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Groups of network functions, and the function of each that gets its packets. */
public final class FunctionGroups {
  /** The type of the {@link ServiceMonitor} rows of functions. */
  public static final String MONITOR = "network-function";

  private FunctionGroups() {}

  /** The group that gets the packets of a rule. Only rules that accept packets have one. */
  public static Optional<UUID> of(Acl rule) {
    return rule.hasNetworkFunctionGroup() && rule.getAction().startsWith("allow")
        ? Optional.of(UUID.fromString(rule.getNetworkFunctionGroup()))
        : Optional.empty();
  }

  /** Whether the functions get copies instead of the packets themselves. */
  public static boolean taps(NetworkFunctionGroup group) {
    return group.getMode().equals("vtap");
  }

  /** The functions of a group that have no fault, in the order of their IDs. */
  public static List<Row> members(NetworkFunctionGroup group, RowSource rows) {
    return group.getNetworkFunctionList().stream()
        .flatMap(uuid -> rows.row(NetworkFunction.class, UUID.fromString(uuid)).stream())
        .filter(function -> taps(group) || fault(function, rows).isEmpty())
        .sorted(Comparator.comparingInt(function -> function.as(NetworkFunction.class).getId()))
        .toList();
  }

  /** The function that gets the packets. It stays active as long as it works. */
  public static Optional<Row> active(NetworkFunctionGroup group, RowSource rows) {
    var working =
        members(group, rows).stream().filter(one -> works(one, taps(group), rows)).toList();
    return working.stream()
        .filter(one -> one.uuid().toString().equals(group.getNetworkFunctionActive()))
        .findFirst()
        .or(() -> working.stream().findFirst());
  }

  private static boolean works(Row row, boolean tap, RowSource rows) {
    var function = row.as(NetworkFunction.class);
    if (!isBound(function.getInport(), rows)) {
      return false;
    }
    return tap
        || (isBound(function.getOutport(), rows)
            && (healthCheck(row.uuid(), rows).isEmpty() || isOnline(function, rows)));
  }

  private static boolean isBound(String reference, RowSource rows) {
    return port(reference, rows)
        .filter(port -> !port.hasEnabled() || port.getEnabled())
        .flatMap(port -> PortClaims.of(port, rows).holder())
        .isPresent();
  }

  private static boolean isOnline(NetworkFunction function, RowSource rows) {
    return port(function.getOutport(), rows).stream()
        .flatMap(port -> rows.streamRows(ServiceMonitor.class, "logical_port", port.getName()))
        .map(row -> row.as(ServiceMonitor.class))
        .anyMatch(
            monitor -> monitor.getType().equals(MONITOR) && monitor.getStatus().equals("online"));
  }

  /** The row of one of a function's ports. */
  public static Optional<LogicalSwitchPort> port(String reference, RowSource rows) {
    return rows.get(LogicalSwitchPort.class, UUID.fromString(reference));
  }

  public static Optional<NetworkFunctionHealthCheck> healthCheck(UUID function, RowSource rows) {
    return rows.values(NetworkFunctionHealthCheck.class, "network_functions", "" + function)
        .findFirst();
  }

  /** The reason why packets cannot pass through a function, if there is one. */
  public static Optional<String> fault(Row row, RowSource rows) {
    var function = row.as(NetworkFunction.class);
    if (function.getInport().equals(function.getOutport())) {
      return Optional.of("inport and outport are the same; set two ports");
    }
    long switches =
        Stream.of(function.getInport(), function.getOutport())
            .map(reference -> port(reference, rows).map(LogicalSwitchPort::getLogicalSwitch))
            .distinct()
            .count();
    if (switches > 1) {
      return Optional.of("inport and outport are in different switches; set ports of one switch");
    }
    return rival(row, rows)
        .map(other -> "the older function " + other.name() + " has one of its ports; set others");
  }

  /** An older function with one of the same ports, so that the way of packets would be unclear. */
  private static Optional<Row> rival(Row row, RowSource rows) {
    var function = row.as(NetworkFunction.class);
    return Stream.of(function.getInport(), function.getOutport())
        .flatMap(
            port ->
                Stream.of("inport", "outport")
                    .flatMap(column -> rows.index(NetworkFunction.class, column, port).stream()))
        .flatMap(uuid -> rows.row(NetworkFunction.class, uuid).stream())
        .min(Routing.FIRST)
        .filter(oldest -> !oldest.uuid().equals(row.uuid()));
  }
}
