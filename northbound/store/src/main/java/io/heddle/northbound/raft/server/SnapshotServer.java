package io.heddle.northbound.raft.server;

import io.heddle.northbound.raft.state.Checkpoint;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Gives {@link Snapshots} the threads, the state and the log of a Raft server. */
record SnapshotServer(DurableRaftContext raft) implements Snapshots.Server {
  @Override
  public boolean receives() {
    return raft.getThreadContext().isCurrentContext();
  }

  @Override
  public Optional<Checkpoint> takeState() {
    return raft.rows().takeSaved();
  }

  @Override
  public Executor stateThread() {
    return raft.getServiceManager().executor();
  }

  @Override
  public void compact(long index) {
    raft.getThreadContext().execute(() -> raft.getLog().compact(index));
  }
}
