package io.heddle.it.scale;

import static io.heddle.it.bench.BenchFigures.print;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The processor time of members and of their threads, phase by phase. It asks the kernel, so it
 * works for every release and includes Java's own threads. Names have at most 15 characters there.
 */
final class ProcessorTimes {
  private static final int SHOWN = Integer.getInteger("heddle.bench.threads", 8);

  private final ControlPlane members;

  /** Seconds until the last report, by process or by the folder of a thread. */
  private final Map<Object, Double> reported = new HashMap<>();

  ProcessorTimes(ControlPlane members) {
    this.members = members;
  }

  /** Prints the times since the last call. */
  void report(String phase) throws IOException {
    var processes = members.processes();
    print(
        "  processor time of %s: members %s s, stand-ins and client %s s",
        phase, processes.stream().map(this::seconds).toList(), seconds(ProcessHandle.current()));
    var byName = new HashMap<String, Double>();
    for (var process : processes) {
      try (var threads = Files.list(Path.of("/proc", "" + process.pid(), "task"))) {
        threads.forEach(thread -> add(thread, byName));
      }
    }
    print(
        "    ms for each member: %s",
        byName.entrySet().stream()
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .limit(SHOWN)
            .map(one -> one.getKey() + " " + Math.round(1e3 * one.getValue() / processes.size()))
            .collect(Collectors.joining(", ")));
  }

  private String seconds(ProcessHandle process) {
    double total = process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    return String.format(Locale.ROOT, "%.1f", sinceReport(process, total));
  }

  private void add(Path thread, Map<String, Double> byName) {
    try {
      var name = Files.readString(thread.resolve("comm")).strip();
      long nanos = Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
      byName.merge(
          name.matches("(GC|G1) .*")
              ? "garbage collector"
              : name.replaceAll("^heddle-|[-#\\d]+$", ""),
          sinceReport(thread, nanos / 1e9),
          Double::sum);
    } catch (IOException ended) {
      // Its time is part of that of the process.
    }
  }

  private double sinceReport(Object user, double total) {
    return total - Objects.requireNonNullElse(reported.put(user, total), 0.0);
  }
}
