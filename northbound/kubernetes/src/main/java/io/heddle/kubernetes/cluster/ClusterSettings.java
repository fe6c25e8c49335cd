package io.heddle.kubernetes.cluster;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.SortedSet;

/**
 * What Kubernetes' objects do not contain.
 *
 * @param controllerPorts the TCP ports of the nodes that pods must not reach
 * @param serviceNetworks networks of cluster IPs, besides those of ServiceCIDR objects
 * @param podNetworks from which nodes without a podCIDR get one; may be empty
 * @param dnsServers those of pods, besides the service kube-dns
 * @param tenantLinks the networks in which each primary tenant network gets one address
 * @param secondary whether Heddle serves only further interfaces
 * @param dnsDomain the cluster's, for the search list of guests
 */
public record ClusterSettings(
    SortedSet<Integer> controllerPorts,
    List<Prefix> serviceNetworks,
    List<Prefix> podNetworks,
    List<Address> dnsServers,
    List<Prefix> tenantLinks,
    boolean secondary,
    String dnsDomain) {}
