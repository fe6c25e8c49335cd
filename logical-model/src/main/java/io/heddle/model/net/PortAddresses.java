package io.heddle.model.net;

import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.stream.Stream;

/**
 * One element of Logical_Switch_Port.addresses (ovn-nb(5)): "MAC", "MAC IP IP…" (separated by
 * spaces, IPv4 and IPv6 mixed), "unknown", "router", or "[MAC] dynamic [IPv4] [IPv6]".
 */
public sealed interface PortAddresses {
  /** Common prefix of the MAC addresses that represent next hops: 0a:fe or 0a:ff. */
  long NEXT_HOPS = 0x0afe_0000_0000L;

  long NEXT_HOPS_MASK = 0xfffe_0000_0000L;

  /** The bit that marks group addresses (IEEE 802, section 8.2.2). */
  long GROUP = 0x0100_0000_0000L;

  /** The bit in which the two MAC addresses of a router's port differ. */
  int SECOND_MAC_BIT = 39;

  /** The port receives frames for unknown addresses. */
  record Unknown() implements PortAddresses {}

  /** The port has the addresses of its peer router port. */
  record Router() implements PortAddresses {}

  /** The port has this MAC address (48 bits, in a long) and these IP addresses. */
  record Known(long mac, List<Address> ips) implements PortAddresses {}

  /**
   * The port gets an address of each type that its switch allocates; those given here are
   * requested.
   */
  record Dynamic(Optional<Address> mac, Optional<Address> ipv4, Optional<Address> ipv6)
      implements PortAddresses {}

  /**
   * Returns the addresses of a port whose row the store has accepted, including those allocated for
   * "dynamic". If none were allocated, the port still has a MAC address that its row contains. A
   * port of type "virtual" has none, because the VM that announces its address has it.
   */
  static List<PortAddresses> of(LogicalSwitchPort port) {
    if (port.getType().equals("virtual")) {
      return List.of();
    }
    if (isPlain(port)) {
      return List.of(parse(port.getAddresses(0)));
    }
    var all = new ArrayList<PortAddresses>(port.getAddressesCount());
    var given = given(port);
    boolean first = true;
    for (var text : port.getAddressesList()) {
      var own = parse(text);
      if (!(own instanceof Dynamic dynamic)) {
        all.add(own);
      } else if (first && given.isPresent()) {
        first = false;
      } else {
        dynamic.mac().ifPresent(mac -> all.add(new Known(mac.low(), List.of())));
      }
    }
    given.ifPresent(all::add);
    return List.copyOf(all);
  }

  /** Whether the port is a VM's and has one element with fixed addresses, as nearly all do. */
  static boolean isPlain(LogicalSwitchPort port) {
    return port.getType().isEmpty()
        && port.getAddressesCount() == 1
        && port.getDynamicAddresses().isEmpty()
        && port.getAddresses(0).contains(":")
        && !port.getAddresses(0).contains("dynamic");
  }

  /** Whether the port_security of such a port repeats this element, and so needs no parsing. */
  static boolean isSecuredAsAddressed(LogicalSwitchPort port) {
    return isPlain(port)
        && port.getPortSecurityCount() == 1
        && port.getPortSecurity(0).equals(port.getAddresses(0))
        && port.getAddresses(0).equals(port.getAddresses(0).strip());
  }

