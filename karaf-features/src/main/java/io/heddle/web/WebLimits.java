package io.heddle.web;

import java.time.Duration;

/** Limits of the web page's server. */
final class WebLimits {
  /** Requests that are answered at a time. */
  static final int REQUESTS = 12;

  /** How many of these may wait for the compiler or for other members. */
  static final int SLOW_REQUESTS = 6;

  /** How long a trace counts real packets. */
  static final Duration COUNTING_TIME = Duration.ofSeconds(5);

  /** Time for the compiler or other members to answer. */
  static final Duration ANSWER_TIME = Duration.ofSeconds(20);

  /** Search results, ports, commits, routes, and rows of one kind that refer to a row, at once. */
  static final int PAGE = 100;

  /** Problems, and rows of a commit, in one answer. */
  static final int LIST = 500;

  /** Values of one field that are shown. */
  static final int VALUES = 200;

  /** Edges that the map of traffic draws. */
  static final int EDGES = 24;

  /** Connections that are listed for one edge. */
  static final int EDGE_LINES = 20;

  /** Rows whose traffic is shown: the busiest. */
  static final int BUSIEST = 30;

  private WebLimits() {}
}
