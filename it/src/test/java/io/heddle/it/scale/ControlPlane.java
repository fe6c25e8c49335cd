package io.heddle.it.scale;

import io.heddle.it.packets.DummySwitch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Heddle or OVN, without the switches. */
interface ControlPlane extends AutoCloseable {
  /** Opens a new connection. */
  NorthboundClient client() throws IOException;

  /** Takes control of a host. */
  void adopt(DummySwitch host);

  List<ProcessHandle> processes();

  /** The processor time that all processes have used. */
  default double processorSeconds() {
    return processes().stream()
        .mapToDouble(process -> process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
        .sum();
  }

  /** Returns the percentage of one processor that all processes use while nothing changes. */
  default double idlePercent(Duration time) throws InterruptedException {
    double before = processorSeconds();
    Thread.sleep(time.toMillis());
    return 100 * (processorSeconds() - before) / time.toSeconds();
  }

  /** The resident memory of all processes, in which shared pages count once. */
  default long megabytes() throws IOException {
    long kilobytes = 0;
    for (var process : processes()) {
      kilobytes +=
          Files.readAllLines(Path.of("/proc/" + process.pid() + "/smaps_rollup")).stream()
              .filter(line -> line.startsWith("Pss:"))
              .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
              .sum();
    }
    return kilobytes / 1_024;
  }
}
