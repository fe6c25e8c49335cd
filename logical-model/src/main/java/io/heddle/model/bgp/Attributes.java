package io.heddle.model.bgp;

import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The path attributes that describe a route itself. The speaker adds those that depend on the peer.
 *
 * @param metric MULTI_EXIT_DISC; the route with the least is preferred
 * @param extendedCommunities of 64 bits each (RFC 4360)
 */
public record Attributes(
    Address nextHop,
    long metric,
    List<Community> communities,
    List<Long> extendedCommunities,
    Optional<PmsiTunnel> tunnel) {

  /**
   * How flooded frames reach the route's origin (RFC 6514 section 5).
   *
   * @param type 6 for ingress replication
   * @param label 24 bits
   */
  public record PmsiTunnel(int type, int label, Address endpoint) {}

  public Attributes {
    communities = List.copyOf(communities);
    extendedCommunities = List.copyOf(extendedCommunities);
  }

  public static Attributes via(Address nextHop) {
    return new Attributes(nextHop, 0, List.of(), List.of(), Optional.empty());
  }

  public Attributes withMetric(long other) {
    return new Attributes(nextHop, other, communities, extendedCommunities, tunnel);
  }

  /** Adds communities. */
  public Attributes withCommunities(List<Community> further) {
    var all = Stream.concat(communities.stream(), further.stream()).distinct().toList();
    return new Attributes(nextHop, metric, all, extendedCommunities, tunnel);
  }

  public Attributes withExtendedCommunities(List<Long> others) {
    return new Attributes(nextHop, metric, communities, others, tunnel);
  }

  public Attributes withTunnel(PmsiTunnel other) {
    return new Attributes(nextHop, metric, communities, extendedCommunities, Optional.of(other));
  }
}
