package io.heddle.feature.migration;

import java.time.Duration;

/** Limits of the detection of VMs that have moved. */
final class MigrationLimits {
  /** Interval at which hosts are asked for announcements whose report was lost. */
  static final Duration QUESTIONS = Duration.ofSeconds(1);

  private MigrationLimits() {}
}
