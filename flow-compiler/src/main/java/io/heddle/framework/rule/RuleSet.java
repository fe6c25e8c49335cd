package io.heddle.framework.rule;

import io.heddle.v1.Acl;

/** When rules are evaluated. */
public enum RuleSet {
  /** For frames that enter a switch by a port. */
  ENTERING,
  /** For the same frames, after load balancers have chosen a destination. */
  BALANCED,
  /** For frames that leave a switch by a port, on the chassis that has the port. */
  LEAVING;

  public static RuleSet of(Acl row) {
    if (row.getDirection().equals("to-lport")) {
      return LEAVING;
    }
    var late = row.getOptionsOrDefault("apply-after-lb", "false");
    return late.equalsIgnoreCase("true") ? BALANCED : ENTERING;
  }
}
