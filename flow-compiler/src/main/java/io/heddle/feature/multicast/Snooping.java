package io.heddle.feature.multicast;

import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.v1.LogicalSwitch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A switch's settings for multicast, from {@code other_config} (ovn-nb(5), "IP Multicast Snooping
 * Options").
 *
 * @param snoops whether the switch sends IP multicast only to members of groups
 * @param floodsUnregistered whether packets for groups without members go to all ports
 * @param idleTimeout time until a membership ends that its VM does not report again
 * @param tableSize number of groups of each IP version that VMs can join
 * @param queries the queries for VMs; empty if the switch sends none
 */
record Snooping(
    boolean snoops,
    boolean floodsUnregistered,
    Duration idleTimeout,
    int tableSize,
    Optional<Queries> queries) {
  /**
   * Queries that the switch sends to VMs.
   *
   * @param mac their source
   * @param sources the source addresses, one for each IP version that is queried
   * @param maxResponse time within which VMs answer, in seconds
   */
  record Queries(long mac, List<Address> sources, Duration interval, int maxResponse) {}

  private static final long GROUP_BIT = 0x0100_0000_0000L;

  /**
   * Sources of queries if the row names none, as with Neutron and Incus. Neither wins an election
   * against a multicast router (RFC 4541 section 2.1.1, RFC 3810 section 7.6.2).
   */
  private static final List<Address> ANONYMOUS =
      Stream.of("0.0.0.0", "fe80::ffff:ffff:ffff:ffff")
          .map(text -> AddressText.address(text).orElseThrow())
          .toList();

  private static final String NO_QUERIES =
      "its VMs are not asked for their multicast groups, so memberships end after"
          + " other_config:mcast_idle_timeout: set mcast_eth_src and mcast_ip4_src or"
          + " mcast_ip6_src, or mcast_querier=false if another host asks";

  /** Whether the row turns snooping on. */
  static boolean snoops(LogicalSwitch row) {
    return isTrue(row.getOtherConfigMap(), "mcast_snoop");
  }

  static boolean floodsUnregistered(LogicalSwitch row) {
    return isTrue(row.getOtherConfigMap(), "mcast_flood_unregistered");
  }

  static boolean isTrue(Map<String, String> options, String key) {
    return options.getOrDefault(key, "").equalsIgnoreCase("true");
  }

  /** Reads the settings of a row and reports values that cannot be used. */
  static Snooping of(LogicalSwitch row, Consumer<String> faults) {
    var config = new Config(row.getOtherConfigMap(), faults);
    int idle = config.number("mcast_idle_timeout", 15, 3600, 300);
    return new Snooping(
        snoops(row),
        floodsUnregistered(row),
        Duration.ofSeconds(idle),
        config.number("mcast_table_size", 1, 32_766, 2048),
        config.queries(idle));
  }

  private record Config(Map<String, String> values, Consumer<String> faults) {
    /** The number, or the nearest one that is allowed. */
    int number(String key, int least, int most, int usual) {
      var text = values.getOrDefault(key, String.valueOf(usual)).strip();
      if (!text.matches("\\d{1,9}")) {
        faults.accept(
            "other_config:"
                + key
                + " is not a number, so it is "
                + usual
                + "; set one from "
                + least
                + " to "
                + most);
        return usual;
      }
      int number = Integer.parseInt(text);
      int allowed = Math.max(least, Math.min(most, number));
      if (allowed != number) {
        faults.accept(
            "other_config:" + key + " is out of range; set a number from " + least + " to " + most);
      }
      return allowed;
    }

    Optional<Queries> queries(int idle) {
      if (values.getOrDefault("mcast_querier", "true").equalsIgnoreCase("false")) {
        return Optional.empty();
      }
      var mac = mac();
      var sources =
          Stream.of(ip("mcast_ip4_src", Family.IPV4), linkLocal(ip("mcast_ip6_src", Family.IPV6)))
              .flatMap(Optional::stream)
              .toList();
      int interval = number("mcast_query_interval", 1, 3600, Math.max(1, idle / 2));
      int response = number("mcast_query_max_response", 1, 10, 1);
      if (Stream.of("mcast_eth_src", "mcast_ip4_src", "mcast_ip6_src")
          .noneMatch(values::containsKey)) {
        return Optional.of(
            new Queries(
                Addressing.CONTROLLER_MAC, ANONYMOUS, Duration.ofSeconds(interval), response));
      }
      if (mac.isEmpty() || sources.isEmpty()) {
        faults.accept(NO_QUERIES);
        return Optional.empty();
      }
      return Optional.of(new Queries(mac.get(), sources, Duration.ofSeconds(interval), response));
    }

    private Optional<Long> mac() {
      var text = values.getOrDefault("mcast_eth_src", "");
      var mac =
          AddressText.mac(text)
              .map(Address::low)
              .filter(bits -> bits != 0 && (bits & GROUP_BIT) == 0);
      if (mac.isEmpty() && !text.isEmpty()) {
        faults.accept("other_config:mcast_eth_src is not the MAC address of a host; set one");
      }
      return mac;
    }

    private Optional<Address> ip(String key, Family family) {
      var text = values.getOrDefault(key, "");
      var ip = AddressText.address(text).filter(address -> Family.of(address) == family);
      if (ip.isEmpty() && !text.isEmpty()) {
        faults.accept("other_config:" + key + " is not an " + name(family) + " address; set one");
      }
      return ip;
    }

    /** Hosts ignore MLD messages from other addresses (RFC 3810 section 6.2). */
    private Optional<Address> linkLocal(Optional<Address> ip) {
      var valid = ip.filter(Address::isIpv6LinkLocal);
      if (ip.isPresent() && valid.isEmpty()) {
        faults.accept(
            "other_config:mcast_ip6_src is not link-local, so VMs ignore MLD queries; set an"
                + " address in fe80::/10");
      }
      return valid;
    }

    private static String name(Family family) {
      return family == Family.IPV4 ? "IPv4" : "IPv6";
    }
  }
}
