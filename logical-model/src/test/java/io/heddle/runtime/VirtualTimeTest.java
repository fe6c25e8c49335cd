package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VirtualTimeTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static String race(long seed) {
    var time = new VirtualTime(seed);
    var process = time.process();
    var order = new StringBuilder();
    List.of("a", "b", "c").forEach(name -> process.loop(name).execute(() -> order.append(name)));
    time.runFor(SECOND);
    return order.toString();
  }

  @Test
  void theSeedDecidesTheOrderOfThreads() {
    var orders = LongStream.range(0, 100).mapToObj(VirtualTimeTest::race).toList();
    assertEquals(6, Set.copyOf(orders).size());
    assertEquals(orders, LongStream.range(0, 100).mapToObj(VirtualTimeTest::race).toList());
  }

  @Test
  void aPausedProcessContinuesAndAKilledOneDoesNot() {
    var time = new VirtualTime(1);
    var process = time.process();
    var seconds = new ArrayList<Long>();
    process.loop("test").every(SECOND, () -> seconds.add(time.elapsed().toSeconds()));
    time.runFor(Duration.ofMillis(2_500));
    process.pause();
    time.runFor(Duration.ofSeconds(10));
    process.resume();
    time.runFor(Duration.ofMillis(1_500));
    process.kill();
    time.runFor(Duration.ofHours(1));
    assertEquals(List.of(1L, 2L, 12L, 13L), seconds);
  }

  @Test
  void anExceptionOfATaskFailsTheTest() {
    var time = new VirtualTime(1);
    time.process()
        .after(
            SECOND,
            () -> {
              throw new IllegalStateException("broken");
            });
    assertEquals(
        "broken",
        assertThrows(AssertionError.class, () -> time.runFor(Duration.ofDays(1))).getMessage());
  }
}
