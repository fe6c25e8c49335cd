package io.heddle.model.schema;

import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Finds the ports of switches without a search. */
public final class SwitchPorts {
  private SwitchPorts() {}

  /** The switch with the key that its packets carry. */
  public static Optional<UUID> logicalSwitch(long datapath, RowSource rows) {
    return rows.index(LogicalSwitch.class, "tunnel_key", String.valueOf((int) datapath)).stream()
        .findFirst();
  }

  /** The port with the keys that its packets carry. */
  public static Optional<Row> withKeys(long datapath, long port, RowSource rows) {
    return logicalSwitch(datapath, rows).flatMap(in -> withKey(in, port, rows));
  }

  public static Optional<Row> withKey(UUID logicalSwitch, long port, RowSource rows) {
    return rows.streamRows(
            LogicalSwitchPort.class, DerivedIndexes.PORT_KEY, logicalSwitch + "," + (int) port)
        .findFirst();
  }

  /** A switch's ports of a type that is not empty. */
  public static Set<UUID> ofType(String logicalSwitch, String type, RowSource rows) {
    return rows.index(
        LogicalSwitchPort.class, DerivedIndexes.TYPE_IN_SWITCH, logicalSwitch + "," + type);
  }

  /** The values of {@link #ofType}. */
  public static Stream<LogicalSwitchPort> values(
      String logicalSwitch, String type, RowSource rows) {
    return rows.values(
        LogicalSwitchPort.class, DerivedIndexes.TYPE_IN_SWITCH, logicalSwitch + "," + type);
  }

  /** The key of the index that {@link #leadingTo} reads. */
  public static IndexKey leadingToKey(String routerPort) {
    return new IndexKey(
        Schema.rows().kind(LogicalSwitchPort.class), DerivedIndexes.ROUTER_PORT, routerPort);
  }

  /** The ports that lead to the router port with this name, the oldest first. */
  public static Stream<Row> leadingTo(String routerPort, RowSource rows) {
    return rows.rows(LogicalSwitchPort.class, DerivedIndexes.ROUTER_PORT, routerPort).stream()
        .sorted(Row.OLDEST_FIRST);
  }
}
