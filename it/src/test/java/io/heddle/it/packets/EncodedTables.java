package io.heddle.it.packets;

import io.heddle.framework.flow.Field;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Reads the flows and groups of a bridge as OpenFlow 1.5 encodes them (section 7.3.5). That version
 * has one encoding for all ways to write a field, so equal meanings nearly always have equal bytes.
 */
final class EncodedTables {
  private static final int VERSION = 6;
  private static final int HELLO = 0;
  private static final int REQUEST = 18;
  private static final int REPLY = 19;
  private static final int FLOWS = 1;
  private static final int GROUPS = 7;
  private static final int ALL_GROUPS = 0xffff_fffc;
  private static final int HEADER = 8;
  private static final int APPLY_ACTIONS = 4;

  /** Subtypes of Open vSwitch's own actions. */
  private static final int LEARN = 16;

  private static final int CT = 35;
  private static final int NAT = 36;
  private static final int CLONE = 42;
  private static final int LEARN_WITH_LIMIT = 45;

  /** Offset of the match in the description of a flow. Its counters follow the match. */
  private static final int MATCH_AT = 24;

  /**
   * A flow or a group.
   *
   * @param name its cookie or its ID, as ovs-ofctl prints it
   */
  record Entry(String name, String bytes) {
    static Entry of(String name, ByteBuffer content) {
      var bytes = new byte[content.limit()];
      content.get(0, bytes);
      return new Entry(name, HexFormat.of().formatHex(bytes));
    }
  }

  private EncodedTables() {}

  /** Returns each flow and each group, in a form that depends only on its meaning. */
  static Set<Entry> of(Path socket) {
    try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(message(HELLO, 0).flip());
      var all = new HashSet<Entry>();
      // All tables, ports, groups and cookies, and an empty match.
      var flows = request(FLOWS, 40).putInt(0xff00_0000).putLong(-1).putInt(0);
      ask(channel, flows.putLong(0).putLong(0).putInt(0x0001_0004).putInt(0), all);
      ask(channel, request(GROUPS, 8).putInt(ALL_GROUPS).putInt(0), all);
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ByteBuffer message(int type, int body) {
    var out = ByteBuffer.allocate(HEADER + body).put((byte) VERSION).put((byte) type);
    return out.putShort((short) (HEADER + body)).putInt(0);
  }

  private static ByteBuffer request(int kind, int body) {
    return message(REQUEST, 8 + body).putInt(kind << 16).putInt(0);
  }

  private static void ask(SocketChannel channel, ByteBuffer request, Set<Entry> all)
      throws IOException {
    channel.write(request.flip());
    var in = new DataInputStream(Channels.newInputStream(channel));
    boolean more = true;
    while (more) {
      int type = in.readUnsignedShort() & 0xff;
      var bytes = new byte[in.readUnsignedShort() - HEADER];
      in.readInt();
      in.readFully(bytes);
      var body = ByteBuffer.wrap(bytes);
      if (type == REPLY) {
        more = body.getShort(2) != 0;
        for (int at = 8; at < bytes.length; at += body.getChar(at)) {
          var entry = body.slice(at, body.getChar(at));
          all.add(
              body.getShort(0) == FLOWS
                  ? Entry.of("cookie=0x%x".formatted(entry.getLong(16)), meaning(entry))
                  : Entry.of("group_id=" + entry.getInt(4), entry));
        }
      } else if (type != HELLO) {
        throw new IOException("the switch answered with a message of type " + type);
      }
    }
  }

  /** Leaves out counters and lengths. */
  private static ByteBuffer meaning(ByteBuffer flow) {
    var out = ByteBuffer.allocate(2 * flow.limit()).put(flow.slice(2, MATCH_AT - 2));
    int at = MATCH_AT + 4;
    while (at < MATCH_AT + flow.getChar(MATCH_AT + 2)) {
      var field = flow.slice(at, 4 + (flow.get(at + 3) & 0xff));
      at += field.limit();
      out.put(field.getInt(0) >>> 9 == Field.IP_FRAG.header() >>> 9 ? fragments(field) : field);
    }
    for (var instruction : parts(flow, end(flow, end(flow, MATCH_AT)))) {
      if (instruction.getShort(0) == APPLY_ACTIONS) {
        actions(parts(instruction, 8), out);
      } else {
        out.put(instruction);
      }
    }
    return out.flip();
  }

  /** The field has only three values, so several masks select the same packets. */
  private static ByteBuffer fragments(ByteBuffer field) {
    int mask = field.limit() == 5 ? 3 : field.get(5);
    var out = ByteBuffer.allocate(7).putInt(Field.IP_FRAG.header());
    IntStream.of(0, 1, 3).forEach(kind -> out.put((byte) ((kind & mask) == field.get(4) ? 1 : 0)));
    return out.flip();
  }

  /** A learn action without a limit also has an older encoding. */
  private static void actions(List<ByteBuffer> actions, ByteBuffer out) {
    for (var action : actions) {
      int subtype = action.getShort(0) == -1 ? action.getShort(8) : 0;
      if (subtype == CLONE || subtype == CT) {
        int nested = subtype == CT ? 24 : 16;
        actions(parts(action, nested), out.put(action.slice(8, nested - 8)));
        out.putLong(-1);
      } else if (subtype == NAT) {
        translation(action, out);
      } else if (subtype == LEARN) {
        out.put(action.slice(10, 22)).putLong(0).put(action.position(32));
      } else {
        out.put(action.position(subtype == LEARN_WITH_LIMIT ? 10 : 0));
      }
    }
  }

  /** Writes both ends of each range. The last may be left out if it equals the first. */
  private static void translation(ByteBuffer nat, ByteBuffer out) {
    int present = nat.getShort(14);
    out.put(nat.slice(8, 6));
    int at = 16;
    // IPv4 addresses, IPv6 addresses and ports.
    for (int size : List.of(4, 16, 2)) {
      int ends = Integer.bitCount(present & 3);
      if (ends > 0) {
        out.put((byte) size).put(nat.slice(at, size)).put(nat.slice(at + (ends - 1) * size, size));
      }
      at += ends * size;
      present >>= 2;
    }
  }

  /** Splits the rest of a structure into instructions or actions. */
  private static List<ByteBuffer> parts(ByteBuffer whole, int start) {
    var parts = new ArrayList<ByteBuffer>();
    for (int at = start; at < whole.limit(); at = end(whole, at)) {
      parts.add(whole.slice(at, end(whole, at) - at));
    }
    return parts;
  }

  /** Returns the padded end of a structure that begins with a type and a length. */
  private static int end(ByteBuffer flow, int start) {
    return start + (flow.getChar(start + 2) + 7) / 8 * 8;
  }
}
