package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.impl.RaftContext;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the term of a leader whose wall clock has jumped back. The library's leader notes the
 * heartbeats of its followers by that clock, and keeps the latest time. Until the clock has caught
 * up, it would not notice the loss of its majority. A new term begins without these times.
 */
final class ClockJumps {
  private static final Logger LOG = LoggerFactory.getLogger(ClockJumps.class);

  /** The clock catches up with a smaller jump sooner than a new leader is elected. */
  private static final Duration SMALLEST = Duration.ofMillis(500);

  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;

  /** A lower bound of the difference between the two clocks at the last check. */
  private long offset = Long.MIN_VALUE;

  ClockJumps(LongSupplier wallMillis, LongSupplier monotonicNanos) {
    this.wallMillis = wallMillis;
    this.monotonicNanos = monotonicNanos;
  }

  /** Runs at each heartbeat. */
  void check(RaftContext raft) {
    if (wentBack()) {
      raft.getThreadContext().execute(() -> stepDown(raft));
    }
  }

  /** Compares the clocks with the last call. A pause of the process between them is no jump. */
  boolean wentBack() {
    long before = TimeUnit.NANOSECONDS.toMillis(monotonicNanos.getAsLong());
    long wall = wallMillis.getAsLong();
    long after = TimeUnit.NANOSECONDS.toMillis(monotonicNanos.getAsLong());
    boolean back = wall - before + SMALLEST.toMillis() < offset;
    offset = wall - after;
    return back;
  }

  private static void stepDown(RaftContext raft) {
    if (raft.getRole() == Role.LEADER && !raft.getCluster().getRemoteMemberStates().isEmpty()) {
      LOG.warn("The clock has jumped back, so this member gives up the leadership");
      raft.setLeader(null);
      raft.transition(Role.FOLLOWER);
    }
  }
}
