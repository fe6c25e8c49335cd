package io.heddle.model.net;

import java.util.Comparator;
import java.util.Optional;

/**
 * An IP address with the prefix length of its network: "192.0.2.1/24" (RFC 4632), "2001:db8::1/64".
 * The host bits count for equality, order and text. A prefix that stands for a network has none;
 * see {@link #masked}.
 */
public record Prefix(Address address, int length) implements Comparable<Prefix> {
  private static final Comparator<Prefix> ORDER =
      Comparator.<Prefix>comparingInt(prefix -> prefix.address.bits())
          .thenComparing(prefix -> prefix.address.high(), Long::compareUnsigned)
          .thenComparing(prefix -> prefix.address.low(), Long::compareUnsigned)
          .thenComparingInt(Prefix::length);

  /** The network of a single address. */
  public static Prefix host(Address address) {
    return new Prefix(address, address.bits());
  }

  /** The network of this length that contains the address. */
  public static Prefix containing(Address address, int length) {
    if (length < 0 || length > address.bits()) {
      throw new IllegalArgumentException("prefix length " + length);
    }
    return new Prefix(address.network(length), length);
  }

  /** Parses a valid text; an address without a length gets that of a single host. */
  public static Prefix of(String text) {
    return parse(text).orElseThrow(() -> new IllegalArgumentException(text));
  }

  /** Parses an address with or without a prefix length; empty if the text is invalid. */
  public static Optional<Prefix> parse(String text) {
    return parse(text, false);
  }

  /** Like {@link #parse(String)}, but clears the host bits, and allows a length such as "08". */
  public static Optional<Prefix> parseNetwork(String text) {
    return parse(text, true).map(Prefix::masked);
  }

  private static Optional<Prefix> parse(String text, boolean leadingZeros) {
    int slash = text.indexOf('/');
    var address = AddressText.address(slash < 0 ? text : text.substring(0, slash));
    if (slash < 0 || address.isEmpty()) {
      return address.map(Prefix::host);
    }
    var digits = text.substring(slash + 1);
    boolean number =
        !digits.isEmpty()
            && digits.length() <= 3
            && digits.chars().allMatch(c -> c >= '0' && c <= '9')
            && (leadingZeros || digits.length() == 1 || digits.charAt(0) != '0');
    return address
        .filter(ip -> number && Integer.parseInt(digits) <= ip.bits())
        .map(ip -> new Prefix(ip, Integer.parseInt(digits)));
  }

  /** This prefix without host bits. */
  public Prefix masked() {
    return containing(address, length);
  }

  /** The first address of the network. */
  public Address network() {
    return address.network(length);
  }

  /** The address at this distance from the first one. */
  public Address at(int offset) {
    var first = network();
    return new Address(first.bits(), first.high(), first.low() + offset);
  }

  /** The last address of the network. */
  public Address last() {
    return new Address(
        address.bits(),
        address.high() | Address.ones(hostBits() - Long.SIZE),
        address.low() | Address.ones(hostBits()));
  }

  public int hostBits() {
    return address.bits() - length;
  }

  public boolean isIpv6() {
    return address.isIpv6();
  }

  /** False if the IP versions differ. */
  public boolean contains(Address other) {
    return other.bits() == address.bits() && other.network(length).equals(network());
  }

  public boolean contains(Prefix other) {
    return other.length >= length && contains(other.address);
  }

  public boolean overlaps(Prefix other) {
    return contains(other) || other.contains(this);
  }

  /** Whether the network lies in 169.254.0.0/16 or fe80::/10. */
  public boolean isLinkLocal() {
    return address.isIpv4()
        ? length >= 16 && address.low() >>> 16 == 0xa9fe
        : length >= 10 && address.isIpv6LinkLocal();
  }

  /** Whether the network lies in 224.0.0.0/4 or ff00::/8. */
  public boolean isMulticast() {
    return length >= (address.isIpv4() ? 4 : 8) && address.isMulticast();
  }

  @Override
  public int compareTo(Prefix other) {
    return ORDER.compare(this, other);
  }

  /** The default would be the same for many networks whose addresses differ in two halves. */
  @Override
  public int hashCode() {
    long mixed = (address.high() * 0x9e3779b97f4a7c15L + address.low()) * 0xbf58476d1ce4e5b9L;
    return (int) (mixed >>> 32) + length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Prefix prefix
        && prefix.length == length
        && prefix.address.equals(address);
  }

  @Override
  public String toString() {
    return address + "/" + length;
  }
}
