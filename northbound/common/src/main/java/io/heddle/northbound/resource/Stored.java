package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.schema.ExternalIds;
import java.util.List;

/**
 * A row with its UUID.
 *
 * @param uuid empty if the row does not exist yet
 */
record Stored<T extends Message>(String uuid, T row) {
  /** Returns the first of the rows, or a blank one that {@link Draft#save} creates. */
  static <T extends Message> Stored<T> first(List<Stored<T>> rows, T blank) {
    return rows.isEmpty() ? new Stored<>("", blank) : rows.get(0);
  }

  boolean exists() {
    return !uuid.isEmpty();
  }

  /** Returns a value of external_ids, or an empty text. */
  String id(String key) {
    return ExternalIds.of(row).getOrDefault(key, "");
  }

  String id(Mark mark) {
    return id(mark.key());
  }

  String owner() {
    return id(ExternalIds.OWNER);
  }
}
