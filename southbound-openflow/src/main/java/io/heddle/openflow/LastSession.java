package io.heddle.openflow;

import io.heddle.openflow.update.Reconciler;
import io.heddle.openflow.update.ZoneUses;
import java.util.Optional;

/**
 * What a session leaves to the next one of its chassis.
 *
 * @param zones the conntrack zones that were in use
 * @param installed the plan that the switch had when its connection ended; empty if that is unknown
 */
record LastSession(ZoneUses zones, Optional<Reconciler> installed) {
  static final LastSession NONE = of(ZoneUses.NONE);

  static LastSession of(ZoneUses zones) {
    return new LastSession(zones, Optional.empty());
  }
}
