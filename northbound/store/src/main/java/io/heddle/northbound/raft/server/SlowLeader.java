package io.heddle.northbound.raft.server;

import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.runtime.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides when a leader that is short of processor time hands over. Such a leader still sends its
 * heartbeats, so Raft keeps it, but it delays the commits of all members.
 *
 * <p>The measure is the lag of a member: how late a timer usually is. It runs on the thread of the
 * heartbeats, so a leader's other work does not count. The median ignores single pauses, such as
 * those of the garbage collector. Times are those of {@code Scheduler.nanos}.
 */
final class SlowLeader {
  /** The pause between two runs of the timer. */
  static final Duration TICK = Duration.ofMillis(250);

  private static final int SAMPLES = 11;

  /** A member with a smaller lag is never slow. */
  private static final int LAG_MILLIS = 25;

  /** A successor's lag is smaller by this factor, so equally busy members keep their leader. */
  private static final int ADVANTAGE = 5;

  /** The pause after a handover. It doubles, in case leading is what makes members slow. */
  private static final Duration PAUSE = Duration.ofSeconds(15);

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(16);

  private final Deque<Long> delays = new ArrayDeque<>();
  private final Backoff backoff = new Backoff(PAUSE, LONGEST_PAUSE);
  private volatile long lagMillis;
  private long lastTick;
  private long handedOver;

  SlowLeader(long now) {
    this.lastTick = now;
    this.handedOver = now;
  }

  /** Records a run of the timer. */
  void tick(long now) {
    delays.add(Math.max(0, Duration.ofNanos(now - lastTick).minus(TICK).toMillis()));
    lastTick = now;
    if (delays.size() > SAMPLES) {
      delays.remove();
    }
    lagMillis = delays.stream().sorted().skip(delays.size() / 2).findFirst().orElseThrow();
  }

  /** Any thread may call this. */
  long lagMillis() {
    return lagMillis;
  }

  /**
   * The members to which this one, the leader, should hand over now; mostly none.
   *
   * @param voters the reports of the other live voters
   */
  Set<String> successors(Collection<MemberReport> voters, long now) {
    long pause = backoff.current().toNanos();
    if (delays.size() < SAMPLES || lagMillis < LAG_MILLIS || now - handedOver < pause) {
      return Set.of();
    }
    var faster =
        voters.stream()
            .filter(voter -> voter.hasLagMillis() && voter.getLagMillis() * ADVANTAGE <= lagMillis)
            .map(MemberReport::getMember)
            .collect(Collectors.toSet());
    if (!faster.isEmpty()) {
      if (now - handedOver >= 2 * pause) {
        backoff.reset();
      }
      backoff.next();
      handedOver = now;
    }
    return faster;
  }
}
