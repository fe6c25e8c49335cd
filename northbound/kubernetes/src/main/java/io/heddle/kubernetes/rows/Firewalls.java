package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.StrictMode;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.EgressFirewall;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns EgressFirewalls into policies, and writes their status in ovn-kubernetes' words. */
final class Firewalls {
  private static final String APPLIED = "EgressFirewall Rules applied";
  private static final String FAILED = "EgressFirewall Rules not correctly applied";

  private final DesiredRows rows;
  private final ClusterSettings settings;
  private final Map<ObjectId, EgressFirewall> firewalls = new HashMap<>();

  /** The faults of the policies, as their ACLs were built last. */
  private final Map<ObjectId, List<String>> faults = new HashMap<>();

  Firewalls(DesiredRows rows, ClusterSettings settings) {
    this.rows = rows;
    this.settings = settings;
  }

  /** Returns the changes with a policy in the place of each firewall that is enforced. */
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

  private Optional<ClusterObject> set(ObjectId id, Optional<EgressFirewall> firewall) {
    if (firewall.isEmpty()) {
      firewalls.remove(id);
      faults.remove(id);
      rows.remove(owner(id));
    } else {
      firewalls.put(id, firewall.get());
      report(id);
    }
    return firewall.filter(any -> settings.isStrict()).map(EgressFirewall::policy);
  }

  private void report(ObjectId id) {
    var firewall = firewalls.get(id);
    var part = Part.about(id, firewall.policy().uid(), owner(id));
    if (!settings.isStrict()) {
      part.faults()
          .add("it has no effect, because the cluster is not in strict mode; " + StrictMode.REMEDY);
    }
    var messages = faults.getOrDefault(id, part.faults());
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
