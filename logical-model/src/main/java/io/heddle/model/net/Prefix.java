package io.heddle.model.net;

import inet.ipaddr.IPAddress;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An IP address with the prefix length of its network: "192.0.2.1/24" (RFC 4632), "2001:db8::1/64".
 *
 * @param address without a prefix length
 * @param length the prefix length in bits
 */
public record Prefix(IPAddress address, int length) {
  private static final Set<String> LENGTHS =
      IntStream.rangeClosed(0, 128)
          .mapToObj(Integer::toString)
          .collect(Collectors.toUnmodifiableSet());

  /** Parses a valid text; an address without a length gets that of a single host. */
  public static Prefix of(String text) {
    return parse(text).orElseThrow(() -> new IllegalArgumentException(text));
  }

  /** Parses an address with or without a prefix length; empty if the text is invalid. */
  public static Optional<Prefix> parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      return AddressText.ip(text).map(address -> new Prefix(address, address.getBitCount()));
    }
    var bits = text.substring(slash + 1);
    return AddressText.ip(text.substring(0, slash))
        .filter(address -> LENGTHS.contains(bits))
        .map(address -> new Prefix(address, Integer.parseInt(bits)))
        .filter(prefix -> prefix.length <= prefix.address.getBitCount());
  }

  /** Returns whether the network contains the address; false if the IP versions differ. */
  public boolean contains(IPAddress other) {
    return other.getIPVersion().equals(address.getIPVersion())
        && other.toPrefixBlock(length).equals(address.toPrefixBlock(length));
  }

  /** Returns the first address of the network. */
  public IPAddress network() {
    return address.toZeroHost(length).withoutPrefixLength();
  }
}
