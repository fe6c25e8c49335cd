package io.heddle.model.allocation;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.OvnSpelling;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Dynamic;
import io.heddle.model.replay.OldRefusals;
import io.heddle.model.replay.OldRule;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The addresses that a switch allocates to its ports, from its other_config: {@code subnet}, {@code
 * exclude_ips}, {@code ipv6_prefix}, {@code mac_prefix} and {@code mac_only} of ovn-nb(5).
 *
 * @param ipv6Prefix the upper 64 bits of IPv6 addresses
 * @param macPrefix the upper 24 bits of MAC addresses
 */
public record AddressPlan(Optional<Subnet> subnet, OptionalLong ipv6Prefix, long macPrefix) {
  /** 0a:00:00, a prefix of locally administered addresses (IEEE 802c). */
  public static final long DEFAULT_MAC_PREFIX = 0x0a0000;

  /** Longer prefixes have no addresses besides those of the network, the router and broadcast. */
  private static final int LONGEST_SUBNET_PREFIX = 30;

  private static final int IPV6_PREFIX = 64;

  /**
   * IPv4 addresses of one network.
   *
   * @param withheld the addresses between the network and broadcast addresses that are not
   *     allocated: the first one, which belongs to the router, and the excluded ones
   */
  record Subnet(long network, long broadcast, NumberSet withheld) {
    boolean gives(long ip) {
      return ip > network && ip < broadcast && !withheld.contains(ip);
    }

    @Override
    public String toString() {
      int prefix = Long.numberOfLeadingZeros(network ^ broadcast) - 32;
      return Address.ipv4(network) + "/" + prefix;
    }
  }

  /**
   * How to interpret the settings.
   *
   * @param macPrefix the upper 24 bits of MAC addresses in switches without a mac_prefix
   * @param asOvn whether to accept every notation that OVN accepts
   * @param allMacs false under {@link OldRule#RESERVED_MACS}
   */
  public record Terms(long macPrefix, boolean asOvn, boolean allMacs) {
    public static final Terms FIRST = new Terms(DEFAULT_MAC_PREFIX, false, false);

    /**
     * Returns the same terms with the prefix for all switches in NB_Global's options, or the
     * default.
     */
    Terms with(Map<String, String> options, BiConsumer<String, String> sink) {
      return new Terms(
          new Reader(options, with(DEFAULT_MAC_PREFIX), sink).macPrefix(), asOvn, allMacs);
    }

    Terms with(long prefix) {
      return new Terms(prefix, asOvn, allMacs);
    }
  }

  /**
   * Returns the plan in a switch's other_config; empty if the switch allocates no addresses.
   * Invalid keys are ignored and reported to the sink with the reason.
   */
  public static Optional<AddressPlan> of(
      Map<String, String> config, Terms terms, BiConsumer<String, String> sink) {
    return new Reader(config, terms, sink).plan();
  }

  /** Returns whether a port lacks requested addresses that its switch can allocate. */
  public boolean lacks(LogicalSwitchPort port) {
    if (!PortAddresses.namesDynamic(port)) {
      return false;
    }
    var given = PortAddresses.given(port).stream().flatMap(Address::of).toList();
    int asked = 1 + (subnet.isPresent() ? 1 : 0) + (ipv6Prefix.isPresent() ? 1 : 0);
    return PortAddresses.written(port).stream()
        .filter(Dynamic.class::isInstance)
        .map(Dynamic.class::cast)
        .findFirst()
        .filter(wanted -> given.size() < asked || !given.containsAll(met(wanted)))
        .isPresent();
  }

  private List<Address> met(Dynamic wanted) {
    return Stream.of(
            wanted.mac(),
            wanted.ipv4().filter(ip -> subnet.isPresent()),
            wanted.ipv6().filter(ip -> ipv6Prefix.isPresent()))
        .flatMap(Optional::stream)
        .toList();
  }

  private record Reader(Map<String, String> config, Terms terms, BiConsumer<String, String> sink) {
    Optional<AddressPlan> plan() {
      var subnet = value("subnet").flatMap(this::subnet);
      var prefix = value("ipv6_prefix").map(this::ipv6Prefix).orElse(OptionalLong.empty());
      boolean macOnly = value("mac_only").filter(this::isTrue).isPresent();
      return subnet.isPresent() || prefix.isPresent() || macOnly
          ? Optional.of(new AddressPlan(subnet, prefix, macPrefix()))
          : Optional.empty();
    }

    long macPrefix() {
      return value("mac_prefix").map(this::macPrefix).orElse(terms.macPrefix);
    }

