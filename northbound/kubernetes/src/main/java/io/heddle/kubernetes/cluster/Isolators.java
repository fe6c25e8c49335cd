package io.heddle.kubernetes.cluster;

import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Policy.Direction;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Set;

/** The policies that isolate the pods of one selection, in each direction. */
public record Isolators(List<ObjectId> ingress, List<ObjectId> egress) {
  public static final Isolators NONE = new Isolators(List.of(), List.of());

  private static final Comparator<ObjectId> ORDER = Comparator.comparing(ObjectId::toString);

  /** Replaces the directions of one policy. */
  public Isolators with(ObjectId policy, Set<Direction> directions) {
    return new Isolators(
        with(ingress, policy, directions.contains(Direction.INGRESS)),
        with(egress, policy, directions.contains(Direction.EGRESS)));
  }

  /** Returns the UUIDs of the groups of isolated pods that the selection's pods belong in. */
  public List<String> groups() {
    var groups = new ArrayList<String>(2);
    for (var direction : PolicyIsolation.values()) {
      if (!in(direction).isEmpty()) {
        groups.add(ClusterRows.isolated(direction));
      }
    }
    return groups;
  }

  /** Writes the first policy of each direction into the selection's group. */
  public void name(PortGroup.Builder group) {
    var names = new HashMap<String, String>();
    for (var direction : PolicyIsolation.values()) {
      if (!in(direction).isEmpty()) {
        names.put(direction.word(), in(direction).getFirst().origin().path());
      }
    }
    if (!names.isEmpty()) {
      group.putExternalIds(PolicyIsolation.POLICIES, KubernetesMarks.write(names));
    }
  }

  private List<ObjectId> in(PolicyIsolation direction) {
    return direction == PolicyIsolation.INGRESS ? ingress : egress;
  }

  private static List<ObjectId> with(List<ObjectId> policies, ObjectId policy, boolean included) {
    if (policies.contains(policy) == included) {
      return policies;
    }
    var changed = new ArrayList<>(policies);
    if (!changed.remove(policy)) {
      changed.add(policy);
      changed.sort(ORDER);
    }
    return List.copyOf(changed);
  }
}
