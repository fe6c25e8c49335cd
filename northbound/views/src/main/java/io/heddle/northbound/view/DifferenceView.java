package io.heddle.northbound.view;

import io.heddle.v1.Difference;
import io.heddle.v1.FieldDifference;
import io.heddle.v1.RowDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The command {@code diff}, and the rows of a plan. */
public record DifferenceView(Difference difference) {
  public String text() {
    return isEmpty() ? "" : join(lines());
  }

  public boolean isEmpty() {
    return count() == 0;
  }

  int count() {
    return difference.getAdded() + difference.getChanged() + difference.getDeleted();
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    for (var row : difference.getRowsList()) {
      lines.add(heading(row) + (row.getDependent() ? " (dependent)" : ""));
      if (row.getUuid().isEmpty()
          && row.getType() == RowDifference.Type.CHANGED
          && row.getFieldsCount() == 0) {
        lines.add("    its settings stay, but its rows change");
      }
      row.getFieldsList().stream()
          .filter(
              field ->
                  row.getType() == RowDifference.Type.CHANGED || !field.getName().equals("name"))
          .forEach(field -> add(field, lines));
    }
    if (count() > difference.getRowsCount()) {
      lines.add(
          "The list ends at its limit, without "
              + (count() - difference.getRowsCount())
              + " more rows.");
    }
    return lines;
  }

  private static void add(FieldDifference field, List<String> lines) {
    if (field.getRemovedCount() > 0) {
      lines.add("    - " + field.getName() + ": " + String.join(", ", field.getRemovedList()));
    }
    if (field.getAddedCount() > 0) {
      lines.add("    + " + field.getName() + ": " + String.join(", ", field.getAddedList()));
    }
  }

  /** Such as "+ LogicalSwitch blue". */
  static String heading(RowDifference row) {
    var sign =
        switch (row.getType()) {
          case ADDED -> "+ ";
          case DELETED -> "- ";
          default -> "~ ";
        };
    return sign + row.getKind() + " " + (row.getName().isEmpty() ? row.getUuid() : row.getName());
  }

  /** Names a row whose fields are not shown. */
  static String brief(RowDifference row) {
    return row.getSummary().isEmpty()
        ? heading(row)
        : heading(row.toBuilder().setName("(" + row.getSummary() + ")").build());
  }

  /** A line break in a value must not be able to forge a line of a plan. */
  static String join(List<String> lines) {
    return lines.stream().map(line -> SafeText.oneLine(line) + "\n").collect(Collectors.joining());
  }
}
