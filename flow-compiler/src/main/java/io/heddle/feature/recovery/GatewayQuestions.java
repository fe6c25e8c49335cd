package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.ActiveGateway;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RouterInTables.RouterServicesBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TunnelErrorBands;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.ChassisKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * Lets a gateway ask the other gateways of a port about a packet of an unknown connection. The
 * question passes those that work, in the order of their keys, until one translates the packet or
 * the question is back. So it ends also while the gateways have different priorities in their
 * flows.
 *
 * <p>The gateway that has asked sends the packet on. Other gateways must not, because the physical
 * network would learn that the router is there.
 */
final class GatewayQuestions {
  private static final Relation<UUID, Boolean> GATEWAYS =
      new Relation<>(
          "RECOVERING_GATEWAYS",
          Domain.keys(RecoveringPort.LISTS),
          (list, network) -> list.chassis(network).stream().map(c -> new Pair<>(c, true)).toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(GATEWAYS);

  static final List<Rule<?>> RULES =
      List.of(
          Rule.forEach(Domain.keys(GATEWAYS), GatewayQuestions::emitGateway),
          Rule.forEach(Domain.keys(RecoveringPort.LISTS), GatewayQuestions::emitOrder),
          Rule.forEach(Domain.keys(RecoveringPort.ALL), GatewayQuestions::emitPort));

  private static final Match ASKED = State.SENT.questions();

  private GatewayQuestions() {}

  /** Emits the flows that bring messages to {@link Table#RECOVERY}. */
  static void emitArrival(Layer layer, Emission.Sink out) {
    var sent = Match.of(Field.OUTPORT, ReservedPorts.RECOVERY);
    out.flow(layer, Flow.of(Table.DELIVER, DeliverBands.NEXT_HOPS, sent, Message.RECEIVE));
    out.flow(layer, Flow.of(Table.TUNNEL_ERROR, TunnelErrorBands.FORMER_GATEWAYS, sent));
    var received = Match.of(Field.INPORT, ReservedPorts.RECOVERY);
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_SERVICES,
                RouterServicesBands.RECOVERY,
                received,
                load(Field.INPORT, 0),
                load(Field.OUTPORT, ReservedPorts.RECOVERY),
                load(Field.ROUTER_ZONE, 0),
                clear(Flag.FROM_TUNNEL))
            .then(Table.RECOVERY));
  }

  private static void emitGateway(UUID gateway, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(gateway);
    int key = network.ask(new ChassisKey(gateway));
    var back = ASKED.and(Message.from(key));
    out.flow(layer, Flow.of(Table.RECOVERY, 200, back, Message.GIVE_UP, resubmit(Table.RECOVERY)));

    var known = ASKED.and(Tracked.in(ConnectionState.ESTABLISHED));
    var reply = new ArrayList<>(Message.ANSWER);
    reply.add(set(Mark.REPLY));
    out.flow(layer, answer(110, known.and(Tracked.is(ConnectionState.REPLY, true)), reply));
    out.flow(layer, answer(100, known, Message.ANSWER));
    // The connection has a back end, which has not replied yet.
    var begun = ASKED.and(Tracked.in(ConnectionState.DESTINATION_TRANSLATED));
    out.flow(layer, answer(90, begun, Message.ANSWER));

    var leaving = Match.of(Field.CHASSIS, key).and(Flag.BY_GATEWAY, true);
    out.flow(
        layer,
        Flow.of(Table.TO_GATEWAY, ToGatewayBands.RECOVERY, leaving).then(Table.GATEWAY_RECOVERY));
    var translated = Match.ALL.and(Mark.TRANSLATED, true);
    out.flow(
        layer,
        Flow.of(Table.GATEWAY_RECOVERY, 200, translated, clear(Mark.TRANSLATED))
            .then(Table.NEIGHBOUR));
    KeptSourcePorts.emitGateway(layer, out);
    ServiceConnections.emitGateway(layer, out);
  }

  static Flow answer(int priority, Match messages, List<Action> actions) {
    return Flow.of(Table.RECOVERY_RESULT, priority, messages, actions).then(Stage.TRANSMISSION);
  }

  /** Finds the gateway that gets a question next. */
  private static void emitOrder(GatewayList list, Reads network, Emission.Sink out) {
    var all =
        list.chassis(network).stream()
            .sorted(Comparator.comparing(chassis -> network.ask(new ChassisKey(chassis))))
            .toList();
    for (int first = 0; first < all.size(); first++) {
      var order = new ArrayList<>(all);
      Collections.rotate(order, -first);
      order.add(order.get(0));
      int sender = network.ask(new ChassisKey(order.get(0)));
      for (int own = 0; own < all.size(); own++) {
        var actions = new ArrayList<Action>();
        var messages = list.packets(network);
        if (own == 0) {
          messages = messages.and(State.NEW.messages());
          actions.addAll(List.of(Message.sender(sender), State.SENT.write()));
        } else {
          messages = messages.and(State.SENT.messages()).and(Message.from(sender));
        }
        actions.addAll(ActiveGateway.firstOrLast(order.subList(own + 1, order.size()), network));
        out.flow(
            new Layer.Host(order.get(own)), Flow.of(Table.NEXT_GATEWAY, 10, messages, actions));
      }
    }
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    var at = RecoveringPort.of(uuid, network);
    var layer = at.layer();
    var messages = at.messages();
    // VXLAN and GRE carry no output port.
    out.flow(
        at.searches() ? at.domain(network) : layer,
        Flow.of(
                Table.TUNNEL_IN,
                TunnelInBands.FOR_CHASSIS,
                messages,
                load(Field.OUTPORT, ReservedPorts.RECOVERY))
            .then(Stage.DELIVERY));

    var next =
        List.of(
            ctClear(),
            load(Field.CHASSIS, 0),
            at.list().select(network),
            resubmit(Stage.NEXT_GATEWAYS));
    var questions = messages.and(ASKED);
    out.flow(layer, passed(Table.RECOVERY, messages.and(State.NEW.questions()), next));
    out.flow(layer, passed(Table.RECOVERY_RESULT, questions, next));
    // For gateways that cannot look the connection up.
    out.flow(layer, passed(Table.RECOVERY, questions, next));
    for (var gate : at.gates(network)) {
      for (var family : Family.values()) {
        var lookUp = gate.existing(Table.RECOVERY_RESULT);
        out.flow(gate.layer(), Flow.of(Table.RECOVERY, 100, family.of(questions), lookUp));
        emitPings(family, gate, at.asksOutbound(network), out);
      }
    }

    var end = Message.end(at.port(), network);
    var translated = new ArrayList<>(end);
    translated.add(set(Mark.TRANSLATED));
    var outbound = messages.and(Kind.OUTBOUND.in(State.ANSWERED));
    out.flow(layer, Flow.of(Table.RECOVERY, 30, outbound, translated).then(Stage.ROUTING));
    var unknown = messages.and(Kind.OUTBOUND.in(State.UNANSWERED));
    out.flow(layer, Flow.of(Table.RECOVERY, 30, unknown, end).then(Stage.ROUTING));
    for (var inbound : List.of(State.ANSWERED.messages(), Kind.INBOUND.in(State.UNANSWERED))) {
      out.flow(
          layer,
          Flow.of(Table.RECOVERY, 20, messages.and(inbound), end).then(Table.ROUTER_IN_LOCAL));
    }
  }

  private static Flow passed(Table table, Match questions, List<Action> next) {
    return Flow.of(table, 10, questions, next).then(Stage.TRANSMISSION);
  }

  /** Asks about echo replies, whose request may have passed another gateway a moment ago. */
  private static void emitPings(Family family, Gate gate, boolean outbound, Emission.Sink out) {
    var unknown = Tracked.in(ConnectionState.INVALID).and(Message.POSSIBLE);
    var replies = Tracked.echoReplies(family, unknown);
    out.flow(
        gate.layer(),
        Flow.of(
            Table.ROUTER_IN_LOCAL,
            RouterLocalBands.RECOVERY,
            replies.and(gate.entered()),
            Message.of(Kind.INBOUND, gate.port(), 0)));
    if (outbound) {
      var leaving = replies.and(gate.leaving()).and(Flag.TRANSLATES, true);
      var ask = new ArrayList<>(List.of(clear(Flag.TRANSLATES)));
      ask.addAll(Message.of(Kind.OUTBOUND, gate.port(), 0));
      out.flow(gate.layer(), Flow.of(Table.TRANSLATED, TranslatedBands.RECOVERY, leaving, ask));
    }
  }
}
