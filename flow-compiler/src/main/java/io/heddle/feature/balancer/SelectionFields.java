package io.heddle.feature.balancer;

import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.GroupActions.Multipath.Hash;
import java.util.Optional;
import java.util.Set;

/**
 * The headers that determine a client's back end: connections that agree in them go to the same
 * one. All connections to a service have the same destination, so only the fields of the source
 * make a difference. Open vSwitch offers few hashes. The chosen hash depends on no other fields,
 * but may ignore some of these. The names of IPv4 fields also apply to IPv6, because some clients
 * of OVN's database know no others.
 *
 * @param names empty to choose by all addresses and ports
 */
public record SelectionFields(Set<String> names) {
  /** No hash, so that the switch chooses by all addresses and ports. */
  public static final Optional<Hash> NONE = Optional.empty();

  private static final Set<String> IPV6 = Set.of("ipv6_src", "ipv6_dst");

  public SelectionFields {
    names = Set.copyOf(names);
  }

  /** Why these fields have no effect on services of an IP version. */
  Optional<String> fault(Family family) {
    boolean alone = has("tp_src") && !has("eth_src") && !hasSource(family);
    return alone && concerns(family)
        ? Optional.of(
            "selection_fields have no effect on %s: Open vSwitch cannot choose by tp_src without %s; add it"
                .formatted(family == Family.IPV4 ? "IPv4" : "IPv6", source(family)))
        : Optional.empty();
  }

  private boolean has(String name) {
    return names.contains(name);
  }

  private boolean hasSource(Family family) {
    return has("ip_src") || has(source(family));
  }

  private static String source(Family family) {
    return family == Family.IPV4 ? "ip_src" : "ipv6_src";
  }

  /** Whether these are more than the addresses of IPv6 for IPv4. */
  private boolean concerns(Family family) {
    return family == Family.IPV4 ? !IPV6.containsAll(names) : !names.isEmpty();
  }

  /** Whether the service's own address and port decide, so that no hash of a packet is needed. */
  boolean isFixed(Frontend service) {
    return has("tp_dst") && hash(service).equals(Optional.of(Hash.NW_DST));
  }

  /** The hash that chooses a back end of a service, if not the usual one. */
  public Optional<Hash> hash(Frontend service) {
    var family = Family.of(service.endpoint().ip());
    if (!concerns(family)) {
      return NONE;
    }
    boolean ports = has("tp_src") && service.protocol() != 0;
    if (hasSource(family)) {
      return Optional.of(ports ? Hash.SYMMETRIC_L3L4_UDP : Hash.NW_SRC);
    }
    if (has("eth_src")) {
      return Optional.of(Hash.ETH_SRC);
    }
    return has("tp_src") ? NONE : Optional.of(Hash.NW_DST);
  }
}
