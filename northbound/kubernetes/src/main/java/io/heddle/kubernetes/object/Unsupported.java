package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An object that asks for something without effect in Heddle.
 *
 * @param rest its parts that rows depend on
 */
public record Unsupported(String uid, List<String> faults, Optional<ClusterObject> rest)
    implements ClusterObject {
  private static final String PREFIX = "k8s.ovn.org/";

  /** The most annotations or labels of one object that are named. */
  private static final int NAMED = 10;

  /**
   * The annotations that Heddle reads, and the annotations and labels in which ovn-kubernetes
   * records its own state.
   */
  private static final Set<String> HARMLESS =
      Set.copyOf(
          Splitter.on(' ')
              .splitToList(
                  """
                  open-default-ports primary-udn-ipamclaim pod-networks dpu.connection-details \
                  dpu.connection-status network-id network-name network-ids tunnel-keys unidled-at \
                  egressip-mark network-connect-subnet connect-router-tunnel-key endpointslice-network \
                  source-endpointslice source-endpointslice-version external-gw-pod-ips \
                  bridge-egress-ips secondary-host-egress-ips gateway-mtu-support host-addresses \
                  host-cidrs l3-gateway-config layer2-topology-version node-chassis-id node-encap-ips \
                  node-gateway-router-lrp-ifaddr node-gateway-router-lrp-ifaddrs node-id \
                  node-masquerade-subnet node-mgmt-port node-mgmt-port-mac-address \
                  node-mgmt-port-mac-addresses node-primary-ifaddr node-subnets \
                  node-transit-switch-port-ifaddr primary-dpu-host-addr remote-zone-migrated \
                  udn-layer2-node-gateway-router-lrp-tunnel-ids vteps zone-name \
                  user-defined-network service-name ovnkube-db"""));

  /** Returns the rest alone if the whole object has its effect. */
  static Optional<ClusterObject> read(
      ObjectKind kind, Fields object, Optional<ClusterObject> rest) {
    var faults = new ArrayList<String>();
    if (kind.isOnlyReported()) {
      faults.add("Heddle does not support this kind, so it has no effect; " + remedy(kind));
    } else if (kind == ObjectKind.ATTACHMENT_DEFINITION
        && object.at("spec", "config").text().contains("\"ovn-k8s-cni-overlay\"")) {
      faults.add(
          "Heddle does not serve ovn-kubernetes' plugin; replace it with a UserDefinedNetwork");
    }
    for (var field : List.of("annotations", "labels")) {
      boolean isolates = kind == ObjectKind.NAMESPACE && field.equals("labels");
      var keys =
          object.at("metadata", field).map().keySet().stream()
              .filter(
                  key ->
                      key.startsWith(PREFIX) && !HARMLESS.contains(key.substring(PREFIX.length())))
              .filter(key -> !(isolates && key.equals(Namespace.ISOLATED)))
              .sorted()
              .limit(NAMED)
              .toList();
      if (!keys.isEmpty()) {
        faults.add("the %s %s have no effect in Heddle; remove them".formatted(field, keys));
      }
    }
    return faults.isEmpty()
        ? rest
        : Optional.of(
            new Unsupported(object.at("metadata", "uid").text(), List.copyOf(faults), rest));
  }

  private static String remedy(ObjectKind kind) {
    return switch (kind) {
      case EGRESS_IP, EGRESS_SERVICE -> "replace it with an EgressAddress";
      case ROUTE_ADVERTISEMENTS ->
          "set the options dynamic-routing of the router k8s.router instead";
      default -> "delete it";
    };
  }
}
