package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Change of one row by a commit; at least one of the two sides is present. */
public record Change(Kind kind, UUID uuid, Optional<Row> before, Optional<Row> after) {
  /**
   * Reports each index key that the row left or entered.
   *
   * @param indexes the names of the indexes to consider
   */
  public void forEachMove(Set<String> indexes, Consumer<IndexKey> place) {
    if (indexes.isEmpty()) {
      return;
    }
    for (var index : kind.everyIndex()) {
      if (indexes.contains(index.name())) {
        index.moved(before, after, place, place);
      }
    }
  }

  /** The encoded size of the row before and after the change, in bytes. */
  public long bytes() {
    return bytes(before) + bytes(after);
  }

  private static long bytes(Optional<Row> row) {
    return row.isPresent() ? row.get().value().getSerializedSize() : 0;
  }

  /** The row before and after the change, as far as it exists. */
  public Stream<Row> sides() {
    if (before.isEmpty() || after.isEmpty()) {
      return (before.isEmpty() ? after : before).stream();
    }
    return Stream.of(before.get(), after.get());
  }

  public <T extends Message> Stream<T> sides(Class<T> type) {
    return sides().map(row -> row.as(type));
  }

  /** Whether the row was created, deleted or renamed. */
  public boolean changesName() {
    return !before.map(Row::name).equals(after.map(Row::name));
  }

  /** Returns the change that undoes this one. */
  public Change inverse() {
    return new Change(kind, uuid, after, before);
  }

  /** Merges this change with a later one of the same row. */
  public Change then(Change other) {
    return new Change(kind, uuid, before, other.after);
  }
}
