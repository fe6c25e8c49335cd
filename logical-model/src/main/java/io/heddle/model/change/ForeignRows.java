package io.heddle.model.change;

import io.heddle.model.schema.OwnerMarks;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Difference;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the rows of other clients that refer to the rows of an owner. Pruning leaves them, but they
 * change what the owner's rows do.
 */
public final class ForeignRows {
  private ForeignRows() {}

  static Difference of(Snapshot snapshot, String owner) {
    return of(
        snapshot,
        row -> OwnerMarks.of(row).equals(owner),
        row -> !OwnerMarks.of(row).equals(owner));
  }

  /** Ports come last, because a platform may add thousands of them. */
  public static Difference of(Snapshot snapshot, Predicate<Row> own, Predicate<Row> others) {
    var owned =
        rows(snapshot).filter(own).map(row -> row.uuid().toString()).collect(Collectors.toSet());
    var foreign =
        rows(snapshot)
            .filter(others)
            .filter(
                row ->
                    row.kind().references().stream()
                        .flatMap(column -> column.texts(row.value()).stream())
                        .anyMatch(owned::contains))
            .sorted(
                Comparator.comparing((Row row) -> row.value() instanceof LogicalSwitchPort)
                    .thenComparing(Comparator.comparingLong(Row::created).reversed())
                    .thenComparing(Row::uuid))
            .map(row -> new Change(row.kind(), row.uuid(), Optional.empty(), Optional.of(row)));
    return new Differences(snapshot, foreign.toList()).first(ChangeLimits.FOREIGN_ROWS);
  }

  /** Names a row in a message, by its main values if it has no name. */
  public static String called(Row row) {
    var name = Configuration.name(row.value()).filter(own -> !own.isEmpty());
    return row.kind().name() + " " + name.orElseGet(() -> Differences.summary(row));
  }

  private static Stream<Row> rows(Snapshot snapshot) {
    return Schema.rows().kinds().stream()
        .filter(kind -> !kind.observed())
        .flatMap(kind -> snapshot.rows(kind).values().stream());
  }

  /** The rows of clients in a snapshot that these later changes edit or delete. */
  public static Stream<Row> changedBy(Collection<Change> changes, Snapshot before) {
    return changes.stream()
        .filter(change -> !change.kind().observed())
        .flatMap(change -> before.row(change.kind(), change.uuid()).stream());
  }
}
