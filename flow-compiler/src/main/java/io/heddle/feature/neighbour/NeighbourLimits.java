package io.heddle.feature.neighbour;

import java.time.Duration;

/** Limits of neighbour discovery, so that one sender's packets cannot displace those of others. */
public final class NeighbourLimits {
  /** Packets kept for one neighbour until it answers: the first ones (RFC 1122 section 2.3.2.2). */
  public static final int PACKETS_PER_NEIGHBOUR = 4;

  /**
   * Packets that wait in one router. To make room, it gives up its longest search for a neighbour.
   */
  public static final int PACKETS_PER_ROUTER = 256;

  /**
   * Packets that wait in all routers. To make room, the router with most of them gives up a search.
   */
  public static final int PACKETS = 4_096;

  /** Neighbours of one router that did not answer and are not asked again for a while. */
  public static final int SILENT_PER_ROUTER = 1_024;

  public static final int SILENT = 16_384;

  /** Addresses of neighbours that one router can learn. */
  public static final int BINDINGS_PER_ROUTER = 4_096;

  /** Requests to a neighbour before it counts as silent (RFC 4861, MAX_MULTICAST_SOLICIT). */
  public static final int QUESTIONS = 3;

  /** Time to wait for an answer to the first request; it doubles with each further one. */
  public static final Duration FIRST_WAIT = Duration.ofMillis(500);

  /** Time before a neighbour that did not answer is asked again. */
  public static final Duration HOLD_DOWN = Duration.ofSeconds(1);

  /** The least time between two changes of a neighbour's MAC address by announcements. */
  public static final Duration MAC_HOLDS = Duration.ofSeconds(1);

  /**
   * Time after which a neighbour is asked again, unless its router's options contain another one.
   */
  public static final Duration DEFAULT_AGE = Duration.ofMinutes(5);

  /** Repeated requests and requests to known neighbours, per {@link #TICK}. */
  public static final int QUESTIONS_PER_TICK = 64;

  /** Interval between checks for due requests, and so between commits. */
  public static final Duration TICK = Duration.ofMillis(100);

  /** Addresses learned or forgotten with one commit. */
  public static final int EDITS_PER_COMMIT = 256;

  /** Time between two searches for monitored next hops whose MAC address is unknown. */
  static final Duration MONITORING = Duration.ofSeconds(2);

  private NeighbourLimits() {}
}
