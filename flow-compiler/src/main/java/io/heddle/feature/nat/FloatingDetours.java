package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.NatKeys.Entrance;
import io.heddle.feature.nat.Nats.PlacesOf;
import io.heddle.feature.nat.Translations.Scope;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import java.util.ArrayList;
import java.util.List;

/**
 * Packets that reach a gateway although the chassis of their VM translates its addresses, because
 * hosts outside have a route to the floating or the logical address. The gateway passes them on
 * over the physical network. So they enter the router where their replies leave it, and one chassis
 * sees the whole connection.
 */
final class FloatingDetours {
  static final List<Rule<?>> RULES =
      List.of(Rule.forEach(Domain.keys(NatKeys.DETOURS), FloatingDetours::emit));

  private FloatingDetours() {}

  private static void emit(Entrance detour, Reads network, Emission.Sink out) {
    Gate.of(detour.at(), network).ifPresent(gate -> emit(detour, gate, network, out));
  }

  private static void emit(Entrance detour, Gate gate, Reads network, Emission.Sink out) {
    var ip = detour.external();
    var nat = Nats.first(network.related(NatKeys.DETOURS, detour), network);
    var own = (Scope.OfPort) network.ask(new PlacesOf(nat, gate.port().router())).scope();
    var actions = new ArrayList<Action>();
    if (Nats.read(nat, network).rule().orElseThrow().logical().equals(ip)) {
      // Replies return this way if the row does not select them.
      actions.addAll(gate.remember());
    } else {
      actions.add(ctClear());
    }
    actions.add(load(Field.ETH_SRC, gate.port().mac()));
    actions.add(load(Field.ETH_DST, own.mac()));
    actions.add(load(Field.DATAPATH, gate.attached().datapath()));
    actions.add(load(Field.INPORT, gate.attached().key()));
    actions.add(load(Field.OUTPORT, 0));
    var packets = gate.entered().andDestination(ip);
    out.flow(
        gate.layer(),
        Flow.of(Table.ROUTER_IN_NAT, RouterNatBands.FLOATING_ELSEWHERE, packets, actions)
            .then(SwitchNeeds.afterRouters(gate.attached().logicalSwitch(), network)),
        Decision.of(nat, "the host of the VM translates"));
  }
}
