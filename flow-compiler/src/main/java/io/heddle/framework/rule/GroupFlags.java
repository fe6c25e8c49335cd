package io.heddle.framework.rule;

import io.heddle.framework.flow.Flag;
import io.heddle.framework.topology.WideGroup;

/** The flags that tell rules which {@link WideGroup}s the filtered port is in. */
public final class GroupFlags {
  private GroupFlags() {}

  public static Flag of(WideGroup group) {
    return switch (group) {
      case PODS -> Flag.POD;
      case ISOLATED_INGRESS -> Flag.ISOLATED_INGRESS;
      case ISOLATED_EGRESS -> Flag.ISOLATED_EGRESS;
    };
  }
}
