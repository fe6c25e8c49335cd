package io.heddle.openflow.update;

import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Units;
import java.util.Map;

/**
 * What a session leaves to the next one of its chassis.
 *
 * @param zones the conntrack zones that were in use
 * @param layers the plan when the connection ended; empty if the switch may not return with it
 */
public record LastSession(ZoneUses zones, Map<Layer, Units> layers) {
  public static final LastSession NONE = new LastSession(ZoneUses.NONE, Map.of());
}
