package io.heddle.packets;

import java.util.function.Predicate;

/**
 * The tunnel ports of a cluster's hosts. Tests use {@link #NEW}, unless these are their subject.
 *
 * @param sharedPorts selects by name the hosts that have one tunnel port for all other hosts
 */
public record Installation(Predicate<String> sharedPorts) {
  public static final Installation NEW = new Installation(host -> true);

  /** Hosts that have moved from OVN have a tunnel port for each peer. */
  public static final Installation PER_HOST_PORTS = new Installation(host -> false);

  /** Returns the installation for a random test. */
  public static Installation forSeed(long seed) {
    return seed % 2 == 0 ? NEW : PER_HOST_PORTS;
  }
}
