package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.function.Predicate;

/** Indexes whose values are computed from a row, for the few rows that have a certain setting. */
public final class DerivedIndexes {
  /** The index of switch ports of type "router", by the UUID of their switch. */
  public static final String ROUTER_LINKS = "router links";

  /** The index of switch ports that have a {@code router_zone}, all with the value "". */
  public static final String ROUTER_ZONES = "router zones";

  /** The index of routers that have {@code options:ct-zone-limit}, all with the value "". */
  public static final String ZONE_LIMITS = "zone limits";

  /** The switches whose option of this name is true, under the empty value. */
  public static final String OBSERVED = "observe";

  private DerivedIndexes() {}

  static List<Index> of(Kind kind) {
    if (kind.type() == LogicalSwitchPort.class) {
      return List.of(
          RequestedChassis.index(kind),
          new Index(kind, ROUTER_LINKS, row -> linkedSwitch((LogicalSwitchPort) row)),
          having(kind, ROUTER_ZONES, row -> ((LogicalSwitchPort) row).getRouterZone() != 0));
    }
    if (kind.type() == LogicalSwitch.class) {
      return List.of(
          having(
              kind,
              OBSERVED,
              row ->
                  ((LogicalSwitch) row)
                      .getOtherConfigOrDefault(OBSERVED, "")
                      .equalsIgnoreCase("true")));
    }
    return kind.type() == LogicalRouter.class
        ? List.of(
            having(
                kind, ZONE_LIMITS, row -> ((LogicalRouter) row).containsOptions("ct-zone-limit")))
        : List.of();
  }

  private static List<String> linkedSwitch(LogicalSwitchPort port) {
    return port.getType().equals("router") ? List.of(port.getLogicalSwitch()) : List.of();
  }

  private static Index having(Kind kind, String name, Predicate<Message> setting) {
    return new Index(kind, name, row -> setting.test(row) ? List.of("") : List.of());
  }
}
