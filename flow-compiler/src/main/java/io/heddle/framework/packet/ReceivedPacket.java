package io.heddle.framework.packet;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A received packet, with the accessors needed to build a reply to it. */
public final class ReceivedPacket {
  private static final int ADDRESS = 6;

  // The IPv4 header (RFC 791).
  private static final int FLAGS = 6;
  private static final int MORE_FRAGMENTS = 0x20;
  private static final int CHECKSUM = 10;

  // The IPv6 header and its fragment header (RFC 8200).
  private static final int NEXT_HEADER = 6;
  private static final int FRAGMENT_HEADER = 44;
  private static final int MORE_FRAGMENTS_AT = 3;

  private final byte[] frame;
  private final HeaderOffsets headers;
  private final int address;
  private final int addressAt;

  public ReceivedPacket(Packet packet) {
    this.frame = packet.bytes();
    this.headers = packet.headers();
    boolean v6 = headers.etherType() == HeaderOffsets.IPV6;
    this.address = v6 ? 16 : 4;
    this.addressAt = headers.l3() + (v6 ? 8 : 12);
  }

  /** Whether this is a complete IP packet of the given EtherType. */
  public boolean is(int etherType) {
    return headers.etherType() == etherType && headers.l3Whole();
  }

  int protocol() {
    return headers.ipProto();
  }

  boolean laterFragment() {
    return (headers.fragment() & HeaderOffsets.LATER) != 0;
  }

  boolean fragment() {
    return headers.fragment() != 0;
  }

  public byte[] source() {
    return Arrays.copyOfRange(frame, addressAt, addressAt + address);
  }

  public byte[] destination() {
    return Arrays.copyOfRange(frame, addressAt + address, addressAt + 2 * address);
  }

  /** Whether the destination or source MAC address is a group address. */
  boolean groupFrame() {
    return ((frame[0] | frame[ADDRESS]) & 1) != 0;
  }

  /** Whether the source MAC address is a group address, which is invalid. */
  public boolean groupSender() {
    return (frame[ADDRESS] & 1) != 0;
  }

  /** The bytes after the IP headers; empty in later fragments. */
  ByteBuffer transport() {
    int from = Math.min(headers.l4(), headers.length());
    return ByteBuffer.wrap(frame, from, headers.length() - from).slice();
  }

  /** Offset of the transport protocol's number from the start of the IP header. */
  int protocolAt() {
    return headers.ipProtoAt() - headers.l3();
  }

  /**
   * The first bytes of the IP packet, up to the given number and without the frame's padding. A
   * first fragment appears as a whole datagram, because Open vSwitch's userspace datapath finds no
   * connection for an error that quotes a fragment, and so does not translate it.
   */
  byte[] quote(int most) {
    int length = Math.min(most, headers.length() - headers.l3());
    var quote = Arrays.copyOfRange(frame, headers.l3(), headers.l3() + length);
    if (fragment() && is(HeaderOffsets.IPV4)) {
      var flags = new byte[] {(byte) (quote[FLAGS] & ~MORE_FRAGMENTS), quote[FLAGS + 1]};
      QuotedPacket.adjust(quote, CHECKSUM, QuotedPacket.change(quote, FLAGS, flags));
      quote[FLAGS] = flags[0];
    } else if (fragment() && quote[NEXT_HEADER] == FRAGMENT_HEADER) {
      quote[HeaderOffsets.IPV6_HEADER + MORE_FRAGMENTS_AT] = 0;
    }
    return quote;
  }

  /** Starts a frame back to the sender. A reply has no VLAN tag. */
  ByteBuffer reply(int etherType, int length) {
    var reply = ByteBuffer.allocate(HeaderOffsets.ETHERNET + length);
    return reply.put(frame, ADDRESS, ADDRESS).put(frame, 0, ADDRESS).putShort((short) etherType);
  }

  /**
   * Answers as the packet's receiver.
   *
   * @param message transport header and payload; their checksum is set here
   */
  Packet answer(int protocol, ByteBuffer message) {
    boolean v4 = is(HeaderOffsets.IPV4);
    int payload = message.remaining();
    int header = v4 ? HeaderOffsets.IPV4_HEADER : HeaderOffsets.IPV6_HEADER;
    var out = reply(v4 ? HeaderOffsets.IPV4 : HeaderOffsets.IPV6, header + payload);
    if (v4) {
      IpHeaders.version4(out, 0, protocol, destination(), source(), payload);
    } else {
      IpHeaders.version6(out, protocol, destination(), source(), payload);
    }
    return Packet.corrected(out.put(message));
  }
}
