package io.heddle.northbound.raft.state;

import io.heddle.model.FirstRows;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.LastCommits;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.runtime.Scheduler;
import java.nio.file.Path;

/** The checkpoints of a replica that begins empty. */
final class TestCheckpoints {
  static final Checkpoint NEW_STORE =
      new Checkpoint(
          0, FirstRows.NEW_STORE, LastCommits.none(1), PartialTransactions.NONE, AuditLog.EMPTY);

  private TestCheckpoints() {}

  static Checkpoints in(Path folder) {
    return new Checkpoints(
        folder, Checkpoint.NOTHING, RaftLimits.CHECKPOINT_LOG_BYTES, Scheduler.system());
  }
}
