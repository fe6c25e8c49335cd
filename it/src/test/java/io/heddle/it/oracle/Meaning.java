package io.heddle.it.oracle;

import static io.heddle.framework.packet.HeaderOffsets.word;

import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Describes a reply that a controller has made by the parts that its receiver acts on. TTL, DSCP,
 * checksums, padding, the length of a quote and the order of options are left out.
 */
final class Meaning {
  private static final Pattern ADDRESSES = Pattern.compile("eth .*? ip6? \\S+ > \\S+");
  private static final Set<Integer> ERRORS = Set.of(3, 11, 12);
  private static final int LAST_IPV6_ERROR = 4;
  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int RESET = 4;
  private static final int DHCP_OPTIONS = 240;

  private final byte[] bytes;
  private final HeaderOffsets headers;
  private final boolean v6;

  private Meaning(Packet packet) {
    this.bytes = packet.bytes();
    this.headers = packet.headers();
    this.v6 = headers.etherType() == HeaderOffsets.IPV6;
  }

  /** Empty for packets of other kinds. */
  static Optional<String> of(Packet packet) {
    var headers = packet.headers();
    if (!headers.l3Whole() || headers.ipProto() == 0 || headers.l4() + 8 > headers.length()) {
      return Optional.empty();
    }
    var meaning = new Meaning(packet);
    return meaning.payload().map(payload -> meaning.addresses() + " " + payload);
  }

  /** The notation has no form for every payload, so this asks it for a packet without one. */
  private String addresses() {
    var bare = Arrays.copyOf(bytes, headers.l4());
    int l3 = headers.l3();
    if (v6) {
      Arrays.fill(bare, l3 + 4, l3 + 7, (byte) 0);
      bare[l3 + 6] = (byte) 253;
      bare = Arrays.copyOf(bare, l3 + HeaderOffsets.IPV6_HEADER);
    } else {
      Arrays.fill(bare, l3 + 2, l3 + 8, (byte) 0);
      bare[l3 + 3] = (byte) (headers.l4() - l3);
      bare[l3 + 9] = (byte) 253;
    }
    var text = Packet.corrected(bare).toString();
    return ADDRESSES.matcher(text).results().findFirst().map(found -> found.group()).orElse(text);
  }

  private Optional<String> payload() {
    int l4 = headers.l4();
    int type = bytes[l4] & 0xff;
    var ports = word(bytes, l4) + " > " + word(bytes, l4 + 2);
    return Optional.ofNullable(
        switch (headers.ipProto()) {
          case HeaderOffsets.ICMP -> ERRORS.contains(type) ? error() : null;
          case HeaderOffsets.ICMPV6 ->
              type <= LAST_IPV6_ERROR
                  ? error()
                  : type == ROUTER_ADVERTISEMENT ? advertisement() : null;
          case HeaderOffsets.TCP ->
              l4 + HeaderOffsets.TCP_HEADER <= bytes.length && (bytes[l4 + 13] & RESET) != 0
                  ? "tcp " + ports + " reset"
                  : null;
          case HeaderOffsets.SCTP ->
              "sctp " + ports + " " + hex(l4 + 4, l4 + 8) + " " + hex(l4 + 12, headers.length());
          case HeaderOffsets.UDP ->
              switch (word(bytes, l4)) {
                case 67 -> "dhcp " + ports + " " + dhcp(l4 + HeaderOffsets.UDP_HEADER);
                case 547 -> "dhcpv6 " + ports + " " + dhcpv6(l4 + HeaderOffsets.UDP_HEADER);
                default -> null;
              };
          default -> null;
        });
  }

  /** Of the quote, the protocol, the addresses and the first four bytes after them count. */
  private String error() {
    int l4 = headers.l4();
    int quote = l4 + 8;
    int protocol = quote + (v6 ? 6 : 9);
    int addresses = quote + (v6 ? 8 : 12);
    return "error %d/%d mtu %d about %s %s"
        .formatted(
            bytes[l4],
            bytes[l4 + 1],
            word(bytes, l4 + 6),
            hex(protocol, protocol + 1),
            hex(addresses, addresses + (v6 ? 32 : 8) + 4));
  }

  private String advertisement() {
    int l4 = headers.l4();
    var options = new ArrayList<String>();
    for (int at = l4 + 16; at + 2 <= headers.length() && bytes[at + 1] != 0; ) {
      int end = at + 8 * (bytes[at + 1] & 0xff);
      options.add(hex(at, end));
      at = end;
    }
    return "advertisement hops %d %s %s"
        .formatted(bytes[l4 + 4] & 0xff, hex(l4 + 5, l4 + 16), sorted(options));
  }

  private String dhcp(int message) {
    var options = new ArrayList<String>();
    int at = message + DHCP_OPTIONS;
    while (at + 2 <= headers.length() && bytes[at] != (byte) 255) {
      if (bytes[at] == 0) {
        at++;
      } else {
        int end = at + 2 + (bytes[at + 1] & 0xff);
        options.add(hex(at, end));
        at = end;
      }
    }
    return hex(message, message + DHCP_OPTIONS).replaceAll("(00){12,}", "-")
        + " "
        + sorted(options);
  }

  private String dhcpv6(int message) {
    var options = new ArrayList<String>();
    for (int at = message + 4; at + 4 <= headers.length(); ) {
      int end = at + 4 + word(bytes, at + 2);
      options.add(hex(at, end));
      at = end;
    }
    return hex(message, message + 4) + " " + sorted(options);
  }

  private static List<String> sorted(List<String> options) {
    return options.stream().sorted().toList();
  }

  private String hex(int from, int to) {
    int end = Math.min(to, headers.length());
    return HexFormat.of().formatHex(bytes, Math.min(from, end), end);
  }
}
