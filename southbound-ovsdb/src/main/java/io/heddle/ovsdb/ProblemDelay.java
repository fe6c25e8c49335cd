package io.heddle.ovsdb;

import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Hides problems that last only a moment. Not thread-safe. */
final class ProblemDelay {
  private final Duration limit;
  private final Scheduler scheduler;
  private final Map<String, Long> since = new HashMap<>();

  ProblemDelay(Duration limit, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.limit = limit;
  }

  /** The current problems that have lasted longer than the limit. */
  List<String> lasting(List<String> wrong) {
    long now = scheduler.nanos();
    since.keySet().retainAll(wrong);
    wrong.forEach(what -> since.putIfAbsent(what, now));
    return wrong.stream().filter(what -> now - since.get(what) >= limit.toNanos()).toList();
  }
}
