package io.heddle.model.relation;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Reads a row of another server's database, such as a host's or OVN's. The server chooses the
 * schema, so a column that is missing or has another type reads as empty.
 */
public interface ColumnValues {
  /** Returns an empty datum for a column that the server's schema lacks. */
  Datum get(String column);

  /** Returns a string; empty if an optional one is not set. */
  default String text(String column) {
    return optionalText(column).orElse("");
  }

  default Optional<String> optionalText(String column) {
    return only(column, Atom.Text.class).map(Atom.Text::value);
  }

  default Set<String> texts(String column) {
    return get(column) instanceof Datum.Atoms set
        ? set.keys().stream()
            .filter(Atom.Text.class::isInstance)
            .map(ColumnValues::asText)
            .collect(Collectors.toUnmodifiableSet())
        : Set.of();
  }

  default OptionalLong number(String column) {
    return only(column, Atom.Whole.class)
        .map(whole -> OptionalLong.of(whole.value()))
        .orElse(OptionalLong.empty());
  }

  default boolean isTrue(String column) {
    return get(column).containsKey(Atom.of(true));
  }

  default Set<UUID> references(String column) {
    return get(column) instanceof Datum.Ids set ? set.ids() : Set.of();
  }

  /** Returns the reference of a column that has at most one. */
  default Optional<UUID> reference(String column) {
    return references(column).stream().findFirst();
  }

  /** Returns the value of a key in a map; empty if there is no such key. */
  default String entry(String column, String key) {
    return get(column).value(Atom.of(key)).map(ColumnValues::asText).orElse("");
  }

  /** Returns an immutable map, with numbers and UUIDs as text. */
  default Map<String, String> map(String column) {
    if (!(get(column) instanceof Datum.Pairs map) || map.isEmpty()) {
      return Map.of();
    }
    var texts = new HashMap<String, String>();
    map.pairs().forEach((key, value) -> texts.put(asText(key), asText(value)));
    return Map.copyOf(texts);
  }

  private <T extends Atom> Optional<T> only(String column, Class<T> type) {
    return get(column) instanceof Datum.Atoms set
        ? set.only().filter(type::isInstance).map(type::cast)
        : Optional.empty();
  }

  private static String asText(Atom atom) {
    return atom.plain().toString();
  }
}
