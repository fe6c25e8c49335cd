package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Looks up single rows: in a snapshot, or through a wrapper that records what was read. */
public interface RowSource {
  Optional<Row> row(Class<? extends Message> type, UUID uuid);

  /** Returns the rows whose index columns have that value; see {@link Kind#indexes}. */
  Set<UUID> index(Class<? extends Message> type, String index, String value);

  /** Returns these rows themselves, in a new list without a defined order. */
  default List<Row> rows(Class<? extends Message> type, String index, String value) {
    var rows = new ArrayList<Row>(1);
    index(type, index, value).forEach(uuid -> row(type, uuid).ifPresent(rows::add));
    return rows;
  }

  /** Like {@link #rows}, but reads each row only when the stream needs it. */
  default Stream<Row> streamRows(Class<? extends Message> type, String index, String value) {
    return index(type, index, value).stream()
        .mapMulti((uuid, found) -> row(type, uuid).ifPresent(found));
  }

  /** Returns the values of {@link #streamRows}. */
  default <T extends Message> Stream<T> values(Class<T> type, String index, String value) {
    return streamRows(type, index, value).map(row -> row.as(type));
  }

  default <T extends Message> Optional<T> get(Class<T> type, UUID uuid) {
    var row = row(type, uuid);
    return row.isEmpty() ? Optional.empty() : Optional.of(row.get().as(type));
  }

  /** Returns a row with this value in the column "name"; any of them if there are several. */
  default Optional<Row> rowByName(Class<? extends Message> type, String name) {
    return streamRows(type, "name", name).findFirst();
  }

  default <T extends Message> Optional<T> byName(Class<T> type, String name) {
    return rowByName(type, name).map(row -> row.as(type));
  }
}
