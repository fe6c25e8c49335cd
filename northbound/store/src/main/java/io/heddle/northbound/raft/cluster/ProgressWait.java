package io.heddle.northbound.raft.cluster;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Waits for a future as long as there is progress. Receiving a large snapshot or applying a long
 * log may take long, so only a standstill is a reason to give up.
 *
 * @param standstill how long there may be no progress
 * @param progress a number that changes with each step
 */
public record ProgressWait(Duration standstill, LongSupplier progress) {
  /** Also counts the progress of something else. */
  public ProgressWait or(LongSupplier more) {
    return new ProgressWait(standstill, () -> progress.getAsLong() + more.getAsLong());
  }

  /**
   * @throws TimeoutException if the future was not done and there was no progress for {@code
   *     standstill}
   */
  public <T> T await(Future<T> future)
      throws ExecutionException, InterruptedException, TimeoutException {
    while (true) {
      long before = progress.getAsLong();
      try {
        return future.get(standstill.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (progress.getAsLong() == before) {
          throw e;
        }
      }
    }
  }
}
