package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.Optional;

/**
 * A service with cluster IPs that no other proxy serves.
 *
 * @param balancerAddresses the addresses at which packets arrive, from a pool or another load
 *     balancer
 * @param sourceRanges the clients of these addresses, as written; empty for all
 * @param internalLocal whether {@code internalTrafficPolicy} is Local
 * @param externalLocal whether {@code externalTrafficPolicy} is Local
 * @param affinitySeconds 0 without session affinity
 * @param healthCheckPort 0 if there is none
 * @param request empty if pools have nothing to do with the service
 */
public record Service(
    String uid,
    List<Address> clusterAddresses,
    List<Port> ports,
    List<Address> externalAddresses,
    List<Address> balancerAddresses,
    List<String> sourceRanges,
    boolean internalLocal,
    boolean externalLocal,
    int affinitySeconds,
    int healthCheckPort,
    Optional<AddressRequest> request)
    implements ClusterObject {
  private static final int DEFAULT_AFFINITY_SECONDS = 10_800;
  private static final String RANGES = "service.beta.kubernetes.io/load-balancer-source-ranges";

  /**
   * A port of a service.
   *
   * @param nodePort 0 if there is none
   */
  public record Port(String name, Protocol protocol, int number, int nodePort) {}

  static Optional<Service> read(Fields object) {
    var spec = object.at("spec");
    var addresses =
        Cidrs.addresses(
            spec.at("clusterIPs").isPresent()
                ? spec.at("clusterIPs").texts()
                : List.of(spec.at("clusterIP").text()));
    if (addresses.isEmpty()
        || object
            .at("metadata", "labels", "service.kubernetes.io/service-proxy-name")
            .isPresent()) {
      return Optional.empty();
    }
    var timeout = spec.at("sessionAffinityConfig", "clientIP", "timeoutSeconds");
    return Optional.of(
        new Service(
            object.at("metadata", "uid").text(),
            addresses,
            ports(spec),
            Cidrs.addresses(spec.at("externalIPs").texts()),
            balancerAddresses(object),
            sourceRanges(object),
            spec.at("internalTrafficPolicy").text().equals("Local"),
            spec.at("externalTrafficPolicy").text().equals("Local"),
            spec.at("sessionAffinity").text().equals("ClientIP")
                ? timeout.number(DEFAULT_AFFINITY_SECONDS)
                : 0,
            spec.at("healthCheckNodePort").number(0),
            AddressRequest.read(object)));
  }

  public Service withExternalAddresses(List<Address> addresses) {
    return with(addresses, externalLocal);
  }

  /** Returns the service with the externalTrafficPolicy Cluster. */
  public Service withoutLocalPolicy() {
    return with(externalAddresses, false);
  }

  /** Returns a service with only these ports of the cluster IPs. */
  public Service inside(List<Port> some) {
    return new Service(
        uid,
        clusterAddresses,
        some.stream().map(port -> new Port(port.name, port.protocol, port.number, 0)).toList(),
        List.of(),
        List.of(),
        List.of(),
        internalLocal,
        false,
        affinitySeconds,
        0,
        Optional.empty());
  }

  private Service with(List<Address> addresses, boolean local) {
    return new Service(
        uid,
        clusterAddresses,
        ports,
        addresses,
        balancerAddresses,
        sourceRanges,
        internalLocal,
        local,
        affinitySeconds,
        healthCheckPort,
        request);
  }

  private static List<Port> ports(Fields spec) {
    return spec.at("ports").list().stream()
        .flatMap(port -> Protocol.read(port.at("protocol")).map(p -> port(port, p)).stream())
        .toList();
  }

  private static Port port(Fields port, Protocol protocol) {
    return new Port(
        port.at("name").text(), protocol, port.at("port").number(0), port.at("nodePort").number(0));
  }

  /** A load balancer in the mode Proxy sends packets to node ports, not to its own address. */
  private static List<Address> balancerAddresses(Fields object) {
    return Cidrs.addresses(
        object.at("status", "loadBalancer", "ingress").list().stream()
            .filter(ingress -> !ingress.at("ipMode").text().equals("Proxy"))
            .map(ingress -> ingress.at("ip").text())
            .toList());
  }

  private static List<String> sourceRanges(Fields object) {
    var ranges = object.at("spec", "loadBalancerSourceRanges").texts();
    var annotation = object.at("metadata", "annotations", RANGES).text();
    return ranges.isEmpty()
        ? Splitter.on(',').trimResults().omitEmptyStrings().splitToList(annotation)
        : ranges;
  }
}
