package io.heddle.metrics;

import io.heddle.runtime.BackgroundTasks;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

/** The work of Heddle's threads, by their names. */
final class LoopMetrics implements Topic {
  private final Series runs;
  private final Series time;

  /** Sums of differences, so that they do not shrink when a thread ends. */
  private final Map<Tags, Double> seconds = new HashMap<>();

  private Map<Long, Long> nanosByThread = Map.of();

  LoopMetrics(MeterRegistry registry) {
    this.runs =
        new Series(
            registry,
            Series.Type.COUNTER,
            "heddle.loop.runs",
            "Tasks and timers that the loop has run, without events of sockets");
    this.time =
        new Series(
            registry,
            Series.Type.COUNTER,
            "heddle.loop.cpu.seconds",
            "CPU time of the loop's threads");
  }

  @Override
  public void refresh() {
    var threads = ManagementFactory.getThreadMXBean();
    var before = nanosByThread;
    nanosByThread = new HashMap<>();
    for (var thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      long nanos = thread == null ? -1 : threads.getThreadCpuTime(thread.getThreadId());
      if (nanos >= 0) {
        nanosByThread.put(thread.getThreadId(), nanos);
        seconds.merge(
            Tags.of("loop", BackgroundTasks.loopOf(thread.getThreadName())),
            (nanos - before.getOrDefault(thread.getThreadId(), 0L)) / 1e9,
            Double::sum);
      }
    }
    time.replace(seconds);
    var counts = new HashMap<>(Map.of(Tags.of("loop", "other"), 0.0));
    BackgroundTasks.runs().forEach((loop, n) -> counts.put(Tags.of("loop", loop), n.doubleValue()));
    runs.replace(counts);
  }
}
