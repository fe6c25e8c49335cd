package io.heddle.northbound.view;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.state.Snapshot;
import java.util.Comparator;
import java.util.List;

/** Finds rows in the order in which the API lists them: by name, then by UUID. */
public final class SortedRows {
  private static final Comparator<Row> ORDER =
      Comparator.comparing(Row::name).thenComparing(row -> row.uuid().toString());

  private SortedRows() {}

  public static List<Row> of(Snapshot snapshot, Class<? extends Message> type) {
    return snapshot.rows(type).values().stream().sorted(ORDER).toList();
  }

  /** The rows whose field refers to the target. */
  static List<Row> referring(
      RowSource rows, Class<? extends Message> type, String field, Row target) {
    return rows.streamRows(type, field, target.uuid().toString()).sorted(ORDER).toList();
  }
}
