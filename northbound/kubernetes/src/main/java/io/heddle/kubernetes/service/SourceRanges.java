package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.Acls;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.cluster.Ports;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.Service;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The clients that may use the addresses of a load balancer, in one IP version. Nodes check
 * external clients. Pods must not pass a node, which would replace their address.
 *
 * @param admitted empty for all
 */
record SourceRanges(Optional<List<Prefix>> admitted, boolean ipv6) {
  static SourceRanges of(Service service, boolean ipv6, Collection<String> faults) {
    var sources = new ArrayList<Prefix>();
    for (var text : service.sourceRanges()) {
      Cidrs.parse(text)
          .ifPresentOrElse(
              sources::add,
              () ->
                  faults.add(
                      "the source range "
                          + Quoted.of(text)
                          + " is not a network, so it admits no client"));
    }
    sources.removeIf(network -> network.isIpv6() != ipv6);
    boolean all =
        service.sourceRanges().isEmpty() || sources.stream().anyMatch(one -> one.length() == 0);
    return new SourceRanges(all ? Optional.empty() : Optional.of(sources), ipv6);
  }

  /** Returns whether any pod is admitted, and adds a rule that drops the other pods. */
  boolean admitPods(Collection<Address> addresses, Service.Port port, Site site, Part part) {
    if (admitted.isEmpty() || addresses.isEmpty()) {
      return true;
    }
    var ranges = admitted.get();
    // A tenant's pods would come from there if they passed a node.
    if (site.isTenant() && site.settings().tenantLinks().stream().anyMatch(this::overlaps)) {
      return true;
    }
    var networks = site.networks().filter(network -> network.isIpv6() == ipv6).toList();
    if (networks.stream().noneMatch(this::overlaps)) {
      return false;
    }
    if (!networks.stream().allMatch(one -> ranges.stream().anyMatch(all -> all.contains(one)))) {
      var match =
          "inport == @%s && %s && %s.dst == %d && %s != {%s}"
              .formatted(
                  Names.PODS,
                  Acls.any("dst", List.copyOf(addresses)),
                  port.protocol().word(),
                  port.number(),
                  Acls.field("src", ranges.getFirst().network()),
                  ranges.stream().map(Prefix::toString).collect(Collectors.joining(", ")));
      part.add(
          Names.uuid("%s sources of %s %s".formatted(part.owner(), port.name(), ipv6)),
          Acls.beforeServices("loadBalancerSourceRanges", match)
              .addPortGroups(Ports.ALL_PODS)
              .setPriority(Acls.PROTECTS)
              .setAction("drop"));
    }
    return true;
  }

  private boolean overlaps(Prefix network) {
    return admitted.orElseThrow().stream().anyMatch(network::overlaps);
  }
}
