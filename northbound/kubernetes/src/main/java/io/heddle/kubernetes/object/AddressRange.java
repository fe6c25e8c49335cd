package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Consecutive addresses of one IP version, with both ends. */
public record AddressRange(Address first, Address last) {
  /** Orders by IP version first, so that ranges of different versions never overlap. */
  private static final Comparator<Address> ORDER =
      Comparator.comparingInt(Address::bits)
          .thenComparing(Address::high, Long::compareUnsigned)
          .thenComparing(Address::low, Long::compareUnsigned);

  private static final List<AddressRange> NOT_UNICAST =
      Stream.of(
              "0.0.0.0/8",
              "127.0.0.0/8",
              "169.254.0.0/16",
              "224.0.0.0/4",
              "255.255.255.255/32",
              "::/8",
              "fe80::/10",
              "ff00::/8")
          .map(text -> parse(text).orElseThrow())
          .toList();

  public static AddressRange of(Prefix network) {
    var first = network.network();
    int bits = network.hostBits();
    return new AddressRange(
        first,
        new Address(first.bits(), first.high() | ones(bits - Long.SIZE), first.low() | ones(bits)));
  }

  public boolean contains(Address address) {
    return overlaps(new AddressRange(address, address));
  }

  public boolean overlaps(AddressRange other) {
    return ORDER.compare(first, other.last) <= 0 && ORDER.compare(other.first, last) <= 0;
  }

  /** Returns the addresses in ascending order, lazily. */
  public Iterator<Address> iterator() {
    return Stream.iterate(first, this::contains, AddressRange::next).iterator();
  }

  @Override
  public String toString() {
    return first.equals(last) ? first.toString() : first + "-" + last;
  }

  /** Parses "FIRST-LAST", a network or an address; empty if the text is invalid. */
  static Optional<AddressRange> parse(String text) {
    if (text.contains("/")) {
      return Cidrs.parse(text).map(AddressRange::of);
    }
    var ends = text.split("-", 2);
    var last = AddressText.address(ends[ends.length - 1].strip());
    return AddressText.address(ends[0].strip())
        .flatMap(first -> last.map(end -> new AddressRange(first, end)))
        .filter(range -> range.first.bits() == range.last.bits() && range.contains(range.first));
  }

  /** Whether the range is free of loopback, link-local, multicast and unspecified addresses. */
  public boolean isUnicast() {
    return NOT_UNICAST.stream().noneMatch(this::overlaps);
  }

  private static Address next(Address ip) {
    return new Address(ip.bits(), ip.high() + (ip.low() == -1 ? 1 : 0), ip.low() + 1);
  }

  private static long ones(int count) {
    return count >= Long.SIZE ? -1 : (1L << Math.max(0, count)) - 1;
  }
}
