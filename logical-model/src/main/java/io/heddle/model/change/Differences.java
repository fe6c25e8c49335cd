package io.heddle.model.change;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Secrets;
import io.heddle.model.schema.Uuids;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Difference;
import io.heddle.v1.FieldDifference;
import io.heddle.v1.RowDifference;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes changes of the configuration for users. */
final class Differences {
  private static final List<Kind> KINDS = List.copyOf(Schema.rows().kinds());

  /** Characters of a value in the summary of a row. */
  private static final int SUMMARY = 80;

  private record Named(int kind, String name, Change change) {}

  private final Snapshot snapshot;
  private final List<Change> changes;

  /** The names of the changed rows by UUID, because the snapshot may lack these rows. */
  private final Map<String, String> names = new HashMap<>();

  /**
   * @param snapshot has the names of other rows to which the changed ones refer
   */
  Differences(Snapshot snapshot, List<Change> changes) {
    this.snapshot = snapshot;
    this.changes = Configuration.changes(changes);
  }

  /** Returns all rows with their fields, up to {@link ChangeLimits#LISTED_BYTES}. */
  Difference whole(Predicate<Change> dependent) {
    changes.forEach(change -> names.put(change.uuid().toString(), row(change).name()));
    var difference = counted();
    long room = ChangeLimits.LISTED_BYTES;
    for (var named : sorted().toList()) {
      var row =
          head(named)
              .setDependent(dependent.test(named.change()))
              .addAllFields(fields(named.change()))
              .build();
      room -= row.getSerializedSize();
      if (room < 0) {
        break;
      }
      difference.addRows(row);
    }
    return difference.build();
  }

  /** Returns the first rows, without their fields. */
  Difference summary() {
    var difference = counted();
    sorted().limit(ChangeLimits.NAMED_ROWS).forEach(named -> difference.addRows(head(named)));
    return difference.build();
  }

  /** Returns the first rows in the order of the changes, without their fields. */
  Difference first(int limit) {
    var difference = counted();
    changes.stream().limit(limit).forEach(change -> difference.addRows(head(named(change))));
    return difference.build();
  }

  private Difference.Builder counted() {
    int added = (int) changes.stream().filter(change -> change.before().isEmpty()).count();
    int deleted = (int) changes.stream().filter(change -> change.after().isEmpty()).count();
    return Difference.newBuilder()
        .setAdded(added)
        .setDeleted(deleted)
        .setChanged(changes.size() - added - deleted);
  }

  private Stream<Named> sorted() {
    return changes.stream()
        .map(Differences::named)
        .sorted(
            Comparator.comparingInt(Named::kind)
                .thenComparing(Named::name)
                .thenComparing(named -> named.change().uuid()));
  }

  private static Named named(Change change) {
    var name = Configuration.name(row(change).value()).orElse("");
    return new Named(KINDS.indexOf(change.kind()), name, change);
  }

  private static Row row(Change change) {
    return change.after().or(change::before).orElseThrow();
  }

  private static RowDifference.Builder head(Named named) {
    var change = named.change();
    var type = change.after().isEmpty() ? RowDifference.Type.DELETED : RowDifference.Type.CHANGED;
    return RowDifference.newBuilder()
        .setType(change.before().isEmpty() ? RowDifference.Type.ADDED : type)
        .setKind(change.kind().name())
        .setUuid(change.uuid().toString())
        .setName(named.name())
        .setSummary(named.name().isEmpty() ? summary(row(change)) : "");
  }

  static String summary(Row row) {
    return Configuration.columns(row.kind()).stream()
        .filter(column -> column.options().getRequired() || column.name().equals("priority"))
        .filter(column -> column.references().isEmpty() && !column.isMap())
        .flatMap(column -> values(column, row.value()).stream())
        .map(value -> value.length() > SUMMARY ? value.substring(0, SUMMARY) + "…" : value)
        .collect(Collectors.joining(" "));
  }

  private List<FieldDifference> fields(Change change) {
    var before = change.before().map(Row::value).orElse(change.kind().prototype());
    var after = change.after().map(Row::value).orElse(change.kind().prototype());
    return Configuration.columns(change.kind()).stream()
        .filter(column -> !Configuration.same(column, before, after))
        .map(column -> field(column, values(column, before), values(column, after)))
        .toList();
  }

  private FieldDifference field(Column column, List<String> before, List<String> after) {
    var common = new HashSet<>(before);
    common.retainAll(new HashSet<>(after));
    if (common.containsAll(before) && common.containsAll(after)) {
      // Only the order has changed, or a secret.
      common.clear();
    }
    var field = FieldDifference.newBuilder().setName(column.name());
    before.stream()
        .filter(v -> !common.contains(v))
        .forEach(v -> field.addRemoved(called(column, v)));
    after.stream().filter(v -> !common.contains(v)).forEach(v -> field.addAdded(called(column, v)));
    return field.build();
  }

  private static List<String> values(Column column, Message row) {
    if (column.isDefault(row)) {
      return List.of();
    }
    if (Secrets.isSecret(column)) {
      return List.of(Secrets.HIDDEN);
    }
    if (column.isMap()) {
      return column.elements(row).stream()
          .map(entry -> (MapEntry<?, ?>) entry)
          .map(entry -> entry.getKey() + "=" + text(entry.getValue()))
          .sorted()
          .toList();
    }
    return column.isRepeated() ? column.texts(row) : List.of(text(column.value(row)));
  }

  private static String text(Object value) {
    return value instanceof Integer number ? Integer.toUnsignedString(number) : value.toString();
  }

  private String called(Column column, String value) {
    if (column.references().isEmpty()) {
      return value;
    }
    var kind = Schema.rows().kind(column.references().get()).orElseThrow();
    return names.computeIfAbsent(
        value,
        uuid -> Uuids.parse(uuid).flatMap(u -> snapshot.row(kind, u)).map(Row::name).orElse(uuid));
  }
}
