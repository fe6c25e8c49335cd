package io.heddle.northbound.writer;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;

/** The last report of all members, for a caller that must not block. Thread-safe. */
final class RecentActivity {
  private record Read(ActivityReport report, long asked, long arrived) {}

  private final ActivityReader reader;
  private final Scheduler scheduler;
  private final Runnable arrived;

  // Guarded by this.
  private Optional<Read> last = Optional.empty();
  private boolean asking;

  /**
   * @param arrived is called when a question has ended; it must not block
   */
  RecentActivity(ActivityReader reader, Scheduler scheduler, Runnable arrived) {
    this.reader = reader;
    this.scheduler = scheduler;
    this.arrived = arrived;
  }

  /**
   * Returns the last report if it is new enough, and otherwise asks for another.
   *
   * @param since the earliest time of the question, in {@link Scheduler#nanos}
   * @param age the longest time since the answer
   */
  synchronized Optional<ActivityReport> get(long since, Duration age) {
    long now = scheduler.nanos();
    var fresh =
        last.filter(read -> read.asked() - since >= 0 && now - read.arrived() < age.toNanos());
    if (fresh.isEmpty() && !asking) {
      var answer = reader.read();
      asking = true;
      BackgroundTasks.whenComplete(
          answer, (report, failure) -> ended(Optional.ofNullable(report), now));
    }
    return fresh.map(Read::report);
  }

  private synchronized void ended(Optional<ActivityReport> report, long asked) {
    asking = false;
    last = report.map(found -> new Read(found, asked, scheduler.nanos()));
    arrived.run();
  }
}
