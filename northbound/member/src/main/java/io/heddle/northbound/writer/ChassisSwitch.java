package io.heddle.northbound.writer;

import com.google.protobuf.Message;
import io.heddle.model.allocation.SubnetPool;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The switch of a chassis at a router, and the ports that link the two. The UUIDs of these rows
 * follow from the router and the name of the chassis.
 */
record ChassisSwitch(Row router, String chassis) {
  /** Marks these switches, in external_ids; its value is the name of the chassis. */
  static final String MARK = "heddle-chassis";

  private static UUID derived(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  UUID uuid() {
    return derived("switch " + router.uuid() + " " + chassis);
  }

  /** The port of the switch that leads to the router. */
  static UUID link(UUID logicalSwitch) {
    return derived("link " + logicalSwitch);
  }

  /** The router's port. */
  static UUID end(UUID logicalSwitch) {
    return derived("end " + logicalSwitch);
  }

  private String name() {
    return router.name() + "-" + chassis;
  }

  private String linkName() {
    return name() + "-router";
  }

  /** Returns the name of another port that one of the link's ports would have. */
  Optional<String> taken(AllRows snapshot) {
    return other(LogicalRouterPort.class, name(), end(uuid()), snapshot)
        .or(() -> other(LogicalSwitchPort.class, linkName(), link(uuid()), snapshot));
  }

  private static Optional<String> other(
      Class<? extends Message> type, String name, UUID own, AllRows snapshot) {
    return snapshot.index(type, "name", name).stream()
        .filter(uuid -> !uuid.equals(own))
        .map(uuid -> name)
        .findFirst();
  }

  /** Adds the rows that are missing, and sets the pool. */
  void add(Map<String, String> pool, AllRows snapshot, List<Operation> edits) {
    var uuid = uuid();
    var present = snapshot.get(LogicalSwitch.class, uuid);
    if (present.isEmpty()) {
      edits.add(
          Edit.put(
              uuid,
              LogicalSwitch.newBuilder()
                  .setName(name())
                  .putAllOtherConfig(pool)
                  .putExternalIds(MARK, chassis)
                  .build()));
    } else if (!SubnetPool.described(present.get().getOtherConfigMap()).equals(pool)) {
      var config = new TreeMap<>(present.get().getOtherConfigMap());
      config.keySet().removeAll(SubnetPool.described(config).keySet());
      config.putAll(pool);
      var row = LogicalSwitch.newBuilder().putAllOtherConfig(config).build();
      edits.add(Edit.update(uuid, row, "other_config"));
    }
    if (snapshot.row(LogicalRouterPort.class, end(uuid)).isEmpty()) {
      edits.add(
          Edit.put(
              end(uuid),
              LogicalRouterPort.newBuilder()
                  .setName(name())
                  .setLogicalRouter(router.uuid().toString())
                  .setMac(mac(uuid))
                  .build()));
    }
    if (snapshot.row(LogicalSwitchPort.class, link(uuid)).isEmpty()) {
      edits.add(
          Edit.put(
              link(uuid),
              LogicalSwitchPort.newBuilder()
                  .setName(linkName())
                  .setLogicalSwitch(uuid.toString())
                  .setType("router")
                  .addAddresses("router")
                  .putOptions("router-port", name())
                  .build()));
    }
  }

  /** A locally administered address that differs between switches. */
  private static String mac(UUID uuid) {
    long bits = uuid.getLeastSignificantBits();
    return "0e:%02x:%02x:%02x:%02x:%02x"
        .formatted(
            bits >> 32 & 0x7f, bits >> 24 & 0xff, bits >> 16 & 0xff, bits >> 8 & 0xff, bits & 0xff);
  }
}
