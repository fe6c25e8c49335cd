package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One index of a kind of row.
 *
 * @param name the names of its columns, joined by commas
 * @param columns not repeated if there are several
 * @param derived computes the values of a row in an index that has no columns
 */
public record Index(
    Kind kind,
    String name,
    List<Column> columns,
    Optional<Function<Message, List<String>>> derived) {
  Index(Kind kind, String name, List<Column> columns) {
    this(kind, name, columns, Optional.empty());
  }

  Index(Kind kind, String name, Function<Message, List<String>> derived) {
    this(kind, name, List.of(), Optional.of(derived));
  }

  /** Returns the key of a row in an index without repeated columns. */
  public IndexKey key(Message row) {
    if (columns.size() == 1) {
      return key(columns.get(0).text(row));
    }
    var texts = new StringJoiner(",");
    columns.forEach(column -> texts.add(column.text(row)));
    return key(texts.toString());
  }

  private IndexKey key(String value) {
    return new IndexKey(kind, name, value);
  }

  /**
   * Returns the keys of a row: one for each element of a repeated column, none if a reference is
   * empty or an optional column is absent.
   */
  public Set<IndexKey> keys(Message row) {
    if (derived.isPresent()) {
      return keys(derived.get().apply(row));
    }
    var column = columns.get(0);
    if (isNowhere(column, row)) {
      return Set.of();
    }
    return column.isRepeated() ? keys(column.texts(row)) : Set.of(key(row));
  }

  private Set<IndexKey> keys(List<String> values) {
    if (values.size() < 2) {
      return values.isEmpty() ? Set.of() : Set.of(key(values.get(0)));
    }
    var keys = new LinkedHashSet<IndexKey>();
    values.forEach(value -> keys.add(key(value)));
    return keys;
  }

  private boolean isNowhere(Column column, Message row) {
    boolean reference = column.references().isPresent();
    boolean optional = column.hasPresence() && columns.size() == 1;
    return ((reference || column.isRepeated() || optional) && column.isDefault(row))
        || (reference && !column.isRepeated() && column.text(row).isEmpty());
  }

  /**
   * Avoids a set of keys in the most frequent case: at most one key, and a row that is added or
   * deleted.
   */
  private void each(Message row, Consumer<IndexKey> place) {
    if (derived.isPresent() || columns.get(0).isRepeated()) {
      keys(row).forEach(place);
    } else if (!isNowhere(columns.get(0), row)) {
      place.accept(key(row));
    }
  }

  /**
   * Reports the keys that a changed row leaves and enters.
   *
   * @param before empty if the row is new
   * @param after empty if the row was deleted
   */
  public void moved(
      Optional<Row> before,
      Optional<Row> after,
      Consumer<IndexKey> left,
      Consumer<IndexKey> entered) {
    if (before.isEmpty()) {
      if (after.isPresent()) {
        each(after.get().value(), entered);
      }
    } else if (after.isEmpty()) {
      each(before.get().value(), left);
    } else if (!same(before.get().value(), after.get().value())) {
      var was = keys(before.get().value());
      var is = keys(after.get().value());
      onlyIn(was, is, left);
      onlyIn(is, was, entered);
    }
  }

  private static void onlyIn(Set<IndexKey> keys, Set<IndexKey> others, Consumer<IndexKey> place) {
    for (var key : keys) {
      if (!others.contains(key)) {
        place.accept(key);
      }
    }
  }

  /** Returns whether two rows have the same keys. */
  private boolean same(Message one, Message other) {
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).same(one, other)) {
        return false;
      }
    }
    return derived.isEmpty() || derived.get().apply(one).equals(derived.get().apply(other));
  }
}
