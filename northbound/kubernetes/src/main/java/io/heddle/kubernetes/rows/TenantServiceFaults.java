package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.NodeRows;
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
 */
record TenantServiceFaults(Service service, List<Prefix> subnets, NodeRows nodes) {
  /**
   * @param address returns the address at which the tenant would reach a back end, if any
   * @param hidden whether external clients lose their address in spite of the policy Local
   */
  List<String> of(
      Collection<EndpointSlice> slices,
      Function<Endpoint, Optional<Address>> address,
      boolean hidden) {
    var faults = new ArrayList<String>();
    if (hidden) {
      faults.add(
          "clients of a VM in a tenant network lose their address in spite of externalTrafficPolicy Local; set Cluster, and use loadBalancerSourceRanges");
    }
    for (var ip : service.clusterAddresses()) {
      if (!hasVersion(ip)) {
        faults.add(
            ip
                + " does not work, because the tenant network lacks that IP version; change ipFamilies");
      }
    }
    slices.stream()
        .flatMap(slice -> slice.endpoints().stream())
        .filter(one -> hasVersion(one.address()))
        .filter(one -> address.apply(one).filter(ip -> !isInPodNetwork(ip)).isEmpty())
        .map(
            one ->
                "the tenant network does not reach the endpoint %s in the pod network; name a pod of this namespace in its targetRef, or an address of the tenant network"
                    .formatted(one.address()))
        .min(Comparator.naturalOrder())
        .ifPresent(faults::add);
    return faults;
  }

  private boolean isInPodNetwork(Address ip) {
    return subnets.stream().noneMatch(subnet -> subnet.contains(ip))
        && nodes.podNetworks().anyMatch(network -> network.contains(ip));
  }

  private boolean hasVersion(Address ip) {
    return subnets.stream().anyMatch(subnet -> subnet.isIpv6() == ip.isIpv6());
  }
}
