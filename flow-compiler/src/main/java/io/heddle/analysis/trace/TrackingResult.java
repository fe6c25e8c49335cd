package io.heddle.analysis.trace;

import io.heddle.analysis.trace.PacketEndpoints.Seen;
import io.heddle.analysis.trace.TrackedConnections.Connection;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of connection tracking for one packet.
 *
 * @param packet translated, if the action requests it
 * @param connection the packet's connection; empty if the packet is invalid, or new and not
 *     committed
 * @param original the conversation of the first packet of this connection, even if it is not
 *     committed; empty if the packet is invalid
 * @param connections all connections afterwards
 */
record TrackingResult(
    Packet packet,
    Set<ConnectionState> state,
    int zone,
    Bits mark,
    Bits label,
    Optional<Connection> connection,
    Optional<PacketEndpoints> original,
    TrackedConnections connections) {
  /**
   * Returns an assumed result, without translation and without storing a connection.
   *
   * @param connection has the mark and label; if it is empty, these are 0
   */
  static TrackingResult assumed(
      Action.Ct ct,
      PacketState state,
      Set<ConnectionState> found,
      Optional<Connection> connection,
      TrackedConnections known) {
    var states = EnumSet.of(ConnectionState.TRACKED);
    states.addAll(found);
    return new TrackingResult(
        state.packet(),
        states,
        zone(ct.zone(), state),
        connection.map(Connection::mark).orElse(Bits.ZERO),
        connection.map(Connection::label).orElse(Bits.ZERO),
        Optional.empty(),
        connection.map(Connection::original),
        known);
  }

  static TrackingResult of(
      Action.Ct ct, PacketState state, TrackedConnections known, TrackingDatapath datapath) {
    int zone = zone(ct.zone(), state);
    var before = state.tracking().filter(t -> t.zone() == zone && t.connection().isPresent());
    if (before.isPresent()) {
      return again(ct, state, before.get(), known, datapath);
    }
    var seen = PacketEndpoints.of(state.packet());
    if (seen.isEmpty()) {
      return invalid(state.packet(), zone, known);
    }
    return seen.get().error()
        ? error(ct, state.packet(), zone, seen.get(), known, datapath)
        : connection(ct, state, zone, seen.get(), known, datapath);
  }

  /**
   * A packet that was tracked in this zone keeps its connection, even if its addresses have
   * changed.
   */
  private static TrackingResult again(
      Action.Ct ct,
      PacketState state,
      TrackingResult before,
      TrackedConnections known,
      TrackingDatapath datapath) {
    var connection = before.connection().orElseThrow();
    var now = ct.commit() ? written(ct, state, connection) : connection;
    var states = EnumSet.copyOf(before.state());
    boolean translated =
        states.contains(ConnectionState.SOURCE_TRANSLATED)
            || states.contains(ConnectionState.DESTINATION_TRANSLATED);
    var packet =
        datapath.translates(ct, now.replied()) && !translated
            ? translated(state.packet(), now, states.contains(ConnectionState.REPLY), states)
            : state.packet();
    return new TrackingResult(
        packet,
        states,
        before.zone(),
        now.mark(),
        now.label(),
        Optional.of(now),
        Optional.of(now.original()),
        known.replace(before.connection(), now));
  }

  static int zone(Action.Zone zone, PacketState state) {
    if (zone instanceof Action.Zone.In in) {
      var field = state.get(in.field()).orElse(Bits.ZERO);
      return (int) field.shiftRight(in.offset()).low() & 0xffff;
    }
    return ((Action.Zone.Number) zone).number();
  }

  private static TrackingResult invalid(Packet packet, int zone, TrackedConnections known) {
    var states = EnumSet.of(ConnectionState.TRACKED, ConnectionState.INVALID);
    return new TrackingResult(
        packet, states, zone, Bits.ZERO, Bits.ZERO, Optional.empty(), Optional.empty(), known);
  }

  private static TrackingResult error(
      Action.Ct ct,
      Packet packet,
      int zone,
      Seen seen,
      TrackedConnections known,
      TrackingDatapath datapath) {
    var found = known.find(zone, seen.conversation());
    if (found.connection().isEmpty()) {
      return invalid(packet, zone, known);
    }
    var connection = found.connection().get();
    var states = EnumSet.of(ConnectionState.TRACKED, ConnectionState.RELATED);
    if (found.isReply()) {
      states.add(ConnectionState.REPLY);
    }
    var now =
        datapath.translatesError(ct, found.isReply())
            ? translatedError(packet, connection, found.isReply(), states, datapath)
            : packet;
    return new TrackingResult(
        now,
        states,
        zone,
        connection.mark(),
        connection.label(),
        Optional.empty(),
        Optional.of(connection.original()),
        known);
  }

  /**
   * Translates both addresses as those of the connection's packets, although any host on the path
   * can send the error.
   */
  private static Packet translatedError(
      Packet error,
      Connection connection,
      boolean isReply,
      Set<ConnectionState> states,
      TrackingDatapath datapath) {
    var seen = isReply ? connection.reply() : connection.original();
    var after = connection.translate(isReply);
    var outer = error;
    var family = Family.of(after.source());
    if (!seen.source().equals(after.source())) {
      states.add(ConnectionState.SOURCE_TRANSLATED);
      outer = datapath.translate(outer, family.source(), after.source(), seen.protocol());
    }
    if (!seen.destination().equals(after.destination())) {
      states.add(ConnectionState.DESTINATION_TRANSLATED);
      outer = datapath.translate(outer, family.destination(), after.destination(), seen.protocol());
    }
    return after.reversed().quotedIn(outer, seen.reversed());
  }

  private static TrackingResult connection(
      Action.Ct ct,
      PacketState state,
      int zone,
      Seen seen,
      TrackedConnections known,
      TrackingDatapath datapath) {
    var found = known.find(zone, seen.conversation());
    boolean again = found.connection().filter(c -> c.ended() && seen.begins()).isPresent();
    var before = again ? Optional.<Connection>empty() : found.connection();
    if (before.isEmpty() && !seen.begins()) {
      return invalid(state.packet(), zone, known);
    }
    var states = EnumSet.of(ConnectionState.TRACKED);
    boolean isReply = before.isPresent() && found.isReply();
    if (before.filter(c -> c.windows().refuse(state.packet(), isReply)).isPresent()) {
      return invalid(state.packet(), zone, known);
    }
    boolean replied = isReply || before.filter(Connection::replied).isPresent();
    states.add(replied ? ConnectionState.ESTABLISHED : ConnectionState.NEW);
    if (isReply) {
      states.add(ConnectionState.REPLY);
    }
    var begun =
        before.or(
            () -> known.begin(zone, seen, ct.translation(), datapath.windows(state.packet())));
    if (begun.isEmpty()) {
      return new TrackingResult(
          state.packet(),
          states,
          zone,
          Bits.ZERO,
          Bits.ZERO,
          Optional.empty(),
          Optional.of(seen.conversation()),
          known);
    }
    var now = ct.commit() ? written(ct, state, begun.get()) : begun.get();
    var kept =
        new Connection(
            zone,
            now.original(),
            now.reply(),
            replied,
            now.ended() || seen.ends(),
            now.mark(),
            now.label(),
            now.windows().after(state.packet(), isReply));
    var packet =
        datapath.translates(ct, replied)
            ? translated(state.packet(), kept, isReply, states)
            : state.packet();
    boolean keeps = before.isPresent() || ct.commit();
    var after = keeps ? known.replace(found.connection(), kept) : known;
    return new TrackingResult(
        packet,
        states,
        zone,
        kept.mark(),
        kept.label(),
        keeps ? Optional.of(kept) : Optional.empty(),
        Optional.of(kept.original()),
        after);
  }

  private static Packet translated(
      Packet packet, Connection connection, boolean isReply, Set<ConnectionState> states) {
    var seen = isReply ? connection.reply() : connection.original();
    var after = connection.translate(isReply);
    states.addAll(translation(seen, after));
    return after.rewrite(packet);
  }

  /** The translated end. If both addresses stay, it is determined by the changed port. */
  private static Set<ConnectionState> translation(PacketEndpoints seen, PacketEndpoints after) {
    if (seen.equals(after)) {
      return Set.of();
    }
    boolean sameSource = seen.source().equals(after.source());
    boolean sameDestination = seen.destination().equals(after.destination());
    boolean source = sameDestination && seen.sourcePort() != after.sourcePort();
    return Set.of(
        !sameSource || source
            ? ConnectionState.SOURCE_TRANSLATED
            : ConnectionState.DESTINATION_TRANSLATED);
  }

  /** Returns the connection with the mark and label that the action writes. */
  private static Connection written(Action.Ct ct, PacketState state, Connection connection) {
    var scratch = state.copy();
    scratch.set(Field.CT_MARK, connection.mark());
    scratch.set(Field.CT_LABEL, connection.label());
    for (var write : ct.writes()) {
      if (write instanceof Action.Load load) {
        scratch.set(load.field(), load.offset(), load.width(), load.value());
      } else if (write instanceof Action.Move move) {
        scratch.move(move);
      }
    }
    return new Connection(
        connection.zone(),
        connection.original(),
        connection.reply(),
        connection.replied(),
        connection.ended(),
        scratch.get(Field.CT_MARK).orElseThrow(),
        scratch.get(Field.CT_LABEL).orElseThrow(),
        connection.windows());
  }

  /** Value of {@link Field#CT_STATE}. */
  Bits bits() {
    return Bits.of(state.stream().mapToInt(ConnectionState::bit).sum());
  }

  /** For example {@code +new+trk}. */
  String text() {
    return state.stream().map(s -> "+" + s).collect(Collectors.joining());
  }
}
