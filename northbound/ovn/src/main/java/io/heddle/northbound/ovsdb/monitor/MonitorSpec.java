package io.heddle.northbound.ovsdb.monitor;

import io.heddle.northbound.ovsdb.database.Database.Commit;
import java.util.Map;
import java.util.Optional;

/**
 * The tables that a monitor reports.
 *
 * @param tables by name
 */
record MonitorSpec(Map<String, MonitoredTable> tables) {
  /**
   * For commits with more changed rows than this, {@link #concerns} does not compute the
   * difference.
   */
  private static final int FEW = 16;

  MonitorSpec {
    tables = Map.copyOf(tables);
  }

  Optional<MonitoredTable> table(String name) {
    return Optional.ofNullable(tables.get(name));
  }

  /** Whether the commit may cause an update, as far as a quick check can find out. */
  boolean concerns(Commit commit) {
    for (var name : commit.changed()) {
      var table = tables.get(name);
      if (table != null && (commit.rows() > FEW || table.concerns(commit))) {
        return true;
      }
    }
    return false;
  }
}
