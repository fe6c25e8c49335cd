package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Hides what belongs to another program while Heddle serves only further interfaces. */
public final class SecondaryOnly {
  private SecondaryOnly() {}

  public static Map<ObjectId, Optional<ClusterObject>> filter(
      Map<ObjectId, Optional<ClusterObject>> changes) {
    var kept = new LinkedHashMap<ObjectId, Optional<ClusterObject>>();
    changes.forEach(
        (id, object) -> {
          switch (id.kind()) {
            case NODE -> kept.put(id, object.map(node -> ((Node) node).withoutPods()));
            case NAMESPACE,
                POD,
                ATTACHMENT_DEFINITION,
                NETWORK,
                CLUSTER_NETWORK,
                ADDRESS_CLAIM,
                MULTI_POLICY ->
                kept.put(id, object);
            default -> {}
          }
        });
    return kept;
  }
}
