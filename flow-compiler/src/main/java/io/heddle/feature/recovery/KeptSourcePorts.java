package io.heddle.feature.recovery;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.SourceRows;
import io.heddle.feature.recovery.Message.Kind;
import io.heddle.feature.recovery.Message.State;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.EgressTables.SessionBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.net.Address;
import io.heddle.model.net.TunnelType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets a VM's host know whether SNAT has kept the source port of a connection. Only then may the
 * host answer a search: replies to the VM's own port belong to another VM otherwise.
 *
 * <p>The host marks the packets of a connection until the gateway has returned two copies of one.
 * The first has the VM's port, and shows that the connection was checked. The second has the port
 * that the packet left with, so the host finds its connection only if that port is the same. A
 * connection that is new on a host, also after a move, therefore ignores searches.
 *
 * <p>A connection with a changed port must not take the VM's own port on the next gateway either.
 * So its packets are marked too, and it gets a port from the other half of all ports.
 */
final class KeptSourcePorts {
  /** The width of the hash of an external address. */
  static final int ADDRESS_BITS = 22;

  // Positions in ct_mark of a port's zone.
  private static final int CHECKED = 8;
  private static final int KEPT = 9;
  private static final int ADDRESS = 10;

  private static final int HIGH_PORTS = 1 << 15;
  private static final int FIRST_PORT = 1024;

  /** The form of each mark in a tunnel, by its form on the chassis. */
  private static final List<Pair<Mark, Mark>> FORMS =
      List.of(
          new Pair<>(Mark.UNCHECKED_HERE, Mark.UNCHECKED),
          new Pair<>(Mark.PORT_CHANGED_HERE, Mark.PORT_CHANGED));

  private KeptSourcePorts() {}

