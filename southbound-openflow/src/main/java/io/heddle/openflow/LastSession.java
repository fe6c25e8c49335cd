package io.heddle.openflow;

import io.heddle.openflow.update.ZoneUses;
import io.heddle.plan.Unit;
import java.util.List;

/**
 * What a session leaves to the next one of its chassis.
 *
 * @param zones the conntrack zones that were in use
 * @param installed the plan that the switch had when its connection ended; empty if that is unknown
 */
record LastSession(ZoneUses zones, Iterable<Unit> installed) {
  static final LastSession NONE = new LastSession(ZoneUses.NONE, List.of());
}
