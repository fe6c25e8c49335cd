package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Attributes;
import io.heddle.northbound.bgp.wire.Message.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Writes updates with as many routes as fit into a message. */
public final class UpdateWriter {
  private static final int AS_SEQUENCE = 2;

  /** The lengths of an update's parts, and MP_REACH_NLRI with an IPv6 next hop but no routes. */
  private static final int OVERHEAD = 4 + 25;

  private final Encoding encoding;

  public UpdateWriter(Encoding encoding) {
    this.encoding = encoding;
  }

  /** Announces routes of one family, whose next hop the encoding allows. */
  public List<byte[]> announce(AddressFamily family, Path path, List<Entry> entries) {
    var nextHop = path.attributes().nextHop();
    boolean plain = family == AddressFamily.IPV4 && nextHop.isIpv4();
    var attributes = attributes(path, plain);
    var messages = new ArrayList<byte[]>();
    for (var routes : pack(family, entries, attributes.length)) {
      var list = ByteBuffer.allocate(Messages.LONGEST);
      if (!plain) {
        // It comes first, so that a receiver finds the routes of a damaged update (RFC 7606).
        var hop = nextHop.bytes();
        var value = family(family).put((byte) hop.length).put(hop).put((byte) 0).put(routes);
        AttributeType.MP_REACH_NLRI.write(Bytes.written(value), list);
      }
      messages.add(
          update(new byte[0], Bytes.written(list.put(attributes)), plain ? routes : new byte[0]));
    }
    return messages;
  }

  public List<byte[]> withdraw(AddressFamily family, List<Entry> entries) {
    return pack(family, entries, 0).stream().map(routes -> withdrawal(family, routes)).toList();
  }

  public static byte[] endOfRib(AddressFamily family) {
    return withdrawal(family, new byte[0]);
  }

  private static byte[] withdrawal(AddressFamily family, byte[] routes) {
    if (family == AddressFamily.IPV4) {
      return update(routes, new byte[0], new byte[0]);
    }
    var list = ByteBuffer.allocate(Messages.LONGEST);
    AttributeType.MP_UNREACH_NLRI.write(Bytes.written(family(family).put(routes)), list);
    return update(new byte[0], Bytes.written(list), new byte[0]);
  }

  private static ByteBuffer family(AddressFamily family) {
    return ByteBuffer.allocate(Messages.LONGEST)
        .putShort((short) family.afi())
        .put((byte) family.safi());
  }

  private static byte[] update(byte[] withdrawn, byte[] attributes, byte[] routes) {
    var body = ByteBuffer.allocate(4 + withdrawn.length + attributes.length + routes.length);
    body.putShort((short) withdrawn.length).put(withdrawn);
    body.putShort((short) attributes.length).put(attributes).put(routes);
    return Messages.frame(Messages.UPDATE, body.array());
  }

  /** Encodes routes in portions that fit into a message beside attributes of this length. */
  private List<byte[]> pack(AddressFamily family, List<Entry> entries, int attributes) {
    int room = Messages.LONGEST - Messages.HEADER - OVERHEAD - attributes;
    var codec = NlriCodec.of(family);
    var portions = new ArrayList<byte[]>();
    var portion = ByteBuffer.allocate(room);
    var one = ByteBuffer.allocate(Integer.BYTES + NlriCodec.LONGEST);
    for (var entry : entries) {
      one.clear();
      if (encoding.withPathIds().contains(family)) {
        one.putInt(entry.pathId());
      }
      codec.write(entry.nlri(), one);
      if (one.position() > portion.remaining()) {
        portions.add(Bytes.written(portion));
        portion.clear();
      }
      portion.put(one.flip());
    }
    if (portion.position() > 0) {
      portions.add(Bytes.written(portion));
    }
    return portions;
  }

  private byte[] attributes(Path path, boolean withNextHop) {
    var own = path.attributes();
    var out = ByteBuffer.allocate(Messages.LONGEST);
    AttributeType.ORIGIN.write(new byte[] {(byte) path.origin()}, out);
    AttributeType.AS_PATH.write(asPath(path.asPath(), encoding.fourByteAs()), out);
    if (withNextHop) {
      AttributeType.NEXT_HOP.write(own.nextHop().bytes(), out);
    }
    if (own.metric() > 0) {
      AttributeType.MULTI_EXIT_DISC.write(number(own.metric()), out);
    }
    path.localPreference().ifPresent(value -> AttributeType.LOCAL_PREF.write(number(value), out));
    communities(own, false, AttributeType.COMMUNITIES, out);
    path.originator().ifPresent(value -> AttributeType.ORIGINATOR_ID.write(number(value), out));
    if (!own.extendedCommunities().isEmpty()) {
      var value = ByteBuffer.allocate(Long.BYTES * own.extendedCommunities().size());
      own.extendedCommunities().forEach(value::putLong);
      AttributeType.EXTENDED_COMMUNITIES.write(value.array(), out);
    }
    if (!encoding.fourByteAs() && path.asPath().stream().anyMatch(as -> as > 0xffff)) {
      AttributeType.AS4_PATH.write(asPath(path.asPath(), true), out);
    }
    own.tunnel().ifPresent(tunnel -> AttributeType.PMSI_TUNNEL.write(tunnel(tunnel), out));
    communities(own, true, AttributeType.LARGE_COMMUNITY, out);
    return Bytes.written(out);
  }

  private static void communities(
      Attributes own, boolean large, AttributeType type, ByteBuffer out) {
    var value = ByteBuffer.allocate(3 * Integer.BYTES * own.communities().size());
    for (var community : own.communities()) {
      if (community.isLarge() == large) {
        community.parts().forEach(part -> put(part, large, value));
      }
    }
    if (value.position() > 0) {
      type.write(Bytes.written(value), out);
    }
  }

  private static byte[] tunnel(Attributes.PmsiTunnel tunnel) {
    var value = ByteBuffer.allocate(21).putShort((short) tunnel.type());
    return Bytes.written(Bytes.put24(value, tunnel.label()).put(tunnel.endpoint().bytes()));
  }

  /** Own paths have at most one number, so one segment is enough. */
  private static byte[] asPath(List<Long> numbers, boolean wide) {
    var out = ByteBuffer.allocate(2 + Integer.BYTES * numbers.size());
    if (!numbers.isEmpty()) {
      out.put((byte) AS_SEQUENCE).put((byte) numbers.size());
      numbers.forEach(as -> put(wide || as <= 0xffff ? as : OpenCodec.AS_TRANS, wide, out));
    }
    return Bytes.written(out);
  }

  private static void put(long number, boolean wide, ByteBuffer out) {
    if (wide) {
      out.putInt((int) number);
    } else {
      out.putShort((short) number);
    }
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt((int) value).array();
  }
}
