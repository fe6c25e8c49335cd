package io.heddle.model.store;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Saves the rows from before the steps that no rollback undoes: a new format version, and a commit
 * that is too large for the history.
 */
public interface RestorePoints {
  /** For a member without automatic backups. */
  RestorePoints NONE =
      new RestorePoints() {
        @Override
        public CompletableFuture<Void> beforeUpgrade(Snapshot rows) {
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public void applied(Snapshot before, Snapshot after, List<Change> changes) {}
      };

  /**
   * Completes when the leader may raise the format version of these rows. Otherwise it fails with a
   * message for operators.
   */
  CompletableFuture<Void> beforeUpgrade(Snapshot rows);

  /**
   * Takes each commit that this member applies, also while it replays its log. The commit's client,
   * its other listeners and the next checkpoint wait for this call.
   */
  void applied(Snapshot before, Snapshot after, List<Change> changes);
}
