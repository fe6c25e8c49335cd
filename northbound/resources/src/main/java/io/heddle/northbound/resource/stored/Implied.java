package io.heddle.northbound.resource.stored;

import com.google.protobuf.Message;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.FormatVersion;
import java.util.List;

/** The marks of rows that follow from several resources, and that no request names. */
public final class Implied {
  /** The key of external_ids that marks such a row. Its value is the row's purpose. */
  public static final String KEY = "heddle-implied";

  /** The key of external_ids on the ACLs of a rule whose implied rows exist. */
  public static final String COMPLETE = "heddle-complete";

  private Implied() {}

  public static boolean has(Message row) {
    return ExternalIds.of(row).containsKey(KEY);
  }

  /** Members of the last release would take these rows for those of rules. */
  public static boolean areWritten(Rows rows) {
    return FormatVersion.of(rows.snapshot()) >= FormatVersion.VERSION;
  }

  /** The rows with this purpose. */
  public static <T extends Message> List<Stored<T>> among(List<Stored<T>> rows, String purpose) {
    return rows.stream().filter(row -> row.id(KEY).equals(purpose)).toList();
  }
}
