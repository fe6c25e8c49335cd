package io.heddle.model.state;

import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Chassis;
import io.heddle.v1.Receipt;
import java.util.Comparator;
import java.util.List;

/** Makes snapshots from rows that were stored before, which need no checks and no allocation. */
public final class StoredSnapshots {
  private StoredSnapshots() {}

  /** See {@link Snapshot#undo}. */
  static Snapshot undo(Snapshot after, long revision, List<Change> changes) {
    var rows = new PendingRows(after);

    for (var change : changes) {
      var current = rows.row(new RowIdentity(change.kind(), change.uuid()));
      change.before().ifPresentOrElse(rows::put, () -> current.ifPresent(rows::remove));
    }
    return new Snapshot(
        revision,
        rows.allRows(),
        rows.allIndexes(),
        after.pools,
        after.addresses,
        after.receipts,
        after.invalid);
  }

  /**
   * Returns the rows of a backup together with the running cluster's rows about itself. These get
   * the new revision as their version, because their versions must grow, whichever of the two
   * snapshots was ahead. Its facts stay too.
   */
  public static Snapshot restore(Snapshot saved, Snapshot running, long revision) {
    return running.rules().has(OldRule.RESTORED_FACTS)
        ? withOldFacts(saved, running, revision)
        : numbered(RestoredRows.of(saved, running, revision));
  }

  /** Gives new numbers to the hosts and facts that have lost theirs. */
  private static Snapshot numbered(Snapshot merged) {
    var draft = Draft.rereading(merged);
    Schema.rows().kinds().stream()
        .filter(kind -> kind.observed() || kind.type() == Chassis.class)
        .flatMap(kind -> merged.rows(kind).values().stream())
        .filter(
            row ->
                row.kind().allocated().stream()
                    .anyMatch(column -> NumberAllocation.isMissing(column, row)))
        .sorted(Comparator.comparing(Row::uuid))
        .forEach(row -> draft.touch(new RowIdentity(row.kind(), row.uuid())));
    var violations = draft.settle();
    if (!violations.isEmpty()) {
      throw new IllegalArgumentException(
          "the backup does not fit the present hosts: " + violations);
    }
    return draft.seal(merged.revision(), "", Receipt.getDefaultInstance());
  }

  private static Snapshot withOldFacts(Snapshot saved, Snapshot running, long revision) {
    var rows = new PendingRows(saved);
    for (var kind : Schema.rows().kinds()) {
      if (kind.options().getOfTheCluster()) {
        saved.rows(kind).values().forEach(rows::remove);
        for (var row : running.rows(kind).values()) {
          rows.put(new Row(row.uuid(), row.value(), row.created(), revision));
        }
      }
    }
    return new Snapshot(
        revision,
        rows.allRows(),
        rows.allIndexes(),
        saved.pools,
        saved.addresses,
        running.receipts,
        saved.invalid);
  }
}
