package io.heddle.feature.nat;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.NatKeys.SharedSource;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPortOf;
import java.util.List;

/**
 * Drops packets from an address that VMs share if the chassis of the VM does not translate them,
 * because the controller does not know yet that this VM has the address. At the gateway they would
 * leave untranslated.
 */
final class SharedSources {

  static final List<Rule<?>> RULES =
      List.of(Rule.forEach(Domain.keys(NatKeys.SHARED_SOURCES), SharedSources::emit));

  private SharedSources() {}

  private static void emit(SharedSource shared, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(shared.port()));
    var attached = port.flatMap(own -> Routing.attached(own.name(), network));
    if (attached.isEmpty()) {
      return;
    }
    var leaving =
        Match.of(Field.DATAPATH, attached.get().datapath()).and(Field.ETH_SRC, port.get().mac());
    var ip = shared.logical();
    out.flow(
        network.ask(new RouterDomain(port.get().router())),
        Flow.of(Table.TO_GATEWAY, ToGatewayBands.SHARED_SOURCES, leaving.andSource(ip)),
        Decision.of(
            Nats.first(network.related(NatKeys.SHARED_SOURCES, shared), network),
            "no VM of this host has announced the address"));
  }
}
