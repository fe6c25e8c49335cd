package io.heddle.northbound.resource.nat;

import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.topology.Network;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.ServiceResource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The back ends of a service, which share a router.
 *
 * @param router its name
 * @param others endpoints that other clients have added, and that belong to no port
 */
record Backends(String router, List<Backend> all, List<String> others) {

  record Backend(Port port, Optional<Integer> number) {}

  /** Returns those that a request names, or else the present ones. */
  static Backends of(Rows rows, ServiceResource wanted, ServiceResource present) {
    var asked = Fields.nonEmpty("backends", wanted.getBackendsList());
    if (!asked.isEmpty()) {
      return read(rows, asked);
    } else if (wanted.getBackendsCount() == 0 && present.getBackendsCount() > 0) {
      return kept(rows, present.getBackendsList(), present.getRouter());
    }
    var router =
        Fields.given(wanted.getRouter())
            .or(() -> Fields.given(present.getRouter()))
            .orElseThrow(() -> CommandFailure.invalid("a service needs backends, or a router"));
    return new Backends(router, List.of(), List.of());
  }

  private static Backends read(Rows rows, List<String> words) {
    var all = new ArrayList<Backend>();
    for (var word : words) {
      var parts = word.split(":", 2);
      all.add(
          new Backend(
              Port.read(rows, parts[0]),
              Stream.of(parts).skip(1).findFirst().map(Addresses::portNumber)));
    }
    var routers =
        all.stream()
            .map(backend -> backend.port.network())
            .distinct()
            .map(name -> Network.read(rows, name).neededRouter())
            .distinct()
            .toList();
    if (routers.size() > 1) {
      throw CommandFailure.refused(
          "the back ends are behind different routers: " + String.join(", ", routers));
    }
    return new Backends(routers.get(0), all, List.of());
  }

  /** Like {@link #read}, for the back ends that a service has. */
  private static Backends kept(Rows rows, List<String> words, String router) {
    var others = words.stream().filter(word -> !Addresses.in(List.of(word)).isEmpty()).toList();
    var ports = words.stream().filter(word -> !others.contains(word)).toList();
    if (ports.isEmpty()) {
      return new Backends(router, List.of(), others);
    }
    var read = read(rows, ports);
    return new Backends(read.router, read.all, others);
  }

  boolean isEmpty() {
    return all.isEmpty() && others.isEmpty();
  }

  boolean lacksIpv4() {
    return !all.isEmpty() && all.get(0).port.lacksIpv4();
  }

  /**
   * Returns entries for ip_port_mappings. Probes come from the router's address.
   *
   * @param mapped the back ends that have an entry
   */
  Map<String, String> probes(Rows rows, boolean ipv6, Set<Address> mapped) {
    var entries = new LinkedHashMap<String, String>();
    for (var backend : all) {
      var address = backend.port.address(ipv6);
      Gateway.ofVersion(Network.read(rows, backend.port.network()).gateways(), ipv6)
          .filter(any -> !mapped.contains(address))
          .ifPresent(
              own ->
                  entries.put(host(address), backend.port.ifaceId() + ":" + host(own.address())));
    }
    return entries;
  }

  private static String host(Address address) {
    return address.isIpv6() ? "[" + address + "]" : address.toString();
  }

  static String endpoint(Address address, int number) {
    return host(address) + ":" + number;
  }

  /** Lists the back ends for the {@link #endpoint} of a service, as its row has them. */
  String of(String vip) {
    int usual = Addresses.portNumber(vip.substring(vip.lastIndexOf(':') + 1));
    var own =
        all.stream()
            .map(one -> endpoint(one.port.address(vip.startsWith("[")), one.number.orElse(usual)));
    return Stream.concat(own, others.stream()).distinct().collect(Collectors.joining(","));
  }
}
