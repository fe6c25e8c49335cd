package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.Attributes;
import io.heddle.model.net.Community;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * All path attributes that Heddle uses.
 *
 * @param origin 0 for IGP, 1 for EGP, 2 for incomplete
 * @param asPath the nearest AS first
 * @param length that of the AS path, in which a set counts as one
 * @param localPreference absent in external BGP
 * @param originator the identifier that a route reflector has added (RFC 4456)
 */
public record Path(
    Attributes attributes,
    int origin,
    List<Long> asPath,
    int length,
    OptionalLong localPreference,
    OptionalInt originator) {
  private static final int USUAL_PREFERENCE = 100;

  /**
   * The better path first (RFC 4271 section 9.1.2.2); equal ones share the traffic. Metrics are
   * compared whichever AS they are from. Stale routes come after all others (RFC 9494 section 4.4).
   */
  public static final Comparator<Path> PREFERRED =
      Comparator.<Path, Boolean>comparing(path -> path.has(Community.LLGR_STALE))
          .thenComparingLong(path -> -path.preference())
          .thenComparingInt(Path::length)
          .thenComparingInt(Path::origin)
          .thenComparingLong(path -> path.attributes.metric());

  public Path {
    asPath = List.copyOf(asPath);
  }

  public boolean has(Community community) {
    return attributes.communities().contains(community);
  }

  /** The same path with a further community. */
  public Path with(Community community) {
    return new Path(
        attributes.withCommunities(List.of(community)),
        origin,
        asPath,
        length,
        localPreference,
        originator);
  }

  /** Whether its sender has marked it as stale, or is in maintenance. */
  public boolean isLastResort() {
    return has(Community.LLGR_STALE) || has(Community.GRACEFUL_SHUTDOWN);
  }

  /** The local preference in effect; the lowest during maintenance (RFC 8326 section 4). */
  public long preference() {
    return has(Community.GRACEFUL_SHUTDOWN) ? 0 : localPreference.orElse(USUAL_PREFERENCE);
  }

  /** The path of an own route to an internal peer. */
  public static Path internal(Attributes attributes, long preference) {
    return new Path(attributes, 0, List.of(), 0, OptionalLong.of(preference), OptionalInt.empty());
  }

  /** The path of an own route to an external peer. */
  public static Path external(Attributes attributes, long as) {
    return new Path(attributes, 0, List.of(as), 1, OptionalLong.empty(), OptionalInt.empty());
  }
}
