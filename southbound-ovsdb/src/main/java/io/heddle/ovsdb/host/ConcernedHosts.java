package io.heddle.ovsdb.host;

import com.google.common.collect.Iterables;
import io.heddle.model.gateway.DesignatedWatch;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.model.gateway.WatchReasons;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.HostNotes;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Controller;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.Migration;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortBinding;
import io.heddle.v1.PortGroup;
import io.heddle.v1.SharedTunnel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The hosts whose comparison with the store a commit makes invalid.
 *
 * @param parts what is invalid, by chassis
 * @param all whether it concerns the infrastructure of every host
 */
public record ConcernedHosts(Map<UUID, Outdated> parts, boolean all) {
  /** Kinds of row that the configuration of every host depends on. */
  private static final Set<Class<?>> OF_ALL =
      Set.of(ClusterVersion.class, Encap.class, SharedTunnel.class, Controller.class);

  /** Kinds of row that the infrastructure of their chassis depends on. */
  private static final Set<Class<?>> OF_ONE =
      Set.of(Encap.class, LostGateway.class, MirrorPort.class, KeptNumbers.class, KeptZone.class);

  public static ConcernedHosts of(Snapshot before, Snapshot after, List<Change> changes) {
    boolean all =
        VtepPort.isNeeded(before) != VtepPort.isNeeded(after)
            || ObservationOptions.anywhere(before) != ObservationOptions.anywhere(after)
            || changes.stream()
                .anyMatch(
                    change ->
                        (concernsAll(change, after) && !isPrivate(change, after))
                            || changesGateways(change, before, after));
    var hosts = new ConcernedHosts(new HashMap<>(), all);
    changes.forEach(change -> hosts.add(change, after));
    hosts.addWatchers(changes, before, after);
    if (all) {
      after.rows(Chassis.class).keySet().forEach(chassis -> hosts.of(chassis).addInfrastructure());
    }
    return hosts;
  }

  /** The bindings that a commit has deleted. Their ports may appear on other hosts. */
  public static List<Row> endedBindings(List<Change> changes) {
    return changes.stream()
        .filter(change -> change.kind().type() == PortBinding.class && change.after().isEmpty())
        .map(change -> change.before().orElseThrow())
        .toList();
  }

  private Outdated of(UUID chassis) {
    return parts.computeIfAbsent(chassis, c -> new Outdated());
  }

  private void add(Change change, Snapshot after) {
    var type = change.kind().type();
    if (type == Chassis.class) {
      of(change.uuid()).addInfrastructure();
      change.sides().forEach(row -> addNamesakes(row.as(Chassis.class), after));
      PortClaims.moved(after, change).forEach(port -> addRivals(port, after));
    } else if (type == PortBinding.class) {
      for (var binding : change.sides(PortBinding.class).toList()) {
        addInterface(binding);
        addRivals(binding.getLogicalPort(), after);
      }
    } else if (type == LogicalSwitchPort.class) {
      change.sides().forEach(row -> addPort(row.as(LogicalSwitchPort.class), after));
    } else if (type == PortGroup.class && !notes(change.before()).equals(notes(change.after()))) {
      ports("port_groups", change.uuid().toString(), after).forEach(port -> addPort(port, after));
    } else if (OF_ONE.contains(type)) {
      var chassis = change.kind().column("chassis");
      change
          .sides()
          .forEach(row -> of(UUID.fromString(chassis.text(row.value()))).addInfrastructure());
      if (type == LostGateway.class && !isAboutGateway(change, after)) {
        // Another host may become a witness.
        WatchedHosts.allGateways(after).forEach(row -> of(row.uuid()).addInfrastructure());
      }
    } else if (ZoneLimits.changesSwitch(change)) {
      ports("logical_switch", change.uuid().toString(), after)
          .forEach(port -> addPort(port, after));
    }
  }

  private static boolean isAboutGateway(Change report, Snapshot after) {
    return report
        .sides(LostGateway.class)
        .flatMap(row -> after.row(Chassis.class, UUID.fromString(row.getGateway())).stream())
        .allMatch(row -> WatchedHosts.isGateway(row.name(), after));
  }

