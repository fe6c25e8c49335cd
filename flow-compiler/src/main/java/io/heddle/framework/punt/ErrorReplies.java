package io.heddle.framework.punt;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Register;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Icmp4Error;
import io.heddle.framework.packet.Icmp6Error;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.framework.packet.Rejection;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replies to packets with ICMP errors, TCP resets and SCTP aborts. The logical router that the
 * packet was in then routes the reply back.
 */
public final class ErrorReplies implements Replies {
  /** All reasons that ask for such a reply, whichever feature's flows use them. */
  public static final Set<Punt> REASONS =
      Arrays.stream(Punt.values()).filter(Punt::error).collect(Collectors.toUnmodifiableSet());

  /** The stage in which a router looks for a route. */
  public static final Stage ROUTING = Stage.ROUTING;

  /** The stage in which a switch looks up a frame's destination. */
  private static final Stage SWITCHING = Stage.LOOKUP;

  private final Stage routing;

  /**
   * @param routing the stage in which a router's reply starts
   */
  public ErrorReplies(Stage routing) {
    this.routing = routing;
  }

  @Override
  public List<Injection> replies(PuntedPacket packet) {
    return reply(packet).stream().toList();
  }

  /** Empty if no error may be sent, and for packets with other reasons. */
  public Optional<Injection> reply(PuntedPacket packet) {
    boolean inSwitch =
        switch (packet.why().reason()) {
          case ICMPV4_TUNNEL_TOO_NARROW, ICMPV6_TUNNEL_TOO_NARROW -> true;
          default -> false;
        };
    // In a switch INPORT is 0, so that the reply can leave by the port that the packet came by,
    // even if that is a link.
    var registers = new HashMap<Field, Bits>();
    registers.put(Field.DATAPATH, packet.register(Field.DATAPATH));
    registers.put(Field.INPORT, inSwitch ? Bits.ZERO : packet.register(Field.INPORT));
    registers.put(Field.ROUTE_TABLE, packet.routeTable());
    var kept = (inSwitch ? Flag.EXEMPT : Flag.TRANSLATES).bit();
    if (packet.register(Field.FLAGS).overlaps(kept)) {
      registers.put(Field.FLAGS, kept);
    }
    var stage = inSwitch ? SWITCHING : routing;
    return to(packet).map(answer -> new Injection(answer, registers, stage));
  }

  private static Optional<Packet> to(PuntedPacket punted) {
    var packet = punted.packet();
    int mtu = (int) punted.register(Field.MTU).and(Register.of(Field.MTU).bits()).low();
    return switch (punted.why().reason()) {
      case ICMPV4_TIME_EXCEEDED -> icmp4(punted, 11, 0);
      case ICMPV4_UNREACHABLE_NET -> icmp4(punted, 3, 0);
      case ICMPV4_UNREACHABLE_HOST -> icmp4(punted, 3, 1);
      case ICMPV4_UNREACHABLE_PROTOCOL -> icmp4(punted, 3, 2);
      case ICMPV4_UNREACHABLE_PORT -> icmp4(punted, 3, 3);
      case ICMPV4_FRAGMENTATION_NEEDED ->
          Icmp4Error.about(packet, source(punted, Field.NEXTHOP_IPV4), 3, 4, mtu);
      case ICMPV6_TIME_EXCEEDED -> icmp6(punted, 3, 0, 0);
      case ICMPV6_UNREACHABLE_NET -> icmp6(punted, 1, 0, 0);
      case ICMPV6_PROHIBITED -> icmp6(punted, 1, 1, 0);
      case ICMPV6_UNREACHABLE_HOST -> icmp6(punted, 1, 3, 0);
      case ICMPV6_UNREACHABLE_PORT -> icmp6(punted, 1, 4, 0);
      case ICMPV6_UNREACHABLE_PROTOCOL -> icmp6(punted, 4, 1, Icmp6Error.protocolAt(packet));
      case ICMPV6_PACKET_TOO_BIG -> icmp6(punted, 2, 0, mtu);
      case ICMPV4_TUNNEL_TOO_NARROW ->
          destination(packet, HeaderOffsets.IPV4)
              .flatMap(d -> Icmp4Error.about(packet, d, 3, 4, mtu));
      case ICMPV6_TUNNEL_TOO_NARROW ->
          destination(packet, HeaderOffsets.IPV6)
              .flatMap(d -> Icmp6Error.about(packet, d, 2, 0, mtu));
      case TCP_RESET -> Rejection.reset(packet);
      default -> Optional.empty();
    };
  }

  private static Optional<Packet> icmp4(PuntedPacket punted, int type, int code) {
    return Icmp4Error.about(punted.packet(), source(punted, Field.NEXTHOP_IPV4), type, code, 0);
  }

  private static Optional<Packet> icmp6(PuntedPacket punted, int type, int code, int detail) {
    var source = source(punted, Field.NEXTHOP_IPV6);
    return Icmp6Error.about(punted.packet(), source, type, code, detail);
  }

  private static Optional<byte[]> destination(Packet packet, int etherType) {
    var original = new ReceivedPacket(packet);
    return original.is(etherType) ? Optional.of(original.destination()) : Optional.empty();
  }

  private static byte[] source(PuntedPacket punted, Field register) {
    Bits address = punted.register(register);
    return address.bytes(register.length());
  }
}
