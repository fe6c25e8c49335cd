package io.heddle.model.bgp;

import java.time.Duration;

/** Limits of BGP. */
public final class BgpLimits {
  /** Routes that a member accepts from a peer without {@code max_routes}. */
  public static final int PEER_ROUTES = 100_000;

  /** Learned routes of all routers together. */
  public static final int LEARNED_ROUTES = 200_000;

  /** Different sets of next hops that one router learns. */
  public static final int NEXT_HOP_SETS = 4_096;

  /** Next hops of one route, announced or learned. */
  public static final int NEXT_HOPS = 64;

  /** Learned routes per transaction. */
  public static final int ROUTES_AT_ONCE = 100;

  /** Learned routes per transaction after {@link #QUIET}. */
  public static final int ROUTES_WHILE_QUIET = 1_000;

  /** The time without other commits after which transactions with learned routes are large. */
  public static final Duration QUIET = Duration.ofSeconds(5);

  /** The least time between the beginnings of two transactions with learned routes. */
  public static final Duration WRITE_PAUSE = Duration.ofMillis(20);

  /** How long a peer may take to send its routes after a session has begun. */
  public static final Duration FIRST_ROUTES = Duration.ofSeconds(120);

  /** The time without an answer after which a peer's or a member's routes may be outdated. */
  public static final Duration SILENCE = Duration.ofSeconds(5);

  /** How long the routes of a lost member stay if no other member has a session with the peer. */
  public static final Duration LOST_MEMBER = Duration.ofSeconds(120);

  /** The longest pause before a member connects again to a peer whose sessions keep ending. */
  public static final Duration FLAP_PAUSE = Duration.ofSeconds(60);

  /** The time from one member to the next when an edit of a peer needs new sessions. */
  public static final Duration MEMBER_TURN = Duration.ofSeconds(10);

  private BgpLimits() {}
}
