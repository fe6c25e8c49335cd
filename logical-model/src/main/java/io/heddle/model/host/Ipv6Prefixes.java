package io.heddle.model.host;

import java.util.List;
import java.util.Map;

/**
 * The tables that track prefixes of IPv6 addresses on Open vSwitch before 3.5. Without that, a
 * megaflow matches all bits of an address that was merely compared. A table takes only one field
 * beside those of IPv4, and ovs-vswitchd logs a line for each table whenever a port changes, so
 * these are only the tables that ordinary packets pass.
 */
public final class Ipv6Prefixes {
  /** The numbers of the tables, by the field in which they meet distant addresses. */
  public static final Map<String, List<Integer>> TABLES =
      Map.of(
          "ipv6_dst",
          List.of(22, 40, 46, 52, 93, 97, 102, 112, 122, 127, 129, 131, 136),
          "ipv6_src",
          List.of(86, 211, 219, 221));

  private Ipv6Prefixes() {}

  /** Whether a release tracks none by default; false if it is unknown. */
  public static boolean areNeededBy(String version) {
    return version.matches("(2\\.\\d+|3\\.[0-4])\\..*");
  }
}
