package io.heddle.feature.sender;

import java.time.Duration;

/** Limits of the detection of VMs that send from other MAC addresses. */
final class SenderLimits {
  /** Interval between two writes, and so the longest delay of a reported frame. */
  static final Duration TICK = Duration.ofSeconds(1);

  /** Ports of one chassis with a pending report; frames of its further ports are ignored. */
  static final int PORTS = 10_000;

  /** Ports in one transaction. */
  static final int EDITS_PER_COMMIT = 256;

  /** Changes of one port's MAC address that are written within {@link #PERIOD}. */
  static final int CHANGES = 9;

  static final Duration PERIOD = Duration.ofMinutes(10);

  private SenderLimits() {}
}
