package io.heddle.northbound.rowfile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A value in a file as it was typed. The type of its field determines what it means. */
sealed interface FileValue {
  /** The line on which the value begins, from 1. */
  int line();

  /**
   * @param style distinguishes {@code 1.10} from {@code "1.10"}
   */
  record Scalar(String text, Style style, int line) implements FileValue {}

  record Sequence(List<FileValue> elements, int line) implements FileValue {
    Sequence(int line) {
      this(new ArrayList<>(), line);
    }
  }

  record Mapping(Map<String, FileValue> fields, int line) implements FileValue {
    Mapping(int line) {
      this(new LinkedHashMap<>(), line);
    }
  }

  enum Style {
    QUOTED,
    PLAIN,
    /** JSON's null, or a missing value in YAML. */
    ABSENT
  }
}
