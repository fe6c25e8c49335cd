package io.heddle.feature.acl;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Row;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * A line of the log about one packet, in the format of ovn-controller with the switch added:
 *
 * <pre>
 * name="ssh", verdict=drop, severity=info, switch="s1", direction=to-lport: tcp,dl_src=…
 * </pre>
 */
final class LogLine {
  private static final List<String> TCP_FLAGS =
      List.of("fin", "syn", "rst", "psh", "ack", "urg", "ece", "cwr");

  private static final HexFormat MAC = HexFormat.ofDelimiter(":");
  private static final int TAG = 0x1000;

  private LogLine() {}

  static String of(Row rule, String logicalSwitch, Packet packet) {
    var row = rule.as(Acl.class);
    return "name="
        + quoted(row.getName().isEmpty() ? rule.uuid().toString() : row.getName())
        + (", verdict=" + verdict(row.getAction()))
        + (", severity=" + (row.getSeverity().isEmpty() ? "info" : row.getSeverity()))
        + (", switch=" + quoted(logicalSwitch))
        + (", direction=" + row.getDirection())
        + (": " + headers(packet));
  }

  private static String verdict(String action) {
    return action.startsWith("allow") ? "allow" : action;
  }

  /**
   * Quotes a name that users have chosen. Escapes all characters that could end the quotation or
   * the line, or change how the rest of the line is displayed.
   */
  static String quoted(String name) {
    var text = new StringBuilder("\"");
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '"' || c == '\\') {
        text.append('\\').append(c);
      } else if (Quoted.isVisible(c)) {
        text.append(c);
      } else {
        text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      }
    }
    return text.append('"').toString();
  }

  /** The packet's headers with the names that ovs-ofctl(8) gives them. */
  private static String headers(Packet packet) {
    var parts = new ArrayList<String>();
    parts.add(protocol(packet));
    long tag = value(packet, Field.VLAN_TCI);
    if ((tag & TAG) != 0) {
      parts.add("dl_vlan=" + (tag & 0xfff));
    }
    add(parts, packet, "dl_src", Field.ETH_SRC, bits -> MAC.formatHex(bits.bytes(6)));
    add(parts, packet, "dl_dst", Field.ETH_DST, bits -> MAC.formatHex(bits.bytes(6)));
    address(parts, packet, Field.IPV4_SRC, Family.IPV4);
    address(parts, packet, Field.IPV4_DST, Family.IPV4);
    address(parts, packet, Field.IPV6_SRC, Family.IPV6);
    address(parts, packet, Field.IPV6_DST, Family.IPV6);
    address(parts, packet, Field.ARP_SPA, Family.IPV4);
    address(parts, packet, Field.ARP_TPA, Family.IPV4);
    number(parts, packet, "arp_op", Field.ARP_OP);
    if (parts.get(0).startsWith("ip")) {
      number(parts, packet, "nw_proto", Field.IP_PROTO);
    }
    number(parts, packet, "nw_ttl", Field.IP_TTL);
    if (value(packet, Field.IP_FRAG) != 0) {
      parts.add("nw_frag=" + (value(packet, Field.IP_FRAG) == 1 ? "first" : "later"));
    }
    number(parts, packet, "tp_src", Field.TCP_SRC);
    number(parts, packet, "tp_dst", Field.TCP_DST);
    add(parts, packet, "tcp_flags", Field.TCP_FLAGS, LogLine::flags);
    number(parts, packet, "tp_src", Field.UDP_SRC);
    number(parts, packet, "tp_dst", Field.UDP_DST);
    number(parts, packet, "tp_src", Field.SCTP_SRC);
    number(parts, packet, "tp_dst", Field.SCTP_DST);
    number(parts, packet, "icmp_type", Field.ICMPV4_TYPE);
    number(parts, packet, "icmp_code", Field.ICMPV4_CODE);
    number(parts, packet, "icmp_type", Field.ICMPV6_TYPE);
    number(parts, packet, "icmp_code", Field.ICMPV6_CODE);
    return String.join(",", parts);
  }

  private static String protocol(Packet packet) {
    int type = packet.headers().etherType();
    if (type == HeaderOffsets.ARP) {
      return "arp";
    }
    boolean v6 = type == HeaderOffsets.IPV6;
    if (!v6 && type != HeaderOffsets.IPV4) {
      return "dl_type=0x" + HexFormat.of().toHexDigits((short) type);
    }
    return switch (packet.headers().ipProto()) {
      case HeaderOffsets.TCP -> v6 ? "tcp6" : "tcp";
      case HeaderOffsets.UDP -> v6 ? "udp6" : "udp";
      case HeaderOffsets.SCTP -> v6 ? "sctp6" : "sctp";
      case HeaderOffsets.ICMP -> v6 ? "ipv6" : "icmp";
      case HeaderOffsets.ICMPV6 -> v6 ? "icmp6" : "ip";
      default -> v6 ? "ipv6" : "ip";
    };
  }

  private static String flags(Bits bits) {
    var set = new ArrayList<String>();
    for (int i = 0; i < TCP_FLAGS.size(); i++) {
      if ((bits.low() >> i & 1) != 0) {
        set.add(TCP_FLAGS.get(i));
      }
    }
    return set.isEmpty() ? "0" : String.join("|", set);
  }

  private static long value(Packet packet, Field field) {
    return packet.get(field).orElse(Bits.ZERO).low();
  }

  private static void address(List<String> parts, Packet packet, Field field, Family family) {
    add(parts, packet, field.toString(), field, bits -> family.address(bits).toString());
  }

  private static void number(List<String> parts, Packet packet, String name, Field field) {
    add(parts, packet, name, field, bits -> Long.toString(bits.low()));
  }

  private static void add(
      List<String> parts, Packet packet, String name, Field field, Function<Bits, String> text) {
    packet.get(field).ifPresent(value -> parts.add(name + "=" + text.apply(value)));
  }
}
