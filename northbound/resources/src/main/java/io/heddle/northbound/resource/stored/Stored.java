package io.heddle.northbound.resource.stored;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.google.protobuf.Message;
import io.heddle.model.schema.ExternalIds;
import java.util.List;
import java.util.Objects;

/**
 * A row with its UUID.
 *
 * @param uuid empty if the row does not exist yet
 */
public record Stored<T extends Message>(String uuid, T row) {
  /** Returns the first of the rows, or a blank one that a draft creates. */
  public static <T extends Message> Stored<T> first(List<Stored<T>> rows, T blank) {
    return rows.isEmpty() ? new Stored<>("", blank) : rows.get(0);
  }

  public boolean exists() {
    return !uuid.isEmpty();
  }

  /** Returns a value of external_ids, or an empty text. */
  public String id(String key) {
    return ExternalIds.of(row).getOrDefault(key, "");
  }

  public String id(Mark mark) {
    return id(mark.key());
  }

  /** Returns a value of external_ids that is a list. */
  public List<String> words(String key) {
    return Splitter.on(' ').omitEmptyStrings().splitToList(id(key));
  }

  /** Returns a value of external_ids that is a number, or 0. */
  public int number(String key) {
    return Objects.requireNonNullElse(Longs.tryParse(id(key)), 0L).intValue();
  }

  public String owner() {
    return id(ExternalIds.OWNER);
  }
}
