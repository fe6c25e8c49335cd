package io.heddle.northbound.raft.state;

import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.runtime.Scheduler;
import java.nio.file.Path;

/** The checkpoints of a replica that begins empty. */
final class TestCheckpoints {
  private TestCheckpoints() {}

  static Checkpoints in(Path folder) {
    return new Checkpoints(
        folder, Checkpoint.NOTHING, RaftLimits.CHECKPOINT_LOG_BYTES, Scheduler.system());
  }
}
