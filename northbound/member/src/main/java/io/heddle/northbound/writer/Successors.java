package io.heddle.northbound.writer;

import io.heddle.model.activity.ActivityReport;
import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.DrainStage;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostActivity;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the hosts that would take over from a gateway, before any traffic moves to them. */
final class Successors {
  private Successors() {}

  /** Returns why they may not be able to, for operators. */
  static List<String> doubts(String host, ActivityReport report, Snapshot rows) {
    var connected = connected(report);
    if (!connected.contains(host)) {
      return List.of();
    }
    var unheard =
        hosts(report)
            .filter(one -> one.getName().equals(host))
            .flatMap(one -> one.getUnheardGatewaysList().stream())
            .toList();
    var physical = inProviderNetworks(rows);
    var doubts = new TreeMap<String, String>();
    var ports = rows.rows(LogicalRouterPort.class).values().stream();
    for (var port : ports.sorted(Comparator.comparing(Row::name)).toList()) {
      successor(host, port, rows)
          .ifPresent(
              next -> {
                var subject = next + " would take over " + port.name();
                if (!connected.contains(next)) {
                  doubts.putIfAbsent(
                      next, subject + ", but is not connected; connect it, or drain it first");
                } else if (unheard.contains(next) && physical.contains(port.name())) {
                  doubts.putIfAbsent(
                      next,
                      "%s, but does not answer %s over the provider network; check its cable, tunnels and ovn-bridge-mappings, or add --force if %s is the broken one"
                          .formatted(subject, host, host));
                }
              });
    }
    return List.copyOf(doubts.values());
  }

  /** The names of the hosts that are connected to their owners. */
  static Set<String> connected(ActivityReport report) {
    return hosts(report)
        .filter(one -> !one.getOpenflow().isEmpty())
        .map(HostActivity::getName)
        .collect(Collectors.toSet());
  }

  private static Stream<HostActivity> hosts(ActivityReport report) {
    return report.members().stream().flatMap(member -> member.getHostsList().stream());
  }

  /** The next gateway of a port after the host, if the host is the preferred or the active one. */
  private static Optional<String> successor(String host, Row port, Snapshot rows) {
    var candidates =
        GatewayChoice.own(port.uuid(), port.as(LogicalRouterPort.class), rows).candidates().stream()
            .flatMap(name -> rows.byName(Chassis.class, name).stream())
            .filter(one -> one.getName().equals(host) || !isLeaving(one))
            .toList();
    boolean active =
        host.equals(
            port.as(LogicalRouterPort.class).getStatusMap().get(GatewayChoice.HOSTING_CHASSIS));
    return candidates.stream()
        .dropWhile(one -> !one.getName().equals(host))
        .skip(1)
        .findFirst()
        .filter(any -> active || candidates.get(0).getName().equals(host))
        .filter(one -> !RemoteChassis.is(one))
        .map(Chassis::getName);
  }

  private static boolean isLeaving(Chassis host) {
    return Drain.is(host) || (host.getDrain() && DrainStage.of(host) == DrainStage.PREPARING);
  }

  /** The names of router ports. */
  private static Set<String> inProviderNetworks(Snapshot rows) {
    var switches =
        rows.values(LogicalSwitchPort.class, "type", "localnet")
            .map(LogicalSwitchPort::getLogicalSwitch)
            .collect(Collectors.toSet());
    return rows.values(LogicalSwitchPort.class, "type", "router")
        .filter(link -> switches.contains(link.getLogicalSwitch()))
        .map(link -> link.getOptionsOrDefault("router-port", ""))
        .collect(Collectors.toSet());
  }
}
