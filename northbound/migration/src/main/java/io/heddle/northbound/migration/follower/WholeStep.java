package io.heddle.northbound.migration.follower;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;
import java.util.Set;

/** A step with few rows, which compares all of them after each change that concerns it. */
abstract class WholeStep implements Step {
  private final Set<String> tables;
  private final Set<Class<?>> kinds;
  private boolean due;

  /**
   * @param tables the southbound tables that it reads
   * @param kinds Heddle's kinds of row that it reads
   */
  WholeStep(Set<String> tables, Set<Class<?>> kinds) {
    this.tables = tables;
    this.kinds = kinds;
  }

  abstract void compareAll(Round round);

  @Override
  public final void southboundChanged(Changed change) {
    due |= tables.contains(change.table());
  }

  @Override
  public final void heddleChanged(Snapshot after, Change change) {
    due |= kinds.contains(change.kind().type());
  }

  @Override
  public final void hostsChanged(Snapshot snapshot) {
    due = true;
  }

  @Override
  public final void compare(Round round) {
    if (due) {
      compareAll(round);
    }
  }

  @Override
  public final void done() {
    due = false;
  }
}
