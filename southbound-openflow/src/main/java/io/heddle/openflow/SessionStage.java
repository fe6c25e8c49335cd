package io.heddle.openflow;

/** Stages of a session with its switch. */
enum SessionStage {
  /** This member is not the switch's master. */
  ROLE,
  /** Waiting for the mapping of tunnel options. */
  OPTIONS,
  /** Waiting until fewer switches are being read. */
  QUEUED,
  /** Reading the summary of the switch's flows. */
  SUMMARY,
  /** Reading the switch's meters. */
  METERS,
  /** Reading the switch's flows. */
  FLOWS,
  /** The flows or their summary are read; waiting for the plan. */
  PLAN,
  /** Deleting the connections of conntrack zones that get other owners with the next bundle. */
  ZONES,
  /** A bundle is in progress; the barrier after it completes it. */
  BUNDLE,
  /** The bundle has taken effect; deleting the connections with back ends that it removed. */
  ENDED,
  /** The switch has the whole plan. */
  CURRENT,
  /** A bundle failed; the flows are read back after a pause. */
  RESTING,
  /**
   * The switch cannot be used as it is. The connection is closed after a pause, so that the switch
   * reconnects.
   */
  HELD
}
