package io.heddle.northbound.resource.value;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A router's address in a subnet, such as 10.0.1.1/24. */
public record Gateway(Address address, Prefix subnet) {
  private static final List<Prefix> RESERVED =
      Stream.of(
              "0.0.0.0/8",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "224.0.0.0/3",
              "::/8",
              "fe80::/10",
              "ff00::/8")
          .map(text -> Prefix.parseNetwork(text).orElseThrow())
          .toList();

  /** Parses at most one subnet of each IP version, and returns IPv4 first. */
  public static List<Gateway> parse(List<String> texts) {
    if (texts.isEmpty()) {
      throw CommandFailure.invalid("give a subnet such as 10.0.1.0/24 or fd00:1::/64");
    }
    var all =
        texts.stream().map(Gateway::parse).sorted(Comparator.comparing(Gateway::subnet)).toList();
    if (all.stream().map(Gateway::isIpv6).distinct().count() < all.size()) {
      throw CommandFailure.invalid(
          String.join(" and ", texts)
              + " have the same IP version; give one subnet of each version at most");
    }
    return all;
  }

  /** A subnet without host bits stands for its first address. */
  private static Gateway parse(String text) {
    var subnet =
        Prefix.parseNetwork(text)
            .filter(parsed -> text.contains("/"))
            .orElseThrow(
                () ->
                    CommandFailure.invalid(
                        "\"" + text + "\" is no subnet such as 10.0.1.0/24 or fd00:1::/64"));
    if (subnet.network().bits() - subnet.length() < 2) {
      throw CommandFailure.invalid(
          text + " has no room for a router and a port; shorten the prefix");
    }
    var hosts = Range.hosts(subnet);
    var given = Addresses.parse(text.substring(0, text.indexOf('/')));
    var gateway = new Gateway(given.equals(subnet.network()) ? hosts.first() : given, subnet);
    for (var reserved : RESERVED) {
      if (gateway.overlaps(reserved)) {
        throw CommandFailure.invalid(text + " overlaps the reserved addresses " + reserved);
      }
    }
    if (!hosts.contains(gateway.address)) {
      throw CommandFailure.invalid(
          given + " is the last address of " + subnet + ", which no router can have");
    }
    return gateway;
  }

  /** Returns the valid ones among a row's values. */
  public static List<Gateway> in(List<String> texts) {
    return texts.stream()
        .flatMap(
            text ->
                Prefix.parseNetwork(text).stream()
                    .flatMap(
                        subnet ->
                            Addresses.in(List.of(text)).stream()
                                .map(address -> new Gateway(address, subnet))))
        .sorted(Comparator.comparing(Gateway::subnet))
        .toList();
  }

  /**
   * Like {@link #parse(List)}, for a change. A subnet without host bits leaves the router where its
   * clients know it.
   */
  public static List<Gateway> parse(List<String> texts, List<Gateway> present) {
    var given = Addresses.in(texts);
    return parse(texts).stream()
        .map(
            wanted ->
                ofVersion(present, wanted.isIpv6())
                    .filter(old -> !given.contains(wanted.address))
                    .filter(old -> Range.hosts(wanted.subnet).contains(old.address))
                    .map(old -> new Gateway(old.address, wanted.subnet))
                    .orElse(wanted))
        .toList();
  }

  /** Whether each present gateway stays, in the same subnet or a larger one. */
  public static boolean extend(List<Gateway> wanted, List<Gateway> present) {
    return present.stream()
        .allMatch(
            old ->
                wanted.stream()
                    .anyMatch(
                        own -> own.address.equals(old.address) && own.subnet.contains(old.subnet)));
  }

  public static Optional<Gateway> ofVersion(List<Gateway> gateways, boolean ipv6) {
    return gateways.stream().filter(gateway -> gateway.isIpv6() == ipv6).findFirst();
  }

  public boolean isIpv6() {
    return address.isIpv6();
  }

  public boolean overlaps(Prefix other) {
    return subnet.contains(other) || other.contains(subnet);
  }

  @Override
  public String toString() {
    return address + "/" + subnet.length();
  }
}
