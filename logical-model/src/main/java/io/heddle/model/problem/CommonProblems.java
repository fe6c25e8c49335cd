package io.heddle.model.problem;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The problems of a source that finds the same on each member. Each commit may change a few of
 * thousands, so only readers make lists of them.
 */
final class CommonProblems {
  private record Merged(long changes, List<Problem> problems) {}

  /** How often each is reported. */
  private final Map<Problem, Integer> all = new LinkedHashMap<>();

  private final AtomicLong changes = new AtomicLong();
  private volatile Merged merged = new Merged(0, List.of());

  CommonProblems(List<Problem> problems) {
    change(List.of(), problems);
  }

  synchronized void change(List<Problem> removed, List<Problem> added) {
    if (!removed.equals(added)) {
      added.forEach(problem -> all.merge(problem, 1, Integer::sum));
      removed.forEach(
          problem -> all.computeIfPresent(problem, (same, count) -> count == 1 ? null : count - 1));
      changes.incrementAndGet();
    }
  }

  List<Problem> byRow() {
    return oldest(Problems.PER_SOURCE);
  }

  /** One problem for all rows that share it. The source does not wait for the merging. */
  List<Problem> merged() {
    long now = changes.get();
    var last = merged;
    if (last.changes() != now) {
      var shared = SharedCauses.merge(oldest(Integer.MAX_VALUE));
      last = new Merged(now, shared.stream().limit(Problems.PER_SOURCE).toList());
      merged = last;
    }
    return last.problems();
  }

  /** Returns all problems of one subject, also beyond the limit of a source. */
  synchronized List<Problem> about(String kind, String name) {
    return all.keySet().stream()
        .filter(one -> one.kind().equals(kind) && one.name().equals(name))
        .toList();
  }

  private synchronized List<Problem> oldest(int most) {
    return all.keySet().stream().limit(most).toList();
  }
}
