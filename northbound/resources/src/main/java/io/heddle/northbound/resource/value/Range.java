package io.heddle.northbound.resource.value;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import java.util.stream.Stream;

/** Consecutive IP addresses, including both ends. */
public record Range(Address first, Address last) {
  /** Parses "FIRST-LAST" or one address. */
  public static Range parse(String text) {
    var ends = text.split("-", 2);
    var range = new Range(Addresses.parse(ends[0]), Addresses.parse(ends[ends.length - 1]));
    if (range.first.bits() != range.last.bits() || !range.contains(range.first)) {
      throw CommandFailure.invalid(
          text + " is no range; write the lower address first, and both in one IP version");
    }
    return range;
  }

  /** Returns the addresses of a subnet without its first and its last one. */
  public static Range hosts(Prefix subnet) {
    var last = subnet.last();
    return new Range(subnet.at(1), new Address(last.bits(), last.high(), last.low() - 1));
  }

  public boolean contains(Address address) {
    var own = Prefix.host(address);
    return Prefix.host(first).compareTo(own) <= 0 && own.compareTo(Prefix.host(last)) <= 0;
  }

  public Stream<Address> addresses() {
    return Stream.iterate(first, this::contains, Range::next);
  }

  private static Address next(Address address) {
    return new Address(
        address.bits(), address.high() + (address.low() == -1 ? 1 : 0), address.low() + 1);
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}
