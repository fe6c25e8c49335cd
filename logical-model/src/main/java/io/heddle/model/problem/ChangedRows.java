package io.heddle.model.problem;

import io.heddle.model.allocation.UsedAddresses;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/** Finds the problems that depend on some changes and need no compiler, for plans. */
public final class ChangedRows {
  private ChangedRows() {}

  /**
   * Returns the problems of the changed rows, of the ports in changed switches, and of the
   * interfaces of changed ports.
   *
   * @param changes all differences between the two snapshots
   */
  public static List<Problem> problems(Snapshot before, Snapshot after, List<Change> changes) {
    var rows = new LinkedHashSet<Row>();
    for (var change : changes) {
      change.after().ifPresent(rows::add);
      if (change.kind().equals(UsedAddresses.SWITCHES)) {
        var key = new IndexKey(UsedAddresses.PORTS, "logical_switch", change.uuid().toString());
        after.index(key).forEach(port -> after.row(UsedAddresses.PORTS, port).ifPresent(rows::add));
      }
    }
    var found = new ArrayList<Problem>();
    var own = new RowProblems();
    for (var row : rows) {
      found.addAll(own.of(after, row));
      found.addAll(UnsupportedFeatures.problems(row));
    }
    new UnmatchedInterfaces().follow(after, changes).ifPresent(found::addAll);
    new DifferentMacs()
        .follow(after.valid(), before.validChanges(after, changes))
        .ifPresent(found::addAll);
    return found;
  }
}
