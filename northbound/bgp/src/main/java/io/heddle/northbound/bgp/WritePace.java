package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The size and the times of the transactions with learned routes. Large ones cost less for each
 * route, but a commit that meets one waits longer. So they are used only while nothing else is
 * committed.
 */
final class WritePace {
  private final LongSupplier clock;
  private volatile long otherCommit;

  // Only for the learner's thread.
  private long begun;
  private long sent;

  WritePace(LongSupplier clock) {
    this.clock = clock;
    this.otherCommit = clock.getAsLong();
  }

  /** Records a commit of other rows than routes. Any thread may call this. */
  void othersWrite() {
    otherCommit = clock.getAsLong();
  }

  /** Begins a transaction; returns the most routes that it may have. */
  int begin() {
    begun = clock.getAsLong();
    return begun - otherCommit < BgpLimits.QUIET.toNanos()
        ? BgpLimits.ROUTES_AT_ONCE
        : BgpLimits.ROUTES_WHILE_QUIET;
  }

  /** Records that the transaction goes to the store. */
  void send() {
    sent = clock.getAsLong();
  }

  /** The pause after the commit. It leaves at least half of the store's time to other commits. */
  Duration pause() {
    long now = clock.getAsLong();
    return Duration.ofNanos(Math.max(begun + BgpLimits.WRITE_PAUSE.toNanos() - now, now - sent));
  }
}
