package io.heddle.feature.virtual;

import java.time.Duration;

/** Limits of the detection of VMs that take over a shared address. */
final class VirtualLimits {
  /**
   * Shortest time between two moves of an address, so that VMs that quarrel about it cost little.
   */
  static final Duration PAUSE = Duration.ofSeconds(1);

  /** Questions to each VM that may have an address, after its host has connected. */
  static final int QUESTIONS = 3;

  private VirtualLimits() {}
}