  /** Returns whether a port may request addresses: a quick check that rules out most ports. */
  static boolean namesDynamic(LogicalSwitchPort port) {
    for (var address : port.getAddressesList()) {
      if (address.contains("dynamic")) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether {@link Unknown} is among a port's addresses. */
  static boolean takesUnknown(LogicalSwitchPort port) {
    return port.getAddressesList().contains("unknown");
  }

  /**
   * Returns the MAC addresses from which the VM of a port may send: those of its addresses and of
   * its {@code port_security}. Empty if the VM may send from any address.
   */
  static Set<Long> senders(LogicalSwitchPort port) {
    var senders = new HashSet<Long>();
    for (var address : takesUnknown(port) ? List.<PortAddresses>of() : of(port)) {
      if (address instanceof Known known) {
        senders.add(known.mac());
      }
    }
    if (!senders.isEmpty()) {
      senders.addAll(permitted(port));
    }
    return Set.copyOf(senders);
  }

  /**
   * Returns the MAC addresses in a port's {@code port_security}: "MAC IP…", or "VRRPv3 MAC MAC…"
   * for a VM that also sends from virtual addresses.
   */
  static List<Long> permitted(LogicalSwitchPort port) {
    var macs = new ArrayList<Long>(port.getPortSecurityCount());
    for (var text : port.getPortSecurityList()) {
      for (var word : PortSecurity.words(text)) {
        AddressText.mac(word).ifPresent(mac -> macs.add(mac.low()));
      }
    }
    return macs;
  }

  /** Returns the addresses as written in the port's row. */
  static List<PortAddresses> written(LogicalSwitchPort port) {
    return port.getAddressesList().stream().map(PortAddresses::parse).toList();
  }

  /** Returns the IP addresses in the row of a port of any type, and those allocated for it. */
  static List<Address> listed(LogicalSwitchPort port) {
    return Stream.concat(written(port).stream(), given(port).stream())
        .flatMap(one -> one instanceof Known known ? known.ips().stream() : Stream.empty())
        .toList();
  }

  /** Returns the addresses that were allocated for "dynamic" in an accepted row. */
  static Optional<Known> given(LogicalSwitchPort port) {
    return Optional.of(port.getDynamicAddresses())
        .filter(text -> !text.isEmpty())
        .map(text -> (Known) parse(text));
  }

  /** Parses "MAC" or "MAC IP IP…"; empty for any other text. */
  static Optional<Known> known(String text) {
    return fault(text).isEmpty() && parse(text) instanceof Known known
        ? Optional.of(known)
        : Optional.empty();
  }

  /** Parses a valid element. */
  static PortAddresses parse(String text) {
    if (text.equals("unknown")) {
      return new Unknown();
    }
    if (text.equals("router")) {
      return new Router();
    }
    var words = words(text);
    int dynamic = words.indexOf("dynamic");
    if (dynamic >= 0) {
      var ips = ips(words.subList(dynamic + 1, words.size()));
      return new Dynamic(
          AddressText.mac(words.get(0)),
          ips.stream().filter(Address::isIpv4).findFirst(),
          ips.stream().filter(Address::isIpv6).findFirst());
    }
    return new Known(macBits(words.get(0)), ips(words.subList(1, words.size())));
  }

  private static List<Address> ips(List<String> words) {
    if (words.size() == 1) {
      return List.of(AddressText.address(words.get(0)).orElseThrow());
    }
    var ips = new ArrayList<Address>(words.size());
    for (var word : words) {
      ips.add(AddressText.address(word).orElseThrow());
    }
    return List.copyOf(ips);
  }

  /** Returns what is wrong with an element; empty if it is valid. */
  static Optional<String> fault(String text) {
    if (text.equals("unknown") || text.equals("router")) {
      return Optional.empty();
    }
    var words = words(text);
    int dynamic = words.indexOf("dynamic");
    if (dynamic == 0) {
      return dynamicFault(words.subList(1, words.size()));
    }
    var mac = macFault(words.get(0));
    if (mac.isPresent()) {
      return mac;
    }
    return dynamic == 1
        ? dynamicFault(words.subList(2, words.size()))
        : ipFault(words.subList(1, words.size()));
  }

  private static Optional<String> ipFault(List<String> words) {
    for (var word : words) {
      if (!Formats.isIpAddress(word)) {
        return Optional.of("\"" + word + "\" is not an IP address");
      }
    }
    return Optional.empty();
  }

  private static Optional<String> dynamicFault(List<String> words) {
    return ipFault(words)
        .or(
            () -> {
              var sorts = ips(words).stream().map(ip -> ip.isIpv4() ? 4 : 6).toList();
              return sorts.size() <= 1 || sorts.equals(List.of(4, 6))
                  ? Optional.empty()
                  : Optional.of("\"dynamic\" takes one IPv4 address and then one IPv6 address");
            });
  }

  static Optional<String> macFault(String text) {
    var mac = AddressText.mac(text);
    if (mac.isEmpty()) {
      return Optional.of("\"" + text + "\" is not a MAC address");
    }
    return (mac.get().low() & GROUP) != 0
        ? Optional.of("\"" + text + "\" is a group address; a port needs a unicast address")
        : Optional.empty();
  }

  /** Formats a MAC address of 48 bits; empty if no port can have it. */
  static Optional<String> text(long mac) {
    return Optional.of(Address.mac(mac).toString())
        .filter(text -> mac != 0 && macFault(text).isEmpty());
  }

  /** Returns the 48 bits of a valid MAC address. */
  static long macBits(String text) {
    return AddressText.mac(text).orElseThrow().low();
  }

  /** Splits the text at spaces. The result has at least one word, which may be empty. */
  private static List<String> words(String text) {
    var words = new ArrayList<String>(2);
    var tokens = new StringTokenizer(text.strip(), " ");
    while (tokens.hasMoreTokens()) {
      words.add(tokens.nextToken());
    }
    return words.isEmpty() ? List.of("") : words;
  }

  /** Those addresses of a port that have a MAC address. */
  static Stream<Known> known(LogicalSwitchPort port) {
    return of(port).stream().filter(Known.class::isInstance).map(Known.class::cast);
  }
}
