package io.heddle.northbound.ovsdb.client;

import java.time.Duration;

/** Time limits of connections to other servers. */
public final class OvsdbClientLimits {
  /** A server that was silent for this long gets an echo request. */
  public static final Duration PROBE = Duration.ofSeconds(5);

  /** A request fails if the server sends nothing for this long. A busy one takes many seconds. */
  public static final Duration SILENCE = PROBE.multipliedBy(6);

  private OvsdbClientLimits() {}
}
