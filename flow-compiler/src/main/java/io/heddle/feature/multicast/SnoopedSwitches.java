package io.heddle.feature.multicast;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.engine.Reads;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** The switches that snoop. */
final class SnoopedSwitches {
  /**
   * A switch that snoops.
   *
   * @param datapath its key
   * @param local the keys of the ports that each host has for itself
   * @param links the keys of those that lead to other switches
   */
  record Snooped(
      UUID uuid,
      String name,
      int datapath,
      Snooping settings,
      Set<Integer> local,
      Set<Integer> links) {}

  /** The types of port that have members of groups behind them. */
  private static final Set<String> MEMBERS =
      Set.of("", "virtual", ProviderPort.LOCALNET, "localport", "switch");

  private SnoopedSwitches() {}

  static LiveQuery<UUID, Snooped> query() {
    return new LiveQuery<>(
        "multicast snooping",
        Domain.rows(LogicalSwitch.class, Snooping::snoops),
        SnoopedSwitches::of);
  }

  /** The port with the keys of a packet, if its switch snoops on it. */
  static Optional<UUID> port(long datapath, long key, RowSource rows) {
    return SwitchPorts.logicalSwitch(datapath, rows)
        .filter(in -> rows.get(LogicalSwitch.class, in).filter(Snooping::snoops).isPresent())
        .flatMap(in -> SwitchPorts.withKey(in, key, rows))
        .filter(port -> MEMBERS.contains(port.as(LogicalSwitchPort.class).getType()))
        .map(Row::uuid);
  }

  private static Optional<Snooped> of(UUID uuid, Reads rows) {
    var row = rows.get(LogicalSwitch.class, uuid).orElseThrow();
    var settings = Snooping.of(row, fault -> {});
    var local = keys(uuid, "localport", rows);
    return Optional.of(
        new Snooped(
            uuid, row.getName(), row.getTunnelKey(), settings, local, keys(uuid, "switch", rows)));
  }

  private static Set<Integer> keys(UUID logicalSwitch, String type, Reads rows) {
    return SwitchPorts.values(logicalSwitch.toString(), type, rows)
        .map(LogicalSwitchPort::getTunnelKey)
        .collect(Collectors.toSet());
  }
}
