package io.heddle.northbound.migration.follower;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;

/**
 * Keeps one kind of fact equal in OVN's southbound database and in Heddle. A step collects what has
 * changed on either side, and compares only that.
 */
interface Step {
  void southboundChanged(Changed change);

  void heddleChanged(Snapshot after, Change change);

  /** Has everything compared: at the start, and when hosts come, go or get another controller. */
  void hostsChanged(Snapshot snapshot);

  /** Adds the edits and writes that are due. */
  void compare(Round round);

  /** Called when both sides have accepted the changes of {@link #compare}. */
  void done();
}
