package io.heddle.feature.bfd;

import io.heddle.feature.neighbour.Links.Link;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.net.Address;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/** BFD control packets in UDP, to and from a neighbour (RFC 5881). */
final class BfdFrames {
  private static final int PORT = 3784;

  /** The first source port; the last one is 65535. */
  private static final int FIRST_SOURCE = 49_152;

  private static final int SOURCES = 65_536 - FIRST_SOURCE;

  /** The TTL of packets from neighbours; forwarded packets have less. */
  private static final int HOPS = 255;

  /** Traffic class of network control (RFC 4594 section 3.1), as for all routing protocols. */
  private static final int CLASS = 48 << 2;

  private static final int DO_NOT_FRAGMENT = 0x4000;
  private static final int UDP_LENGTH = HeaderOffsets.UDP_HEADER + ControlPacket.LENGTH;

  private BfdFrames() {}

  /**
   * A UDP payload that a router port received from a neighbour.
   *
   * @param datapath the key of the router
   * @param port the key of the router port
   */
  record ReceivedDatagram(long datapath, long port, Address from, byte[] datagram) {
    private static final int FIXED = Integer.BYTES + Integer.BYTES + 1;

    /**
     * The message to other members: 4 bytes for each key, 1 byte for the length of the address, the
     * address and the payload.
     */
    byte[] bytes() {
      var ip = from.bytes();
      return ByteBuffer.allocate(FIXED + ip.length + datagram.length)
          .putInt((int) datapath)
          .putInt((int) port)
          .put((byte) ip.length)
          .put(ip)
          .put(datagram)
          .array();
    }

    /** Reads a message of another member; empty if it is malformed. */
    static Optional<ReceivedDatagram> read(byte[] message) {
      if (message.length < FIXED) {
        return Optional.empty();
      }
      var in = ByteBuffer.wrap(message);
      long datapath = in.getInt();
      long port = in.getInt();
      int length = in.get();
      if ((length != 4 && length != 16) || in.remaining() < length) {
        return Optional.empty();
      }
      var ip = new byte[length];
      in.get(ip);
      var datagram = new byte[in.remaining()];
      in.get(datagram);
      return Optional.of(new ReceivedDatagram(datapath, port, Address.ip(ip), datagram));
    }
  }

  /** Reads a packet-in; empty if the packet cannot be a neighbour's. */
  static Optional<ReceivedDatagram> received(PuntedPacket punted) {
    var packet = punted.packet();
    var headers = packet.headers();
    boolean near = packet.get(Field.IP_TTL).filter(Bits.of(HOPS)::equals).isPresent();
    boolean here = packet.get(Field.UDP_DST).filter(Bits.of(PORT)::equals).isPresent();
    int from = headers.l4() + HeaderOffsets.UDP_HEADER;
    if (!near || !here || headers.fragment() != 0 || headers.length() < from) {
      return Optional.empty();
    }
    var frame = packet.bytes();
    int length = (frame[headers.l4() + 4] & 0xff) << 8 | (frame[headers.l4() + 5] & 0xff);
    if (length < HeaderOffsets.UDP_HEADER || headers.l4() + length > headers.length()) {
      return Optional.empty();
    }
    return packet
        .address(Family::source)
        .map(
            source ->
                new ReceivedDatagram(
                    punted.register(Field.DATAPATH).low(),
                    punted.register(Field.INPORT).low(),
                    source,
                    Arrays.copyOfRange(frame, from, headers.l4() + length)));
  }

  /**
   * A packet that leaves a router by a port, without being routed.
   *
   * @param source one of the port's addresses
   * @param session selects the UDP source port
   */
  static Injection out(
      Link link, Address source, Address target, int session, ControlPacket packet) {
    var registers =
        Map.of(
            Field.DATAPATH,
            Bits.of(link.routerDatapath()),
            Field.OUTPORT,
            Bits.of(link.routerPort()),
            Family.of(target).nexthop(),
            Bits.of(target));
    return new Injection(
        frame(link.mac(), source, target, session, packet), registers, Stage.ROUTER_EGRESS);
  }

  private static Packet frame(
      long mac, Address source, Address target, int session, ControlPacket packet) {
    boolean v4 = target.isIpv4();
    int header = v4 ? HeaderOffsets.IPV4_HEADER : HeaderOffsets.IPV6_HEADER;
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + header + UDP_LENGTH);
    // The switch sets the next hop's MAC address.
    out.put(new byte[6]).put(Bits.of(mac).bytes(6));
    var to = target.bytes();
    if (v4) {
      out.putShort((short) HeaderOffsets.IPV4).put((byte) 0x45).put((byte) CLASS);
      out.putShort((short) (header + UDP_LENGTH)).putShort((short) 0);
      out.putShort((short) DO_NOT_FRAGMENT).put((byte) HOPS).put((byte) HeaderOffsets.UDP);
      out.putShort((short) 0);
    } else {
      out.putShort((short) HeaderOffsets.IPV6).putInt(6 << 28 | CLASS << 20);
      out.putShort((short) UDP_LENGTH).put((byte) HeaderOffsets.UDP).put((byte) HOPS);
    }
    out.put(source.bytes()).put(to);
    out.putShort((short) (FIRST_SOURCE + Math.floorMod(session, SOURCES))).putShort((short) PORT);
    // Any checksum but 0, which would mean that the packet has none. It is corrected below.
    out.putShort((short) UDP_LENGTH).putShort((short) 1).put(packet.bytes());
    return Packet.corrected(out.array());
  }
}
