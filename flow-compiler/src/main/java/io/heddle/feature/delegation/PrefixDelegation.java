package io.heddle.feature.delegation;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterOwnBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Lets a router request IPv6 prefixes for its ports from a DHCPv6 server (RFC 8415 section 6.3).
 * The server's answers go to the controller, where {@link PrefixRequests} is the client.
 */
public final class PrefixDelegation implements Feature {
  static final int CLIENT_PORT = 546;
  static final int SERVER_PORT = 547;

  private static final int UDP = 17;

  private static final String NO_UPLINK =
      "options:prefix has no effect, because no port of the router has options:prefix_delegation and a gateway; set both on the port that leads to the DHCPv6 server";

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(
                LogicalRouterPort.class,
                row -> DelegationPorts.receives(row) || DelegationPorts.requests(row)),
            PrefixDelegation::emit));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.PREFIX_DELEGATION), PrefixRequests::new));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
    if (DelegationPorts.receives(row)
        && DelegationPorts.uplink(row.getLogicalRouter(), network).isEmpty()) {
      out.problem(Impact.DEGRADED, "LogicalRouterPort", row.getName(), NO_UPLINK);
    }
    if (DelegationPorts.requests(row)) {
      network
          .ask(new RouterPortOf(uuid))
          .ifPresent(port -> out.flow(network.ask(new EntryLayer(uuid)), answers(port)));
    }
  }

  private static Flow answers(RouterPort port) {
    var here = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    return Flow.of(
        Table.ROUTER_IN_OWN,
        RouterOwnBands.ANSWERED,
        Family.IPV6.of(here).and(Field.IP_PROTO, UDP).and(Field.UDP_DST, CLIENT_PORT),
        Action.punt(Punt.PREFIX_DELEGATION, Meter.share(port.datapath(), port.key())));
  }
}
