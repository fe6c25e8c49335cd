package io.heddle.feature.ra;

import com.google.common.base.Splitter;
import io.heddle.feature.ra.RouterAdvertisement.Interval;
import io.heddle.feature.ra.RouterAdvertisement.Mode;
import io.heddle.feature.ra.RouterAdvertisement.Preference;
import io.heddle.feature.ra.RouterAdvertisement.Route;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalRouterPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads ipv6_ra_configs of ovn-nb(5), and default_lifetime, which OVN does not have. As in OVN, a
 * number out of range becomes the nearest valid one, except for an MTU that is too small. A value
 * that cannot be read is left out or has its default, so that hosts keep their router. What does
 * not fit into one packet is left out, too.
 */
final class AdvertisementReader {
  private static final Splitter LIST = Splitter.on(',').trimResults().omitEmptyStrings();

  private static final String TOO_LONG = "is more than " + RouterAdvertisement.LONGEST + " bytes";

  private static final String USED = " is used";
  private static final String LEFT_OUT = "it is left out";

  private static final int LEAST_MTU = 1280;
  private static final int MOST_MTU = 65_535;

  /** The longest lifetime that the field can contain (RFC 8319 section 4). */
  private static final int LONGEST_LIFETIME = 65_535;

  // MaxRtrAdvInterval and MinRtrAdvInterval, in seconds (RFC 4861 section 6.2.1).
  private static final int LEAST_MAX_INTERVAL = 4;
  private static final int MOST_MAX_INTERVAL = 1_800;
  private static final int USUAL_MAX_INTERVAL = 600;
  private static final int LEAST_MIN_INTERVAL = 3;

  /** From this max_interval on, the default of min_interval is a third of it. */
  private static final int THIRD_FROM = 9;

  /** The option's length is one byte (RFC 8106 section 5.1). */
  private static final int MOST_NAME_SERVERS = 127;

  /** Maximum length of a name in a search list, in characters (RFC 1035 section 2.3.4). */
  private static final int LONGEST_NAME = 253;

  /** Maximum length of all names in one option, in bytes. */
  private static final int LONGEST_SEARCH_LIST = 1_000;

  private static final String LABEL = "[\\p{Alnum}_]([\\p{Alnum}_-]{0,61}[\\p{Alnum}_])?";

  private static final Set<String> KEYS =
      Set.of(
          "address_mode",
          "default_lifetime",
          "mtu",
          "router_preference",
          "route_info",
          "rdnss",
          "dnssl",
          "send_periodic",
          "max_interval",
          "min_interval");

  private final LogicalRouterPort port;
  private final BiConsumer<String, String> faults;

  AdvertisementReader(LogicalRouterPort port, BiConsumer<String, String> faults) {
    this.port = port;
    this.faults = faults;
  }

  Optional<RouterAdvertisement> read() {
    var config = port.getIpv6RaConfigsMap();
    if (config.isEmpty()) {
      return Optional.empty();
    }
    config.keySet().stream()
        .filter(key -> !KEYS.contains(key))
        .sorted()
        .forEach(key -> faults.accept("ipv6_ra_configs:" + key, "is not known; remove it"));
    if (value("address_mode").isEmpty()) {
      return Optional.empty();
    }
    var read =
        new RouterAdvertisement(
            PortAddresses.macBits(port.getMac()),
            choice("address_mode", Mode.SLAAC),
            choice("router_preference", Preference.MEDIUM),
            number("default_lifetime", 0, LONGEST_LIFETIME, LONGEST_LIFETIME),
            mtu(),
            prefixes(),
            nameServers(),
            searchList(),
            routes(),
            periodic());
    if (read.mode() != Mode.DHCPV6_STATEFUL
        && read.prefixes().stream().noneMatch(this::forAddresses)) {
      // The port advertises itself anyway, since hosts may get addresses elsewhere.
      faults.accept(
          "networks", "has no /64 prefix, so hosts cannot create addresses (SLAAC); add one");
    }
    return fitting(read);
  }

  /** Leaves out the longest parts of a packet that is too long, so that hosts keep their router. */
  private Optional<RouterAdvertisement> fitting(RouterAdvertisement read) {
    var shorter =
        List.of(
            read,
            read.with(read.nameServers(), List.of(), read.routes()),
            read.with(List.of(), List.of(), read.routes()),
            read.with(List.of(), List.of(), List.of()));
    var left =
        List.of(
            "",
            "; dnssl is left out",
            "; rdnss and dnssl are left out",
            "; only prefixes are advertised");
    for (int i = 0; i < shorter.size(); i++) {
      if (shorter.get(i).fits()) {
        if (i > 0) {
          faults.accept("ipv6_ra_configs", TOO_LONG + left.get(i) + "; shorten it");
        }
        return Optional.of(shorter.get(i));
      }
    }
    faults.accept("networks", "has more IPv6 prefixes than can be advertised; remove some");
    return Optional.empty();
  }

  private boolean forAddresses(Prefix prefix) {
    return prefix.length() == RouterAdvertisement.PREFIX_FOR_ADDRESSES;
  }

  private Optional<String> value(String key) {
    return Optional.ofNullable(port.getIpv6RaConfigsMap().get(key))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }

  private List<String> list(String key) {
    return value(key).map(LIST::splitToList).orElse(List.of());
  }

  /**
   * @param used what is advertised instead
   */
  private void reportInvalid(String key, String text, String expected, String used) {
    faults.accept(
        "ipv6_ra_configs:" + key, "\"" + text + "\" is invalid, so " + used + "; set " + expected);
  }

  /** One of the constants of an enum; {@code defaultValue} if the text is none of their names. */
  private <E extends Enum<E>> E choice(String key, E defaultValue) {
    return value(key).map(text -> choice(key, text, defaultValue)).orElse(defaultValue);
  }

