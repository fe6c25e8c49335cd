package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Rows that can also be listed by kind, such as those of a snapshot. */
public interface AllRows extends RowSource {
  /** Returns all rows of a kind as an unmodifiable map without a defined order. */
  Map<UUID, Row> rows(Kind kind);

  Map<UUID, Row> rows(Class<? extends Message> type);

  Optional<Row> row(Kind kind, UUID uuid);

  /** Returns the rows with that name: at most one if names of the kind are unique. */
  Set<UUID> named(Kind kind, String name);

  /** Returns the values of all rows of a kind, without a defined order. */
  default <T extends Message> Stream<T> values(Class<T> type) {
    return rows(type).values().stream().map(row -> row.as(type));
  }
}
