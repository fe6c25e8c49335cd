package io.heddle.kubernetes.cluster;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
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

  /** By namespace. */
  private final Table<String, ObjectId, Unsupported> objects = HashBasedTable.create();

  private final Set<String> isolated = new HashSet<>();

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
      objects.put(id.namespace(), id, one);
      report(id, one);
    } else if (objects.remove(id.namespace(), id) != null) {
      rows.remove(owner(id));
    }
    if (id.kind() == ObjectKind.NAMESPACE
        && (rest(object).filter(one -> ((Namespace) one).isIsolated()).isPresent()
            ? isolated.add(id.name())
            : isolated.remove(id.name()))) {
      objects.row(id.name()).forEach(this::report);
    }
  }

  private void report(ObjectId id, Unsupported object) {
    var part = Part.about(id, object.uid(), owner(id));
    part.faults().addAll(object.faults());
    if (object.headless() && isolated.contains(id.namespace())) {
      part.faults()
          .add(
              "DNS gives the addresses of eth0 for a headless service, which the tenant network does not reach; use services with cluster IPs");
    }
    rows.replace(part);
  }

  private static Optional<ClusterObject> rest(Optional<ClusterObject> object) {
    return object.orElse(null) instanceof Unsupported one ? one.rest() : object;
  }

  private static String owner(ObjectId id) {
    return "unsupported in " + id;
  }
}
