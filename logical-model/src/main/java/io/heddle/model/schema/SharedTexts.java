package io.heddle.model.schema;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.runtime.Recent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lets rows share equal texts, such as the keys of their maps and the UUIDs of their groups. A
 * parser makes an object for each.
 */
public final class SharedTexts {
  /** Longer texts are seldom equal. */
  private static final int LONGEST = 64;

  private static final Recent<String> RECENT = new Recent<>();

  private SharedTexts() {}

  /** Returns an equal text, an earlier object if possible. */
  public static String of(String text) {
    return text.length() > LONGEST ? text : RECENT.shared(text);
  }

  /** Returns an equal row. Its maps keep their order. */
  public static Message in(Kind kind, Message row) {
    var copy = row.newBuilderForType();
    for (var column : kind.columns()) {
      if (!column.isDefault(row)) {
        column.write(copy, shared(column.value(row)));
      }
    }
    return copy.setUnknownFields(row.getUnknownFields()).build();
  }

  private static Object shared(Object value) {
    if (value instanceof String text) {
      return of(text);
    } else if (value instanceof List<?> elements) {
      var all = new ArrayList<>(elements.size());
      elements.forEach(element -> all.add(shared(element)));
      return all;
    } else if (value instanceof MapEntry<?, ?> entry
        && entry.getKey() instanceof String key
        && entry.getValue() instanceof String text) {
      return Map.entry(of(key), of(text));
    }
    return value;
  }
}
