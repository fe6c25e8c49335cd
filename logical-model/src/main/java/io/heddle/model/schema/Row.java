package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.UUID;

/**
 * One row at a revision.
 *
 * @param created the revision that first wrote it
 * @param version the revision that last changed it
 */
public record Row(UUID uuid, Message value, long created, long version) {
  /** The order in which rows win a conflict. */
  public static final Comparator<Row> OLDEST_FIRST =
      Comparator.comparingLong(Row::created).thenComparing(Row::uuid);

  public Kind kind() {
    return Schema.rows().kind(value);
  }

  public <T extends Message> T as(Class<T> type) {
    return type.cast(value);
  }

  /** Returns the row's name, or its UUID if it has none. */
  public String name() {
    return kind().nameOf(value).orElseGet(uuid::toString);
  }
}
