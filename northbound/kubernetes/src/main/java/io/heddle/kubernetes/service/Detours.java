package io.heddle.kubernetes.service;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.object.EndpointSlice;
import io.heddle.kubernetes.object.EndpointSlice.Endpoint;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.kubernetes.object.Service;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps services from endpoints that a node would translate again: node ports, host ports and the
 * addresses of services. Open vSwitch translates a connection only once. The node would then lead
 * it to a pod with another source address, and no policy would see both of its ends.
 */
public final class Detours {
  /**
   * @param address empty for the addresses of nodes
   */
  private record Destination(Optional<Address> address, Protocol protocol, int port) {}

  /**
   * @param node the only one that translates the destination, if the address is its own
   */
  private record Translated(ObjectId owner, Destination destination, Optional<String> node) {}

  private final NodeRows nodes;
  private final SetMultimap<ObjectId, Translated> ofOwner = HashMultimap.create();
  private final SetMultimap<Destination, Translated> atDestination = HashMultimap.create();

  /** The destinations that the endpoints of each service might be, and the reverse. */
  private final SetMultimap<ObjectId, Destination> sought = HashMultimap.create();

  private final SetMultimap<Destination, ObjectId> seekers = HashMultimap.create();
  private final Set<ObjectId> outdated = new HashSet<>();

  public Detours(NodeRows nodes) {
    this.nodes = nodes;
  }

  public void setPod(ObjectId id, Optional<HostPorts> ports) {
    var all = new HashSet<Translated>();
    for (var one : ports.map(HostPorts::entrances).orElse(List.of())) {
      var destination = new Destination(one.address(), one.protocol(), one.port());
      all.add(new Translated(id, destination, ports.map(HostPorts::node)));
    }
    replace(id, all);
  }

  /**
   * A service does not count if all its endpoints are programs of nodes. It leads to no pod, and
   * often has the address and port of such a program.
   */
  public void setService(ObjectId id, Optional<Service> service, Collection<EndpointSlice> slices) {
    var endpoints = slices.stream().flatMap(slice -> slice.endpoints().stream()).toList();
    var all = new HashSet<Translated>();
    if (endpoints.isEmpty()
        || !endpoints.stream().allMatch(one -> isListed(one.node(), one.address()))) {
      service.stream()
          .flatMap(one -> destinations(one).stream())
          .forEach(destination -> all.add(new Translated(id, destination, Optional.empty())));
    }
    replace(id, all);
    sought.removeAll(id).forEach(destination -> seekers.remove(destination, id));
    for (var slice : service.isPresent() ? slices : List.<EndpointSlice>of()) {
      for (var endpoint : slice.endpoints()) {
        slice.ports().forEach(port -> sought.putAll(id, meanings(endpoint, port)));
      }
    }
    sought.get(id).forEach(destination -> seekers.put(destination, id));
  }

  /** Returns the services that depend on the addresses of nodes. */
  public Set<ObjectId> dependingOnNodes() {
    return sought.keySet();
  }

  /** Returns the services for which {@link #without} may have another result, and forgets them. */
  public Set<ObjectId> takeOutdated() {
    var taken = Set.copyOf(outdated);
    outdated.clear();
    return taken;
  }

  /** Returns the slices without the endpoints that are detours, and adds a fault for the first. */
  public List<EndpointSlice> without(Collection<EndpointSlice> slices, List<String> faults) {
    var usable = new ArrayList<EndpointSlice>();
    for (var slice : slices) {
      var kept = new ArrayList<Endpoint>();
      for (var endpoint : slice.endpoints()) {
        var port = slice.ports().stream().filter(one -> isTranslated(endpoint, one)).findFirst();
        if (port.isEmpty()) {
          kept.add(endpoint);
        } else if (faults.isEmpty()) {
          faults.add(
              "the endpoint %s gets no connections: it is a node port, a host port or the address of a service, where policies would not see the client; list the addresses of the pods instead"
                  .formatted(Backends.text(endpoint.address(), port.get().number())));
        }
      }
      usable.add(kept.size() == slice.endpoints().size() ? slice : slice.with(slice.ports(), kept));
    }
    return usable;
  }

  private void replace(ObjectId owner, Set<Translated> now) {
    for (var one : Sets.symmetricDifference(ofOwner.replaceValues(owner, now), now)) {
      if (!atDestination.remove(one.destination, one)) {
        atDestination.put(one.destination, one);
      }
      outdated.addAll(seekers.get(one.destination));
    }
  }

  private static List<Destination> destinations(Service service) {
    var all = new ArrayList<Destination>();
    for (var port : service.ports()) {
      Stream.of(
              service.clusterAddresses(), service.externalAddresses(), service.balancerAddresses())
          .flatMap(List::stream)
          .forEach(ip -> all.add(new Destination(Optional.of(ip), port.protocol(), port.number())));
      if (port.nodePort() != 0) {
        all.add(new Destination(Optional.empty(), port.protocol(), port.nodePort()));
      }
    }
    return all;
  }

  /** Returns what an endpoint might be; nothing for a pod. */
  private List<Destination> meanings(Endpoint endpoint, EndpointSlice.Port port) {
    var ip = endpoint.address();
    return nodes.isOfPod(endpoint.node(), ip) && !isListed(endpoint.node(), ip)
        ? List.of()
        : List.of(
            new Destination(Optional.of(ip), port.protocol(), port.number()),
            new Destination(Optional.empty(), port.protocol(), port.number()));
  }

  private boolean isTranslated(Endpoint endpoint, EndpointSlice.Port port) {
    var ip = endpoint.address();
    return meanings(endpoint, port).stream()
        .flatMap(destination -> atDestination.get(destination).stream())
        .anyMatch(
            one ->
                one.node.isPresent()
                    ? has(one.node.get(), ip)
                    : one.destination.address.isPresent()
                        || nodes.names().stream().anyMatch(node -> has(node, ip)));
  }

  private boolean has(String node, Address ip) {
    return isListed(node, ip) || nodes.further().of(node).contains(ip);
  }

  private boolean isListed(String node, Address ip) {
    return nodes.get(node).stream().flatMap(NodeRows::ownAddresses).anyMatch(ip::equals);
  }
}
