package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A service's request to the pools. MetalLB's annotations count like Heddle's own.
 *
 * @param wanted false if the service has stopped being a load balancer of Heddle
 * @param explicit whether it has Heddle's class or annotations, so that no other program serves it
 * @param pool empty for any
 * @param addresses as written; empty for any
 * @param sharing equal for services that may have the same address; empty if it shares none
 * @param allVersions whether it needs an address for each of its IP versions
 * @param status the author of the addresses in its status
 */
public record AddressRequest(
    boolean wanted,
    boolean explicit,
    Map<String, String> labels,
    String pool,
    List<String> addresses,
    Optional<Sharing> sharing,
    boolean allVersions,
    Status status) {
  /** The type of the condition that marks a status as Heddle's. */
  public static final String CONDITION = "k8s.heddle.io/Allocated";

  private static final String OWN = "k8s.heddle.io/";
  private static final String CLASS = OWN + "pool";
  private static final String POOL = "address-pool";
  private static final String ADDRESSES = "loadBalancerIPs";

  public enum Status {
    EMPTY,
    OWN,
    FOREIGN
  }

  /**
   * @param localPods the selector, with the policy Local: all services need the same nodes then
   */
  public record Sharing(String key, Map<String, String> localPods) {}

  static Optional<AddressRequest> read(Fields object) {
    var spec = object.at("spec");
    var type = spec.at("loadBalancerClass");
    boolean wanted =
        spec.at("type").text().equals("LoadBalancer") && type.text(CLASS).equals(CLASS);
    var status = status(object.at("status"));
    if (!wanted && status != Status.OWN) {
      return Optional.empty();
    }
    var annotations = object.at("metadata", "annotations");
    var addresses = annotation(annotations, ADDRESSES).orElse(spec.at("loadBalancerIP").text());
    boolean local = spec.at("externalTrafficPolicy").text().equals("Local");
    var localPods = local ? spec.at("selector").map() : Map.<String, String>of();
    return Optional.of(
        new AddressRequest(
            wanted,
            type.isPresent()
                || annotations.at(OWN + POOL).isPresent()
                || annotations.at(OWN + ADDRESSES).isPresent(),
            object.at("metadata", "labels").map(),
            annotation(annotations, POOL).orElse(""),
            Splitter.on(',').trimResults().omitEmptyStrings().splitToList(addresses),
            annotation(annotations, "allow-shared-ip")
                .filter(key -> !local || !localPods.isEmpty())
                .map(key -> object.at("metadata", "namespace").text() + "/" + key)
                .map(key -> new Sharing(key, localPods)),
            !spec.at("ipFamilyPolicy").text().equals("PreferDualStack"),
            status));
  }

  private static Status status(Fields status) {
    if (status.at("conditions").texts("type").contains(CONDITION)) {
      return Status.OWN;
    }
    return status.at("loadBalancer", "ingress").list().isEmpty() ? Status.EMPTY : Status.FOREIGN;
  }

  private static Optional<String> annotation(Fields annotations, String name) {
    return Stream.of(OWN, "metallb.io/", "metallb.universe.tf/")
        .map(prefix -> annotations.at(prefix + name).text().strip())
        .filter(text -> !text.isEmpty())
        .findFirst();
  }
}
