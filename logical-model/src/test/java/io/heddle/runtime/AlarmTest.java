package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final long start = scheduler.nanos();

  /** The seconds in which the task has run. */
  private final List<Long> runs = new ArrayList<>();

  private final Alarm alarm =
      new Alarm(
          scheduler.loop("test"),
          scheduler::nanos,
          Duration.ofSeconds(1),
          () -> runs.add(time.elapsed().toSeconds()));

  @Test
  void theEarliestDeadlineCausesOneRunAtItsTick() {
    for (long millis : List.of(9_000L, 2_100L, 2_900L, 5_000L)) {
      alarm.at(start + Duration.ofMillis(millis).toNanos());
    }
    time.runFor(Duration.ofMinutes(1));
    assertEquals(List.of(3L), runs);
  }

  @Test
  void frequentDeadlinesCauseOneRunForEachTick() {
    for (int i = 0; i < 25; i++) {
      alarm.soon();
      time.runFor(Duration.ofMillis(100));
    }
    time.runFor(Duration.ofMinutes(1));
    assertEquals(List.of(1L, 2L, 3L), runs);
  }
}
