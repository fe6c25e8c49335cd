package io.heddle.northbound.resource.rule;

import com.google.common.base.Splitter;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The protocol of a rule or guard.
 *
 * @param match its term in an ACL
 */
public record Protocol(String name, String match) {
  public static final Protocol ALL = new Protocol("all", "ip");

  private static final List<Protocol> NAMED =
      List.of(
          ALL,
          plain("tcp"),
          plain("udp"),
          plain("sctp"),
          plain("icmp"),
          numbered("gre", 47),
          numbered("esp", 50),
          numbered("ah", 51),
          numbered("ospf", 89),
          numbered("vrrp", 112));

  /** A number alone could be a port number without its protocol. */
  private static final Pattern NUMBERED = Pattern.compile("(ip|icmp4|icmp6)/(0|[1-9][0-9]{0,2})");

  private static final Map<String, String> WITH_PORTS =
      Map.of("ip/6", "tcp", "ip/17", "udp", "ip/132", "sctp");

  private static Protocol plain(String name) {
    return new Protocol(name, name);
  }

  private static Protocol numbered(String name, int number) {
    return new Protocol(name, "ip.proto == " + number);
  }

  /** An empty text means all. */
  public static Protocol parse(String text) {
    return find(Fields.given(text).orElse(ALL.name).strip().toLowerCase(Locale.ROOT))
        .orElseThrow(
            () ->
                CommandFailure.invalid(
                    "protocol: \"%s\" is none of %s, and no number such as ip/4, icmp4/8 or icmp6/128"
                        .formatted(text, NAMED)));
  }

  private static Optional<Protocol> find(String text) {
    var name = WITH_PORTS.getOrDefault(text, text);
    var parts = NUMBERED.matcher(name);
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 0xff) {
      return NAMED.stream().filter(one -> one.name.equals(name)).findFirst();
    }
    var match =
        parts.group(1)
            + (parts.group(1).equals("ip") ? ".proto == " : ".type == ")
            + parts.group(2);
    return NAMED.stream()
        .filter(one -> one.match.equals(match))
        .findFirst()
        .or(() -> Optional.of(new Protocol(name, match)));
  }

  /** The protocol of the last term of an ACL's match. */
  static Optional<Protocol> of(String term) {
    return term.equals(ALL.match)
        ? Optional.of(ALL)
        : find(term.replaceFirst("\\.(proto|type) == ", "/"))
            .or(
                () ->
                    NAMED.stream()
                        .filter(one -> one.hasPorts() && term.contains(one.name))
                        .findFirst());
  }

  /** Whether the last release can read it. */
  boolean isOld() {
    return !match.contains("==");
  }

  boolean hasPorts() {
    return WITH_PORTS.containsValue(name);
  }

  /** An ICMP type ranks like port numbers. */
  int rank() {
    return equals(ALL) ? 0 : name.startsWith("icmp") && name.contains("/") ? 2 : 1;
  }

  /**
   * The term for its packets.
   *
   * @param ports destination ports, such as "80,8000-8099"
   */
  String match(Optional<String> ports) {
    return ports.map(this::destinations).orElse(match);
  }

  private String destinations(String list) {
    if (!hasPorts()) {
      throw CommandFailure.invalid("only tcp, udp and sctp have port numbers");
    }
    var terms = new ArrayList<String>();
    for (var range : Splitter.on(',').trimResults().split(list)) {
      var ends = range.split("-", 2);
      int first = Addresses.portNumber(ends[0]);
      int last = Addresses.portNumber(ends[ends.length - 1]);
      if (first > last) {
        throw CommandFailure.invalid(range + " is no range; write the lower number first");
      }
      terms.add(
          first == last ? name + ".dst == " + first : first + " <= " + name + ".dst <= " + last);
    }
    return terms.size() == 1 ? terms.get(0) : "(" + String.join(" || ", terms) + ")";
  }

  @Override
  public String toString() {
    return name;
  }
}
