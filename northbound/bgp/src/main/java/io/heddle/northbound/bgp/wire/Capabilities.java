package io.heddle.northbound.bgp.wire;

import com.google.common.collect.Sets;
import io.heddle.model.bgp.AddressFamily;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a speaker supports (RFC 5492).
 *
 * @param sendsPaths families in which it wants to send several paths (RFC 7911)
 * @param receivesPaths families in which it accepts them
 * @param ipv6NextHops whether IPv4 routes may have IPv6 next hops (RFC 8950)
 */
public record Capabilities(
    Set<AddressFamily> families,
    boolean fourByteAs,
    boolean refresh,
    Set<AddressFamily> sendsPaths,
    Set<AddressFamily> receivesPaths,
    boolean ipv6NextHops,
    Optional<Restart> restart) {

  /**
   * Graceful restart (RFC 4724).
   *
   * @param restarted whether this is the speaker's first session since it has started
   * @param seconds how long the other end should keep its routes
   * @param families the families of these routes
   * @param forwarding those in which its routes have worked since the last session
   * @param staleSeconds the further time for which the routes of each family are a last resort (RFC
   *     9494)
   * @param staleForwarding the families in which such routes have worked since the last session
   */
  public record Restart(
      boolean restarted,
      int seconds,
      Set<AddressFamily> families,
      Set<AddressFamily> forwarding,
      Map<AddressFamily, Integer> staleSeconds,
      Set<AddressFamily> staleForwarding) {}

  /** The encoding of updates from this speaker to the other one. */
  public Encoding towards(Capabilities other, boolean internal) {
    return new Encoding(
        Set.copyOf(Sets.intersection(families, other.families)),
        Set.copyOf(Sets.intersection(sendsPaths, other.receivesPaths)),
        fourByteAs && other.fourByteAs,
        ipv6NextHops && other.ipv6NextHops,
        internal);
  }
}
