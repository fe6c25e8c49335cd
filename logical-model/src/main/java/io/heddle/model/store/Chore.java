package io.heddle.model.store;

import com.google.protobuf.Message;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Repeats a task while the rows need it, and once more afterwards. So an unused feature has no
 * timer.
 */
public final class Chore implements AutoCloseable {
  private final Predicate<Snapshot> needed;
  private final Alarm alarm;
  private final Store.Subscription commits;

  /**
   * @param needed is asked after each commit and each run, so it must be quick
   */
  public Chore(
      Store store,
      Scheduler scheduler,
      Loop loop,
      Duration period,
      Predicate<Snapshot> needed,
      Runnable task) {
    this.needed = needed;
    this.alarm =
        new Alarm(
            loop,
            scheduler::nanos,
            period,
            () -> {
              follow(store.snapshot());
              task.run();
            });
    this.commits = store.subscribe((after, changes) -> follow(after));
    follow(commits.from());
  }

  public static Predicate<Snapshot> whileAny(Class<? extends Message> kind) {
    return snapshot -> !snapshot.rows(kind).isEmpty();
  }

  private void follow(Snapshot snapshot) {
    if (needed.test(snapshot)) {
      alarm.soon();
    }
  }

  @Override
  public void close() {
    commits.close();
    alarm.end();
  }
}
