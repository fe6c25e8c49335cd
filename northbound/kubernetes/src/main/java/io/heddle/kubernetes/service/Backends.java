package io.heddle.kubernetes.service;

import io.heddle.kubernetes.cluster.Scope;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.EndpointSlice.Endpoint;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The back ends of one port of a service in one IP version, and kube-proxy's choice among them. */
final class Backends {
  /** An endpoint with the port that it serves. */
  record Backend(Endpoint endpoint, int port) {}

  private final List<Backend> all;
  private final List<Backend> ready;

  Backends(Collection<EndpointSlice> slices, Service.Port port, boolean ipv6) {
    var distinct = new TreeMap<String, Backend>();
    for (var slice : slices) {
      for (var target : slice.ports()) {
        if (target.name().equals(port.name()) && target.protocol() == port.protocol()) {
          slice.endpoints().stream()
              .filter(endpoint -> endpoint.address().isIpv6() == ipv6)
              .forEach(
                  endpoint ->
                      distinct.merge(
                          text(endpoint.address(), target.number()),
                          new Backend(endpoint, target.number()),
                          (one, other) -> one.endpoint.ready() ? one : other));
        }
      }
    }
    this.all = List.copyOf(distinct.values());
    this.ready = all.stream().filter(backend -> backend.endpoint.ready()).toList();
  }

  /** Returns an address and port as load balancers have them. */
  static String text(Address address, int port) {
    return (address.isIpv6() ? "[" + address + "]" : address.toString()) + ":" + port;
  }

  /**
   * Returns the back ends for the policy Cluster. The choice for a node takes precedence over that
   * for its zone or the cluster.
   *
   * @param zones the zones of all nodes
   */
  Map<Scope, List<Backend>> byScope(Set<String> zones) {
    var scopes = new LinkedHashMap<Scope, List<Backend>>();
    if (hinted(Endpoint::forZones)) {
      for (var zone : zones) {
        var chosen = ready.stream().filter(one -> one.endpoint.forZones().contains(zone)).toList();
        scopes.put(Scope.zone(zone), chosen.isEmpty() ? ready : chosen);
      }
    } else {
      scopes.put(Scope.CLUSTER, preferred(all));
    }
    if (hinted(Endpoint::forNodes)) {
      for (var backend : ready) {
        for (var node : Set.copyOf(backend.endpoint.forNodes())) {
          scopes.computeIfAbsent(Scope.node(node), scope -> new ArrayList<>()).add(backend);
        }
      }
    }
    return scopes;
  }

  /** Hints count only if all ready endpoints have them. */
  private boolean hinted(Function<Endpoint, List<String>> hints) {
    return !ready.isEmpty() && ready.stream().noneMatch(one -> hints.apply(one.endpoint).isEmpty());
  }

  /** Returns the back ends for the policy Local, of all these nodes together. */
  List<Backend> local(Predicate<String> nodes) {
    var byNode = new TreeMap<String, List<Backend>>();
    all.stream()
        .filter(backend -> nodes.test(backend.endpoint.node()))
        .forEach(
            one -> byNode.computeIfAbsent(one.endpoint.node(), n -> new ArrayList<>()).add(one));
    return byNode.values().stream().flatMap(ofNode -> preferred(ofNode).stream()).toList();
  }

  /** Terminating back ends get connections only if no other is ready. */
  private static List<Backend> preferred(List<Backend> some) {
    var ready = some.stream().filter(backend -> backend.endpoint.ready()).toList();
    return ready.isEmpty() ? some : ready;
  }
}
