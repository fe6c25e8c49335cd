package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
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

  private static boolean agree(long one, long other, int ignoredBits) {
    return ignoredBits >= Long.SIZE || (one ^ other) >>> Math.max(0, ignoredBits) == 0;
  }

  @Override
  public String toString() {
    return first + "/" + length;
  }
}
