package io.heddle.framework.packet;

import java.util.Optional;

/**
 * The answer to a packet that a rule rejects. It comes from the address that the packet was sent
 * to: a reset for TCP, an ABORT for SCTP, and an ICMP error for everything else.
 */
public final class Rejection {
  // Destination unreachable (RFC 792, RFC 4443 section 3.1) and its codes.
  private static final int UNREACHABLE = 3;
  private static final int HOST = 1;
  private static final int PORT = 3;
  private static final int UNREACHABLE_IPV6 = 1;
  private static final int PROHIBITED_IPV6 = 1;
  private static final int PORT_IPV6 = 4;

  private Rejection() {}

  /** The answer to a packet of TCP or SCTP; empty for those of other protocols. */
  public static Optional<Packet> reset(Packet packet) {
    return TcpReset.of(packet).or(() -> SctpAbort.of(packet));
  }

  /** Empty if the packet is not IP or must not be answered. */
  public static Optional<Packet> of(Packet packet) {
    var original = new ReceivedPacket(packet);
    boolean v4 = original.is(HeaderOffsets.IPV4);
    if (!v4 && !original.is(HeaderOffsets.IPV6)) {
      return Optional.empty();
    }
    boolean udp = original.protocol() == HeaderOffsets.UDP;
    return switch (original.protocol()) {
      case HeaderOffsets.TCP -> TcpReset.of(packet);
      case HeaderOffsets.SCTP -> SctpAbort.of(packet);
      default ->
          v4
              ? Icmp4Error.about(packet, original.destination(), UNREACHABLE, udp ? PORT : HOST, 0)
              : Icmp6Error.about(
                  packet,
                  original.destination(),
                  UNREACHABLE_IPV6,
                  udp ? PORT_IPV6 : PROHIBITED_IPV6,
                  0);
    };
  }
}
