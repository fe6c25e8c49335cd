package io.heddle.northbound.ovsdb.monitor;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import com.google.gson.stream.JsonWriter;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.relation.Tables;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.json.Chunks.Part;
import io.heddle.northbound.ovsdb.json.DatumWriter;
import io.heddle.northbound.ovsdb.monitor.MonitoredTable.Column;
import io.heddle.northbound.ovsdb.monitor.MonitoredTable.Select;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes the updates of one monitored table as JSON: a member of {@code <table-updates>} of RFC
 * 7047, section 4.1.6, or of ovsdb-server's update2. The member is missing if there are no changes,
 * and it is built while it is read.
 */
final class UpdateWriter {
  private final MonitoredTable table;

  UpdateWriter(MonitoredTable table) {
    this.table = table;
  }

  /** All rows that the monitor reports. */
  Iterator<byte[]> initial(Tables tables) {
    return member(() -> rows(tables).filter(table::meets).map(row -> present(row, Select.INITIAL)));
  }

  /** The changed rows. */
  Iterator<byte[]> changes(List<RowChange> changes) {
    return member(() -> changes.stream().flatMap(change -> change(change).stream()));
  }

  /**
   * The effect of new conditions: inserts the rows that only the new ones match, and deletes the
   * rows that only the old ones match.
   */
  Iterator<byte[]> since(MonitoredTable before, Tables tables) {
    return member(() -> rows(tables).flatMap(row -> since(before, row).stream()));
  }

  private Optional<Part> since(MonitoredTable before, OvsdbRow row) {
    boolean wasVisible = before.meets(row);
    if (wasVisible == table.meets(row)) {
      return Optional.empty();
    } else if (wasVisible) {
      return ifSelected(Select.DELETE, () -> deleted(row));
    }
    return ifSelected(Select.INSERT, () -> present(row, Select.INSERT));
  }

  private Stream<OvsdbRow> rows(Tables tables) {
    return Streams.stream(tables.rows(table.name())).map(row -> row);
  }

  /** Searches for rows only when the text is read. */
  private Iterator<byte[]> member(Supplier<Stream<Part>> rows) {
    var value = Iterators.transform(List.of(rows).iterator(), r -> object(r.get().iterator()));
    return Chunks.member(table.name(), Iterators.concat(value));
  }

  private static Iterator<Part> object(Iterator<Part> members) {
    return members.hasNext()
        ? Iterators.concat(
            Iterators.<Part>singletonIterator(JsonWriter::beginObject),
            members,
            Iterators.<Part>singletonIterator(JsonWriter::endObject))
        : Collections.emptyIterator();
  }

  private Optional<Part> change(RowChange change) {
    boolean wasVisible = change.before().filter(table::meets).isPresent();
    boolean isVisible = change.after().filter(table::meets).isPresent();
    if (wasVisible && isVisible) {
      return ifSelected(Select.MODIFY, () -> change).flatMap(this::modified);
    } else if (wasVisible) {
      return ifSelected(Select.DELETE, () -> deleted(change.before().orElseThrow()));
    } else if (isVisible) {
      return ifSelected(Select.INSERT, () -> present(change.after().orElseThrow(), Select.INSERT));
    }
    return Optional.empty();
  }

  private <T> Optional<T> ifSelected(Select select, Supplier<T> what) {
    return table.selects(select) ? Optional.of(what.get()) : Optional.empty();
  }

  private Part present(OvsdbRow row, Select select) {
    var columns = selected(select);
    return table.differences()
        ? to -> {
          to.name(row.uuid().toString()).beginObject();
          to.name(select == Select.INITIAL ? "initial" : "insert").beginObject();
          for (var column : columns) {
            var value = row.get(column.schema().name());
            if (!value.equals(column.schema().type().initial())) {
              column(to, column, value);
            }
          }
          to.endObject().endObject();
        }
        : to -> {
          to.name(row.uuid().toString()).beginObject();
          whole(to, "new", columns, row);
          to.endObject();
        };
  }

  private Part deleted(OvsdbRow row) {
    return table.differences()
        ? to -> to.name(row.uuid().toString()).beginObject().name("delete").nullValue().endObject()
        : to -> {
          to.name(row.uuid().toString()).beginObject();
          whole(to, "old", selected(Select.DELETE), row);
          to.endObject();
        };
  }

  private Optional<Part> modified(RowChange change) {
    var before = change.before().orElseThrow();
    var after = change.after().orElseThrow();
    var changed = new LinkedHashMap<String, ColumnChange>();
    change.columns().forEach(c -> changed.put(c.column(), c));
    if (table.columns().stream().anyMatch(c -> c.schema().name().equals(TableSchema.VERSION))) {
      changed.put(TableSchema.VERSION, version(before, after));
    }
    if (table.columns().stream().noneMatch(c -> changed.containsKey(c.schema().name()))) {
      return Optional.empty();
    }
    var columns = selected(Select.MODIFY);
    var other = columns.stream().filter(c -> changed.containsKey(c.schema().name())).toList();
    return Optional.of(
        table.differences()
            ? to -> {
              to.name(after.uuid().toString()).beginObject().name("modify").beginObject();
              for (var column : other) {
                to.name(column.schema().name());
                var difference = changed.get(column.schema().name());
                new DatumWriter(to).difference(column.schema().type(), difference);
              }
              to.endObject().endObject();
            }
            : to -> {
              to.name(after.uuid().toString()).beginObject();
              whole(to, "old", other, before);
              whole(to, "new", columns, after);
              to.endObject();
            });
  }

  private static ColumnChange version(OvsdbRow before, OvsdbRow after) {
    return new ColumnChange(
        TableSchema.VERSION,
        Datum.of(Atom.of(before.version())),
        Datum.of(Atom.of(after.version())),
        Set.of(),
        Set.of());
  }

  private List<Column> selected(Select select) {
    return table.columns().stream().filter(c -> c.select().contains(select)).toList();
  }

  private static void whole(JsonWriter to, String name, List<Column> columns, OvsdbRow row)
      throws IOException {
    to.name(name).beginObject();
    for (var column : columns) {
      column(to, column, row.get(column.schema().name()));
    }
    to.endObject();
  }

  private static void column(JsonWriter to, Column column, Datum value) throws IOException {
    to.name(column.schema().name());
    new DatumWriter(to).write(value);
  }
}
