package io.heddle.it.oracle;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import io.heddle.framework.packet.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One packet, and what became of it.
 *
 * @param heddle the lines that a packet file expects
 * @param ovn the packets that left OVN's hosts, as such lines
 */
record Exchange(Packet sent, List<String> heddle, List<String> ovn) {
  private static final Pattern DELIVERY = Pattern.compile("(\\S+ \\S+: )((?:eth|hex) .*)");

  /**
   * Frames that ovn-controller sends by the clock: gratuitous ARP, RARP, periodic advertisements,
   * IGMP and MLD queries, BFD, health checks and requests for IPv6 prefixes. The tracer has no
   * clock.
   */
  private static final Pattern PERIODIC =
      Pattern.compile(
          String.join(
              "|",
              "who-has (\\S+) tell \\1( |$)",
              "type 0x8035",
              "^hex f{12}\\p{XDigit}{12}(?:8100....)*8035",
              "^hex f{12}\\p{XDigit}{12}(?:8100....)*0806.{28}(.{8}).{12}\\2",
              "> 33:33:00:00:00:01 .*icmp type 134",
              "> 01:00:5e:00:00:01 .*proto 2 data 11",
              "^hex 01005e000001",
              "^hex 333300000001\\p{XDigit}{12}86dd\\p{XDigit}{12}0001",
              "udp \\d+ > 3784",
              "> ff02::1:2 hops 255 udp 546 > 547 data 01",
              "^eth " + NorthboundCopy.MONITOR_MAC + " .* (tcp|udp) ",
              "^hex .{12}" + NorthboundCopy.MONITOR_MAC.replace(":", "")));

  private static final Pattern REQUEST = Pattern.compile("arp request|icmp solicit");

  Exchange {
    heddle = List.copyOf(heddle);
    ovn = List.copyOf(ovn);
  }

  /** Whether Heddle has sent a packet-in whose reason begins with this regular expression. */
  boolean punted(String reason) {
    return heddle.stream().anyMatch(line -> line.matches("\\S+ to controller " + reason + ".*"));
  }

  /** Whether a router of OVN has asked for the MAC address of a next hop. */
  boolean resolves() {
    return ovn.stream().anyMatch(line -> !isPeriodic(line) && isOwnRequest(line));
  }

  /** The lines that only one side has, unless a {@link GeneralRule} explains them. */
  Optional<String> difference() {
    var ours = meanings(heddle);
    var theirs = meanings(ovn.stream().filter(line -> !isPeriodic(line)).toList());
    // Heddle's request would follow the packet-in. It needs none if it knows the other router.
    var requests = new ArrayList<String>();
    if (punted("RESOLVE") || !ours.isEmpty()) {
      theirs.stream().filter(l -> isOwnRequest(l) && !ours.contains(l)).forEach(requests::add);
      theirs.removeAll(requests);
    }
    var left = new GeneralRule.Left(this, without(ours, theirs), without(theirs, ours));
    for (var rule : GeneralRule.values()) {
      rule.apply(left);
    }
    var lines = new ArrayList<String>();
    without(left.heddle(), left.ovn()).forEach(line -> lines.add("  only Heddle: " + line));
    without(left.ovn(), left.heddle()).forEach(line -> lines.add("  only OVN:    " + line));
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    requests.forEach(line -> lines.add("  OVN asks:    " + line));
    return Optional.of(String.join("\n", lines));
  }

  /** Whether a line of a {@link #difference} is a part of it, and not a hint at its cause. */
  static boolean isResult(String line) {
    return line.startsWith("  only ");
  }

  private static List<String> without(List<String> lines, List<String> others) {
    var rest = Multisets.difference(HashMultiset.create(lines), HashMultiset.create(others));
    return new ArrayList<>(rest.stream().sorted().toList());
  }

  private List<String> meanings(List<String> lines) {
    var meanings = new ArrayList<String>();
    for (var line : lines) {
      var delivery = DELIVERY.matcher(line);
      if (delivery.matches()) {
        var packet = Packet.parse(delivery.group(2));
        var meaning = punted("") && !isCopy(packet) ? Meaning.of(packet) : Optional.<String>empty();
        meanings.add(meaning.map(text -> delivery.group(1) + text).orElse(line));
      }
    }
    return meanings;
  }

  private boolean isPeriodic(String line) {
    var text = line.split(": ", 2)[1];
    return PERIODIC.matcher(text).find() && !isCopy(Packet.parse(text)) && !heddle.contains(line);
  }

  private boolean isOwnRequest(String line) {
    return REQUEST.matcher(line).find() && !REQUEST.matcher(sent.toString()).find();
  }

  /** Whether a packet ends as the sent one does, whatever has happened to its first headers. */
  private boolean isCopy(Packet packet) {
    return packet.headers().ipProto() == sent.headers().ipProto()
        && tail(packet).equals(tail(sent));
  }

  private static String tail(Packet packet) {
    var headers = packet.headers();
    int from = Math.min(headers.ipProto() == 0 ? headers.l3() : headers.l4(), packet.length());
    return packet.hex().substring(2 * from);
  }
}
