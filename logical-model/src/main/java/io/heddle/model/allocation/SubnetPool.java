package io.heddle.model.allocation;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A network that is divided among switches, from their other_config: {@code subnet_pool}, and
 * {@code subnet_length} for IPv4. Each switch gets a block of the pool as its {@code subnet} or
 * {@code ipv6_prefix}. Blocks are identified by their lowest number: an IPv4 address, or the upper
 * 64 bits of IPv6 addresses.
 *
 * @param first the lowest number in the pool
 * @param last the highest number in the pool
 * @param poolLength the prefix length of the pool
 * @param length the prefix length of each block
 */
public record SubnetPool(Family family, long first, long last, int poolLength, int length) {
  /** The other_config key with the pool, such as "10.244.0.0/16 fd00:10:244::/48". */
  static final String POOL = "subnet_pool";

  static final String LENGTH = "subnet_length";

  /** Block length of flannel and Kubernetes. */
  private static final int USUAL_LENGTH = 24;

  /** Longer prefixes have no addresses besides those of the network, the router and broadcast. */
  private static final int LONGEST = 30;

  /** A version of IP, and the other_config key with the switch's block. */
  enum Family {
    IPV4("subnet", 32),
    IPV6("ipv6_prefix", 64);

    final String key;

    /** The number of bits that distinguish blocks. */
    final int bits;

    Family(String key, int bits) {
      this.key = key;
      this.bits = bits;
    }

    private static Family of(Prefix prefix) {
      return prefix.address().isIpv4() ? IPV4 : IPV6;
    }

    private long number(Prefix prefix) {
      var address = prefix.network();
      return this == IPV4 ? address.low() : address.high();
    }
  }

  /** Returns whether a switch's other_config names a pool, valid or not. */
  public static boolean isNamed(Map<String, String> config) {
    return !config.getOrDefault(POOL, "").isBlank();
  }

  /** Returns the entries that describe a pool; empty if none is named. */
  public static Map<String, String> described(Map<String, String> config) {
    var entries = new TreeMap<String, String>();
    if (isNamed(config)) {
      entries.put(POOL, config.get(POOL));
      Optional.ofNullable(config.get(LENGTH)).ifPresent(length -> entries.put(LENGTH, length));
    }
    return entries;
  }

  /**
   * Returns the pools in a switch's other_config, at most one for each IP version. Invalid values
   * are ignored and reported to the sink with the reason.
   */
  public static List<SubnetPool> of(Map<String, String> config, BiConsumer<String, String> sink) {
    if (!isNamed(config)) {
      return List.of();
    }
    var pools = new ArrayList<SubnetPool>(2);
    for (var text : config.get(POOL).strip().split("[\\s,]+", -1)) {
      var prefix = Prefix.parse(text).filter(p -> text.contains("/"));
      if (prefix.isEmpty()) {
        sink.accept(POOL, "\"" + text + "\" is not a network such as 10.244.0.0/16");
      } else if (pools.stream().anyMatch(pool -> pool.family == Family.of(prefix.get()))) {
        sink.accept(POOL, "\"" + text + "\" is a second pool of the same IP version");
      } else {
        of(prefix.get(), config, sink).ifPresent(pools::add);
      }
    }
    return pools;
  }

  private static Optional<SubnetPool> of(
      Prefix prefix, Map<String, String> config, BiConsumer<String, String> sink) {
    var family = Family.of(prefix);
    int length = family == Family.IPV6 ? family.bits : length(config);
    if (length < 0 || prefix.length() < 1 || prefix.length() > length) {
      if (family == Family.IPV6) {
        sink.accept(
            POOL, prefix.network() + "/" + prefix.length() + " is too long for subnets /64");
      } else {
        sink.accept(
            LENGTH,
            "is not a number from %d to %d, the lengths of subnets of %s/%d"
                .formatted(prefix.length(), LONGEST, prefix.network(), prefix.length()));
      }
      return Optional.empty();
    }
    long first = family.number(prefix);
    long rest = prefix.length() == family.bits ? 0 : -1L >>> (64 - family.bits + prefix.length());
    return Optional.of(new SubnetPool(family, first, first | rest, prefix.length(), length));
  }

  /** Returns -1 if the text is not a valid length. */
  private static int length(Map<String, String> config) {
    var text = config.getOrDefault(LENGTH, "").strip();
    if (text.isEmpty()) {
      return USUAL_LENGTH;
    }
    int length = text.matches("[0-9]{1,2}") ? Integer.parseInt(text) : -1;
    return length <= LONGEST ? length : -1;
  }

  /** Returns the number of addresses in a block; 1 for IPv6, where only prefixes are counted. */
  long size() {
    return 1L << (family.bits - length);
  }

  /** Returns the block that a switch has; empty if it has none or one that is not of this pool. */
  OptionalLong block(Map<String, String> config) {
    var text = config.getOrDefault(family.key, "").strip();
    return Prefix.parse(text.isEmpty() || text.contains("/") ? text : text + "/" + length).stream()
        .filter(prefix -> Family.of(prefix) == family && prefix.length() == length)
        .mapToLong(family::number)
        .filter(block -> contains(block))
        .findFirst();
  }

  private boolean contains(long block) {
    return Long.compareUnsigned(block, first) >= 0 && Long.compareUnsigned(block, last) <= 0;
  }

  /** Returns the text of a block in a switch's other_config. */
  String text(long block) {
    return network(block, 0);
  }

  /** Returns the first address of a block, which belongs to the router, with the prefix length. */
  String gateway(long block) {
    return network(block, 1);
  }

  private String network(long block, int host) {
    var address =
        family == Family.IPV4 ? Address.ipv4(block + host) : new Address(128, block, host);
    return address + "/" + length;
  }

  /** Returns why a switch with this pool has no block, if it has none. */
  public Optional<String> lack(Map<String, String> config) {
    return block(config).isPresent()
        ? Optional.empty()
        : Optional.of(
            POOL
                + ": all %s subnets of %s with /%d are in use"
                    .formatted(Long.toUnsignedString(count()), this, length));
  }

  private long count() {
    return 1L << (length - poolLength);
  }

  @Override
  public String toString() {
    return (family == Family.IPV4 ? Address.ipv4(first) : new Address(128, first, 0))
        + "/"
        + poolLength;
  }
}
