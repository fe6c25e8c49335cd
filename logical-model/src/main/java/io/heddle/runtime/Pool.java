package io.heddle.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Threads that many connections share. An exception ends only its task, and is logged. Once the
 * pool is finishing, it drops new tasks.
 */
public interface Pool extends Executor {
  /** Returns a new executor that runs its tasks on these threads, one at a time and in order. */
  Executor serial();

  /** Ends the threads. The future completes when the queued tasks have run. */
  CompletableFuture<Void> finish();
}
