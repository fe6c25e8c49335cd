package io.heddle.model.state;

import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Computes the changes between two snapshots, for a member that skipped the commits in between. */
public final class Difference {
  private Difference() {}

  public static List<Change> between(Snapshot before, Snapshot after) {
    return between(before, after, kind -> true);
  }

  /** The changes of some kinds. A kind with any change costs as much as all its rows. */
  @SuppressWarnings("ReferenceEquality") // Unchanged parts of snapshots are the same objects.
  public static List<Change> between(Snapshot before, Snapshot after, Predicate<Kind> wanted) {
    var changes = new ArrayList<Change>();
    for (var kind : Schema.rows().kinds()) {
      if (!wanted.test(kind) || before.rows(kind) == after.rows(kind)) {
        continue;
      }
      var written = new ArrayList<Change>();
      written(kind, before, after, written);
      long added = written.stream().filter(change -> change.before().isEmpty()).count();
      if (before.rows(kind).size() + added != after.rows(kind).size()) {
        gone(kind, before, after, changes);
      }
      changes.addAll(written);
    }
    return changes;
  }

  private static void gone(Kind kind, Snapshot before, Snapshot after, List<Change> changes) {
    for (var row : before.rows(kind).values()) {
      if (after.row(kind, row.uuid()).isEmpty()) {
        changes.add(new Change(kind, row.uuid(), Optional.of(row), Optional.empty()));
      }
    }
  }

  private static void written(Kind kind, Snapshot before, Snapshot after, List<Change> changes) {
    for (var row : after.rows(kind).values()) {
      Optional<Row> old = before.row(kind, row.uuid());
      if (!old.equals(Optional.of(row))) {
        changes.add(new Change(kind, row.uuid(), old, Optional.of(row)));
      }
    }
  }
}