  private <E extends Enum<E>> E choice(String key, String text, E defaultValue) {
    var constants = defaultValue.getDeclaringClass().getEnumConstants();
    for (var constant : constants) {
      if (constant.name().equals(text.toUpperCase(Locale.ROOT))) {
        return constant;
      }
    }
    var names = Arrays.stream(constants).map(AdvertisementReader::text);
    reportInvalid(
        key, text, "one of " + names.collect(Collectors.joining(", ")), text(defaultValue) + USED);
    return defaultValue;
  }

  private static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** The nearest number in the range; {@code defaultValue} if the value is no number. */
  private int number(String key, int min, int max, int defaultValue) {
    if (value(key).isEmpty()) {
      return defaultValue;
    }
    var number = number(key);
    int used = number.isPresent() ? Math.min(max, Math.max(min, number.getAsInt())) : defaultValue;
    if (!number.equals(OptionalInt.of(used))) {
      reportInvalid(key, value(key).orElseThrow(), range(min, max), used + USED);
    }
    return used;
  }

  private static String range(int min, int max) {
    return "a number from " + min + " to " + max;
  }

  private OptionalInt number(String key) {
    try {
      return OptionalInt.of(Integer.parseInt(value(key).orElse("")));
    } catch (NumberFormatException none) {
      return OptionalInt.empty();
    }
  }

  /** No MTU is advertised if it is 0, or less than IPv6 needs (RFC 8200 section 5). */
  private OptionalInt mtu() {
    var mtu = number("mtu");
    if (mtu.isPresent() && mtu.getAsInt() >= LEAST_MTU) {
      return OptionalInt.of(number("mtu", LEAST_MTU, MOST_MTU, MOST_MTU));
    }
    if (value("mtu").isPresent() && !mtu.equals(OptionalInt.of(0))) {
      var text = value("mtu").orElseThrow();
      reportInvalid("mtu", text, range(LEAST_MTU, MOST_MTU), "no MTU is advertised");
    }
    return OptionalInt.empty();
  }

  private List<Prefix> prefixes() {
    return Stream.concat(port.getNetworksList().stream(), port.getIpv6PrefixList().stream())
        .map(Prefix::of)
        .filter(prefix -> prefix.address().isIpv6() && !prefix.address().hasLinkScope())
        .map(Prefix::masked)
        .distinct()
        .toList();
  }

  private List<Address> nameServers() {
    var servers = new ArrayList<Address>();
    for (var text : list("rdnss")) {
      ipv6(text)
          .ifPresentOrElse(
              servers::add, () -> reportInvalid("rdnss", text, "an IPv6 address", LEFT_OUT));
    }
    if (servers.size() > MOST_NAME_SERVERS) {
      faults.accept(
          "ipv6_ra_configs:rdnss",
          "has more than %d addresses; only the first ones are advertised; remove some"
              .formatted(MOST_NAME_SERVERS));
      return servers.subList(0, MOST_NAME_SERVERS);
    }
    return servers;
  }

  private static Optional<Address> ipv6(String text) {
    return AddressText.address(text).filter(Address::isIpv6);
  }

  private List<String> searchList() {
    var names =
        list("dnssl").stream()
            .map(name -> name.replaceFirst("\\.$", ""))
            .filter(this::domainName)
            .toList();
    if (names.stream().mapToInt(name -> name.length() + 2).sum() > LONGEST_SEARCH_LIST) {
      faults.accept(
          "ipv6_ra_configs:dnssl",
          "is longer than " + LONGEST_SEARCH_LIST + " bytes, and left out; shorten it");
      return List.of();
    }
    return names;
  }

  private boolean domainName(String name) {
    boolean right = name.matches(LABEL + "(\\." + LABEL + ")*") && name.length() <= LONGEST_NAME;
    if (!right) {
      reportInvalid("dnssl", name, "a domain name", LEFT_OUT);
    }
    return right;
  }

  private List<Route> routes() {
    return list("route_info").stream().flatMap(text -> route(text).stream()).toList();
  }

  private Optional<Route> route(String text) {
    int dash = text.indexOf('-');
    var prefix = text.substring(dash + 1);
    int slash = prefix.indexOf('/');
    var address = ipv6(slash < 0 ? prefix : prefix.substring(0, slash));
    var length = slash < 0 ? "128" : prefix.substring(slash + 1);
    boolean right = length.matches("[0-9]{1,3}") && Integer.parseInt(length) <= 128;
    if (dash < 0 || address.isEmpty() || !right) {
      reportInvalid(
          "route_info", text, "a preference and an IPv6 prefix, as HIGH-2001:db8::/48", LEFT_OUT);
      return Optional.empty();
    }
    var preference = choice("route_info", text.substring(0, dash), Preference.MEDIUM);
    return Optional.of(new Route(preference, new Prefix(address.get(), Integer.parseInt(length))));
  }

  private Optional<Interval> periodic() {
    int longest = number("max_interval", LEAST_MAX_INTERVAL, MOST_MAX_INTERVAL, USUAL_MAX_INTERVAL);
    int most = Math.max(LEAST_MIN_INTERVAL, longest * 3 / 4);
    int defaultValue = longest >= THIRD_FROM ? longest / 3 : most;
    int shortest = number("min_interval", LEAST_MIN_INTERVAL, most, defaultValue);
    var asked = value("send_periodic").orElse("false");
    boolean enabled = asked.equalsIgnoreCase("true");
    if (!enabled && !asked.equalsIgnoreCase("false")) {
      reportInvalid("send_periodic", asked, "true or false", "false" + USED);
    }
    return enabled
        ? Optional.of(new Interval(Duration.ofSeconds(shortest), Duration.ofSeconds(longest)))
        : Optional.empty();
  }
}
