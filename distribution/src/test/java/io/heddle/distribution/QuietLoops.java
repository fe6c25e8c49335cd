package io.heddle.distribution;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/**
 * Checks the timers of a packaged member without work. {@code QuietMemberTest} does so in the
 * simulation, which lacks TLS, enrolment, the servers and the container.
 */
final class QuietLoops {
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final Pattern RUNS =
      Pattern.compile("(?m)^heddle_loop_runs_total\\{loop=\"(.+)\"} (\\S+)$");

  /**
   * The most tasks a second, by loop. Other loops run none. The metric does not count the check of
   * the TLS files.
   */
  private static final Map<String, Double> RATES =
      Map.ofEntries(
          entry("backups", 1.0),
          entry("division", 2.0),
          entry("enrolment", 0.05),
          entry("openflow", 1.0),
          entry("openflow-clock", 1.0),
          entry("other", 12.0),
          entry("ovsdb-io", 0.5),
          entry("ovsdb-work", 0.5),
          entry("progress", 2.0),
          entry("readiness", 1.0),
          entry("silent-members", 2.0),
          entry("store-answers", 0.5),
          entry("store-heartbeats", 8.0),
          entry("store-members", 5.0),
          entry("store-watch", 0.5),
          entry("tunnels", 0.5),
          entry("upkeep", 0.5));

  private QuietLoops() {}

  /**
   * Waits for a window without other work than the known timers. A further timer with a shorter
   * period than the window is in each window; a slow machine only makes timers rarer.
   *
   * @param metrics fetches the member's metrics
   */
  static void await(Callable<String> metrics) throws Exception {
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    var excess = excess(metrics);
    while (!excess.isEmpty() && System.nanoTime() < deadline) {
      excess = excess(metrics);
    }
    assertEquals(Map.of(), excess, "tasks a second of a quiet member");
  }

  private static Map<String, Double> excess(Callable<String> metrics) throws Exception {
    long start = System.nanoTime();
    var before = runs(metrics.call());
    Thread.sleep(WINDOW.toMillis());
    var after = runs(metrics.call());
    double seconds = (System.nanoTime() - start) / 1e9;
    assertTrue(after.keySet().containsAll(RATES.keySet()), after::toString);
    var excess = new TreeMap<String, Double>();
    after.forEach(
        (loop, total) -> {
          double runs = total - before.getOrDefault(loop, 0.0);
          // Each of a loop's timers can run both at the start and at the end of the window.
          double allowed = RATES.containsKey(loop) ? RATES.get(loop) * seconds + 2 : 0;
          if (runs > allowed) {
            excess.put(loop, runs / seconds);
          }
        });
    return excess;
  }

  private static Map<String, Double> runs(String metrics) {
    var runs = new TreeMap<String, Double>();
    RUNS.matcher(metrics)
        .results()
        .forEach(line -> runs.put(line.group(1), Double.valueOf(line.group(2))));
    return runs;
  }
}
