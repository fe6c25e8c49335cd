package io.heddle.northbound.client.text;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Text in columns, each as wide as its widest cell. Empty columns are left out. */
public final class TextTable {
  private final List<String[]> lines = new ArrayList<>();

  public TextTable(String... heads) {
    lines.add(heads);
  }

  public void add(String... cells) {
    lines.add(
        Arrays.stream(cells)
            .map(cell -> RowText.safe(cell.replaceAll("\\R", " ")))
            .toArray(String[]::new));
  }

  public String text() {
    var shown =
        IntStream.range(0, lines.get(0).length)
            .filter(c -> lines.stream().skip(1).anyMatch(line -> !line[c].isEmpty()))
            .toArray();
    var text = new StringBuilder();
    for (var line : lines) {
      var cells = new StringBuilder();
      for (int column : shown) {
        cells.append(line[column]).append(" ".repeat(width(column) - line[column].length() + 2));
      }
      text.append(cells.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private int width(int column) {
    return lines.stream().mapToInt(line -> line[column].length()).max().orElse(0);
  }
}
