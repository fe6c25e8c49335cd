package io.heddle.kubernetes.rows;

import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EgressFirewall;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Turns EgressFirewalls into policies, and writes their status in ovn-kubernetes' words. */
final class Firewalls {
  private static final String APPLIED = "EgressFirewall Rules applied";
  private static final String FAILED = "EgressFirewall Rules not correctly applied";

  private final DesiredRows rows;
  private final Map<ObjectId, EgressFirewall> firewalls = new HashMap<>();

  /** The faults of the policies, as their ACLs were built last. */
  private final Map<ObjectId, List<String>> faults = new HashMap<>();

  /** The reasons for which the store has refused rows of each firewall. */
  private Map<ObjectId, List<String>> refusals = Map.of();

  Firewalls(DesiredRows rows) {
    this.rows = rows;
  }

  /** Returns the changes with a policy in the place of each firewall. */
  Map<ObjectId, Optional<ClusterObject>> filter(Map<ObjectId, Optional<ClusterObject>> changes) {
    var all = new LinkedHashMap<>(changes);
    all.replaceAll(
        (id, object) ->
            id.kind() == ObjectKind.EGRESS_FIREWALL
                ? set(id, object.map(EgressFirewall.class::cast))
                : object);
    return all;
  }

  /** Notes the rows of any policy. */
  void built(ObjectId id, Part part) {
    if (firewalls.containsKey(id)) {
      faults.put(id, part.faults());
      report(id);
    }
  }

  /** Notes all rows that the store refuses at present. */
  void refused(List<Fault> all, Snapshot snapshot) {
    var before = refusals;
    refusals = new HashMap<>();
    var byNamespace =
        Multimaps.index(
            all.stream().filter(one -> one.subject().isPresent()).toList(),
            one -> one.subject().orElseThrow().id().namespace());
    for (var id : all.isEmpty() ? Set.<ObjectId>of() : firewalls.keySet()) {
      byNamespace.get(id.namespace()).stream()
          .filter(one -> concerns(id, one.subject().orElseThrow().id(), snapshot))
          .map(one -> one.owner() + ": " + one.message())
          .min(Comparator.naturalOrder())
          .ifPresent(why -> refusals.put(id, List.of(why)));
    }
    Sets.union(before.keySet(), refusals.keySet()).stream()
        .filter(firewalls::containsKey)
        .forEach(this::report);
  }

  /** A port that keeps its former version may be outside the firewall's group. */
  private static boolean concerns(ObjectId firewall, ObjectId refused, Snapshot snapshot) {
    return refused.equals(firewall)
        || (refused.kind() == ObjectKind.POD
            && snapshot.byName(LogicalSwitchPort.class, Names.podPort(refused)).isPresent());
  }

  private Optional<ClusterObject> set(ObjectId id, Optional<EgressFirewall> firewall) {
    if (firewall.isEmpty()) {
      firewalls.remove(id);
      faults.remove(id);
      rows.remove(owner(id));
    } else {
      firewalls.put(id, firewall.get());
      report(id);
    }
    return firewall.map(EgressFirewall::policy);
  }

  private void report(ObjectId id) {
    var firewall = firewalls.get(id);
    var part = Part.about(id, firewall.policy().uid(), owner(id));
    var messages = new ArrayList<>(faults.getOrDefault(id, List.of()));
    messages.addAll(refusals.getOrDefault(id, List.of()));
    var status = messages.isEmpty() ? APPLIED : FAILED;
    if (!status.equals(firewall.status()) || !messages.equals(firewall.messages())) {
      part.setStatus(Map.of("status", status, "messages", messages));
    }
    rows.replace(part);
  }

  private static String owner(ObjectId id) {
    return "status of " + id;
  }
}
