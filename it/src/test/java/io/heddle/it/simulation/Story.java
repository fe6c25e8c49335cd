package io.heddle.it.simulation;

import io.heddle.runtime.VirtualTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What has happened in one run, and the place where invariants fail. */
final class Story {
  /** The lines before a failure that are printed, besides those about faults. */
  private static final int LAST = Integer.getInteger("simulation.lines", 60);

  private final VirtualTime time;
  private final List<String> lines = new ArrayList<>();
  private final Set<Integer> faults = new HashSet<>();

  Story(VirtualTime time) {
    this.time = time;
  }

  void tell(String what) {
    long millis = time.elapsed().toMillis();
    lines.add(
        millis / 1_000 + "." + Long.toString(1_000 + millis % 1_000).substring(1) + "  " + what);
  }

  /** Notes the beginning or the end of a fault. */
  void fault(String what) {
    faults.add(lines.size());
    tell("== " + what);
  }

  /** Ends the run. */
  void fail(String why) {
    tell("FAILED: " + why);
    time.fail(new AssertionError(why));
  }

  /** Drops the lines so far. */
  void forget() {
    lines.clear();
    faults.clear();
  }

  List<String> lines() {
    return List.copyOf(lines);
  }

  /** All faults, and the last events. */
  String summary() {
    return IntStream.range(0, lines.size())
        .filter(line -> faults.contains(line) || line >= lines.size() - LAST)
        .mapToObj(lines::get)
        .collect(Collectors.joining("\n"));
  }
}
