package io.heddle.northbound.resource.draft;

import com.google.common.primitives.Longs;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The fields of a resource that its main row records in external_ids. A field that a request leaves
 * out keeps its value, unless the change prunes. Defaults have no key.
 */
public final class Settings {
  private final Stored<?> old;
  private final Draft draft;
  private final Map<String, String> values = new LinkedHashMap<>();

  public Settings(Stored<?> old, Draft draft) {
    this.old = old;
    this.draft = draft;
  }

  /** Returns the field's value after the change; an empty text is the default. */
  public String text(String key, Optional<String> wanted) {
    return set(key, wanted.orElse(draft.rights().exact() ? "" : old.id(key)));
  }

  /** The same for a number, whose default is 0. */
  public long number(String key, boolean given, int wanted) {
    var text = text(key, Fields.given(given, wanted == 0 ? "" : Integer.toUnsignedString(wanted)));
    return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
  }

  /** The same for a list, which is sorted. */
  public <T> List<T> list(
      String key, String field, List<String> wanted, Function<String, T> parser) {
    var texts =
        wanted.isEmpty() && !draft.rights().exact()
            ? old.words(key)
            : Fields.nonEmpty(field, wanted);
    var all =
        texts.stream()
            .map(String::strip)
            .map(parser)
            .distinct()
            .sorted(Comparator.comparing(Object::toString))
            .toList();
    set(key, Addresses.text(all));
    return all;
  }

  public String set(String key, String value) {
    if (!value.isEmpty()) {
      draft.requireUpgrade();
    }
    values.put(key, value);
    return value;
  }

  public void writeTo(BiConsumer<String, String> put, Consumer<String> remove) {
    values.forEach(
        (key, value) -> {
          if (value.isEmpty()) {
            remove.accept(key);
          } else {
            put.accept(key, value);
          }
        });
  }
}
