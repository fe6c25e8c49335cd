package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.set;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.IcmpErrors;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.List;

/**
 * Connections from inside to an external address whose source no row translates. Their packets
 * leave by the gateway port and enter there again. The first packet gets its logical destination
 * when it enters, but later ones already when they leave, because their connection exists then.
 *
 * <p>The router must not take these for packets from outside to a logical address. It would store a
 * second connection without a translation, which would get the replies of the first one.
 */
final class EarlyTranslations {

  private static final Bits TRANSLATED =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.DESTINATION_TRANSLATED.bit());
  private static final Bits REPLY = Bits.of(ConnectionState.REPLY.bit());

  private EarlyTranslations() {}

  /**
   * Makes an address in no network of the router the next hop of its packets. Once they have lost
   * it as their destination, they would otherwise follow its route to the outside.
   */
  static void emitOutlying(Gate gate, Address external, Emission.Sink out) {
    var family = Family.of(external);
    var actions = new ArrayList<Action>();
    actions.add(Action.move(family.destination(), family.nexthop()));
    actions.addAll(gate.existing(Table.TRANSLATED));
    var packets = gate.leaving().andIp(family.destination(), external);
    IcmpErrors.including(Table.GATEWAY, GatewayBands.OUTLYING_ADDRESSES, packets, actions)
        .forEach(flow -> out.flow(gate.layer(), flow));
  }

  static void emitLeaving(Emission.Sink out) {
    var requests = Match.ALL.and(Field.CT_STATE, TRANSLATED, TRANSLATED.or(REPLY));
    var actions = List.<Action>of(ctClear(), clear(Flag.TRANSLATES), set(Flag.TRANSLATED_EARLY));
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.TRANSLATED, TranslatedBands.TRANSLATED_EARLY, requests, actions).proceed());
  }

  static void emitEntering(Gate gate, Emission.Sink out) {
    var returned =
        gate.entered().and(Field.ETH_SRC, gate.port().mac()).and(Flag.TRANSLATED_EARLY, true);
    out.flow(
        gate.layer(),
        Flow.of(Table.ROUTER_IN_NAT, RouterNatBands.TRANSLATED_EARLY, returned)
            .then(Table.ROUTER_IN_LOCAL));
  }
}
