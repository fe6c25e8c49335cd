package io.heddle.northbound.raft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ElectionBackoffTest {
  private static final Duration USUAL = Duration.ofSeconds(1);
  private final ElectionBackoff backoff = new ElectionBackoff();
  private long now;

  /** Raft waits up to twice the timeout before the next term. */
  private long failedElection() {
    backoff.termBegins(USUAL, now);
    var timeout = backoff.timeout(USUAL, now);
    now += 2 * timeout.toNanos() - 1;
    return timeout.toSeconds();
  }

  @Test
  void timeoutDoublesWhileElectionsFailAndReturnsWithAStableLeader() {
    var seconds = new ArrayList<Long>();
    for (int i = 0; i < 7; i++) {
      seconds.add(failedElection());
    }
    assertEquals(List.of(1L, 1L, 1L, 2L, 4L, 8L, 8L), seconds);
    now += USUAL.toNanos();
    assertEquals(USUAL, backoff.timeout(USUAL, now));
    assertEquals(1, failedElection());
  }
}
