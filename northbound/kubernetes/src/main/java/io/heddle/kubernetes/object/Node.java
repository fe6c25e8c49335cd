package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A node.
 *
 * @param networks the networks of its pods, at most one of each IP version
 * @param addresses its own internal and external addresses
 * @param internalAddresses the former of these
 * @param ready whether its condition Ready is true
 * @param leaving whether the cluster autoscaler is about to delete it
 * @param unavailable whether its condition {@link #UNAVAILABLE} is true
 * @param oldRuntime whether its container runtime may be unable to read results of CNI 1.1.0
 * @param created its creationTimestamp
 * @param kept what its running pods still need of earlier Nodes with its name
 */
public record Node(
    String uid,
    Map<String, String> labels,
    List<Prefix> networks,
    List<Address> addresses,
    List<Address> internalAddresses,
    boolean ready,
    boolean leaving,
    boolean unavailable,
    boolean cordoned,
    boolean oldRuntime,
    String created,
    Kept kept)
    implements ClusterObject {
  /**
   * @param further networks beside the node's own. Those in one list have the same gateway MAC
   * @param own whether the node's own networks are kept ones, because the Node has no podCIDR
   */
  public record Kept(List<List<Prefix>> further, boolean own) {
    public static final Kept NOTHING = new Kept(List.of(), false);
  }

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
    return new Node(
        object.at("metadata", "uid").text(),
        object.at("metadata", "labels").map(),
        Cidrs.valid(networks),
        addresses(object, "IP"),
        addresses(object, "InternalIP"),
        holds(object, "Ready"),
        spec.at("taints").texts("key").contains("ToBeDeletedByClusterAutoscaler"),
        holds(object, UNAVAILABLE),
        spec.at("unschedulable").isTrue(false),
        OLD_RUNTIME
            .matcher(object.at("status", "nodeInfo", "containerRuntimeVersion").text())
            .lookingAt(),
        object.at("metadata", "creationTimestamp").text(),
        Kept.NOTHING);
  }

  private static List<Address> addresses(Fields object, String typeSuffix) {
    return Cidrs.addresses(
        object.at("status", "addresses").list().stream()
            .filter(address -> address.at("type").text().endsWith(typeSuffix))
            .map(address -> address.at("address").text())
            .toList());
  }

  /** Stands for a deleted node while VMs have addresses of its networks. */
  public static Node former(List<Prefix> networks) {
    return deleted(FORMER).with(networks, Kept.NOTHING);
  }

  /** Stands for a deleted Node whose pods still run. */
  public static Node deleted() {
    return deleted("");
  }

  private static Node deleted(String uid) {
    return new Node(
        uid,
        Map.of(),
        List.of(),
        List.of(),
        List.of(),
        false,
        false,
        false,
        false,
        false,
        "",
        Kept.NOTHING);
  }

  public Node with(List<Prefix> own, Kept needed) {
    return new Node(
        uid,
        labels,
        own,
        addresses,
        internalAddresses,
        ready,
        leaving,
        unavailable,
        cordoned,
        oldRuntime,
        created,
        needed);
  }

  /** Returns its own networks, and then the further ones. */
  public List<Prefix> allNetworks() {
    return kept.further.isEmpty()
        ? networks
        : Stream.concat(networks.stream(), kept.further.stream().flatMap(List::stream)).toList();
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
        uid,
        labels,
        List.of(),
        addresses,
        internalAddresses,
        ready,
        leaving,
        false,
        cordoned,
        oldRuntime,
        created,
        Kept.NOTHING);
  }

  private static boolean holds(Fields object, String condition) {
    return object.condition(condition).at("status").text().equals("True");
  }

  /** Returns the zone of topology hints; empty if the node has none. */
  public String zone() {
    return labels.getOrDefault("topology.kubernetes.io/zone", "");
  }
}
