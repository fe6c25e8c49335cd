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
 * @param node for a machine in the pod network, the one with the switch of its port
 * @param addresses those in its status
 * @param probedPorts the TCP ports of its probes and hooks
 * @param annotations only those that Heddle reads
 */
public record Pod(
    String uid,
    String sandboxUid,
    String node,
    Map<String, String> labels,
    List<Address> addresses,
    List<Port> ports,
    List<Integer> probedPorts,
    Map<String, String> annotations,
    Optional<Launcher> launcher,
    Optional<Machine> machine)
    implements ClusterObject {
  /** The annotation with the name of an existing switch for the pod. */
  public static final String SWITCH = "k8s.heddle.io/switch";

  /** The annotation with the fixed addresses of the pod, or of all pods of its StatefulSet. */
  public static final String ADDRESSES = "k8s.heddle.io/addresses";

  /** The annotation with the further interfaces that Multus adds. */
  public static final String NETWORKS = "k8s.v1.cni.cncf.io/networks";

  /** The annotation with the ports at which the pod network reaches a tenant's pod. */
  public static final String OPEN_PORTS = "k8s.ovn.org/open-default-ports";

  /** The annotation in which Heddle records the addresses in tenant networks, by interface. */
  public static final String INTERFACES = "k8s.heddle.io/interfaces";

  /** Marks a running pod whose annotations Heddle has reset. No user can write this key. */
  public static final String EDITED = "#edited";

  public static final String INGRESS_BANDWIDTH = "kubernetes.io/ingress-bandwidth";
  public static final String EGRESS_BANDWIDTH = "kubernetes.io/egress-bandwidth";

  /** The interface in a primary tenant network. ovn-kubernetes has the same name. */
  public static final String TENANT_INTERFACE = "ovn-udn1";

  private static final String FIRST_NETWORK = "v1.multus-cni.io/default-network";
  private static final String FIRST_CLAIM = "k8s.ovn.org/primary-udn-ipamclaim";
  private static final List<String> ANNOTATIONS =
      List.of(
          SWITCH,
          NETWORKS,
          ADDRESSES,
          INGRESS_BANDWIDTH,
          EGRESS_BANDWIDTH,
          OPEN_PORTS,
          INTERFACES,
          FIRST_NETWORK,
          FIRST_CLAIM);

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
    for (var key : ANNOTATIONS) {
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
            Cidrs.addresses(object.at("status", "podIPs").texts("ip")),
            ports(spec),
            ProbedPorts.read(spec),
            Map.copyOf(annotations),
            Launcher.read(object),
            Optional.empty()));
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

  public List<NetworkSelection> furtherInterfaces(String namespace) {
    return annotation(NETWORKS)
        .map(text -> NetworkSelection.parse(text, namespace))
        .orElse(List.of());
  }

  /** Returns the definition that the pod asks Multus to use instead of the pod network. */
  public Optional<ObjectId> firstNetwork(String namespace) {
    return annotation(FIRST_NETWORK)
        .flatMap(text -> NetworkSelection.parse(text, namespace).stream().findFirst())
        .map(NetworkSelection::definition);
  }

  /** Returns the wish for the interface with the default route. */
  public AddressWish wish(String namespace) {
    if (annotations.isEmpty()) {
      return AddressWish.NONE;
    }
    var element =
        annotation(FIRST_NETWORK)
            .flatMap(text -> Fields.parse(text).list().stream().findFirst())
            .orElse(Fields.of(Map.of()));
    return AddressWish.read(element, namespace, annotation(FIRST_CLAIM).orElse(""));
  }

  /** Returns the addresses of an interface in {@link #INTERFACES}. */
  public List<Address> recorded(String interfaceName) {
    return annotation(INTERFACES)
        .map(text -> AddressWish.ips(Fields.parse(text).at(interfaceName, "ips")))
        .orElse(List.of());
  }

  /** Whether an interface that the pod once had still exists. Only a VM can unplug one. */
  public boolean keepsInterface(String name) {
    return machine.isEmpty()
        || name.equals(TENANT_INTERFACE)
        || furtherInterfaces("").stream().anyMatch(one -> one.interfaceName().equals(name));
  }

  public Pod withAnnotations(Map<String, String> all) {
    return new Pod(
        uid, sandboxUid, node, labels, addresses, ports, probedPorts, all, launcher, machine);
  }

  public Pod withoutLauncher() {
    return new Pod(
        uid,
        sandboxUid,
        node,
        labels,
        addresses,
        ports,
        probedPorts,
        annotations,
        Optional.empty(),
        machine);
  }

  /**
   * @param newest the VM's newest pod, which has the interfaces that were plugged in meanwhile
   */
  public Pod asMachine(Machine place, String home, Pod newest) {
    var all = new HashMap<>(annotations);
    newest.annotation(NETWORKS).ifPresent(text -> all.put(NETWORKS, text));
    return new Pod(
        uid,
        "",
        home,
        labels,
        addresses,
        ports,
        probedPorts,
        all,
        Optional.empty(),
        Optional.of(place));
  }
}
