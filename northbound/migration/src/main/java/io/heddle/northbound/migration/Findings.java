package io.heddle.northbound.migration;

import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Problems of which each is named once, with one of its rows and the number of the others. */
final class Findings {
  private record Finding(Impact impact, String kind, String message) {}

  private final Map<Finding, List<String>> rows = new LinkedHashMap<>();

  void add(Impact impact, String kind, String name, String message) {
    rows.computeIfAbsent(new Finding(impact, kind, message), f -> new ArrayList<>()).add(name);
  }

  /** Returns them in {@link Problem#ORDER}. */
  List<Problem> list() {
    var problems = new ArrayList<Problem>();
    rows.forEach(
        (finding, names) -> {
          int others = names.size() - 1;
          var more = others == 0 ? "" : " and " + others + " more";
          problems.add(
              new Problem(
                  finding.impact(),
                  finding.kind(),
                  Collections.min(names) + more,
                  finding.message()));
        });
    problems.sort(Problem.ORDER);
    return problems;
  }
}
