package io.heddle.model.state;

import com.google.protobuf.Any;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SharedTexts;
import io.heddle.model.schema.Uuids;
import io.heddle.v1.StoredRow;
import java.io.IOException;

/** Converts rows to and from their format on disk. */
public final class StoredRows {
  private StoredRows() {}

  public static StoredRow of(Row row) {
    return StoredRow.newBuilder()
        .setUuid(row.uuid().toString())
        .setValue(Any.pack(row.value()))
        .setCreated(row.created())
        .setVersion(row.version())
        .build();
  }

  /**
   * Reads a row.
   *
   * @throws IOException if the row is invalid or its kind is unknown
   */
  public static Row read(StoredRow stored) throws IOException {
    var kind =
        Schema.rows()
            .kind(stored.getValue())
            .orElseThrow(
                () -> new IOException("unknown kind of row " + stored.getValue().getTypeUrl()));
    var uuid =
        Uuids.parse(stored.getUuid())
            .orElseThrow(() -> new IOException("a row without a UUID: " + stored.getUuid()));
    var value = SharedTexts.in(kind, kind.parse(stored.getValue()));
    return new Row(uuid, value, stored.getCreated(), stored.getVersion());
  }
}
