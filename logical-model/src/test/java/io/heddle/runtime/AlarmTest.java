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
      new Alarm(scheduler.loop("test"), scheduler::nanos, Duration.ofSeconds(1), this::check);

  private final List<Long> deadlines = new ArrayList<>();

  private void check() {
    runs.add(time.elapsed().toSeconds());
    deadlines.removeIf(alarm::isDue);
  }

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

  @Test
  void itRunsOnceForEachCheckedDeadlineUntilItEnds() {
    List.of(60, 5, 5, 20, 900).forEach(s -> deadlines.add(alarm.after(Duration.ofSeconds(s))));
    time.runFor(Duration.ofMinutes(10));
    alarm.end();
    alarm.soon();
    time.runFor(Duration.ofMinutes(10));

    assertEquals(List.of(5L, 20L, 60L), runs);
  }

  @Test
  void alignedAlarmsOfDifferentAgesRunTogether() {
    var loop = scheduler.loop("shared");
    var times = new ArrayList<Duration>();
    var alarms = new ArrayList<Alarm>();
    for (int i = 0; i < 3; i++) {
      alarms.add(
          Alarm.aligned(
              loop, scheduler::nanos, Duration.ofMinutes(1), () -> times.add(time.elapsed())));
      time.runFor(Duration.ofSeconds(7));
    }
    alarms.forEach(Alarm::soon);
    time.runFor(Duration.ofMinutes(2));

    assertEquals(0, times.get(2).minus(times.get(0)).toSeconds());
  }
}
