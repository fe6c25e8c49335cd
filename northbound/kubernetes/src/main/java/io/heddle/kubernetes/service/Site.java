package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.stream.Stream;

/**
 * The network in which pods use a service.
 *
 * @param current whether all members have the present format version. Older ones serve no address
 *     sets, and would leave the variables of templates behind
 * @param everywhere takes the place of {@link Scope#CLUSTER}
 * @param subnets those of a tenant network
 * @param taken the ports of the cluster IPs that the switches of nodes give to another load
 *     balancer
 * @param atNodes the back ends of a tenant, at the addresses by which their own nodes reach them
 */
public record Site(
    NodeRows nodes,
    ClusterSettings settings,
    boolean current,
    Scope everywhere,
    List<Prefix> subnets,
    List<Service.Port> taken,
    List<EndpointSlice> atNodes) {
  public static Site podNetwork(NodeRows nodes, ClusterSettings settings, boolean current) {
    return new Site(nodes, settings, current, Scope.CLUSTER, List.of(), List.of(), List.of());
  }

  /** Returns a tenant network of the same cluster. */
  public Site tenant(
      Scope scope, List<Prefix> networks, List<Service.Port> ports, List<EndpointSlice> slices) {
    return new Site(nodes, settings, current, scope, networks, ports, slices);
  }

  boolean isTenant() {
    return !everywhere.equals(Scope.CLUSTER);
  }

  /** Returns the networks that the addresses of its pods are in. */
  Stream<Prefix> networks() {
    return isTenant() ? subnets.stream() : nodes.podNetworks();
  }

  boolean hasRows(String node) {
    return !nodes.networks(node).isEmpty();
  }
}
