package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.protocols.raft.storage.snapshot.Snapshot;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A snapshot that the leader takes for a joining member. That member then copies the leader's rows,
 * instead of executing old entries again with perhaps other results. The library takes a snapshot
 * only when it can delete a file of the log. Runs on Raft's thread.
 */
final class JoinSnapshot {
  private static final Logger LOG = LoggerFactory.getLogger(JoinSnapshot.class);

  /** How long a snapshot waits for its member to ask again. */
  private static final Duration FRESH = Duration.ofSeconds(10);

  private final DurableRaftContext raft;
  private boolean taking;

  /** Completes the snapshot that was taken. */
  private Optional<Runnable> taken = Optional.empty();

  JoinSnapshot(DurableRaftContext raft) {
    this.raft = raft;
  }

  /** Begins a snapshot if there is none. That may take longer than a request waits. */
  boolean isReady() {
    if (taken.isEmpty() && !taking) {
      taking = true;
      var unused =
          CompletableFuture.completedFuture(null)
              .thenComposeAsync(nothing -> take(), raft.getServiceManager().executor())
              .exceptionally(JoinSnapshot::failed)
              .thenAcceptAsync(this::keep, raft.getThreadContext());
    }
    return taken.isPresent();
  }

  /**
   * Makes the snapshot the one that the leader sends. Call it after a later entry is committed, or
   * the other members would get the snapshot too.
   */
  CompletableFuture<Void> publish() {
    var completion = taken.orElse(() -> {});
    taken = Optional.empty();
    return CompletableFuture.runAsync(completion, raft.getServiceManager().executor())
        .exceptionally(
            failure -> {
              LOG.warn("The snapshot for a joining member cannot be completed", failure);
              return null;
            });
  }

  private void keep(Optional<Snapshot> snapshot) {
    Optional<Runnable> kept = Optional.of(() -> snapshot.ifPresent(Snapshot::complete));
    taking = false;
    taken = kept;
    raft.getThreadContext()
        .schedule(
            FRESH,
            () -> {
              if (taken.equals(kept)) {
                var unused = publish();
              }
            });
  }

  /**
   * Runs on the state machine's thread. Before the first session, a snapshot would lack the rows.
   */
  private CompletableFuture<Optional<Snapshot>> take() {
    if (raft.getLastApplied() <= raft.lastSaved() || !raft.getServices().iterator().hasNext()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      var method = RaftServiceManager.class.getDeclaredMethod("snapshot");
      method.setAccessible(true);
      return Snapshots.write((Snapshot) method.invoke(raft.getServiceManager()));
    } catch (InvocationTargetException e) {
      return CompletableFuture.failedFuture(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Heddle does not support this release of Atomix", e);
    }
  }

  private static Optional<Snapshot> failed(Throwable failure) {
    LOG.warn("No snapshot can be taken, so the joining member applies the log", failure);
    return Optional.empty();
  }
}
