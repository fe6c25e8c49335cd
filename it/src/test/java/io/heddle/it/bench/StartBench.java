package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.print;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * CPU time that the installed distribution needs to start with an empty data folder. The variable
 * HEDDLE_JAVA_HOME chooses its Java.
 */
class StartBench {
  private static final int STARTS = Integer.getInteger("heddle.bench.repetitions", 3);

  /** Work that continues after the report of readiness belongs to the start. */
  private static final Duration AFTERWARDS = Duration.ofSeconds(2);

  @TempDir Path folder;

  @Test
  @Timeout(900)
  void empty() throws Exception {
    Distribution.cacheClasses();
    var cpu = new double[STARTS];
    var elapsed = new double[STARTS];
    var java = "";
    for (int n = 0; n < STARTS; n++) {
      long begin = System.nanoTime();
      try (var heddle = new Distribution(Files.createDirectory(folder.resolve("" + n)), Map.of())) {
        heddle.awaitReady();
        elapsed[n] = (System.nanoTime() - begin) / 1e9;
        TimeUnit.NANOSECONDS.sleep(AFTERWARDS.toNanos());
        cpu[n] = heddle.cpuSeconds() + scriptSeconds(heddle.handle());
        java = heddle.handle().info().command().orElseThrow();
      }
    }
    print(
        "a start with %s: %.2f CPU s, ready after %.1f s (medians; CPU s of each: %s)",
        java,
        median(cpu),
        median(elapsed),
        Arrays.stream(cpu).mapToObj(seconds -> Math.round(100 * seconds) / 100.0).toList());
  }

  /** CPU time of the programs that the start script has run: cutime and cstime in proc(5). */
  private static double scriptSeconds(ProcessHandle process) throws Exception {
    var stat = Files.readString(Path.of("/proc", "" + process.pid(), "stat"));
    var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / 100.0;
  }
}
