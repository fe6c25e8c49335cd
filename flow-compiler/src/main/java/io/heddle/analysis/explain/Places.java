package io.heddle.analysis.explain;

import com.google.protobuf.Message;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.model.analysis.Reachability.StepKind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;

/** Finds the switches, routers, ports and hosts whose keys are in registers. */
final class Places {
  /** A switch or router. */
  record Place(StepKind kind, UUID uuid, String name) {
    @Override
    public String toString() {
      return (kind == StepKind.SWITCH ? "switch " : "router ") + name;
    }
  }

  private final Snapshot snapshot;
  private final Map<Long, Place> datapaths = new HashMap<>();

  Places(Snapshot snapshot) {
    this.snapshot = snapshot;
    add(LogicalSwitch.class, StepKind.SWITCH, row -> row.as(LogicalSwitch.class).getTunnelKey());
    add(LogicalRouter.class, StepKind.ROUTER, row -> row.as(LogicalRouter.class).getTunnelKey());
  }

  private void add(Class<? extends Message> type, StepKind kind, ToIntFunction<Row> key) {
    snapshot
        .rows(type)
        .values()
        .forEach(
            row ->
                datapaths.put((long) key.applyAsInt(row), new Place(kind, row.uuid(), row.name())));
  }

  /** The switch or router that a packet is in. */
  Optional<Place> datapath(Map<Field, Bits> registers) {
    return Optional.ofNullable(registers.get(Field.DATAPATH)).map(key -> datapaths.get(key.low()));
  }

  /** The switch port with the key in a register; empty in a router. */
  Optional<LogicalSwitchPort> port(Map<Field, Bits> registers, Field key) {
    long wanted = registers.getOrDefault(key, Bits.ZERO).low();
    return datapath(registers).stream()
        .flatMap(
            place ->
                snapshot.values(LogicalSwitchPort.class, "logical_switch", place.uuid().toString()))
        .filter(port -> port.getTunnelKey() == wanted)
        .findFirst();
  }

  /** The host with the key in {@link Field#CHASSIS}. */
  Optional<Chassis> host(Map<Field, Bits> registers) {
    long wanted = registers.getOrDefault(Field.CHASSIS, Bits.ZERO).low();
    return snapshot
        .values(Chassis.class)
        .filter(chassis -> chassis.getChassisKey() == wanted)
        .findFirst();
  }

  Optional<Row> routerPort(String name) {
    return snapshot.rowByName(LogicalRouterPort.class, name);
  }
}
