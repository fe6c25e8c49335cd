package io.heddle.analysis.trace;

import io.heddle.analysis.trace.PacketEndpoints.Seen;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.flow.Translation.Kind;
import io.heddle.framework.pipeline.MovingConnections;
import io.heddle.framework.pipeline.NatChanges;
import io.vavr.collection.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The connections that one host tracks, modelled on Open vSwitch's lib/conntrack; {@link
 * TrackingDatapath} has the differences of Linux. Immutable. Connections do not expire.
 */
public final class TrackedConnections {
  public static final TrackedConnections NONE = new TrackedConnections(List.empty());

  /**
   * A tracked connection.
   *
   * @param original conversation of the first packet, before translation
   * @param reply conversation of the replies, before they are translated back
   * @param replied whether a reply was seen
   * @param ended whether one end has reset the connection
   */
  public record Connection(
      int zone,
      PacketEndpoints original,
      PacketEndpoints reply,
      boolean replied,
      boolean ended,
      Bits mark,
      Bits label,
      TcpWindows windows) {
    /** Conversation of this connection's packets after translation. */
    PacketEndpoints translate(boolean isReply) {
      return isReply ? original.reversed() : reply.reversed();
    }

    @Override
    public String toString() {
      return "zone " + zone + " " + original + ", replies " + reply;
    }
  }

  /**
   * Result of a look-up.
   *
   * @param connection empty if there is none
   * @param isReply whether the packet travels against the direction of the connection's first one
   */
  record Found(Optional<Connection> connection, boolean isReply) {}

  private final List<Connection> all;

  private TrackedConnections(List<Connection> all) {
    this.all = all;
  }

  /** Newest first. */
  public java.util.List<Connection> list() {
    return all.toJavaList();
  }

  Found find(int zone, PacketEndpoints packetEndpoints) {
    for (var connection : all) {
      if (connection.zone() == zone && connection.original().equals(packetEndpoints)) {
        return new Found(Optional.of(connection), false);
      }
      if (connection.zone() == zone && connection.reply().equals(packetEndpoints)) {
        return new Found(Optional.of(connection), true);
      }
    }
    return new Found(Optional.empty(), false);
  }

  /** Whether the replies of a connection could also belong to another one. */
  boolean clashes(Connection connection) {
    var others = new TrackedConnections(all.remove(connection));
    return others.find(connection.zone(), connection.reply()).connection().isPresent();
  }

  TrackedConnections replace(Optional<Connection> before, Connection now) {
    return new TrackedConnections(before.map(all::remove).orElse(all).prepend(now));
  }

  /** Returns the table without the connections of a zone. */
  public TrackedConnections flushed(int zone) {
    return new TrackedConnections(all.filter(c -> c.zone() != zone));
  }

  /** Returns the table without the connections to a back end in some zones. */
  TrackedConnections without(Action.BackendUse use, IntPredicate zones) {
    return new TrackedConnections(all.filter(c -> !zones.test(c.zone()) || !isWith(use, c)));
  }

  /** Returns the table without some connections: those of UDP and SCTP, or of all protocols. */
  TrackedConnections without(NatRule outdated, boolean released) {
    return new TrackedConnections(all.filter(c -> !finds(outdated, released, c)));
  }

  private static boolean finds(NatRule outdated, boolean released, Connection connection) {
    var filter = NatChanges.filter(outdated);
    var original = connection.original();
    var reply = connection.reply();
    return connection.zone() == filter.zone()
        && (released || MovingConnections.PROTOCOLS.contains(original.protocol()))
        && NatChanges.contains(
            outdated, outdated.leaving() ? original.source() : original.destination())
        && filter.source().stream().allMatch(original.source()::equals)
        && filter.destination().stream().allMatch(original.destination()::equals)
        && filter.replySource().stream().allMatch(reply.source()::equals)
        && filter.replyDestination().stream().allMatch(reply.destination()::equals);
  }

  private static boolean isWith(Action.BackendUse use, Connection connection) {
    var original = connection.original();
    var reply = connection.reply();
    return (use.protocol() == 0 || use.protocol() == original.protocol())
        && (use.service().isZero() || original.destination().equals(use.service()))
        && (use.servicePort() == 0 || use.servicePort() == original.destinationPort())
        && reply.source().equals(use.backend())
        && (use.port() == 0 || use.port() == reply.sourcePort());
  }

  /** Creates a connection; empty if no port is free for its translation. */
  Optional<Connection> begin(
      int zone, Seen seen, Optional<Translation> translation, TcpWindows windows) {
    var original = seen.conversation();
    return translation
        .filter(t -> t.kind() != Kind.EXISTING)
        .map(t -> reply(zone, original, t))
        .orElse(Optional.of(original.reversed()))
        .map(r -> new Connection(zone, original, r, false, false, Bits.ZERO, Bits.ZERO, windows));
  }

  /**
   * The first reply conversation that no other connection uses. NAT varies the source port,
   * whichever end is translated.
   */
  private Optional<PacketEndpoints> reply(
      int zone, PacketEndpoints original, Translation translation) {
    var plain = original.reversed();
    var address = translation.addresses().map(Translation.Range::first);
    boolean source = translation.kind() == Kind.SOURCE;
    int port = translation.ports().map(Translation.Range::first).orElse(plain.sourcePort());
    var begin =
        source
            ? plain.to(address.orElse(plain.destination()), plain.destinationPort())
            : plain.from(address.orElse(plain.source()), port);
    var ports =
        original.hasPorts()
            ? ports(original, source ? translation.ports() : Optional.empty())
            : IntStream.of(begin.destinationPort());
    return ports
        .mapToObj(p -> begin.to(begin.destination(), p))
        .filter(reply -> find(zone, reply).connection().isEmpty())
        .findFirst();
  }

  /**
   * Source ports to try: from the connection's own port upwards, then from the start of the range.
   */
  private static IntStream ports(
      PacketEndpoints original, Optional<Translation.Range<Integer>> allowed) {
    int own = original.sourcePort();
    var range = allowed.orElse(usual(own));
    int begin = own < range.first() || own > range.last() ? range.first() : own;
    return IntStream.concat(
        IntStream.rangeClosed(begin, range.last()), IntStream.range(range.first(), begin));
  }

  /** Privileged ports are translated to privileged ports (set_sport_range). */
  private static Translation.Range<Integer> usual(int port) {
    if (port < 512) {
      return new Translation.Range<>(1, 511);
    }
    return port < 1024 ? new Translation.Range<>(600, 1023) : new Translation.Range<>(1024, 0xffff);
  }
}
