package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * An IP network.
 *
 * @param first its first address
 */
public record Cidr(Address first, int length) {
  /** Parses a network, ignoring host bits and surrounding spaces; empty if the text is invalid. */
  public static Optional<Cidr> parse(String text) {
    return Prefix.parse(text.strip())
        .map(prefix -> new Cidr(Address.of(prefix.network()), prefix.length()));
  }

  /** Returns the network that has only this address. */
  public static Cidr of(Address address) {
    return new Cidr(address, address.bits());
  }

  static List<Cidr> valid(List<String> texts) {
    return texts.stream().flatMap(text -> parse(text).stream()).toList();
  }

  static List<Address> addresses(List<String> texts) {
    return texts.stream().flatMap(text -> AddressText.address(text).stream()).distinct().toList();
  }

  public boolean isIpv6() {
    return first.isIpv6();
  }

  public int hostBits() {
    return first.bits() - length;
  }

  /** Returns the address at this distance from the first one. */
  public Address address(int offset) {
    return new Address(first.bits(), first.high(), first.low() + offset);
  }

  public boolean contains(Address address) {
    return address.bits() == first.bits()
        && agree(first.high(), address.high(), hostBits() - Long.SIZE)
        && agree(first.low(), address.low(), hostBits());
  }

  public boolean overlaps(Cidr other) {
    return contains(other.first) || other.contains(first);
  }

  /** Returns the number of its subnets with a length, up to a billion. */
  public int subnets(int longer) {
    return longer < length ? 0 : 1 << Math.min(30, longer - length);
  }

  public Cidr subnet(int longer, int index) {
    var start = number(first).add(BigInteger.valueOf(index).shiftLeft(first.bits() - longer));
    return new Cidr(
        new Address(first.bits(), start.shiftRight(Long.SIZE).longValue(), start.longValue()),
        longer);
  }

  /** Returns the index of the subnet with an address; empty beyond {@link #subnets}. */
  public Optional<Integer> subnetOf(int longer, Address ip) {
    var index = number(ip).subtract(number(first)).shiftRight(first.bits() - longer);
    return contains(ip) && index.compareTo(BigInteger.valueOf(subnets(longer))) < 0
        ? Optional.of(index.intValue())
        : Optional.empty();
  }

  static BigInteger number(Address ip) {
    return new BigInteger(1, ip.bytes());
  }

  private static boolean agree(long one, long other, int ignoredBits) {
    return ignoredBits >= Long.SIZE || (one ^ other) >>> Math.max(0, ignoredBits) == 0;
  }

  @Override
  public String toString() {
    return first + "/" + length;
  }
}
