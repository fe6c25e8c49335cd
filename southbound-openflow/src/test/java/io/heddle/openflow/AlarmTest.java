package io.heddle.openflow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An alarm wakes its task for each deadline, and at no other time. */
class AlarmTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();
  private final List<Long> deadlines = new ArrayList<>();
  private final List<Long> seconds = new ArrayList<>();
  private final Alarm alarm = new Alarm(scheduler.loop("clock"), scheduler, this::check);

  private void check() {
    seconds.add(time.elapsed().toSeconds());
    deadlines.removeIf(alarm::isDue);
  }

  @Test
  void itRingsOnceForEachTimeUntilItEnds() {
    Stream.of(60, 5, 5, 20, 900).forEach(s -> deadlines.add(alarm.after(Duration.ofSeconds(s))));
    time.runFor(Duration.ofMinutes(10));
    alarm.end();
    alarm.soon();
    time.runFor(Duration.ofMinutes(10));
    assertEquals(List.of(5L, 20L, 60L), seconds);
  }
}