  /** Adds the hosts that watch each other because of a router port, before or after a commit. */
  private void addWatchers(List<Change> changes, Snapshot before, Snapshot after) {
    var gateways = new HashSet<String>();
    var switches = new HashSet<String>();
    var ports = new HashSet<String>();
    for (var change : changes) {
      // The ports of switches need no other row.
      for (var rows :
          change.kind().type() == LogicalSwitchPort.class
              ? List.of(after)
              : List.of(before, after)) {
        if (Drain.isToggledBy(change)) {
          DesignatedWatch.switches(rows).forEach(switches::add);
        } else if (change.kind().type() == PortBinding.class) {
          change
              .sides(PortBinding.class)
              .flatMap(claim -> DesignatedWatch.switches(claim, rows))
              .forEach(switches::add);
        }
        toRouters(change, rows).map(LogicalSwitchPort::getName).forEach(ports::add);
      }
    }
    if (ports.isEmpty() && switches.isEmpty()) {
      return;
    }
    var begun = WatchReasons.onlyIn(after, before, ports);
    var ended = WatchReasons.onlyIn(before, after, ports);
    for (var ofSwitch : Iterables.concat(begun.entrySet(), ended.entrySet())) {
      ofSwitch.getValue().forEach(gateways::addAll);
      if (ofSwitch.getValue().contains(List.<String>of())) {
        switches.add(ofSwitch.getKey());
      }
    }
    Stream.concat(
            gateways.stream().flatMap(name -> after.index(Chassis.class, "name", name).stream()),
            Stream.of(before, after)
                .flatMap(rows -> switches.stream().map(to -> PhysicalNetworks.group(to, rows)))
                .flatMap(List::stream))
        .forEach(chassis -> of(chassis).addInfrastructure());
  }

  /** The ports of switches that lead to router ports whose switch or gateways may have changed. */
  private static Stream<LogicalSwitchPort> toRouters(Change change, Snapshot rows) {
    var type = change.kind().type();
    if (type == LogicalSwitchPort.class) {
      return change.sides(LogicalSwitchPort.class).filter(port -> port.getType().equals("router"));
    } else if (type == Chassis.class || (type == LogicalRouterPort.class && isOfStatus(change))) {
      return Stream.of();
    }
    return GatewayChoice.reassigned(rows, change).stream()
        .flatMap(port -> rows.row(LogicalRouterPort.class, port).stream())
        .flatMap(port -> withFollowers(port, rows))
        .flatMap(port -> SwitchPorts.leadingTo(port.name(), rows))
        .map(row -> row.as(LogicalSwitchPort.class));
  }

  /** A router port, and the others of its router that may reside on its gateways. */
  private static Stream<Row> withFollowers(Row row, Snapshot rows) {
    var port = row.as(LogicalRouterPort.class);
    if (!GatewayChoice.own(row.uuid(), port, rows).isOfPort()) {
      return Stream.of(row);
    }
    return Stream.concat(
        Stream.of(row),
        rows.streamRows(LogicalRouterPort.class, "logical_router", port.getLogicalRouter())
            .filter(other -> GatewayChoice.resides(other.as(LogicalRouterPort.class))));
  }

  /** A failover changes the status of all ports of a gateway. */
  private static boolean isOfStatus(Change change) {
    var sides =
        change
            .sides(LogicalRouterPort.class)
            .map(port -> port.toBuilder().clearStatus().build())
            .toList();
    return sides.size() == 2 && sides.get(0).equals(sides.get(1));
  }

  /** Adds the chassis that have the same datapath ID, which is a problem of both. */
  private void addNamesakes(Chassis chassis, Snapshot snapshot) {
    if (!chassis.getDatapathId().isEmpty()) {
      snapshot
          .index(Chassis.class, "datapath_id", chassis.getDatapathId())
          .forEach(other -> of(other).addInfrastructure());
    }
  }

  private static Map<String, String> notes(Optional<Row> group) {
    return group
        .map(row -> HostNotes.in(row.as(PortGroup.class).getExternalIdsMap()))
        .orElse(Map.of());
  }

  private void addInterface(PortBinding binding) {
    of(UUID.fromString(binding.getChassis())).addInterface(binding.getInterface());
  }

  private void addClaims(String port, Snapshot snapshot) {
    for (var claim : snapshot.rows(PortBinding.class, "logical_port", port)) {
      addInterface(claim.as(PortBinding.class));
    }
  }

  /**
   * Adds the interfaces that claim a port, because another one may have it now. The claims of a
   * physical network's port, one from each host, do not compete.
   */
  private void addRivals(String name, Snapshot snapshot) {
    if (ports("name", name, snapshot)
        .anyMatch(port -> !port.getType().equals(ProviderPort.LOCALNET))) {
      addClaims(name, snapshot);
    }
  }

  /** Adds the interfaces of the port or of its parent, and the host on which it needs one. */
  private void addPort(LogicalSwitchPort port, Snapshot snapshot) {
    addClaims(port.getName(), snapshot);
    if (!port.getParentName().isEmpty()) {
      addClaims(port.getParentName(), snapshot);
    }
    if (!port.getHost().isEmpty()) {
      for (var index : List.of("name", "hostname")) {
        snapshot.index(Chassis.class, index, port.getHost()).forEach(this::of);
      }
    }
  }

