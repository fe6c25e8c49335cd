package io.heddle.framework.flow;

import com.google.common.collect.ImmutableMap;
import java.util.Map;

/** Reads declarations, so that no second list of them is needed. */
final class Constants {
  private Constants() {}

  /** The public fields that a class declares or inherits, all of one type, with their names. */
  static <T> Map<T, String> of(Class<?> owner, Class<T> type) {
    var names = ImmutableMap.<T, String>builder();
    for (var field : owner.getFields()) {
      try {
        names.put(type.cast(field.get(null)), field.getName());
      } catch (IllegalAccessException e) {
        throw new LinkageError(field.toString(), e);
      }
    }
    return names.buildOrThrow();
  }
}
