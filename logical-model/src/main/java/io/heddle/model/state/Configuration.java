package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.v1.NbGlobal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The configuration: the part of the rows that clients decide on. It excludes facts, which are
 * observed rows and fields, and the heartbeats in {@code NB_Global}.
 */
public final class Configuration {
  /** Neutron writes this key, and raises nb_cfg, each time it checks whether agents are alive. */
  private static final String LIVENESS = "neutron:liveness_check_at";

  private static final Map<Kind, List<Column>> COLUMNS =
      Schema.rows().kinds().stream()
          .collect(Collectors.toUnmodifiableMap(kind -> kind, Configuration::find));

  private Configuration() {}

  private static List<Column> find(Kind kind) {
    return kind.columns().stream()
        .filter(column -> !kind.observed() && !column.observed())
        .filter(column -> kind.type() != NbGlobal.class || !column.name().equals("nb_cfg"))
        .toList();
  }

  /** Returns the columns that belong to the configuration; none for observed rows. */
  public static List<Column> columns(Kind kind) {
    return COLUMNS.get(kind);
  }

  /**
   * Returns the number of rows of the configuration, except those that an empty network has too.
   */
  public static long size(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .filter(kind -> !kind.observed() && kind.type() != NbGlobal.class)
        .mapToLong(kind -> snapshot.rows(kind).size())
        .sum();
  }

  /** Returns the changes that affect the configuration. */
  public static List<Change> changes(List<Change> all) {
    var changes = new ArrayList<Change>(all.size());
    for (var change : all) {
      if (!change.kind().observed() && !same(change.before(), change.after())) {
        changes.add(change);
      }
    }
    return changes;
  }

  /** Returns whether two versions of a row are both absent or have the same configuration. */
  public static boolean same(Optional<Row> one, Optional<Row> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isEmpty() == other.isEmpty();
    }
    var first = withoutHeartbeat(one.get().value());
    var second = withoutHeartbeat(other.get().value());
    var columns = columns(one.get().kind());
    return columns.size() == one.get().kind().columns().size()
        ? first.equals(second)
        : columns.stream().allMatch(column -> same(column, first, second));
  }

  /** Like {@link Column#same}, but ignores the order of a map's entries. */
  public static boolean same(Column column, Message one, Message other) {
    return column.same(one, other)
        || (column.isMap()
            && Set.copyOf(column.elements(one)).equals(Set.copyOf(column.elements(other))));
  }

  private static Message withoutHeartbeat(Message row) {
    return row instanceof NbGlobal global
        ? global.toBuilder().removeExternalIds(LIVENESS).build()
        : row;
  }

  /** Returns the field "name" of a row, also if it does not identify the row, as in ACLs. */
  public static Optional<String> name(Message row) {
    var kind = Schema.rows().kind(row);
    return kind.nameColumn().isPresent() || kind.descriptor().findFieldByName("name") == null
        ? kind.nameOf(row)
        : kind.column("name").texts(row).stream().findFirst();
  }

  /** Returns the kind of a row and its name or UUID, for messages. */
  public static String describe(Row row) {
    return row.kind() + " " + name(row.value()).orElseGet(row.uuid()::toString);
  }
}
