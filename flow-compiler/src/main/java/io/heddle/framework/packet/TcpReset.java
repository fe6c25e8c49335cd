package io.heddle.framework.packet;

import java.nio.ByteBuffer;
import java.util.Optional;

/** TCP reset from a host on which no process listens on the port (RFC 9293 section 3.10.7.1). */
public final class TcpReset {
  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int ACK = 16;

  private TcpReset() {}

  /**
   * Creates the reset; empty if none may be sent: in reply to a reset, a fragment, or a packet to
   * several hosts.
   */
  public static Optional<Packet> of(Packet packet) {
    var original = new ReceivedPacket(packet);
    var segment = original.transport();
    return answerable(original, HeaderOffsets.TCP) && whole(segment)
        ? answer(segment).map(reset -> original.answer(HeaderOffsets.TCP, reset))
        : Optional.empty();
  }

  /** Whether the packet has that protocol, is no fragment, and is from one host to one host. */
  static boolean answerable(ReceivedPacket original, int protocol) {
    boolean v4 = original.is(HeaderOffsets.IPV4);
    return (v4 || original.is(HeaderOffsets.IPV6))
        && original.protocol() == protocol
        && !original.groupFrame()
        && !original.fragment()
        && hosts(original, v4);
  }

  private static boolean whole(ByteBuffer segment) {
    return segment.remaining() >= HeaderOffsets.TCP_HEADER
        && header(segment) >= HeaderOffsets.TCP_HEADER
        && header(segment) <= segment.remaining();
  }

  private static int header(ByteBuffer segment) {
    return (segment.get(12) & 0xf0) >> 2;
  }

  private static boolean hosts(ReceivedPacket original, boolean v4) {
    return v4
        ? Icmp4Error.oneHost(original.source()) && Icmp4Error.oneHost(original.destination())
        : Icmp6Error.oneHost(original.source()) && Icmp6Error.oneHost(original.destination());
  }

  private static Optional<ByteBuffer> answer(ByteBuffer segment) {
    int flags = segment.get(13);
    if ((flags & RST) != 0) {
      return Optional.empty();
    }
    boolean acknowledges = (flags & ACK) != 0;
    int data = segment.remaining() - header(segment);
    int length = data + ((flags & SYN) != 0 ? 1 : 0) + ((flags & FIN) != 0 ? 1 : 0);
    var reset = ByteBuffer.allocate(HeaderOffsets.TCP_HEADER);
    reset.putShort(segment.getShort(2)).putShort(segment.getShort(0));
    reset.putInt(acknowledges ? segment.getInt(8) : 0);
    reset.putInt(acknowledges ? 0 : segment.getInt(4) + length);
    reset.put((byte) (HeaderOffsets.TCP_HEADER << 2)).put((byte) (acknowledges ? RST : RST | ACK));
    return Optional.of(reset.rewind());
  }
}
