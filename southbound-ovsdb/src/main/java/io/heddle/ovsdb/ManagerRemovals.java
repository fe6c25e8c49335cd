package io.heddle.ovsdb;

import static java.util.stream.Collectors.toSet;

import io.heddle.ovsdb.host.HostRows.ManagerRow;
import io.heddle.ovsdb.host.HostState;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Keeps a session from restoring managers while an operator detaches its host. ovsdb-server reports
 * the removal of a manager before it closes that connection, and still executes a transaction that
 * arrives in between. Used only on the session's executor.
 */
final class ManagerRemovals {
  /** A connection that lasts this long after a removal did not come from the removed manager. */
  static final Duration PAUSE = Duration.ofSeconds(1);

  private final SessionContext context;
  private final Executor executor;
  private final Runnable over;
  private Set<String> targets = Set.of();
  private int recent;

  /**
   * @param over called when a pause ends
   */
  ManagerRemovals(SessionContext context, Executor executor, Runnable over) {
    this.context = context;
    this.executor = executor;
    this.over = over;
  }

  void changed(HostState host) {
    var before = targets;
    targets =
        host.root().stream()
            .flatMap(root -> host.managersOf(root).stream())
            .map(ManagerRow::target)
            .collect(toSet());
    if (!targets.containsAll(before)) {
      recent++;
      context.later(PAUSE, () -> executor.execute(this::endPause));
    }
  }

  private void endPause() {
    recent--;
    over.run();
  }

  boolean areRecent() {
    return recent > 0;
  }
}
