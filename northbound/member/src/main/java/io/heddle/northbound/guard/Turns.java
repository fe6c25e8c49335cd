package io.heddle.northbound.guard;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a member from losing against the others forever. Without this, a follower could never
 * commit while the leader has a steady stream of transactions. It affects only who goes first, so a
 * lost message does no harm.
 */
final class Turns implements AutoCloseable {
  private static final String SUBJECT = "guard-turn";

  private final Scheduler scheduler;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening listening;

  /** The members that have asked for a turn, and until when. Guarded by this. */
  private final Map<String, Long> asking = new HashMap<>();

  /** Completes with the next message of any member. Guarded by this. */
  private CompletableFuture<Void> news = new CompletableFuture<>();

  Turns(MemberMessenger messenger, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.messenger = messenger;
    this.listening = messenger.listen(SUBJECT, this::received);
  }

  /** Asks the other members to begin no further transaction. */
  void ask() {
    messenger.send(SUBJECT, new byte[] {1});
  }

  void done() {
    messenger.send(SUBJECT, new byte[] {0});
  }

  private void received(String member, byte[] message) {
    CompletableFuture<Void> awaited;
    synchronized (this) {
      if (message.length > 0 && message[0] != 0) {
        asking.put(member, scheduler.nanos() + GuardLimits.YIELD.toNanos());
      } else {
        asking.remove(member);
      }
      awaited = news;
    }
    awaited.complete(null);
  }

  /**
   * Completes when the members that have asked are done, or their time is over. One caller at a
   * time.
   */
  CompletableFuture<Void> othersDone() {
    return othersDone(scheduler.nanos() + GuardLimits.YIELD.toNanos());
  }

  private synchronized CompletableFuture<Void> othersDone(long limit) {
    long now = scheduler.nanos();
    asking.values().removeIf(until -> until - now <= 0);
    if (asking.isEmpty() || limit - now <= 0) {
      return CompletableFuture.completedFuture(null);
    }
    var longest = Duration.ofNanos(Math.min(limit, Collections.max(asking.values())) - now);
    news = new CompletableFuture<>();
    return scheduler.completeOnTimeout(news, null, longest).thenCompose(woken -> othersDone(limit));
  }

  @Override
  public void close() {
    listening.close();
  }
}
