package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.net.Address;
import java.util.Set;

/**
 * What both ends have agreed on for the updates of one direction.
 *
 * @param withPathIds families with ADD-PATH
 * @param internal whether both are in one AS
 */
public record Encoding(
    Set<AddressFamily> families,
    Set<AddressFamily> withPathIds,
    boolean fourByteAs,
    boolean ipv6NextHops,
    boolean internal) {
  /** Before the OPEN messages. */
  public static final Encoding NONE = new Encoding(Set.of(), Set.of(), false, false, false);

  /** Whether a route of the family can have this next hop. */
  public boolean allows(AddressFamily family, Address nextHop) {
    if (family == AddressFamily.IPV4) {
      return nextHop.isIpv4() || ipv6NextHops;
    }
    return family != AddressFamily.IPV6 || nextHop.isIpv6();
  }
}
