package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RotationTest {
  @Test
  void successiveNumbersChooseEachElementOnce() {
    var all = IntStream.range(0, 21).boxed().toList();
    var chosen =
        LongStream.range(1003, 1011).boxed().flatMap(n -> Rotation.share(n, all, 8).stream());
    assertEquals(all, chosen.sorted().toList());
    assertEquals(List.of("b"), Rotation.share(5, List.of("a", "b"), 8));
  }

  @Test
  void theNumberIsFreshUnlessItIsGiven() {
    assertTrue(LongStream.generate(() -> Rotation.parse("")).limit(5).distinct().count() > 1);
    assertEquals(17, Rotation.parse("017"));
    assertThrows(IllegalArgumentException.class, () -> Rotation.parse("-1"));
  }

  @Test
  void aSlowMachineRunsFewerSeedsButTheMinimum() {
    var budget = new SeedBudget(2, Duration.ofNanos(100));
    assertArrayEquals(new long[] {7, 8, 9, 10}, run(budget, 30));
    assertArrayEquals(new long[] {7, 8}, run(budget, 500));
  }

  @Test
  void aMisspelledDepthIsRefused() {
    assertEquals(Depth.QUICK, Depth.parse("Quick "));
    assertEquals(Depth.THOROUGH, Depth.parse(""));
    assertThrows(IllegalArgumentException.class, () -> Depth.parse("fast"));
  }

  private static long[] run(SeedBudget budget, long nanosPerSeed) {
    var clock = new AtomicLong(1_000);
    return budget.fresh(7, clock::get).peek(seed -> clock.addAndGet(nanosPerSeed)).toArray();
  }
}
