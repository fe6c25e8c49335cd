package io.heddle.northbound.view;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Text in columns, each as wide as its widest cell. */
public final class TextTable {
  private static final int GAP = 2;

  private final List<List<String>> lines = new ArrayList<>();

  public TextTable(String... headings) {

    lines.add(List.of(headings));
  }

  /** Adds a line with one cell for each heading. */
  public void add(String... cells) {
    add(List.of(cells));
  }

  void add(List<String> cells) {
    lines.add(cells.stream().map(SafeText::oneLine).toList());
  }

  String textUnlessEmpty() {
    return lines.size() == 1 ? "" : text();
  }

  public String text() {
    var shown = IntStream.range(0, lines.get(0).size()).filter(this::isShown).toArray();
    var widths = Arrays.stream(shown).map(this::width).toArray();
    var text = new StringBuilder();
    for (var line : lines) {
      var cells = new StringBuilder();
      for (int i = 0; i < shown.length; i++) {
        var cell = line.get(shown[i]);
        cells.append(cell).append(" ".repeat(widths[i] - cell.length() + GAP));
      }
      text.append(cells.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private boolean isShown(int column) {
    return lines.stream().skip(1).anyMatch(line -> !line.get(column).isEmpty());
  }

  private int width(int column) {
    return lines.stream().mapToInt(line -> line.get(column).length()).max().orElse(0);
  }
}
