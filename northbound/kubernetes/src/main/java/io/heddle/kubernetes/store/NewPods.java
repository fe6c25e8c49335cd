package io.heddle.kubernetes.store;

import io.heddle.kubernetes.store.RowDifference.Step;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders the ports of new pods and new ACLs, so that the first pods of a large cluster need not
 * wait for the policies of all others. The ACLs of a group without ports affect no packet, so they
 * come just before its first port. All other ACLs come before all new pods.
 */
final class NewPods {
  private static final Kind PORTS = Schema.rows().kind(LogicalSwitchPort.class);

  private record Port(Step step, List<String> groups) {}

  private final Snapshot snapshot;
  private final List<Port> ports = new ArrayList<>();

  /** By the UUID of their only port group. */
  private final Map<String, List<Step>> acls = new LinkedHashMap<>();

  private final Set<String> occupied = new HashSet<>();
  private int size;

  NewPods(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  void addPort(Step step, LogicalSwitchPort port) {
    ports.add(new Port(step, List.copyOf(port.getPortGroupsList())));
    size++;
  }

  /** Takes a new ACL if it applies to exactly one port group. */
  boolean addAcl(Step step, Acl acl) {
    if (acl.getPortGroupsCount() != 1 || acl.getSwitchesCount() > 0) {
      return false;
    }
    acls.computeIfAbsent(acl.getPortGroups(0), group -> new ArrayList<>()).add(step);
    size++;
    return true;
  }

  /** Notes groups that get a port before the new pods. */
  void occupy(List<String> groups) {
    occupied.addAll(groups);
  }

  int size() {
    return size;
  }

  /** Appends the ACLs of groups that have other ports than those of the new pods. */
  void takeUrgentAcls(List<Step> steps) {
    for (var group : List.copyOf(acls.keySet())) {
      if (occupied.contains(group)
          || !snapshot.index(new IndexKey(PORTS, "port_groups", group)).isEmpty()) {
        steps.addAll(acls.remove(group));
      }
    }
  }

  /** Appends each port after the ACLs of its groups, and then the ACLs of empty groups. */
  void takeRest(List<Step> steps) {
    for (var port : ports) {
      for (var group : port.groups()) {
        steps.addAll(acls.getOrDefault(group, List.of()));
        acls.remove(group);
      }
      steps.add(port.step());
    }
    acls.values().forEach(steps::addAll);
  }
}
