package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Bits;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class QueryCountsTest {
  /** Returns the ports that get a bypass within six seconds, by the position of their rate. */
  private static Set<Integer> bypassed(boolean otherNames, int... perSecond) {
    long origin = -Duration.ofDays(1).toNanos();
    var counts = new QueryCounts(origin);
    var found = new TreeSet<Integer>();
    for (int millis = 0; millis < 6_000; millis++) {
      long now = origin + Duration.ofMillis(millis).toNanos();
      for (int i = 0; i < perSecond.length; i++) {
        var port = new QueryCounts.Port(Bits.of(1), Bits.of(i));
        boolean sends = (millis + 1) * perSecond[i] / 1_000 > millis * perSecond[i] / 1_000;
        if (sends && !counts.add(port, Optional.empty(), otherNames, now).isEmpty()) {
          found.add(i);
        }
      }
    }
    return found;
  }

  @Test
  void onlyTheBusiestPortsOfAHostAtItsLimitGetABypass() {
    assertEquals(Set.of(), bypassed(true, 850, 850));
    assertEquals(Set.of(0, 1), bypassed(true, 740, 740, 500, 20));
  }

  @Test
  void queriesForHeddlesNamesGetNoBypass() {
    assertEquals(Set.of(0), bypassed(true, 1_000));
    assertEquals(Set.of(), bypassed(false, 1_000));
  }
}