    private Optional<String> value(String key) {
      return Optional.ofNullable(config.get(key)).map(String::strip).filter(v -> !v.isEmpty());
    }

    private Optional<Subnet> subnet(String written) {
      var text = terms.asOvn ? OvnSpelling.network(written).orElse(written) : written;
      var slash = text.indexOf('/');
      var ip = ipv4(slash < 0 ? text : text.substring(0, slash));
      int prefix = slash < 0 ? -1 : prefixLength(text.substring(slash + 1));
      if (ip.isEmpty() || prefix < 1 || prefix > LONGEST_SUBNET_PREFIX) {
        fault("subnet", written, "an IPv4 prefix of at most " + LONGEST_SUBNET_PREFIX + " bits");
        return Optional.empty();
      }
      long hosts = (1L << (32 - prefix)) - 1;
      long network = ip.getAsLong() & ~hosts;
      var router = NumberSet.empty(32).with(network + 1);
      var all = new Subnet(network, network + hosts, router);
      var withheld = value("exclude_ips").map(e -> excluded(e, all)).orElse(router);
      return Optional.of(new Subnet(all.network, all.broadcast, withheld));
    }

    private NumberSet excluded(String text, Subnet subnet) {
      if (terms.asOvn) {
        return ExcludedAddresses.read(text, subnet, why -> sink.accept("exclude_ips", why));
      }
      var excluded = subnet.withheld;
      for (var range : text.split("\\s+", 0)) {
        int dots = range.indexOf("..");
        var first = ipv4(dots < 0 ? range : range.substring(0, dots));
        var last = dots < 0 ? first : ipv4(range.substring(dots + 2));
        if (first.isEmpty() || last.isEmpty() || first.getAsLong() > last.getAsLong()) {
          fault("exclude_ips", range, "an IPv4 address or a range A..B");
        } else if (first.getAsLong() < subnet.network || last.getAsLong() > subnet.broadcast) {
          fault("exclude_ips", range, "within " + subnet);
        } else {
          excluded = excluded.with(first.getAsLong(), last.getAsLong());
        }
      }
      return excluded;
    }

    private OptionalLong ipv6Prefix(String written) {
      boolean masked = terms.asOvn && written.indexOf('/') >= 0;
      var text = masked ? OvnSpelling.network(written).orElse(written) : written;
      int slash = text.indexOf('/');
      var ip = AddressText.address(slash < 0 ? text : text.substring(0, slash));
      boolean right = slash < 0 || prefixLength(text.substring(slash + 1)) == IPV6_PREFIX;
      if (right && ip.filter(Address::isIpv6).isPresent()) {
        var address = ip.get();
        if (terms.asOvn || address.low() == 0) {
          return OptionalLong.of(address.high());
        }
      }
      fault("ipv6_prefix", written, "an IPv6 prefix of " + IPV6_PREFIX + " bits");
      return OptionalLong.empty();
    }

    private long macPrefix(String written) {
      var text = terms.asOvn ? OvnSpelling.macPrefix(written).orElse(written) : written;
      if (!text.matches("\\p{XDigit}{1,2}(:\\p{XDigit}{1,2}){2}")) {
        fault("mac_prefix", text, "the first three bytes of a MAC address");
        return terms.macPrefix;
      }
      long prefix = 0;
      for (var part : text.split(":", -1)) {
        prefix = prefix << 8 | Long.parseLong(part, 16);
      }
      if ((prefix & 0x010000) != 0) {
        fault("mac_prefix", text, "the prefix of unicast addresses");
        return terms.macPrefix;
      }
      if (!terms.allMacs && OldRefusals.isReserved(prefix << 24)) {
        fault("mac_prefix", text, "available until all members of the cluster are updated");
        return terms.asOvn ? terms.macPrefix : prefix;
      }
      return prefix;
    }

    private boolean isTrue(String written) {
      var text = terms.asOvn ? written.toLowerCase(Locale.ROOT) : written;
      if (!text.equals("true") && !text.equals("false")) {
        fault("mac_only", text, "true or false");
      }
      return text.equals("true");
    }

    private static OptionalLong ipv4(String text) {
      return AddressText.address(text).filter(Address::isIpv4).stream()
          .mapToLong(Address::low)
          .findFirst();
    }

    /** Returns -1 if the text is not a number. */
    private static int prefixLength(String text) {
      return text.matches("[0-9]{1,3}") ? Integer.parseInt(text) : -1;
    }

    private void fault(String key, String text, String expected) {
      sink.accept(key, "\"" + text + "\" is not " + expected);
    }
  }
}
