package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.impl.RaftContext;
import io.heddle.runtime.Scheduler;
import java.time.Duration;

/**
 * Decides when a follower applies committed entries. If they come in quick succession and no local
 * caller waits for them, they are applied together a little later: a few entries together cost
 * little more than one, and the leader waits only for the follower's writes.
 */
final class ApplyPacing {
  private static final Duration SUCCESSION = Duration.ofMillis(10);

  private final RaftContext raft;
  private final Scheduler scheduler;
  private long appliedAt;
  private boolean appliesLater;

  ApplyPacing(RaftContext raft, Scheduler scheduler) {
    this.raft = raft;
    this.scheduler = scheduler;
    this.appliedAt = scheduler.nanos() - SUCCESSION.toNanos();
  }

  /** Whether the caller applies the entries now. If not, this does it later. */
  boolean appliesAtOnce(boolean awaited) {
    long now = scheduler.nanos();
    if (awaited || now - appliedAt >= SUCCESSION.toNanos()) {
      appliedAt = now;
      return true;
    }
    if (!appliesLater) {
      appliesLater = true;
      raft.getThreadContext().schedule(SUCCESSION, this::applyAll);
    }
    return false;
  }

  private void applyAll() {
    appliesLater = false;
    appliedAt = scheduler.nanos();
    raft.getServiceManager().applyAll(raft.getCommitIndex());
  }
}
