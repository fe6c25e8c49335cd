package io.heddle.model.analysis;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the watcher of Kubernetes writes into rows, so that guards and traces know pods and nodes.
 */
public final class KubernetesMarks {
  /** The key in the external_ids of each row of the watcher, for the object that it belongs to. */
  public static final String OWNER = "k8s.heddle.io/owner";

  /** The key in the external_ids of a pod's port for its labels, such as "app=web,tier=front". */
  public static final String LABELS = "k8s.heddle.io/labels";

  /**
   * The key in the external_ids of a pod's port whose addresses are outside the network of its
   * gateway.
   */
  public static final String FIXED = "k8s.heddle.io/fixed-addresses";

  /** The key in the external_ids of a pod's further port for its NetworkAttachmentDefinition. */
  public static final String ATTACHMENT = "k8s.heddle.io/attachment";

  /** The port group of all pods. */
  public static final String PODS = "k8s_pods";

  /** The port group of all nodes. They carry the packets between pods and the outside. */
  public static final String NODES = "k8s_nodes";

  /** The key in the external_ids of a port for its tenant network. */
  public static final String NETWORK = "k8s.heddle.io/network";

  /**
   * The key in the external_ids of the ports of a KubeVirt VM and of its pods, for
   * "NAMESPACE/NAME".
   */
  public static final String VM = "k8s.heddle.io/vm";

  /**
   * The key in the external_ids of a port that only leads a VM's pod to the VM's port, for its
   * name.
   */
  public static final String STANDS_FOR = "k8s.heddle.io/stands-for";

  /** Precedes the name of a VM in the names of its ports. No pod has a colon in its name. */
  public static final String VM_PREFIX = "vm:";

  private KubernetesMarks() {}

  public static String write(Map<String, String> labels) {
    return new TreeMap<>(labels)
        .entrySet().stream()
            .map(label -> label.getKey() + "=" + label.getValue())
            .collect(Collectors.joining(","));
  }

  public static Map<String, String> read(String text) {
    var labels = new HashMap<String, String>();
    for (var label : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      var parts = label.split("=", 2);
      labels.put(parts[0], parts.length > 1 ? parts[1] : "");
    }
    return labels;
  }
}
