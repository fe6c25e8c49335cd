package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A node.
 *
 * @param networks the networks of its pods, at most one of each IP version
 * @param addresses its own internal and external addresses
 * @param ready whether its condition Ready is true
 * @param leaving whether the cluster autoscaler is about to delete it
 * @param unavailable whether its condition {@link #UNAVAILABLE} is true
 * @param oldRuntime whether its container runtime may be unable to read results of CNI 1.1.0
 * @param created its creationTimestamp
 */
public record Node(
    String uid,
    Map<String, String> labels,
    List<Prefix> networks,
    List<Address> addresses,
    boolean ready,
    boolean leaving,
    boolean unavailable,
    boolean cordoned,
    boolean oldRuntime,
    String created)
    implements ClusterObject {
  public static final String UNAVAILABLE = "NetworkUnavailable";

  private static final String FORMER = "former";

  /** kubelet reports "Unknown" until the runtime answers. */
  private static final Pattern OLD_RUNTIME =
      Pattern.compile("containerd://v?1\\.|cri-o://v?1\\.([12]\\d|30)\\.|docker://|.*Unknown");

  static Node read(Fields object) {
    var spec = object.at("spec");
    var networks =
        spec.at("podCIDRs").isPresent()
            ? spec.at("podCIDRs").texts()
            : List.of(spec.at("podCIDR").text());
    var addresses =
        object.at("status", "addresses").list().stream()
            .filter(address -> address.at("type").text().endsWith("IP"))
            .map(address -> address.at("address").text())
            .toList();
    return new Node(
        object.at("metadata", "uid").text(),
        object.at("metadata", "labels").map(),
        Cidrs.valid(networks),
        Cidrs.addresses(addresses),
        holds(object, "Ready"),
        spec.at("taints").texts("key").contains("ToBeDeletedByClusterAutoscaler"),
        holds(object, UNAVAILABLE),
        spec.at("unschedulable").isTrue(false),
        OLD_RUNTIME
            .matcher(object.at("status", "nodeInfo", "containerRuntimeVersion").text())
            .lookingAt(),
        object.at("metadata", "creationTimestamp").text());
  }

  /** Stands for a deleted node while VMs have addresses of its networks. */
  public static Node former(List<Prefix> networks) {
    return new Node(FORMER, Map.of(), networks, List.of(), false, false, false, false, false, "");
  }

  public boolean isControlPlane() {
    return labels.containsKey("node-role.kubernetes.io/control-plane");
  }

  public boolean isFormer() {
    return uid.equals(FORMER);
  }

  /** Leaves out what concerns only the pod network. */
  public Node withoutPods() {
    return new Node(
        uid, labels, List.of(), addresses, ready, leaving, false, cordoned, oldRuntime, created);
  }

  private static boolean holds(Fields object, String condition) {
    return object.condition(condition).at("status").text().equals("True");
  }

  /** Returns the zone of topology hints; empty if the node has none. */
  public String zone() {
    return labels.getOrDefault("topology.kubernetes.io/zone", "");
  }
}
