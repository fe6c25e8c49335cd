package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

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
}
