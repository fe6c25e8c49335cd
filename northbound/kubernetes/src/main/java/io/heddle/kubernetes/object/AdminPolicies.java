package io.heddle.kubernetes.object;

import java.util.Locale;
import java.util.Map;

/** Rewrites the policies of version v1alpha1 as their successor, ClusterNetworkPolicy. */
final class AdminPolicies {
  private AdminPolicies() {}

  static Fields current(Fields object, boolean baseline) {
    var old = object.at("spec");
    var spec =
        Map.of(
            "tier", baseline ? "Baseline" : "Admin",
            "priority", baseline ? Policy.LAST_PRIORITY : old.at("priority").number(-1),
            "subject", old.at("subject"),
            "ingress", old.at("ingress").list().stream().map(AdminPolicies::rule).toList(),
            "egress", old.at("egress").list().stream().map(AdminPolicies::rule).toList());
    return Fields.of(Map.of("metadata", object.at("metadata"), "spec", spec));
  }

  private static Map<String, ?> rule(Fields old) {
    var action = old.at("action").text();
    return Map.of(
        "action",
        action.equals("Allow") ? "Accept" : action,
        "from",
        old.at("from"),
        "to",
        old.at("to"),
        "protocols",
        old.at("ports").list().stream().map(AdminPolicies::protocol).toList());
  }

  private static Map<String, ?> protocol(Fields old) {
    if (old.at("namedPort").isPresent()) {
      return Map.of("destinationNamedPort", old.at("namedPort"));
    }
    var numbers = old.at(old.at("portRange").isPresent() ? "portRange" : "portNumber");
    var port = Map.of("number", numbers.at("port"), "range", numbers);
    return Map.of(
        numbers.at("protocol").text("TCP").toLowerCase(Locale.ROOT),
        Map.of("destinationPort", port));
  }
}
