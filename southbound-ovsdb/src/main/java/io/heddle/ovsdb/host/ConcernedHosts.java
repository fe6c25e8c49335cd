package io.heddle.ovsdb;

import io.heddle.model.Ownership;
import io.heddle.model.PortClaims;
import io.heddle.model.ProviderPort;
import io.heddle.model.TunnelPlan;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.MirrorTunnels;
import io.heddle.ovsdb.host.OtherConfig;
import io.heddle.ovsdb.host.ZoneLimits;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortBinding;
import io.heddle.v1.SharedTunnel;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The hosts whose configuration a commit may change.
 *
 * @param all whether it concerns every host
 */
record ConcernedHosts(Set<UUID> chassis, boolean all) {
  /** Kinds of row that the configuration of every host depends on. */
  private static final Set<Class<?>> OF_ALL =
      Set.of(
          Encap.class,
          SharedTunnel.class,
          GatewayChassis.class,
          HaChassis.class,
          ClusterVersion.class);

  static ConcernedHosts of(Snapshot after, List<Change> changes) {
    var chassis = new HashSet<UUID>();
    for (var change : changes) {
      var type = change.kind().type();
      if (concernsAll(change)) {
        return new ConcernedHosts(after.rows(Chassis.class).keySet(), true);
      } else if (type.equals(Chassis.class)) {
        chassis.add(change.uuid());
      } else if (type.equals(PortBinding.class)) {
        rows(change).forEach(row -> chassis.add(of(row.as(PortBinding.class))));
      } else if (type.equals(LogicalSwitchPort.class)) {
        rows(change).flatMap(row -> ofPort(row, after)).forEach(chassis::add);
      }
    }
    return new ConcernedHosts(chassis, false);
  }

  private static boolean concernsAll(Change change) {
    var type = change.kind().type();
    if (ZoneLimits.dependOn(change)) {
      return true;
    } else if (type.equals(Chassis.class)) {
      return !OtherConfig.isAllOf(change);
    } else if (type.equals(NbGlobal.class)) {
      // The row also has counters.
      return !tunnels(change.before()).equals(tunnels(change.after()));
    } else if (type.equals(LogicalSwitch.class)) {
      // Patch ports carry the switch's tags inside their own.
      return rows(change).map(ConcernedHosts::tagging).distinct().count() > 1;
    }
    return (type.equals(LogicalSwitchPort.class)
            && rows(change).anyMatch(row -> ProviderPort.is(row.as(LogicalSwitchPort.class))))
        || MirrorTunnels.dependOn(change)
        || OF_ALL.contains(type)
        || Ownership.dependsOn(change.kind());
  }

  /** The settings of the network that tunnels and the sessions over them depend on. */
  private static List<Object> tunnels(Optional<Row> row) {
    var global = row.map(r -> r.as(NbGlobal.class)).orElse(NbGlobal.getDefaultInstance());
    return List.of(
        global.getOptionsOrDefault(TunnelPlan.OPTION, ""),
        global.getIpsec(),
        WatchTimers.of(option -> Optional.ofNullable(global.getOptionsMap().get(option))));
  }

  private static String tagging(Row logicalSwitch) {
    return logicalSwitch.as(LogicalSwitch.class).getOtherConfigOrDefault("vlan-passthru", "");
  }

  private static Stream<Row> rows(Change change) {
    return Stream.concat(change.before().stream(), change.after().stream());
  }

  private static UUID of(PortBinding binding) {
    return UUID.fromString(binding.getChassis());
  }

  /**
   * The hosts that have an interface of the port or of its parent, and the host on which it needs
   * one.
   */
  private static Stream<UUID> ofPort(Row port, Snapshot snapshot) {
    var bound =
        snapshot
            .index(
                PortBinding.class,
                "logical_port",
                PortClaims.carrier(port.as(LogicalSwitchPort.class)))
            .stream()
            .flatMap(uuid -> snapshot.get(PortBinding.class, uuid).stream())
            .map(ConcernedHosts::of);
    var host = port.as(LogicalSwitchPort.class).getHost();
    if (host.isEmpty()) {
      return bound;
    }
    return Stream.concat(
        bound,
        snapshot.rows(Chassis.class).values().stream()
            .filter(c -> host.equals(c.name()) || host.equals(c.as(Chassis.class).getHostname()))
            .map(Row::uuid));
  }
}
