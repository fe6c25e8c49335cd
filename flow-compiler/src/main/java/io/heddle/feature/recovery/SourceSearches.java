package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.SourceRows;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the VM of a reply to a translated source, if no gateway knows its connection. SNAT usually
 * keeps the port, so each host tries the addresses of its VMs, and answers if one of them has such
 * a connection ({@link KeptSourcePorts}). The gateway then routes the packet there, and all rules
 * apply to it as usual.
 *
 * <p>The VM's acknowledgement restores a TCP connection on the gateway. For UDP the gateway stores
 * the connection of a copy with swapped ends. Fragments are never searched for, because their
 * copies would fill the memory for reassembly.
 */
final class SourceSearches {
  static final Rule<?> RULE =
      Rule.forEach(Domain.keys(RecoveringPort.SEARCHING), SourceSearches::emitRouter);

  private SourceSearches() {}

  private static void emitRouter(UUID router, Reads network, Emission.Sink out) {
    for (var at : network.related(RecoveringPort.SEARCHING, router)) {
      var addresses = new HashSet<Address>();
      var gates = at.gates(network);
      for (var gate : gates) {
        KeptSourcePorts.emitOriginals(gate, out);
        var own = new HashSet<Address>();
        for (var row : SourceRows.at(gate, network)) {
          emitStreams(at, gate, row, network, out);
          row.external().ifPresent(own::add);
          row.external().ifPresent(any -> KeptSourcePorts.emitOtherPorts(gate, row, out));
        }
        own.forEach(external -> emitGateway(at, gate, external, out));
        addresses.addAll(own);
      }
      if (gates.size() < network.ask(new Gate.GatewaysOf(at.port().uuid())).size()) {
        reportZones(at, network, out);
      } else if (!addresses.isEmpty()) {
        // Only if each gateway returns copies, or hosts would mark packets for ever.
        KeptSourcePorts.emitTunnels(at, gates.get(0).leaving(), network, out);
      }
      addresses.forEach(address -> emitAnswer(at, address, network, out));
    }
  }

  private static void reportZones(RecoveringPort at, Reads network, Emission.Sink out) {
    boolean kept =
        network.ask(new Gate.GatewaysOf(at.port().uuid())).stream()
            .flatMap(place -> Gate.of(place, network).stream())
            .anyMatch(gate -> gate.zone().destinations() != gate.zone().number());
    if (kept) {
      out.problem(
          Impact.NOTICE,
          "LogicalRouterPort",
          at.port().name(),
          "options:%s has no effect, because a gateway has kept two conntrack zones from OVN; create the router anew"
              .formatted(RecoveringPort.OPTION));
    }
  }

  /** A VM may leave by several routers and addresses. */
  private static long hash(RecoveringPort at, Address external) {
    var text = at.port().datapath() + " " + at.port().key() + " " + external.toString();
    return Message.subject(text, KeptSourcePorts.ADDRESS_BITS);
  }

  private static void emitGateway(
      RecoveringPort at, Gate gate, Address external, Emission.Sink out) {
    long hash = hash(at, external);
    KeptSourcePorts.emitTranslated(gate, external, hash, out);

    var layer = gate.layer();
    var family = Family.of(external);
    var udp = Tracked.of(family).get(1);
    var unknown = gate.entered().andIp(family.destination(), external).and(Message.POSSIBLE);
    var ask = Message.of(Kind.INBOUND, at.port(), hash);
    var local = Table.ROUTER_IN_LOCAL;
    out.flow(
        layer,
        Flow.of(local, RouterLocalBands.RECOVERY, Tracked.laterSegments(family, unknown), ask));
    // The datagram may be for the router itself. A meter would end the actions after the search.
    var both = new ArrayList<>(List.of(Action.clone(set(Mark.ASKED), resubmit(local))));
    both.addAll(ask);
    out.flow(layer, Flow.of(local, RouterLocalBands.RECOVERY, Tracked.whole(udp, unknown), both));

    var messages = at.messages().and(Message.about(hash));
    var unanswered = family.of(messages).and(Kind.INBOUND.in(State.UNANSWERED));
    out.flow(
        layer,
        Flow.of(Table.RECOVERY, 50, unanswered, at.search(Kind.SOURCE_SEARCH))
            .then(Table.RECOVERY_HOST),
        at.searched());

    var found = udp.of(messages).and(Kind.SOURCE_SEARCH.in(State.ANSWERED));
    out.flow(layer, Flow.of(Table.RECOVERY, 50, found, reversal(udp)).then(Table.RECOVERY_STREAM));
  }

  /**
   * Stores the connection of a datagram with swapped ends, if the rows would still give it this
   * address. A change of rows ends UDP streams, and a search must not restore them.
   */
  private static void emitStreams(
      RecoveringPort at, Gate gate, SourceRows.Selected row, Reads network, Emission.Sink out) {
    var table = Table.RECOVERY_STREAM;
    var selected = at.messages().intersection(row.packets());
    selected.ifPresent(all -> out.flow(gate.layer(), Flow.of(table, row.priority().value(), all)));
    if (selected.isEmpty() || row.external().isEmpty()) {
      return;
    }
    var external = row.external().get();
    var udp = Tracked.of(Family.of(external)).get(1);
    var zone = new Action.Zone.Number(gate.zone().number());
    var source = Optional.of(Translation.source(external));
    var actions = new ArrayList<Action>(gate.zone().owner().stream().toList());
    actions.add(Action.clone(new Action.Ct(zone, true, Optional.empty(), source, List.of())));
    actions.addAll(reversal(udp));
    actions.addAll(Message.end(at.port(), network));
    var datagrams = Tracked.whole(udp, selected.get()).and(Message.about(hash(at, external)));
    out.flow(
        gate.layer(),
        Flow.of(table, row.priority().value() + 1, datagrams, actions).then(Table.ROUTER_IN_LOCAL),
        Decision.answer(row.row(), "translated back, after a search"));
  }

  private static List<Action> reversal(Transport udp) {
    var actions = new ArrayList<>(swap(udp.family().source(), udp.family().destination()));
    actions.addAll(swap(udp.source(), udp.destination()));
    return actions;
  }

  private static List<Action> swap(Field one, Field other) {
    return List.of(
        new Action.Stacked(true, one),
        new Action.Stacked(true, other),
        new Action.Stacked(false, one),
        new Action.Stacked(false, other));
  }

  private static void emitAnswer(
      RecoveringPort at, Address external, Reads network, Emission.Sink out) {
    long hash = hash(at, external);
    var known =
        Family.of(external)
            .of(at.messages())
            .and(Message.about(hash))
            .and(Kind.SOURCE_SEARCH.in(State.SENT))
            .and(Tracked.in(ConnectionState.ESTABLISHED))
            .and(Tracked.is(ConnectionState.REPLY, true))
            .and(KeptSourcePorts.keptAt(hash));
    out.flow(at.domain(network), GatewayQuestions.answer(100, known, Message.ANSWER));
  }
}
