package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The rows of a snapshot as queries see them. The compiler gets them without the status that the
 * controller reports to clients. None of its answers can depend on these columns, so their changes
 * need not run any query.
 */
final class VisibleRows {
  /** The columns that remain, for each kind with a status. */
  private static final Map<Kind, List<Column>> VISIBLE =
      new HashMap<>(
          Map.ofEntries(
              without(LogicalSwitchPort.class, "up"),
              without(LogicalRouterPort.class, "status"),
              without(
                  NbGlobal.class,
                  "nb_cfg",
                  "nb_cfg_timestamp",
                  "sb_cfg",
                  "sb_cfg_timestamp",
                  "hv_cfg",
                  "hv_cfg_timestamp")));

  private final Snapshot snapshot;
  private final Map<Kind, List<Column>> visible;

  /** Several queries read a row in the same update. */
  private final Map<Kind, Map<UUID, Optional<Row>>> copies = new HashMap<>();

  VisibleRows(Snapshot snapshot, boolean withStatus) {
    this.visible = withStatus ? Map.of() : VISIBLE;
    this.snapshot = snapshot;
  }

  /** Whether queries can tell the two sides of a change apart. */
  boolean shows(Change change) {
    var columns = visible.get(change.kind());
    if (columns == null || change.before().isEmpty() || change.after().isEmpty()) {
      return true;
    }
    var before = change.before().get();
    var after = change.after().get();
    return before.created() != after.created()
        || !columns.stream().allMatch(column -> column.same(before.value(), after.value()));
  }

  Optional<Row> row(Kind kind, UUID uuid) {
    var columns = visible.get(kind);
    return columns == null
        ? snapshot.row(kind, uuid)
        : copies
            .computeIfAbsent(kind, first -> new HashMap<>())
            .computeIfAbsent(
                uuid, first -> snapshot.row(kind, uuid).map(row -> copy(row, columns)));
  }

  Set<UUID> index(IndexKey key) {
    return snapshot.index(key);
  }

  Set<UUID> all(Kind kind) {
    return snapshot.rows(kind).keySet();
  }

  /** Also hides the row's version, which changes with its status. */
  private static Row copy(Row row, List<Column> columns) {
    var copy = row.value().newBuilderForType();
    for (var column : columns) {
      if (!column.isDefault(row.value())) {
        column.write(copy, column.value(row.value()));
      }
    }
    return new Row(row.uuid(), copy.build(), row.created(), row.created());
  }

  private static Map.Entry<Kind, List<Column>> without(
      Class<? extends Message> type, String... status) {
    var kind = Schema.rows().kind(type);
    var columns = new ArrayList<>(kind.columns());
    Stream.of(status).map(kind::column).forEach(columns::remove);
    return Map.entry(kind, columns);
  }
}
