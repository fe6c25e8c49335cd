package io.heddle.model.analysis;

import java.time.Duration;

/** Limits on captures of packets. */
public final class CaptureLimits {
  /** Captures that run at the same time in a cluster. */
  public static final int CAPTURES = 16;

  /**
   * Copies of short frames that each host sends for a capture, in a second. Each costs ovs-vswitchd
   * as much as a request for DHCP or ARP, and they wait in the same queues.
   */
  public static final int SHORT_COPIES = 500;

  /** The longest frame that counts as short, in bytes. */
  public static final int SHORT_BYTES = 1_000;

  /**
   * Kilobits of copies of longer frames, in a second. Linux counts a large TCP packet once, and
   * then sends each segment, so a number of packets would not limit these.
   */
  public static final int KILOBITS = 4_000;

  /**
   * After a pause, the copies of so long a time pass at once. They fit into the queues of
   * ovs-vswitchd.
   */
  public static final Duration BURST = Duration.ofMillis(1_500);

  /** The longest capture. */
  public static final Duration TIME = Duration.ofDays(1);

  /** Packets and replies after which a capture between two ends gives its result. */
  public static final int FOLLOWED_PACKETS = 50_000;

  /** Back ends of a service to which a capture follows packets. */
  public static final int BACKENDS = 16;

  private CaptureLimits() {}
}
