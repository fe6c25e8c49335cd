package io.heddle.model.apply;

import com.google.protobuf.Message;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.NumberPool;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.UuidBytes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ImportedKey;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Gives rows the tunnel keys that they have in OVN. Other rows with these keys get new ones. */
final class ImportedKeys {
  private static final String KEY = "tunnel_key";

  private final Snapshot before;
  private final Draft draft;
  private final List<ImportedKey> keys;

  ImportedKeys(Snapshot before, Draft draft, List<ImportedKey> keys) {
    this.before = before;
    this.draft = draft;
    this.keys = keys;
  }

  /**
   * Call it before other rows are written: of two rows with the same number, the first keeps it.
   */
  void reserve() {
    keys.forEach(key -> draft.touch(place(key)));
  }

  void write() {
    var crowded = new LinkedHashMap<String, Row>();
    for (var key : keys) {
      draft.row(place(key)).ifPresent(row -> write(row, key.getKey(), crowded));
    }
    crowded.values().forEach(this::includePool);
  }

  /**
   * @param crowded gets the row if its key is in use, by the name of its pool
   */
  private void write(Row row, int key, Map<String, Row> crowded) {
    var column = row.kind().column(KEY);
    var value = row.kind().edit(row.value());
    column.write(value, key);
    draft.put(0, row.kind(), row.uuid(), value);
    var pool = NumberAllocation.pool(row.kind(), column.allocated().orElseThrow(), row.value());
    if (before.pools.getOrDefault(pool, NumberPool.EMPTY).used().contains(key)) {
      crowded.put(pool, row);
    }
  }

  /** Includes all rows with keys from the same pool. This is rare, so it may cost that much. */
  private void includePool(Row row) {
    var scope = row.kind().column(KEY).allocated().orElseThrow().getScope();
    if (scope.isEmpty()) {
      include(LogicalSwitch.class, before.rows(LogicalSwitch.class).keySet());
      include(LogicalRouter.class, before.rows(LogicalRouter.class).keySet());
    } else {
      var owner = row.kind().column(scope).text(row.value());
      include(row.kind().type(), before.index(row.kind().type(), scope, owner));
    }
  }

  private void include(Class<? extends Message> type, Set<UUID> rows) {
    var kind = Schema.rows().kind(type);
    rows.stream().sorted().forEach(uuid -> draft.touch(new RowIdentity(kind, uuid)));
  }

  private static RowIdentity place(ImportedKey key) {
    return new RowIdentity(OvnSchema.table(key.getTable()).kind(), UuidBytes.uuid(key.getUuid()));
  }
}
