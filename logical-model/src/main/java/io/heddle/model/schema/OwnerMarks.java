package io.heddle.model.schema;

import com.google.protobuf.Message;
import java.util.Optional;

/** The owners of rows, for files of resources and for transactions with an owner alike. */
public final class OwnerMarks {
  private OwnerMarks() {}

  /** Empty for a row without an owner. */
  public static String of(Row row) {
    return ExternalIds.existIn(row.kind())
        ? ExternalIds.of(row.value()).getOrDefault(ExternalIds.OWNER, "")
        : "";
  }

  /** Returns the row with this owner. An empty owner leaves it as it is. */
  public static Message mark(Message row, String owner) {
    return owner.isEmpty() || owner.equals(ExternalIds.of(row).get(ExternalIds.OWNER))
        ? row
        : ExternalIds.with(row, ExternalIds.OWNER, owner);
  }

  /**
   * Returns why a writer may not change something, as a sentence without its subject.
   *
   * @param present the owner that it has; empty if any writer may take it over
   */
  public static Optional<String> conflict(String present, String writer) {
    return present.isEmpty() || present.equals(writer)
        ? Optional.empty()
        : Optional.of("belongs to the owner \"" + present + "\"");
  }
}
