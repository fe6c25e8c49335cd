package io.heddle.feature.l3;

import io.heddle.flow.IpAddress;

/**
 * Flow priorities of routes. The longest prefix wins; of equal ones the network of a router port
 * wins, then a route by destination, then a route by source.
 */
public final class RoutePriority {
  private static final int KINDS = 3;
  private static final int LEAST = 10;

  private RoutePriority() {}

  /** Above all routes. */
  public static int first() {
    return connected(IpAddress.Family.IPV6.width()) + 1;
  }

  public static int connected(int prefixLength) {
    return LEAST + KINDS * prefixLength + 2;
  }

  public static int byDestination(int prefixLength) {
    return LEAST + KINDS * prefixLength + 1;
  }

  public static int bySource(int prefixLength) {
    return LEAST + KINDS * prefixLength;
  }
}
