package io.heddle.feature.mirror;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.model.net.AddressText;
import io.heddle.v1.Capture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The packets that a capture selects, in both directions. */
final class CaptureFilter {
  private CaptureFilter() {}

  static List<Match> matches(Capture row) {
    var matches = new ArrayList<Match>();
    if (row.getProtocol().equals("arp")) {
      return List.of(Match.arp());
    } else if (!row.hasProtocol() && row.getClientsCount() == 0) {
      return List.of(Match.ALL);
    }
    for (var family : Family.values()) {
      for (boolean reply : List.of(false, true)) {
        for (var ends : ends(row, family, reply)) {
          matches.addAll(services(row, family, ends, reply));
          // At one port, any end may be the server.
          if (row.getServersCount() == 0) {
            matches.addAll(services(row, family, ends, !reply));
          }
        }
      }
    }
    return matches;
  }

  private static List<Match> ends(Capture row, Family family, boolean reply) {
    var from = reply ? row.getServersList() : row.getClientsList();
    var to = reply ? row.getClientsList() : row.getServersList();
    return narrowed(family.packets(), from, family, family.source())
        .flatMap(match -> narrowed(match, to, family, family.destination()))
        .toList();
  }

  private static Stream<Match> narrowed(
      Match match, List<String> addresses, Family family, Field field) {
    return addresses.isEmpty()
        ? Stream.of(match)
        : addresses.stream()
            .flatMap(text -> AddressText.address(text).stream())
            .filter(ip -> Family.of(ip) == family)
            .map(ip -> match.and(field, Bits.of(ip)));
  }

  private static List<Match> services(Capture row, Family family, Match ends, boolean reply) {
    return switch (row.getProtocol()) {
      case "tcp" -> ports(row, ends, HeaderOffsets.TCP, reply ? Field.TCP_SRC : Field.TCP_DST);
      case "udp" -> ports(row, ends, HeaderOffsets.UDP, reply ? Field.UDP_SRC : Field.UDP_DST);
      case "sctp" -> ports(row, ends, HeaderOffsets.SCTP, reply ? Field.SCTP_SRC : Field.SCTP_DST);
      case "icmp" ->
          List.of(
              ends.and(
                  Field.IP_PROTO,
                  family == Family.IPV4 ? HeaderOffsets.ICMP : HeaderOffsets.ICMPV6));
      default -> List.of(ends);
    };
  }

  private static List<Match> ports(Capture row, Match ends, int protocol, Field port) {
    var packets = ends.and(Field.IP_PROTO, protocol);
    return row.getPortsCount() == 0
        ? List.of(packets)
        : row.getPortsList().stream().map(number -> packets.and(port, number)).toList();
  }
}
