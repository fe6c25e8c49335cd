package io.heddle.model.counter;

import com.google.protobuf.Message;
import io.heddle.model.observation.RowNames;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.TrafficCount;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A row whose traffic is counted. */
public record Counted(TrafficCount.Type type, UUID row) {
  /** The option of a switch that counts the traffic of the routers' ports there. */
  public static final String OPTION = "count_routers";

  private static final Map<TrafficCount.Type, Class<? extends Message>> KINDS =
      Map.of(
          TrafficCount.Type.PORT, LogicalSwitchPort.class,
          TrafficCount.Type.UPLINK, LogicalRouterPort.class,
          TrafficCount.Type.FLOATING_IP, Nat.class,
          TrafficCount.Type.SERVICE, LoadBalancer.class);

  /** The type of count that rows of a kind have, if they have one. */
  public static Optional<TrafficCount.Type> typeOf(Kind kind) {
    return KINDS.keySet().stream().filter(type -> KINDS.get(type) == kind.type()).findFirst();
  }

  /** Whether a switch has the {@link #OPTION}. */
  public static boolean countsRouters(LogicalSwitch row) {
    return row.getOtherConfigOrDefault(OPTION, "").equalsIgnoreCase("true");
  }

  /** Empty if the row was deleted, or if only a newer version knows its type. */
  public Optional<Row> find(Snapshot snapshot) {
    return Optional.ofNullable(KINDS.get(type)).flatMap(kind -> snapshot.row(kind, row));
  }

  /** Describes the usage under the name that the platform's users know. */
  public Optional<TrafficCount> describe(Usage usage, Snapshot snapshot) {
    return find(snapshot)
        .map(
            found ->
                TrafficCount.newBuilder()
                    .setType(type)
                    .setRow(RowNames.of(found).toBuilder().setName(name(found, snapshot)))
                    .setTotal(usage.total().message())
                    .setPerSecond(usage.rate().message())
                    .build());
  }

  private static String name(Row row, Snapshot snapshot) {
    var known =
        switch (row.value()) {
          case LogicalSwitchPort port -> port.getExternalIdsOrDefault("neutron:port_name", "");
          case LogicalRouterPort port ->
              snapshot
                  .get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
                  .map(Counted::name)
                  .orElse("");
          case Nat rule -> rule.getExternalIp();
          default -> "";
        };
    return known.isEmpty() ? RowNames.name(row) : known;
  }

  private static String name(LogicalRouter router) {
    var known = router.getExternalIdsOrDefault("neutron:router_name", "");
    return known.isEmpty() ? router.getName() : known;
  }
}
