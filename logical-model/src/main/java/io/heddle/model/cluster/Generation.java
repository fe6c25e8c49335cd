package io.heddle.model.cluster;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Controller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;

/**
 * Start of a controller, numbered by the revision that records it: a later start has a higher
 * number, independent of clocks.
 */
public final class Generation {
  /** Longer than members that start together need to connect and elect a leader. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private Generation() {}

  /**
   * Like {@link #begin}, but a member that has started without a majority does not wait. It owns no
   * chassis meanwhile, and records its start when the store accepts that.
   *
   * @return ends the attempts when it is closed
   */
  public static Loop announce(
      Store store, Membership membership, Controller controller, Scheduler scheduler) {
    boolean current = membership.isCurrent();
    if (current) {
      begin(store, controller, scheduler);
    }
    var attempts = scheduler.loop("heddle-start");
    if (!current) {
      repeat(store, incarnate(controller, scheduler), attempts);
    }
    return attempts;
  }

  private static void repeat(Store store, Controller row, Loop attempts) {
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(Edit.put(row))),
        (outcome, failure) -> {
          if (!(outcome instanceof Outcome.Committed)) {
            attempts.after(PAUSE, () -> repeat(store, row, attempts));
          }
        });
  }

  private static Controller incarnate(Controller row, Scheduler scheduler) {
    return row.toBuilder().setIncarnation(scheduler.uuid().toString()).build();
  }

  /**
   * Like {@link #record}, but waits for the revision.
   *
   * @throws Store.UnavailableException if the store stays unavailable for a minute
   */
  public static long begin(Store store, Controller controller, Scheduler scheduler) {
    var revision = record(store, controller, scheduler);
    // The last attempt may begin just before the patience ends.
    if (!scheduler.await(revision, PATIENCE.multipliedBy(2))) {
      throw new Store.UnavailableException(
          "the store has not recorded controller " + controller.getName(), new TimeoutException());
    }
    try {
      return revision.getNow(0L);
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof Store.UnavailableException unavailable
          ? unavailable
          : failed;
    }
  }

  /**
   * Records that the controller starts, with its addresses for hosts. Retries while there is no
   * leader.
   *
   * @param controller the row without its incarnation
   * @return the revision of that commit; fails with {@link Store.UnavailableException} if the store
   *     stays unavailable for a minute
   */
  public static CompletableFuture<Long> record(
      Store store, Controller controller, Scheduler scheduler) {
    var row = incarnate(controller, scheduler);
    return write(store, row, scheduler, scheduler.nanos() + PATIENCE.toNanos())
        .thenApply(outcome -> revision(row, outcome));
  }

  /** A retry is safe: if the row was written after all, writing it again changes nothing. */
  private static CompletableFuture<Outcome> write(
      Store store, Controller row, Scheduler scheduler, long deadline) {
    return store
        .commit(Edit.observation(Edit.put(row)))
        .exceptionallyCompose(
            failure -> {
              var cause = failure instanceof CompletionException ? failure.getCause() : failure;
              if (!(cause instanceof Store.UnavailableException)
                  || scheduler.nanos() - deadline > 0) {
                return CompletableFuture.failedFuture(cause);
              }
              var paused = new CompletableFuture<Void>();
              scheduler.after(PAUSE, () -> paused.complete(null));
              return paused.thenCompose(nothing -> write(store, row, scheduler, deadline));
            });
  }

  private static long revision(Controller row, Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      return committed.receipt().getRevision();
    }
    throw new Store.UnavailableException(
        "the store refuses controller " + row.getName(), new IllegalStateException("" + outcome));
  }
}
