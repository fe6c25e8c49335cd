package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.EndpointSlice.Endpoint;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the forms of a service that work in the pod network, but not in a tenant network.
 *
 * @param subnets those of the tenant network
 * @param exposed whether the service has node ports or external addresses
 */
record TenantServiceFaults(Service service, List<Prefix> subnets, Topics topics, boolean exposed) {
  /**
   * @param address returns the address at which the tenant would reach a back end, if any
   */
  List<String> of(Collection<EndpointSlice> slices, Function<Endpoint, Optional<Address>> address) {
    var faults = new ArrayList<String>();
    if (exposed && service.externalLocal()) {
      faults.add(
          "clients of a tenant network lose their address in spite of externalTrafficPolicy Local; set Cluster, and use loadBalancerSourceRanges");
    }
    for (var ip : service.clusterAddresses()) {
      if (!hasVersion(ip)) {
        faults.add(
            ip
                + " does not work, because the tenant network lacks that IP version; change ipFamilies");
      }
    }
    var links = topics.settings().tenantLinks();
    if (!service.balancerAddresses().isEmpty() && admits(subnets) && !admits(links)) {
      faults.add(
          "loadBalancerSourceRanges cannot admit a tenant's subnet, because its pods come from %s; let them use the cluster IP"
              .formatted(links));
    }
    var endpoints = slices.stream().flatMap(slice -> slice.endpoints().stream()).toList();
    if (endpoints.stream()
        .anyMatch(one -> !one.forZones().isEmpty() || !one.forNodes().isEmpty())) {
      faults.add(
          "topology hints and trafficDistribution have no effect in a tenant network; remove them");
    }
    endpoints.stream()
        .filter(one -> hasVersion(one.address()))
        .flatMap(one -> fault(one, address.apply(one)).stream())
        .min(Comparator.naturalOrder())
        .ifPresent(faults::add);
    return faults;
  }

  private Optional<String> fault(Endpoint endpoint, Optional<Address> address) {
    if (address.filter(ip -> contains(subnets, ip)).isPresent()) {
      return Optional.empty();
    } else if (address.filter(ip -> !isInPodNetwork(ip)).isEmpty()) {
      return Optional.of(
          "the tenant network does not reach the endpoint %s in the pod network; name a pod of this namespace in its targetRef, or an address of the tenant network"
              .formatted(endpoint.address()));
    }
    return Optional.of(
            "node ports and external addresses do not reach the endpoint %s outside the tenant network; move the service to a namespace of the pod network"
                .formatted(endpoint.address()))
        .filter(any -> exposed);
  }

  private boolean isInPodNetwork(Address ip) {
    return topics.nodes().names().stream().anyMatch(node -> topics.nodes().isOfPod(node, ip));
  }

  private boolean hasVersion(Address ip) {
    return subnets.stream().anyMatch(subnet -> subnet.isIpv6() == ip.isIpv6());
  }

  private boolean admits(List<Prefix> networks) {
    return service.sourceRanges().stream()
        .flatMap(text -> Cidrs.parse(text).stream())
        .anyMatch(range -> networks.stream().anyMatch(range::overlaps));
  }

  private static boolean contains(List<Prefix> networks, Address ip) {
    return networks.stream().anyMatch(network -> network.contains(ip));
  }
}
