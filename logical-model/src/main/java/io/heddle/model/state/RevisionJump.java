package io.heddle.model.state;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The revision at which a recovered store continues. Clients remember revisions that the recovered
 * rows lack, and UUIDs are derived from revisions, so no number may be used twice. The lost
 * revisions are unknown, and one backup may be recovered several times. Only the clock bounds them
 * all: no store commits once in each microsecond. The numbers stay below 2^53, which JSON and
 * Prometheus represent exactly.
 */
public final class RevisionJump {
  /** The jump if the clock is behind that of an earlier recovery. */
  private static final long WITHOUT_CLOCK = 1_000_000_000;

  /** The jump between two recoveries that are ten seconds apart. */
  private static final long SHORT = 10_000_000;

  /** The clock in the year 2001. Only a jump leads to revisions from here on. */
  private static final long CLOCK_RANGE = 1_000_000_000_000_000L;

  private RevisionJump() {}

  /** Returns a revision beyond all that can have followed the recovered one. */
  public static long from(long recovered, Instant now) {
    long micros = micros(now);
    return micros > recovered ? micros : recovered + WITHOUT_CLOCK;
  }

  /**
   * Whether a recovery may lie between two revisions, so that each may lack the other's commits.
   */
  public static boolean mayLieBetween(long one, long other) {
    return Math.abs(one - other) >= SHORT && Math.max(one, other) >= CLOCK_RANGE;
  }

  /**
   * Whether a recovery may have replaced a store that had a revision at a time. The time tells a
   * second jump from many commits after the first, because commits do not keep up with the clock.
   */
  public static boolean mayHaveFollowed(long revision, Instant time, long present) {
    return mayLieBetween(revision, present) && (revision < CLOCK_RANGE || present >= micros(time));
  }

  private static long micros(Instant time) {
    return ChronoUnit.MILLIS.between(Instant.EPOCH, time) * 1_000;
  }
}
