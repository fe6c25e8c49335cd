package io.heddle.framework.flow;

import io.heddle.model.net.Address;
import java.util.List;

/** Actions that load an IP address into a field of its version. */
public final class AddressActions {
  private AddressActions() {}

  public static List<Action> nexthop(Address ip) {
    return Action.loadWide(Family.of(ip).nexthop(), Bits.of(ip));
  }

  /**
   * Sends a packet to the address, by a tunnel port for several hosts. The kernel refuses cached
   * flows that mention tunnel addresses of both versions, so a chassis must have such flows for one
   * version only.
   */
  public static List<Action> tunnelDestination(Address ip) {
    var field = ip.isIpv4() ? Field.TUNNEL_DST_IPV4 : Field.TUNNEL_DST_IPV6;
    return Action.loadWide(field, Bits.of(ip));
  }

  /** Gives a packet this source address, at a tunnel port with local_ip=flow. */
  public static List<Action> tunnelSource(Address ip) {
    return Action.loadWide(Family.of(ip).tunnelSource(), Bits.of(ip));
  }
}
