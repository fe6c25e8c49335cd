package io.heddle.model.ovn;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The notes in ovn-notes.txt, where Heddle restricts a column or differs from OVN. */
public final class OvnCaveats {
  private OvnCaveats() {}

  /**
   * Returns Markdown with links to the manual, by "TABLE", "TABLE COLUMN" or "TABLE COLUMN:KEY".
   * KEY is a key of a map or a value. The note of a table only names its pages.
   */
  public static Map<String, String> read() {
    var notes = new LinkedHashMap<String, String>();
    var table = "";
    for (var line : lines("/ovn-notes.txt")) {
      var parts = line.strip().split(" = ", 2);
      if (line.startsWith(" ")) {
        for (var name : parts[0].split(" ", -1)) {
          notes.put(table + " " + name, parts[1]);
        }
      } else {
        table = parts[0];
        notes.put(table, parts[1]);
      }
    }
    return notes;
  }

  /** Returns the lines of a resource, without empty ones and comments. */
  static List<String> lines(String resource) {
    try (var in = OvnCaveats.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("//"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