  private static Stream<LogicalSwitchPort> ports(String index, String value, Snapshot snapshot) {
    return snapshot.values(LogicalSwitchPort.class, index, value);
  }

  /** Whether a chassis becomes a gateway or stops being one. All hosts watch the gateways. */
  private static boolean changesGateways(Change change, Snapshot before, Snapshot after) {
    var type = change.kind().type();
    return (type == GatewayChassis.class || type == HaChassis.class)
        && change
            .sides()
            .map(
                row ->
                    row.value() instanceof HaChassis member
                        ? member.getChassisName()
                        : row.as(GatewayChassis.class).getChassisName())
            .anyMatch(
                name ->
                    WatchedHosts.isGateway(name, before) != WatchedHosts.isGateway(name, after));
  }

  /**
   * Whether the change is a probed MTU or a step of a joining host, which no other host's database
   * shows. So hosts with {@link TunnelPorts#SHARED} do not compare each other when many join
   * together.
   */
  private static boolean isPrivate(Change change, Snapshot after) {
    var row = change.after().map(Row::value).orElse(null);
    if (row instanceof Chassis chassis) {
      return change.before().isEmpty()
          && chassis.getTarget().isEmpty()
          && !RemoteChassis.speaksOvn(chassis)
          && !WatchedHosts.includes(change.after().get(), after);
    }
    if (row instanceof Encap encap
        && change
            .before()
            .filter(old -> differOnlyInProbedMtu(old.as(Encap.class), encap))
            .isPresent()) {
      return true;
    }
    return row instanceof Encap encap
        && change.before().map(old -> isSameEnd(old.as(Encap.class), encap)).orElse(true)
        && areAlike(encap, after)
        && !RemoteChassis.speaksOvn(UUID.fromString(encap.getChassis()), after);
  }

  private static boolean differOnlyInProbedMtu(Encap one, Encap other) {
    return one.toBuilder()
        .removeOptions(Mtu.PROBED)
        .build()
        .equals(other.toBuilder().removeOptions(Mtu.PROBED).build());
  }

  private static boolean isSameEnd(Encap one, Encap other) {
    return one.getIp().equals(other.getIp()) && checksums(one).equals(checksums(other));
  }

  private static String checksums(Encap encap) {
    return encap.getOptionsOrDefault(JoinRequest.CSUM, "true");
  }

  /** Whether all hosts have shared ports, and agree with this endpoint about checksums. */
  private static boolean areAlike(Encap one, Snapshot snapshot) {
    int all = snapshot.rows(Encap.class).size();
    return snapshot.index(Encap.class, TunnelPorts.OPTION, TunnelPorts.SHARED.toString()).size()
            == all
        && snapshot.index(Encap.class, JoinRequest.CSUM, checksums(one)).size() == all
        && !Encryption.isRequired(snapshot);
  }

  private static boolean concernsAll(Change change, Snapshot after) {
    var type = change.kind().type();
    if (ZoneLimits.concernsAllHosts(change, after)) {
      return true;
    } else if (type.equals(Chassis.class)) {
      return !OtherConfig.isAllOf(change);
    } else if (type.equals(NbGlobal.class)) {
      // The row also has counters.
      return !tunnels(change.before()).equals(tunnels(change.after()));
    } else if (type.equals(Migration.class)) {
      return !hosts(change.before()).equals(hosts(change.after()));
    } else if (type.equals(LogicalSwitch.class)) {
      // Patch ports carry the switch's tags inside their own.
      return change.sides().map(ConcernedHosts::tagging).distinct().count() > 1;
    }
    return (type.equals(LogicalSwitchPort.class)
            && change.sides().anyMatch(row -> ProviderPort.is(row.as(LogicalSwitchPort.class))))
        || MirrorTunnels.concernsAllHosts(change)
        || OF_ALL.contains(type);
  }

  /** The settings of the network that tunnels and the sessions over them depend on. */
  private static List<Object> tunnels(Optional<Row> row) {
    var global = row.map(r -> r.as(NbGlobal.class)).orElse(NbGlobal.getDefaultInstance());
    return List.of(
        global.getOptionsOrDefault(TunnelPlan.OPTION, ""),
        global.getIpsec(),
        Ipsec.traversal(global),
        TunnelSessions.timers(global),
        WatchTimers.of(option -> Optional.ofNullable(global.getOptionsMap().get(option))));
  }

  private static Optional<Map<String, String>> hosts(Optional<Row> migration) {
    return migration.map(row -> row.as(Migration.class).getHostsMap());
  }

  private static String tagging(Row logicalSwitch) {
    return logicalSwitch.as(LogicalSwitch.class).getOtherConfigOrDefault("vlan-passthru", "");
  }
}
