package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.TrackedConnections.Connection;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the connection of a packet that is assumed to be a reply or an ICMP error. The connection's
 * own packets pass the same port in the other direction. So this class sends such a packet through
 * that direction's rules, which store the connection with the rule that accepts it.
 */
final class AssumedConnection {
  private final TracedNetwork fabric;
  private final TracedNetwork.Host host;
  private final PacketState state;

  private AssumedConnection(TracedNetwork fabric, TracedNetwork.Host host, PacketState state) {
    this.fabric = fabric;
    this.host = host;
    this.state = state;
  }

  /**
   * Returns the connection as the rules would store it now.
   *
   * @param table the table that looks up the connection
   * @param states the assumed states
   * @param zone the connection tracking zone of the look-up
   * @return empty if the packet is not assumed to answer another one, or if that one is unknown
   */
  static Optional<Connection> find(
      TracedNetwork fabric,
      TracedNetwork.Host host,
      PacketState state,
      Table table,
      Set<ConnectionState> states,
      int zone) {
    boolean answers =
        states.contains(ConnectionState.REPLY) || states.contains(ConnectionState.RELATED);
    boolean entering = table == Table.SWITCH_IN_TRACK || table == Table.SWITCH_IN_TRANSLATE;
    boolean ofRules = entering || table == Table.SWITCH_OUT_TRACK;
    if (!answers || !ofRules || states.contains(ConnectionState.INVALID)) {
      return Optional.empty();
    }
    var assumed = new AssumedConnection(fabric, host, state);
    return answered(state.packet(), states.contains(ConnectionState.RELATED))
        .flatMap(
            packet ->
                entering
                    ? assumed.stored(assumed.received(packet), true, zone)
                    : assumed.stored(assumed.sent(packet), false, zone));
  }

  /**
   * The packet that a reply or an ICMP error answers.
   *
   * @param related whether the answer must be an ICMP error; other related packets do not show
   *     their connection
   */
  private static Optional<Packet> answered(Packet answer, boolean related) {
    var seen = PacketEndpoints.of(answer);
    if (seen.isEmpty() || (related && !seen.get().error())) {
      return Optional.empty();
    }
    var packet =
        seen.get().error()
            ? PacketEndpoints.about(answer).orElseThrow()
            : request(seen.get().conversation().reversed(), seen.get().begins(), answer);
    return Optional.of(
        packet
            .with(Field.ETH_SRC, answer.get(Field.ETH_DST).orElseThrow())
            .with(Field.ETH_DST, answer.get(Field.ETH_SRC).orElseThrow()));
  }

  private static Packet request(PacketEndpoints ends, boolean begins, Packet reply) {
    var packet = ends.rewrite(reply);
    // The type of an ICMP request is the second port of its conversation.
    return switch (begins ? 0 : ends.protocol()) {
      case HeaderOffsets.ICMP -> packet.with(Field.ICMPV4_TYPE, Bits.of(ends.destinationPort()));
      case HeaderOffsets.ICMPV6 -> packet.with(Field.ICMPV6_TYPE, Bits.of(ends.destinationPort()));
      default -> packet;
    };
  }

  /** The state of a packet that the answer's sender receives. */
  private PacketState received(Packet packet) {
    var port = state.get(Field.INPORT).orElseThrow();
    var from = receiver();
    var received = state.carrying(packet);
    received.set(Field.INPORT, from);
    received.set(Field.OUTPORT, port);
    return received;
  }

  /** The port that the answer goes to; a group if its address is unknown. */
  private Bits receiver() {
    var run = new PipelineRun(fabric, host, LearnedState.NOTHING, state.carrying(state.packet()));
    var hop = run.hop(Table.first(Stage.LOOKUP), Tracer.CONTROLLER, Optional.empty());
    return PacketResults.all(hop.steps())
        .filter(step -> step instanceof Looked looked && looked.table() == Table.LOCATE)
        .map(step -> ((Looked) step).registers().getOrDefault(Field.OUTPORT, Bits.ZERO))
        .findFirst()
        .orElse(Bits.ZERO);
  }

  /** The state of a packet that the answer's receiver sends. */
  private PacketState sent(Packet packet) {
    var sent = state.carrying(packet);
    sent.set(Field.INPORT, state.get(Field.OUTPORT).orElseThrow());
    sent.set(Field.OUTPORT, Bits.ZERO);
    return sent;
  }

  private Optional<Connection> stored(PacketState packet, boolean leaving, int zone) {
    packet.set(Field.RULE, Bits.ZERO);
    packet.set(Field.RULE_OUT, Bits.ZERO);
    var ends = PacketEndpoints.of(packet.packet()).map(PacketEndpoints.Seen::conversation);
    if (ends.isEmpty()) {
      return Optional.empty();
    }
    // The connection exists, so that the rules also store that they refuse it.
    var begun =
        new Connection(
            zone,
            ends.get(),
            ends.get().reversed(),
            true,
            false,
            Bits.ZERO,
            Bits.ZERO,
            TcpWindows.UNCHECKED);
    var known =
        LearnedState.NOTHING.with(
            host.chassis(), TrackedConnections.NONE.replace(Optional.empty(), begun));
    var run = new PipelineRun(fabric, host, known, packet);
    var first = leaving ? Table.SWITCH_OUT_STATELESS : Table.SWITCH_IN_STATELESS;
    run.hop(first, Tracer.CONTROLLER, Optional.empty());
    return run.learned().connections(host.chassis()).find(zone, ends.get()).connection();
  }
}
