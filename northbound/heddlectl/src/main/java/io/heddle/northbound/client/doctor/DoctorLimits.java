package io.heddle.northbound.client.doctor;

import java.time.Duration;

/** The values beyond which {@code heddlectl doctor} has a finding. */
final class DoctorLimits {
  static final Duration CLOCK_DIFFERENCE = Duration.ofSeconds(2);

  /** A long history has taken 585 MB until its log was shortened. */
  static final long FREE_DISK_BYTES = 1L << 30;

  static final int LIVE_HEAP_PERCENT = 70;
  static final Duration BACKUP_DELAY = Duration.ofMinutes(10);

  /** RFC 5382 asks for this time, because TCP sends its first keepalive after two hours. */
  static final Duration IDLE_CONNECTION = Duration.ofMinutes(124);

  private DoctorLimits() {}
}
