package io.heddle.feature.acl;

import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;

/** Finds options of a rule that have no effect because of its direction or action, as in OVN. */
final class UnusedOptions {
  private UnusedOptions() {}

  static List<String> of(Acl row) {
    var unused = new ArrayList<String>();
    if (isTrue(row, "apply-after-lb") && row.getDirection().equals("to-lport")) {
      unused.add(
          "options:apply-after-lb has no effect, because to-lport rules always come after load"
              + " balancers; remove it");
    }
    if (isTrue(row, "persist-established") && !row.getAction().equals("allow-related")) {
      unused.add(
          "options:persist-established has no effect, because the action is "
              + row.getAction()
              + "; remove it, or set the action allow-related");
    }
    return unused;
  }

  private static boolean isTrue(Acl row, String option) {
    return row.getOptionsOrDefault(option, "").equalsIgnoreCase("true");
  }
}
