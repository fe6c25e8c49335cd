package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/** Reads the networks and addresses of Kubernetes objects, and divides networks into subnets. */
public final class Cidrs {
  private Cidrs() {}

  /** Parses a network, ignoring host bits and surrounding spaces; empty if the text is invalid. */
  public static Optional<Prefix> parse(String text) {
    return Prefix.parse(text.strip()).map(Prefix::masked);
  }

  static List<Prefix> valid(List<String> texts) {
    return texts.stream().flatMap(text -> parse(text).stream()).toList();
  }

  public static List<Address> addresses(List<String> texts) {
    return texts.stream().flatMap(text -> AddressText.address(text).stream()).distinct().toList();
  }

  /** Returns the number of a network's subnets with a length, up to a billion. */
  public static int subnets(Prefix network, int longer) {
    return longer < network.length() ? 0 : 1 << Math.min(30, longer - network.length());
  }

  public static Prefix subnet(Prefix network, int longer, int index) {
    var first = network.network();
    var start = number(first).add(BigInteger.valueOf(index).shiftLeft(first.bits() - longer));
    return new Prefix(
        new Address(first.bits(), start.shiftRight(Long.SIZE).longValue(), start.longValue()),
        longer);
  }

  /** Returns the index of the subnet with an address; empty beyond {@link #subnets}. */
  public static Optional<Integer> subnetOf(Prefix network, int longer, Address ip) {
    var first = network.network();
    var index = number(ip).subtract(number(first)).shiftRight(first.bits() - longer);
    return network.contains(ip) && index.compareTo(BigInteger.valueOf(subnets(network, longer))) < 0
        ? Optional.of(index.intValue())
        : Optional.empty();
  }

  static BigInteger number(Address ip) {
    return new BigInteger(1, ip.bytes());
  }
}
