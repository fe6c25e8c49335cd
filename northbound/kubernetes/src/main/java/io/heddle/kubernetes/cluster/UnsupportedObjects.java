package io.heddle.kubernetes.cluster;

import com.google.common.collect.Maps;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Unsupported;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports the objects, annotations and labels without effect, and hides them from all other topics.
 */
public final class UnsupportedObjects {
  private final DesiredRows rows;
  private final ClusterSettings settings;

  private final Set<ObjectId> reported = new HashSet<>();

  public UnsupportedObjects(DesiredRows rows, ClusterSettings settings) {
    this.rows = rows;
    this.settings = settings;
  }

  public Map<ObjectId, Optional<ClusterObject>> filter(
      Map<ObjectId, Optional<ClusterObject>> changes) {
    // Beside another pod network, ovn-kubernetes itself may serve them.
    if (!settings.secondary()) {
      changes.forEach(this::set);
    }
    return Maps.transformValues(changes, UnsupportedObjects::rest);
  }

  private void set(ObjectId id, Optional<ClusterObject> object) {
    if (object.orElse(null) instanceof Unsupported one) {
      var part = Part.about(id, one.uid(), owner(id));
      part.faults().addAll(one.faults());
      rows.replace(part);
      reported.add(id);
    } else if (reported.remove(id)) {
      rows.remove(owner(id));
    }
  }

  private static Optional<ClusterObject> rest(Optional<ClusterObject> object) {
    return object.orElse(null) instanceof Unsupported one ? one.rest() : object;
  }

  private static String owner(ObjectId id) {
    return "unsupported in " + id;
  }
}
