package io.heddle.kubernetes.object;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A namespace.
 *
 * @param labels always include {@link #NAME}
 * @param fixedNetworks the annotation {@link #FIXED_NETWORKS}, as written
 */
public record Namespace(String uid, Map<String, String> labels, String fixedNetworks)
    implements ClusterObject {
  /** The label with the name of a namespace. */
  public static final String NAME = "kubernetes.io/metadata.name";

  /** The annotation with the networks in which pods may have fixed addresses. */
  public static final String FIXED_NETWORKS = "k8s.heddle.io/fixed-networks";

  /** The label of a namespace with a primary tenant network. Its value does not matter. */
  public static final String ISOLATED = "k8s.ovn.org/primary-user-defined-network";

  public boolean isIsolated() {
    return labels.containsKey(ISOLATED);
  }

  /** Adds the labels for {@link Selector#within}. */
  public Namespace within(List<String> networks) {
    var all = new HashMap<>(labels);
    networks.forEach(network -> all.put(Selector.NETWORK + network, ""));
    return networks.isEmpty() ? this : new Namespace(uid, all, fixedNetworks);
  }

  static Namespace read(Fields object) {
    var labels = new HashMap<>(object.at("metadata", "labels").map());
    labels.put(NAME, object.at("metadata", "name").text());
    return new Namespace(
        object.at("metadata", "uid").text(),
        Map.copyOf(labels),
        object.at("metadata", "annotations", FIXED_NETWORKS).text());
  }
}
