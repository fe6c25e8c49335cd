package io.heddle.feature.neighbour;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;

/**
 * Completes an advertisement that flows made from a neighbour solicitation without room for the MAC
 * address. It adds the flags and the target link-layer address (RFC 4861 section 4.4).
 */
final class NeighbourAdvertisement implements Replies {
  private static final int TYPE = 136;
  private static final int HOPS = 255;
  private static final int TARGET_ADDRESS = 2;
  private static final int ADDRESS = 16;
  private static final int LENGTH = 32;

  private static final int ROUTER = 0x80;
  private static final int SOLICITED = 0x40;
  private static final int OVERRIDE = 0x20;

  /** None if the packet is no advertisement. */
  @Override
  public List<Injection> replies(PuntedPacket punted) {
    var packet = punted.packet();
    boolean router = !punted.register(Field.OWNER).and(NeighbourReply.OF_ROUTER).isZero();
    var registers = new EnumMap<Field, Bits>(Field.class);
    registers.put(Field.DATAPATH, punted.register(Field.DATAPATH));
    registers.put(Field.OUTPORT, punted.register(Field.INPORT));
    var askedAll = punted.register(Field.FLAGS).and(Flag.ASKED_ALL.bit());
    if (!askedAll.isZero()) {
      // All gateways of a router got the question, but only the active one may reply.
      registers.put(Field.FLAGS, askedAll);
    }
    return packet
        .get(Field.ND_TARGET)
        .map(
            target ->
                new Injection(complete(packet, target, router), registers, Stage.AFTER_LOOKUP))
        .stream()
        .toList();
  }

  static Packet complete(Packet packet, Bits target, boolean router) {
    var frame = packet.bytes();
    var to = packet.get(Field.IPV6_DST).orElseThrow().bytes(ADDRESS);
    boolean asked = to[0] != (byte) 0xff;
    var out = ByteBuffer.allocate(HeaderOffsets.ETHERNET + HeaderOffsets.IPV6_HEADER + LENGTH);
    out.put(frame, 0, 2 * 6).putShort((short) HeaderOffsets.IPV6);
    out.putInt(6 << 28).putShort((short) LENGTH).put((byte) HeaderOffsets.ICMPV6).put((byte) HOPS);
    out.put(target.bytes(ADDRESS)).put(to);
    out.put((byte) TYPE).put((byte) 0).putShort((short) 0);
    out.put((byte) (OVERRIDE | (asked ? SOLICITED : 0) | (router ? ROUTER : 0)));
    out.put(new byte[3]).put(target.bytes(ADDRESS));
    out.put((byte) TARGET_ADDRESS).put((byte) 1).put(Arrays.copyOfRange(frame, 6, 12));
    return Packet.corrected(out.array());
  }
}