  /** Whether other chassis reach this one by Geneve, which alone carries marks. */
  record CarriesMarks(UUID chassis) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
              .ask(new Underlay.Encapsulations(chassis))
              .contains(TunnelType.GENEVE.toString())
          && network.ask(new Underlay.WaysTo(chassis)).stream()
              .filter(Underlay.Way::preferred)
              .allMatch(way -> way.protocol().type().carriesPorts());
    }
  }

  private record AllCarryMarks(GatewayList list) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return list.chassis(network).stream().allMatch(one -> network.ask(new CarriesMarks(one)));
    }
  }

  private static Match bit(int position, boolean present) {
    var bit = Bits.of(1L << position);
    return Match.ALL.and(Field.CT_MARK, present ? bit : Bits.ZERO, bit);
  }

  /** Matches the connections that have kept their port at the address with this hash. */
  static Match keptAt(long address) {
    var hash = Bits.ones(ADDRESS_BITS).shiftLeft(ADDRESS);
    return bit(KEPT, true).and(Field.CT_MARK, Bits.of(address << ADDRESS), hash);
  }

  /** The flow for the packets of a VM that gateways can send copies to. */
  static Flow listed(Match sent) {
    return marking(SessionBands.KEPT_PORTS, sent, Mark.SEARCHED_VM);
  }

  private static Flow marking(Priority priority, Match packets, Mark mark) {
    var table = Table.SWITCH_IN_SESSION;
    return Flow.of(table, priority, packets.and(mark, false), set(mark), resubmit(table));
  }

  /** Emits the flows that all routers share. */
  static void emit(Layer layer, Emission.Sink out) {
    var requests =
        Tracked.notIn(ConnectionState.REPLY)
            .and(Tracked.is(ConnectionState.INVALID, false))
            .and(bit(Zones.BALANCED_BIT, false))
            .and(Mark.SEARCHED_VM, true);
    var priority = SessionBands.KEPT_PORTS.plus(1);
    for (var transport : Transport.ALL) {
      boolean udp = transport.protocol() == HeaderOffsets.UDP;
      // A late copy of a SYN and a repeated SYN-ACK put Linux's conntrack back into the handshake.
      // If the server's data comes next, all further segments of the VM are invalid.
      var copied = transport.whole(requests).and(udp ? Match.ALL : Tracked.NO_SYN);
      out.flow(layer, marking(priority, copied.and(bit(CHECKED, false)), Mark.UNCHECKED_HERE));
      var changed = transport.of(requests).and(bit(KEPT, false));
      if (udp) {
        // A stream that this host has picked up may have had another port, too.
        var running = changed.and(Tracked.is(ConnectionState.ESTABLISHED, true));
        out.flow(layer, marking(priority.plus(1), running, Mark.PORT_CHANGED_HERE));
      }
      out.flow(layer, marking(priority, changed.and(bit(CHECKED, true)), Mark.PORT_CHANGED_HERE));
    }

    var checked = load(Field.CT_MARK, CHECKED, 1, 1);
    var kept = load(Field.CT_MARK, KEPT, 1, 1);
    var address = Message.copySubject(Field.CT_MARK, ADDRESS, ADDRESS_BITS);
    // Rules store each connection with a label.
    var unknown = Message.NOTICES.and(Field.CT_LABEL, Bits.ZERO);
    out.flow(layer, Flow.of(Table.RECOVERY_RESULT, 200, unknown));
    for (var family : Family.values()) {
      var known = family.of(Tracked.notIn(ConnectionState.REPLY));
      out.flow(layer, store(known.and(Kind.ORIGINAL.in(State.SENT)), checked));
      out.flow(layer, store(known.and(Kind.TRANSLATED.in(State.SENT)), checked, kept, address));
    }
    out.flow(
        layer,
        Flow.of(Table.RECOVERY, 100, Message.NOTICES.and(State.NEW.messages()))
            .then(Table.RECOVERY_HOST));
    out.flow(
        layer,
        Flow.of(Table.RECOVERY, 100, Message.NOTICES.and(State.SENT.messages()))
            .then(Table.RECOVERY_ZONE));
  }

  /** Hosts may still set marks when the option is gone here. */
  static void emitGateway(Layer layer, Emission.Sink out) {
    for (int i = 0; i < FORMS.size(); i++) {
      var form = FORMS.get(i);
      out.flow(
          layer,
          changed(
              Table.GATEWAY_RECOVERY, Priority.of(180 - i), Match.ALL, form.value(), form.key()));
    }
  }

  private static Flow store(Match notices, Action... writes) {
    var zone = new Action.Zone.In(Field.ROUTER_ZONE, 0);
    var commit = new Action.Ct(zone, true, Optional.empty(), Optional.empty(), List.of(writes));
    return Flow.of(Table.RECOVERY_RESULT, 100, notices, commit);
  }

  private static Flow changed(
      Table table, Priority priority, Match packets, Mark from, Mark to, Action... before) {
    var actions = new ArrayList<>(List.of(before));
    actions.addAll(List.of(clear(from), set(to), resubmit(table)));
    return Flow.of(table, priority, packets.and(from, true).and(to, false), actions);
  }

  /** Lets the tunnels to a port's gateways carry the marks. No other way may get them. */
  static void emitTunnels(RecoveringPort at, Match leaving, Reads network, Emission.Sink out) {
    if (network.ask(new AllCarryMarks(at.list()))) {
      for (int i = 0; i < FORMS.size(); i++) {
        var form = FORMS.get(i);
        var priority = ToGatewayBands.KEPT_PORTS.plus(i);
        out.flow(
            at.domain(network),
            changed(Table.TO_GATEWAY, priority, leaving, form.key(), form.value()));
      }
    }
  }

  /** Returns the first copy of all marked packets, so that their host stops marking them. */
  static void emitOriginals(Gate gate, Emission.Sink out) {
    var copy = new Action.Clone(Message.of(Kind.ORIGINAL, gate.port(), 0));
    out.flow(
        gate.layer(),
        changed(
            Table.GATEWAY_RECOVERY,
            Priority.of(190),
            gate.leaving(),
            Mark.UNCHECKED,
            Mark.UNCHECKED_HERE,
            copy));
  }

  /** Returns the second copy of the marked packets that leave from an external address. */
  static void emitTranslated(Gate gate, Address external, long hash, Emission.Sink out) {
    var family = Family.of(external);
    var original = family == Family.IPV4 ? Field.CT_IPV4_SRC : Field.CT_IPV6_SRC;
    var copy = new ArrayList<>(List.of(move(original, family.source())));
    copy.addAll(Message.of(Kind.TRANSLATED, gate.port(), hash));
    var marked =
        gate.leaving()
            .andIp(family.source(), external)
            .and(Tracked.notIn(ConnectionState.INVALID))
            .and(Tracked.is(ConnectionState.REPLY, false))
            .and(Mark.UNCHECKED_HERE, true);
    out.flow(
        gate.layer(),
        Flow.of(
            Table.TRANSLATED,
            TranslatedBands.KEPT_PORTS,
            marked,
            new Action.Clone(copy),
            clear(Mark.UNCHECKED_HERE),
            resubmit(Table.TRANSLATED)));
  }

  /** Keeps the connections with a changed port from beginning anew with the VM's own. */
  static void emitOtherPorts(Gate gate, SourceRows.Selected row, Emission.Sink out) {
    var external = row.external().orElseThrow();
    var address = Optional.of(new Translation.Range<>(external, external));
    var half = Bits.of(HIGH_PORTS);
    for (var transport : Tracked.of(Family.of(external))) {
      for (boolean high : List.of(false, true)) {
        var others =
            high
                ? new Translation.Range<>(FIRST_PORT, HIGH_PORTS - 1)
                : new Translation.Range<>(HIGH_PORTS, 2 * HIGH_PORTS - 1);
        var actions = new ArrayList<>(List.of(set(Flag.TRANSLATES)));
        var source = new Translation(Translation.Kind.SOURCE, address, Optional.of(others));
        actions.addAll(gate.translate(source, Table.TRANSLATED));
        var packets =
            Tracked.whole(transport, gate.leaving().and(row.packets()))
                .and(Mark.PORT_CHANGED_HERE, true)
                .and(Mark.IF_KNOWN, false)
                .and(transport.source(), high ? half : Bits.ZERO, half);
        out.flow(
            gate.layer(),
            Flow.of(Table.GATEWAY, row.priority().plus(1), packets, actions),
            Decision.of(row.row(), "with another port"));
      }
    }
  }
}
