package io.heddle.feature.domain;

import io.heddle.runtime.Timings;
import java.time.Duration;

/** Limits on the DNS answers that the controller reads, and on the addresses that it keeps. */
final class DomainLimits {
  /** Pairs of a name and an address in one set; the same for aliases. */
  static final int ADDRESSES = 10_000;

  /** Longer TTLs count as this one. */
  static final Duration LONGEST_TTL = Duration.ofDays(1);

  /** Time that an answer waits for its flows. */
  static final Duration WAIT = Duration.ofSeconds(5);

  /** Age of an address up to which a deputy waits for the report of the owner. */
  static final Duration TAKEOVER = Duration.ofSeconds(30);

  /** Answers for one port that wait. */
  static final int WAITING = 256;

  /** Bytes of an answer by UDP that fit into every link of IPv6. */
  static final int DATAGRAM = 1_232;

  /** TCP connections of one port whose answers are read. */
  static final int STREAMS = 32;

  /** Time after which a port's TCP connections are forgotten if all are silent. */
  static final Duration IDLE = Duration.ofMinutes(2);

  /** Time without a heartbeat after which a switch delivers answers by itself. */
  static final Duration SILENCE = Timings.HEARTBEAT.multipliedBy(4);

  private DomainLimits() {}
}
