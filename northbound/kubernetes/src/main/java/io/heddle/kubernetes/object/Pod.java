package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A pod that needs a port: it has a node, has not ended, and is not in its node's network.
 *
 * @param sandboxUid the UID that the CNI plugin gets; a static pod has another one than its mirror
 * @param addresses those in its status
 * @param annotations only those that Heddle reads
 */
public record Pod(
    String uid,
    String sandboxUid,
    String node,
    Map<String, String> labels,
    List<Address> addresses,
    List<Port> ports,
    Map<String, String> annotations)
    implements ClusterObject {
  /** The annotation with the name of an existing switch for the pod. */
  public static final String SWITCH = "k8s.heddle.io/switch";

  /** The annotation with the fixed addresses of the pod, or of all pods of its StatefulSet. */
  public static final String ADDRESSES = "k8s.heddle.io/addresses";

  /** The annotation with the further interfaces that Multus adds. */
  public static final String NETWORKS = "k8s.v1.cni.cncf.io/networks";

  public static final String INGRESS_BANDWIDTH = "kubernetes.io/ingress-bandwidth";
  public static final String EGRESS_BANDWIDTH = "kubernetes.io/egress-bandwidth";

  /**
   * A port of a container.
   *
   * @param name may be empty
   * @param hostPort 0 if there is none
   * @param hostAddress the node's address for the host port; empty for all
   */
  public record Port(
      String name, Protocol protocol, int number, int hostPort, String hostAddress) {}

  static Optional<Pod> read(Fields object) {
    var spec = object.at("spec");
    var phase = object.at("status", "phase").text();
    if (spec.at("nodeName").text().isEmpty()
        || spec.at("hostNetwork").isTrue(false)
        || phase.equals("Succeeded")
        || phase.equals("Failed")) {
      return Optional.empty();
    }
    var uid = object.at("metadata", "uid").text();
    var all = object.at("metadata", "annotations");
    var annotations = new HashMap<String, String>();
    for (var key : List.of(SWITCH, NETWORKS, ADDRESSES, INGRESS_BANDWIDTH, EGRESS_BANDWIDTH)) {
      if (!all.at(key).text().isBlank()) {
        annotations.put(key, all.at(key).text().strip());
      }
    }
    return Optional.of(
        new Pod(
            uid,
            all.at("kubernetes.io/config.mirror").text(uid),
            spec.at("nodeName").text(),
            object.at("metadata", "labels").map(),
            Cidr.addresses(object.at("status", "podIPs").texts("ip")),
            ports(spec),
            Map.copyOf(annotations)));
  }

  private static List<Port> ports(Fields spec) {
    var sidecars =
        spec.at("initContainers").list().stream()
            .filter(container -> container.at("restartPolicy").text().equals("Always"));
    return Stream.concat(spec.at("containers").list().stream(), sidecars)
        .flatMap(container -> container.at("ports").list().stream())
        .flatMap(port -> Protocol.read(port.at("protocol")).map(p -> port(port, p)).stream())
        .toList();
  }

  private static Port port(Fields port, Protocol protocol) {
    return new Port(
        port.at("name").text(),
        protocol,
        port.at("containerPort").number(0),
        port.at("hostPort").number(0),
        port.at("hostIP").text());
  }

  public Optional<String> annotation(String key) {
    return Optional.ofNullable(annotations.get(key));
  }
}
