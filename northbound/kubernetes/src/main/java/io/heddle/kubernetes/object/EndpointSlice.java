package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Some back ends of a service.
 *
 * @param service the name of the service, in the slice's namespace
 * @param endpoints none if the service is headless
 * @param pods the names of all its pods, also of those that cannot serve connections
 * @param closing the terminating back ends that serve only their open connections
 */
public record EndpointSlice(
    String service,
    List<Port> ports,
    List<Endpoint> endpoints,
    List<String> pods,
    List<Endpoint> closing)
    implements ClusterObject {
  /** Returns the back ends of an IP version that may have connections. */
  public static List<Endpoint> inUse(Collection<EndpointSlice> slices, Address like) {
    return slices.stream()
        .flatMap(slice -> Stream.concat(slice.endpoints.stream(), slice.closing.stream()))
        .filter(one -> one.address.bits() == like.bits())
        .toList();
  }

  /**
   * Returns the nodes of the ready back ends among some, or else of serving ones, or else of all.
   */
  public static Stream<String> preferredNodes(
      Collection<EndpointSlice> slices, List<Endpoint> some) {
    var closing =
        slices.stream().flatMap(slice -> slice.closing.stream()).collect(Collectors.toSet());
    return Stream.<Predicate<Endpoint>>of(Endpoint::ready, one -> !closing.contains(one))
        .map(wanted -> some.stream().filter(wanted).toList())
        .filter(chosen -> !chosen.isEmpty())
        .findFirst()
        .orElse(some)
        .stream()
        .map(Endpoint::node)
        .distinct();
  }

  /** The port of the back ends for the service's port of this name. */
  public record Port(String name, Protocol protocol, int number) {}

  /**
   * A back end that can serve connections.
   *
   * @param ready false if it is terminating
   * @param node empty if it is unknown
   * @param pod its name; empty if the back end is none
   * @param forZones the zones that should use it
   * @param forNodes the nodes that should use it
   */
  public record Endpoint(
      Address address,
      boolean ready,
      String node,
      String pod,
      List<String> forZones,
      List<String> forNodes) {
    /** Returns the back end at another address. */
    public Endpoint at(Address other) {
      return new Endpoint(other, ready, node, pod, forZones, forNodes);
    }

    public Endpoint withoutHints() {
      return new Endpoint(address, ready, node, pod, List.of(), List.of());
    }
  }

  public EndpointSlice with(List<Port> otherPorts, List<Endpoint> otherEndpoints) {
    return new EndpointSlice(service, otherPorts, otherEndpoints, pods, List.of());
  }

  static Optional<EndpointSlice> read(Fields object) {
    var labels = object.at("metadata", "labels");
    var service = labels.at("kubernetes.io/service-name").text();
    if (service.isEmpty()) {
      return Optional.empty();
    }
    var written = object.at("endpoints").list();
    var pods =
        written.stream()
            .map(endpoint -> endpoint.at("targetRef", "name").text())
            .filter(name -> !name.isEmpty())
            .toList();
    if (labels.at("service.kubernetes.io/headless").isPresent()) {
      return Optional.of(new EndpointSlice(service, List.of(), List.of(), pods, List.of()));
    }
    var ports = new ArrayList<Port>();
    for (var port : object.at("ports").list()) {
      int number = port.at("port").number(0);
      Protocol.read(port.at("protocol"))
          .filter(protocol -> number > 0)
          .ifPresent(protocol -> ports.add(new Port(port.at("name").text(), protocol, number)));
    }
    var endpoints = new ArrayList<Endpoint>();
    var closing = new ArrayList<Endpoint>();
    for (var endpoint : written) {
      var conditions = endpoint.at("conditions");
      boolean ready = conditions.at("ready").isTrue(true);
      if (ready || conditions.at("terminating").isTrue(false)) {
        var list = ready || conditions.at("serving").isTrue(true) ? endpoints : closing;
        endpoint(endpoint, ready).forEach(list::add);
      }
    }
    return Optional.of(
        new EndpointSlice(
            service, List.copyOf(ports), List.copyOf(endpoints), pods, List.copyOf(closing)));
  }

  /** Only the first address of an endpoint has a meaning. */
  private static Stream<Endpoint> endpoint(Fields endpoint, boolean ready) {
    return Cidrs.addresses(endpoint.at("addresses").texts()).stream()
        .limit(1)
        .map(
            address ->
                new Endpoint(
                    address,
                    ready,
                    endpoint.at("nodeName").text(),
                    endpoint.at("targetRef", "name").text(),
                    endpoint.at("hints", "forZones").texts("name"),
                    endpoint.at("hints", "forNodes").texts("name")));
  }
}
