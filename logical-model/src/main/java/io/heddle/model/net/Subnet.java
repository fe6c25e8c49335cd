package io.heddle.model.net;

import java.util.Comparator;
import java.util.Optional;

/** An IPv4 or IPv6 network as numbers. Unlike {@link Prefix}, it has no host bits and is small. */
public record Subnet(Address network, int length) implements Comparable<Subnet> {
  private static final Comparator<Subnet> ORDER =
      Comparator.<Subnet>comparingInt(subnet -> subnet.network.bits())
          .thenComparing(subnet -> subnet.network.high(), Long::compareUnsigned)
          .thenComparing(subnet -> subnet.network.low(), Long::compareUnsigned)
          .thenComparingInt(Subnet::length);

  /** Clears the host bits. */
  public Subnet {
    if (length < 0 || length > network.bits()) {
      throw new IllegalArgumentException("prefix length " + length);
    }
    int host = network.bits() - length;
    network =
        new Address(
            network.bits(), clear(network.high(), host - Long.SIZE), clear(network.low(), host));
  }

  public static Subnet of(Prefix prefix) {
    return new Subnet(Address.of(prefix.address()), prefix.length());
  }

  /** The network of a single address. */
  public static Subnet of(Address host) {
    return new Subnet(host, host.bits());
  }

  /** Parses a network or one address; empty if the text is neither. */
  public static Optional<Subnet> parse(String text) {
    int slash = text.indexOf('/');
    var address = AddressText.address(slash < 0 ? text : text.substring(0, slash));
    if (slash < 0 || address.isEmpty()) {
      return address.map(Subnet::of);
    }
    var digits = text.substring(slash + 1);
    boolean number =
        !digits.isEmpty()
            && digits.length() <= 3
            && digits.chars().allMatch(c -> c >= '0' && c <= '9');
    return address
        .filter(ip -> number && Integer.parseInt(digits) <= ip.bits())
        .map(ip -> new Subnet(ip, Integer.parseInt(digits)));
  }

  /** False if the IP versions differ. */
  public boolean contains(Address address) {
    return address.bits() == network.bits() && new Subnet(address, length).equals(this);
  }

  public boolean contains(Subnet other) {
    return other.length >= length && contains(other.network);
  }

  /** Whether the network lies in 169.254.0.0/16 or fe80::/10. */
  public boolean isLinkLocal() {
    return network.isIpv4()
        ? length >= 16 && network.low() >>> 16 == 0xa9fe
        : length >= 10 && network.high() >>> 54 == 0x3fa;
  }

  /** Whether the network lies in 224.0.0.0/4 or ff00::/8. */
  public boolean isMulticast() {
    return network.isIpv4()
        ? length >= 4 && network.low() >>> 28 == 0xe
        : length >= 8 && network.high() >>> 56 == 0xff;
  }

  @Override
  public int compareTo(Subnet other) {
    return ORDER.compare(this, other);
  }

  /** The default would be the same for many networks whose addresses differ in two halves. */
  @Override
  public int hashCode() {
    long mixed = (network.high() * 0x9e3779b97f4a7c15L + network.low()) * 0xbf58476d1ce4e5b9L;
    return (int) (mixed >>> 32) + length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Subnet subnet
        && subnet.length == length
        && subnet.network.equals(network);
  }

  @Override
  public String toString() {
    return network + "/" + length;
  }

  private static long clear(long word, int lowBits) {
    if (lowBits <= 0) {
      return word;
    }
    return lowBits >= Long.SIZE ? 0 : word >>> lowBits << lowBits;
  }
}
