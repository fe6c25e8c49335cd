package io.heddle.northbound.guard;

import io.heddle.model.MemberMessenger;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a member from losing against the others forever. Without this, a follower could never
 * commit while the leader has a steady stream of transactions. It affects only who goes first, so a
 * lost message does no harm.
 */
final class Turns implements AutoCloseable {
  private static final String SUBJECT = "guard-turn";

  private final MemberMessenger messenger;
  private final MemberMessenger.Listening listening;

  /** The members that have asked for a turn, and until when. Guarded by this. */
  private final Map<String, Long> asking = new HashMap<>();

  Turns(MemberMessenger messenger) {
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

  private synchronized void received(String member, byte[] message) {
    if (message.length > 0 && message[0] != 0) {
      asking.put(member, System.nanoTime() + GuardLimits.YIELD.toNanos());
    } else {
      asking.remove(member);
    }
    notifyAll();
  }

  /** Waits until the members that have asked are done, or their time is over. */
  synchronized void await() throws InterruptedException {
    long limit = System.nanoTime() + GuardLimits.YIELD.toNanos();
    while (true) {
      long now = System.nanoTime();
      asking.values().removeIf(until -> until - now <= 0);
      if (asking.isEmpty() || limit - now <= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.timedWait(this, Math.min(limit, Collections.max(asking.values())) - now);
    }
  }

  @Override
  public void close() {
    listening.close();
  }
}
