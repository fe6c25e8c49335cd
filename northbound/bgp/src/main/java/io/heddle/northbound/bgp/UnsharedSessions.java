package io.heddle.northbound.bgp;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.BgpSession;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The sessions of live members whose routes this member lacks. Such a member runs an older version,
 * or is behind. It may be the only one that has a peer's routes.
 */
final class UnsharedSessions {
  private static final Duration AGAIN = Duration.ofSeconds(2);

  private final ActivityReader activity;
  private final LongSupplier clock;
  private final Executor elsewhere;

  /** When each member was first asked. */
  private final Map<String, Long> since = new HashMap<>();

  private final Map<String, List<BgpSession>> answers = new HashMap<>();
  private Optional<CompletableFuture<ActivityReport>> pending = Optional.empty();
  private long askedAt;

  UnsharedSessions(ActivityReader activity, LongSupplier clock, Scheduler scheduler) {
    this.elsewhere = task -> scheduler.after(Duration.ZERO, task);
    this.activity = activity;
    this.clock = clock;
  }

  /** Keeps asking these members, and forgets the others. Does not block. */
  void follow(Set<String> members) {
    long now = clock.getAsLong();
    pending
        .filter(CompletableFuture::isDone)
        .ifPresent(
            report -> {
              pending = Optional.empty();
              if (!report.isCompletedExceptionally()) {
                report
                    .getNow(null)
                    .members()
                    .forEach(one -> answers.put(one.getMember(), one.getBgpSessionsList()));
              }
            });
    answers.keySet().retainAll(members);
    since.keySet().retainAll(members);
    boolean due = !since.keySet().equals(members) || now - askedAt >= AGAIN.toNanos();
    members.forEach(member -> since.putIfAbsent(member, now));
    if (due && !members.isEmpty() && pending.isEmpty()) {
      askedAt = now;
      // Describing this member may block.
      pending =
          Optional.of(
              CompletableFuture.completedFuture(activity)
                  .thenComposeAsync(ActivityReader::read, elsewhere));
    }
  }

  /** Whether one of the members has a session with the peer, or has yet to answer. */
  boolean mayReach(String peer) {
    return since.keySet().stream().anyMatch(member -> mayReach(member, peer));
  }

  private boolean mayReach(String member, String peer) {
    if (!answers.containsKey(member)) {
      return clock.getAsLong() - since.get(member) <= BgpLimits.LOST_MEMBER.toNanos();
    }
    return answers.get(member).stream()
        .filter(session -> session.getPeer().equals(peer))
        .anyMatch(session -> session.getState().equals(Connection.State.ESTABLISHED.text));
  }
}
