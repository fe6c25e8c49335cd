package io.heddle.northbound.resource.value;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads, chooses and prints addresses. */
public final class Addresses {
  private static final long LOCAL_MAC = 0x0200_0000_0000L;

  private Addresses() {}

  public static Address parse(String text) {
    return AddressText.address(text)
        .orElseThrow(() -> CommandFailure.invalid("\"" + text + "\" is not an IP address"));
  }

  public static int portNumber(String text) {
    if (!text.matches("[1-9][0-9]{0,4}") || Integer.parseInt(text) > 0xffff) {
      throw CommandFailure.invalid("\"" + text + "\" is no port number from 1 to 65535");
    }
    return Integer.parseInt(text);
  }

  /** Returns the IP addresses among the words of a row's values, which may be invalid. */
  public static List<Address> in(Collection<String> values) {
    return values.stream()
        .flatMap(value -> Stream.of(value.split("[\\s,]+")))
        .flatMap(
            word ->
                AddressText.address(AddressText.withoutPort(word.replaceFirst("/.*", ""))).stream())
        .toList();
  }

  /** Returns the subnets among a row's values, which may be invalid. */
  public static Stream<Prefix> subnets(Collection<String> values) {
    return values.stream().flatMap(value -> Prefix.parseNetwork(value).stream());
  }

  public static Optional<Address> ofVersion(Collection<Address> addresses, boolean ipv6) {
    return addresses.stream().filter(address -> address.isIpv6() == ipv6).findFirst();
  }

  public static String version(boolean ipv6) {
    return ipv6 ? "IPv6" : "IPv4";
  }

  /** Derives a MAC address, so that a plan shows the one that the commit writes. */
  public static String mac(String seed) {
    long hash =
        UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    return Address.mac(LOCAL_MAC | (hash & 0xff_ffff_ffffL)).toString();
  }

  public static String text(Collection<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(" "));
  }

  public static List<String> texts(Collection<?> values) {
    return values.stream().map(Object::toString).toList();
  }

  /**
   * Parses a subnet or an address. A lost digit would turn 10.1.0.5/32 into a quarter of all
   * addresses.
   */
  public static Prefix subnet(String text) {
    var subnet =
        Prefix.parseNetwork(text)
            .orElseThrow(() -> CommandFailure.invalid("\"" + text + "\" is no address or subnet"));
    if (!in(List.of(text)).equals(List.of(subnet.network()))) {
      throw CommandFailure.invalid(
          "%s has host bits, and means all of %s; write that subnet, or the address alone"
              .formatted(text, subnet));
    }
    return subnet;
  }
}
