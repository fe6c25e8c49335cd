package io.heddle.model.problem;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Makes one problem of those that many rows have in the same words. Messages name their cause, such
 * as a missing address set or gateway, so these problems have one remedy.
 */
final class SharedCauses {
  /** Rows with the same problem that still get a line each. */
  static final int APART = 3;

  /** Further rows that the common problem names. */
  static final int NAMED = 10;

  private record Wording(String kind, String message, Impact impact) {}

  private SharedCauses() {}

  static List<Problem> merge(List<Problem> problems) {
    var groups = new LinkedHashMap<Wording, List<Problem>>();
    problems.stream()
        .distinct()
        .forEach(
            one ->
                groups
                    .computeIfAbsent(
                        new Wording(one.kind(), one.message(), one.impact()),
                        any -> new ArrayList<>())
                    .add(one));
    return groups.values().stream()
        .flatMap(same -> (same.size() > APART ? List.of(common(same)) : same).stream())
        .toList();
  }

  private static Problem common(List<Problem> same) {
    var sorted = same.stream().sorted(Problem.ORDER).toList();
    var first = sorted.get(0);
    int others = same.size() - 1;
    var names =
        sorted.stream().skip(1).limit(NAMED).map(Problem::name).collect(Collectors.joining(", "));
    var message =
        "%s (also %d other rows: %s%s)"
            .formatted(first.message(), others, names, others > NAMED ? ", …" : "");
    return new Problem(first.kind(), first.name(), message, first.impact(), first.row());
  }
}
