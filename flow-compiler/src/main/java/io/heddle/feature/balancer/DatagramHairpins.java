package io.heddle.feature.balancer;

import io.heddle.feature.balancer.Services.Use;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.HairpinBands;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.pipeline.Transport;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * UDP from a back end to its own service on the userspace datapath, which does not assemble
 * datagrams. Later fragments have no ports by which {@link Hairpins} could find replies, and this
 * datapath damages them if a flow writes an IPv4 address. So connection tracking translates the
 * source there. A copy of the packet begins a second connection for this, which the packet finds
 * when it leaves the switch.
 */
final class DatagramHairpins {

  private static final int REPLIES = 151;

  /** Above the flow that returns replies to their sender. */
  private static final int OTHER_CLIENTS = 110;

  private static final Bits REPLY =
      Bits.of(
          ConnectionState.TRACKED.bit()
              | ConnectionState.ESTABLISHED.bit()
              | ConnectionState.REPLY.bit());

  /**
   * Makes the datapath forget the packet's first connection, by a look-up in another zone. Open
   * vSwitch omits ct_clear after an action that stores a connection.
   */
  private static final Action FORGET =
      new Action.Ct(
          new Action.Zone.Number(0), false, Optional.empty(), Optional.empty(), List.of());

  private DatagramHairpins() {}

  /** Whether a use of the back end with this address has datagrams whose source changes. */
  static boolean applyTo(Use use, Address backend) {
    int protocol = use.service().protocol();
    return (protocol == 0 || protocol == Services.UDP) && !use.client().equals(backend);
  }

  /** Restricts a match to replies in connections that the back end's port has accepted. */
  static Match replies(Match packets) {
    return packets.and(Field.CT_STATE, REPLY, REPLY);
  }

  /**
   * @param here packets from the back end
   * @param client the source address that its connections to itself get
   */
  static List<Flow> flows(Match here, Address backend, Address client) {
    var family = Family.of(backend);
    var store = translate(true, Translation.source(client), Optional.empty());
    var request = new ArrayList<>(List.of(FORGET, Action.clone(store)));
    request.addAll(Hairpins.back());
    var reply = translate(false, Translation.EXISTING, Optional.of(Table.SWITCH_IN_OWN_REPLY));
    var flows = new ArrayList<Flow>();
    for (int protocol :
        family == Family.IPV4
            ? List.of(Services.UDP)
            : List.of(Services.UDP, LaterFragments.IPV6_FRAGMENT)) {
      var datagrams = here.and(Field.IP_PROTO, protocol);
      var toItself =
          datagrams
              .and(family.destination(), Bits.of(backend))
              .and(Field.HAIRPIN_ADDRESS, Bits.of(client), Bits.ones(family.width()));
      flows.add(
          Flow.of(Table.SWITCH_IN_HAIRPIN, HairpinBands.TO_ITSELF.plus(1), toItself, request)
              .then(Stage.AFTER_LOOKUP));
      var toClient = replies(datagrams.and(family.destination(), Bits.of(client)));
      flows.add(Flow.of(Table.SWITCH_IN_SERVICE_TRACK, REPLIES, toClient, reply));
    }
    // A reply can have the port of a service.
    flows.add(
        Transport.untranslated(
            TrackBands.SERVICES,
            here.and(Field.IP_PROTO, Services.UDP).and(family.destination(), Bits.of(client))));
    // A router's SNAT can give other clients this address too. Replies to them stay untranslated.
    var untranslated = replies(here.and(family.destination(), Bits.of(client)));
    flows.add(
        Flow.of(Table.SWITCH_IN_OWN_REPLY, OTHER_CLIENTS, untranslated)
            .then(Table.SWITCH_IN_CHOOSE));
    return flows;
  }

  private static Action translate(boolean commit, Translation how, Optional<Table> next) {
    return new Action.Ct(Action.Zone.In.REGISTER, commit, next, Optional.of(how), List.of());
  }
}
