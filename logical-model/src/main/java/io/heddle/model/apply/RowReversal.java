package io.heddle.model.apply;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Undoes one change of a row that may have changed again. Only the columns, keys of maps and
 * elements of sets that the change touched get their earlier values.
 */
final class RowReversal {
  private RowReversal() {}

  /**
   * Returns the row without the change; empty if that would overwrite a later value.
   *
   * @param overwrite whether later values may be overwritten; asked only if there are some
   */
  static Optional<Row> of(Row now, Change change, BooleanSupplier overwrite) {
    var before = change.before().orElseThrow().value();
    var after = change.after().orElseThrow().value();
    var value = now.value().toBuilder();
    for (var column : Configuration.columns(change.kind())) {
      if (Configuration.same(column, before, after)
          || Configuration.same(column, before, now.value())) {
        continue;
      }
      boolean intact = Configuration.same(column, after, now.value());
      var merged =
          !intact && column.isRepeated()
              ? merged(column, before, after, now.value())
              : Optional.<List<?>>empty();
      if (!intact && merged.isEmpty() && !overwrite.getAsBoolean()) {
        return Optional.empty();
      }
      value.clearField(column.field());
      if (merged.isPresent()) {
        column.write(value, merged.get());
      } else if (!column.isDefault(before)) {
        column.write(value, column.value(before));
      }
    }
    return Optional.of(new Row(now.uuid(), value.build(), now.created(), now.version()));
  }

  private static Optional<List<?>> merged(
      Column column, Message before, Message after, Message now) {
    var was = byKey(column, before);
    var became = byKey(column, after);
    var result = byKey(column, now);
    var keys = new LinkedHashSet<>(was.keySet());
    keys.addAll(became.keySet());
    boolean returns = false;
    boolean gone = false;
    for (var key : keys) {
      var earlier = was.get(key);
      var present = result.get(key);
      if (Objects.equals(earlier, became.get(key))) {
        continue;
      }
      if (Objects.equals(earlier, present)) {
        gone |= earlier == null;
      } else if (Objects.equals(present, became.get(key))) {
        returns |= earlier != null;
        result.compute(key, (same, element) -> earlier);
      } else {
        return Optional.empty();
      }
    }
    // The change replaced an element, such as an address, and a later one replaced it again.
    return !column.isMap() && returns && gone
        ? Optional.empty()
        : Optional.of(List.copyOf(result.values()));
  }

  /** An element of a set is its own key. */
  private static Map<Object, Object> byKey(Column column, Message row) {
    var elements = new LinkedHashMap<Object, Object>();
    for (var element : column.elements(row)) {
      elements.put(element instanceof MapEntry<?, ?> entry ? entry.getKey() : element, element);
    }
    return elements;
  }
}
