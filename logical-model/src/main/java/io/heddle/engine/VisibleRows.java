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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The rows of a snapshot as queries see them. The compiler gets them without the status that the
 * controller reports to clients. None of its answers can depend on these columns, so their changes
 * need not run any query.
 */
final class VisibleRows {
  /** The hidden columns, for each kind with a status. */
  private static final Map<Kind, List<Column>> STATUS =
      new HashMap<>(
          Map.ofEntries(
              status(LogicalSwitchPort.class, "up"),
              status(LogicalRouterPort.class, "status"),
              status(
                  NbGlobal.class,
                  "nb_cfg",
                  "nb_cfg_timestamp",
                  "sb_cfg",
                  "sb_cfg_timestamp",
                  "hv_cfg",
                  "hv_cfg_timestamp")));

  private final Snapshot snapshot;
  private final Map<Kind, List<Column>> hidden;

  /** Several queries read a row in the same update. */
  private final Map<Kind, Map<UUID, Optional<Row>>> copies = new ConcurrentHashMap<>();

  VisibleRows(Snapshot snapshot, boolean withStatus) {
    this.hidden = withStatus ? Map.of() : STATUS;
    this.snapshot = snapshot;
  }

  /** Whether queries can tell the two sides of a change apart. */
  boolean shows(Change change) {
    var status = hidden.get(change.kind());
    if (status == null || change.before().isEmpty() || change.after().isEmpty()) {
      return true;
    }
    var before = change.before().get();
    var after = change.after().get();
    return before.created() != after.created()
        || !change.kind().columns().stream()
            .allMatch(
                column -> status.contains(column) || column.same(before.value(), after.value()));
  }

  Optional<Row> row(Kind kind, UUID uuid) {
    var status = hidden.get(kind);
    if (status == null) {
      return snapshot.row(kind, uuid);
    }
    // Unlike computeIfAbsent, get never takes a lock.
    var ofKind = copies.get(kind);
    if (ofKind == null) {
      ofKind = copies.computeIfAbsent(kind, _ -> new ConcurrentHashMap<>());
    }
    return ofKind.containsKey(uuid)
        ? ofKind.get(uuid)
        : ofKind.computeIfAbsent(uuid, _ -> snapshot.row(kind, uuid).map(row -> copy(row, status)));
  }

  Set<UUID> index(IndexKey key) {
    return snapshot.index(key);
  }

  Set<UUID> all(Kind kind) {
    return snapshot.rows(kind).keySet();
  }

  /** Also hides the row's version, which changes with its status. */
  private static Row copy(Row row, List<Column> status) {
    var copy = row.value().toBuilder();
    status.forEach(column -> copy.clearField(column.field()));
    return new Row(row.uuid(), copy.build(), row.created(), row.created());
  }

  private static Map.Entry<Kind, List<Column>> status(
      Class<? extends Message> type, String... status) {
    var kind = Schema.rows().kind(type);
    return Map.entry(kind, Stream.of(status).map(kind::column).toList());
  }
}
