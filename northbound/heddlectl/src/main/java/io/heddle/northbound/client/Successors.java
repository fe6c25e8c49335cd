package io.heddle.northbound.client;

import io.heddle.model.gateway.Drain;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HostActivity;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.api.Filter;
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
  static List<String> doubts(HeddleClient client, String host) {
    var rows = ListedRows.of(client, List.of(Chassis.class, GatewayChassis.class, HaChassis.class));
    var hosts =
        client.activity().getMembersList().stream()
            .flatMap(member -> member.getHostsList().stream())
            .toList();
    var connected =
        hosts.stream()
            .filter(one -> !one.getOpenflow().isEmpty())
            .map(HostActivity::getName)
            .collect(Collectors.toSet());
    if (!connected.contains(host) || !GatewayChoice.isCandidate(host, rows)) {
      return List.of();
    }
    var unheard =
        hosts.stream()
            .filter(one -> one.getName().equals(host))
            .flatMap(one -> one.getUnheardGatewaysList().stream())
            .toList();
    var physical = inProviderNetworks(client);
    var doubts = new TreeMap<String, String>();
    for (var port : ListedRows.list(client, LogicalRouterPort.class)) {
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

  /** The next gateway of a port after the host, if the host is the preferred or the active one. */
  private static Optional<String> successor(String host, Row port, ListedRows rows) {
    var candidates =
        GatewayChoice.own(port.uuid(), port.as(LogicalRouterPort.class), rows).candidates().stream()
            .flatMap(name -> rows.byName(Chassis.class, name).stream())
            .filter(one -> one.getName().equals(host) || !Drain.is(one))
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

  /** The names of router ports. */
  private static Set<String> inProviderNetworks(HeddleClient client) {
    var switches =
        ports(client, "localnet")
            .map(LogicalSwitchPort::getLogicalSwitch)
            .collect(Collectors.toSet());
    return ports(client, "router")
        .filter(link -> switches.contains(link.getLogicalSwitch()))
        .map(link -> link.getOptionsOrDefault("router-port", ""))
        .collect(Collectors.toSet());
  }

  private static Stream<LogicalSwitchPort> ports(HeddleClient client, String type) {
    return client
        .list(
            "LogicalSwitchPort",
            List.of(Filter.newBuilder().setField("type").setValue(type).build()))
        .stream()
        .map(row -> RowText.row(row).as(LogicalSwitchPort.class));
  }
}
