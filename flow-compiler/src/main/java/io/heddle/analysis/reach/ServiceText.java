package io.heddle.analysis.reach;

import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.sets.Header;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Describes protocols and ports, such as "TCP 80, 443, UDP 53". */
final class ServiceText {
  /** Number of ranges that are listed for a protocol. */
  private static final int RANGES = 6;

  private static final List<Integer> WITH_PORTS = List.of(Packets.TCP, Packets.UDP, Packets.SCTP);

  private ServiceText() {}

  /** The name of a protocol with ports. */
  static Optional<String> name(int protocol) {
    return Optional.of(WITH_PORTS.indexOf(protocol))
        .filter(i -> i >= 0)
        .map(List.of("TCP", "UDP", "SCTP")::get);
  }

  static boolean isIcmp(Header packet) {
    return packet.protocol() == (packet.source().isIpv4() ? Packets.ICMP : Packets.ICMPV6);
  }

  static boolean isPing(Header packet) {
    int echo = packet.protocol() == Packets.ICMP ? Packets.ECHO : Packets.ECHO_IPV6;
    return isIcmp(packet) && packet.destinationPort() == echo && packet.sourcePort() == 0;
  }

  static String of(Header packet) {
    if (isIcmp(packet)) {
      return isPing(packet) ? "ping" : "ICMP type " + packet.destinationPort();
    }
    return name(packet.protocol())
        .map(name -> name + " " + packet.destinationPort())
        .orElse("protocol " + packet.protocol());
  }

  /** The services of some packets, whatever their addresses and source ports. */
  static String of(PacketSet set, Packets packets) {
    var services = ofAllAddresses(set, packets);
    var missing = ofAllAddresses(packets.ordinary, packets).minus(services);
    if (missing.isEmpty()) {
      return "all protocols";
    }
    var listed = listed(services, packets);
    var except = "all protocols except " + listed(missing, packets);
    return except.length() < listed.length() ? except : listed;
  }

  /** Pings of both IP versions count as ICMP. */
  private static PacketSet ofAllAddresses(PacketSet set, Packets packets) {
    var others = set.minus(packets.icmp).withoutAddresses().withSome(HeaderField.SOURCE_PORT);
    return set.overlaps(packets.pings) ? others.or(packets.protocols(Packets.ICMP)) : others;
  }

  private static String listed(PacketSet services, Packets packets) {
    var words = new ArrayList<String>();
    for (int protocol : WITH_PORTS) {
      var ports = services.after(HeaderField.PROTOCOL, packets.protocols(protocol));
      if (!ports.isEmpty()) {
        boolean all = packets.to(1, Packets.LAST_PORT).within(ports);
        words.add(
            name(protocol).orElseThrow()
                + (all ? "" : " " + ranges(ports, HeaderField.DESTINATION_PORT)));
      }
    }
    if (services.overlaps(packets.protocols(Packets.ICMP))) {
      words.add("ping");
    }
    UnaryOperator<PacketSet> numbers =
        set ->
            set.minus(packets.withPorts)
                .minus(packets.protocols(Packets.ICMP))
                .only(HeaderField.PROTOCOL);
    var others = numbers.apply(services);
    if (!others.isEmpty()) {
      boolean all = numbers.apply(ofAllAddresses(packets.ordinary, packets)).within(others);
      words.add(all ? "other protocols" : "protocol " + ranges(others, HeaderField.PROTOCOL));
    }
    return String.join(", ", words);
  }

  /** The values in a set that depends only on this field. */
  private static String ranges(PacketSet values, HeaderField field) {
    var space = values.space();
    int last = (1 << field.width()) - 1;
    Function<PacketSet, Integer> lowest =
        set ->
            field == HeaderField.PROTOCOL ? set.first().protocol() : set.first().destinationPort();
    var ranges = new ArrayList<String>();
    var rest = values;
    while (!rest.isEmpty() && ranges.size() < RANGES) {
      int first = lowest.apply(rest);
      var gaps = space.range(field, first, last).minus(rest);
      int end = gaps.isEmpty() ? last : lowest.apply(gaps) - 1;
      ranges.add(first == end ? "" + first : first + "-" + end);
      rest = rest.minus(space.range(field, first, end));
    }
    return String.join(", ", ranges) + (rest.isEmpty() ? "" : ", …");
  }
}
