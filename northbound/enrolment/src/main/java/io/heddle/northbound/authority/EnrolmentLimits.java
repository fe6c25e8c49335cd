package io.heddle.northbound.authority;

import java.time.Duration;

/** The limits of the cluster's own certificates and of tokens. */
public final class EnrolmentLimits {
  /** Of the authority. */
  static final Duration AUTHORITY = Duration.ofDays(7300);

  /** Of the certificates of members, hosts and clients. */
  static final Duration CERTIFICATE = Duration.ofDays(90);

  /** Of a token, unless its creator chooses another time. */
  static final Duration TOKEN = Duration.ofHours(1);

  static final Duration LONGEST_TOKEN = Duration.ofDays(30);

  /** Hosts that join with one token. */
  static final int USES = 10_000;

  private EnrolmentLimits() {}
}
