package io.heddle.analysis.explain;

import io.heddle.model.analysis.KubernetesMarks;
import java.util.Optional;

/**
 * Names the tenant networks of Kubernetes at the ends of a connection. Their subnets may overlap.
 */
final class TenantNetworks {
  private TenantNetworks() {}

  /** Returns the clause to append to a verdict; usually none. */
  static String of(PortEnd from, Optional<PortEnd> to) {
    var other = to.filter(end -> !network(end).equals(network(from)));
    return network(from).isEmpty() && other.isEmpty()
        ? ""
        : "; " + place(from) + other.map(end -> ", but " + place(end)).orElse("");
  }

  private static String place(PortEnd end) {
    return end.name()
        + (network(end).isEmpty()
            ? " is in no tenant network"
            : " is in the tenant network " + network(end));
  }

  private static String network(PortEnd end) {
    return end.port().getExternalIdsOrDefault(KubernetesMarks.NETWORK, "");
  }
}
