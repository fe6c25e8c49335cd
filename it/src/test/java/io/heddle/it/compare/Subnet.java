package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An IPv4 network of 256 addresses, and an IPv6 network beside it.
 *
 * @param ipv4 the beginning of its addresses, such as "10.0.1."
 */
record Subnet(String ipv4, String ipv6) {
  String address(Family family, int host) {
    return (family == Family.IPV4 ? ipv4 : ipv6) + host;
  }

  String network(Family family) {
    return family == Family.IPV4 ? ipv4 + "0/24" : ipv6 + "/64";
  }

  /** A host's addresses with the lengths of the prefixes, as router ports have them. */
  List<String> withLengths(int host) {
    return List.of(ipv4 + host + "/24", ipv6 + host + "/64");
  }

  static <T> List<T> both(Function<Family, T> each) {
    return Stream.of(Family.values()).map(each).toList();
  }

  static String everything(Family family) {
    return family == Family.IPV4 ? "0.0.0.0/0" : "::/0";
  }

  static Family family(String address) {
    return address.contains(":") ? Family.IPV6 : Family.IPV4;
  }

  /** The name of the IP version in matches. */
  static String ip(Family family) {
    return family == Family.IPV4 ? "ip4" : "ip6";
  }
}
