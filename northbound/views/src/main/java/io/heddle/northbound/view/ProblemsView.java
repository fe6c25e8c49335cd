package io.heddle.northbound.view;

import java.util.List;

/** The command {@code problems}. */
public record ProblemsView(List<Line> problems) {
  public record Line(String kind, String name, String message, String impact) {}

  public String text() {
    var table = new TextTable("KIND", "NAME", "PROBLEM", "IMPACT");
    problems.forEach(line -> table.add(line.kind(), line.name(), line.message(), line.impact()));
    return table.textUnlessEmpty();
  }
}
