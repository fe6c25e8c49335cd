package io.heddle.model.analysis;

import java.time.Duration;

/** Limits on captures of packets. */
public final class CaptureLimits {
  /** Captures that run at the same time in a cluster. */
  public static final int CAPTURES = 16;

  /** Kilobits of copies that each host sends for a capture, in a second and at once. */
  public static final int KILOBITS = 16_000;

  /** The longest capture. */
  public static final Duration TIME = Duration.ofDays(1);

  /** Packets and replies after which a capture between two ends gives its result. */
  public static final int FOLLOWED_PACKETS = 50_000;

  /** Back ends of a service to which a capture follows packets. */
  public static final int BACKENDS = 16;

  private CaptureLimits() {}
}
