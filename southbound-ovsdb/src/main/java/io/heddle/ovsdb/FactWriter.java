package io.heddle.ovsdb;

import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.state.Outcome.Refused;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.ovsdb.host.Observation;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.JoinQueue;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits one host's observations, one transaction at a time; observations made meanwhile share the
 * next transaction. Methods are called on the host's executor.
 */
final class FactWriter {
  private static final Logger LOG = LoggerFactory.getLogger(FactWriter.class);

  /** Commits that one host may cause at once, and then per second. */
  private static final int BURST = 100;

  private static final int PER_SECOND = 20;

  /** Pause before a commit is retried if the store failed to answer. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** A commit with more operations is large, and waits for its turn. */
  static final int SMALL = 16;

  /**
   * Limit on a member's large commits in progress. The ports of hundreds of hosts in one batch
   * would outlast the store's time limit, and be sent again. All other commits would fail with
   * them.
   */
  static final int LARGE_AT_ONCE = 4;

  private final Store store;
  private final JoinQueue largeCommits;
  private final Loop timer;
  private final Executor executor;
  private final Runnable reevaluate;
  private final TokenBucket pace;
  private final Map<Operation, String> refused = new LinkedHashMap<>();
  private boolean busy;

  /** Whether something has changed during a commit, so that its refusal may be outdated. */
  private boolean overtaken;

  /** A turn in {@link #largeCommits} that has begun, and that no commit has taken yet. */
  private Optional<JoinQueue.Turn> turn = Optional.empty();

  /**
   * @param reevaluate schedules a new comparison of the host with the store, on the executor
   * @param largeCommits shared by all hosts of the member
   */
  FactWriter(
      Store store,
      Scheduler scheduler,
      Loop timer,
      Executor executor,
      Runnable reevaluate,
      JoinQueue largeCommits) {
    this.largeCommits = largeCommits;
    this.store = store;
    this.timer = timer;
    this.pace = new TokenBucket(BURST, PER_SECOND, scheduler);
    this.executor = executor;
    this.reevaluate = reevaluate;
  }

  /** Forgets refusals, because the store may accept the same operations now. */
  void retryRefused() {
    refused.clear();
    overtaken = busy;
  }

  /** Why the store refuses observations of this host. */
  Collection<String> refusals() {
    return refused.values();
  }

  /**
   * Commits the operations that the store lacks.
   *
   * @return whether the store has everything
   */
  boolean write(Observation observation) {
    if (busy) {
      return false;
    }
    var operations =
        observation.operations().stream().filter(o -> !refused.containsKey(o)).toList();
    if (operations.isEmpty()) {
      // Only now, so that a lasting refusal does not hold back the other operations.
      if (overtaken && !refused.isEmpty()) {
        refused.clear();
        reevaluate.run();
      }
      overtaken = false;
      return true;
    }
    busy = true;
    if (operations.size() > SMALL && turn.isEmpty()) {
      largeCommits.add(given -> timer.execute(() -> executor.execute(() -> begin(given))));
      return false;
    }
    var wait = pace.take();
    if (wait.isZero()) {
      commit(observation, operations);
    } else {
      resume(wait);
    }
    return false;
  }

  /** Compares again, because the host may have changed, left or got another owner meanwhile. */
  private void begin(JoinQueue.Turn given) {
    turn = Optional.of(given);
    busy = false;
    reevaluate.run();
    executor.execute(() -> takeTurn().ifPresent(JoinQueue.Turn::end));
  }

  private Optional<JoinQueue.Turn> takeTurn() {
    var taken = turn;
    turn = Optional.empty();
    return taken;
  }

  private void commit(Observation observation, List<Operation> operations) {
    var transaction =
        Edit.observation(operations).toBuilder()
            .addAllPreconditions(observation.preconditions())
            .build();
    CompletableFuture<Outcome> outcome;
    try {
      outcome = store.commit(transaction);
    } catch (RuntimeException e) {
      outcome = CompletableFuture.failedFuture(e);
    }
    var taken = takeTurn();
    BackgroundTasks.whenComplete(
        outcome, (result, failure) -> taken.ifPresent(JoinQueue.Turn::end));
    BackgroundTasks.whenComplete(
        outcome,
        (result, failure) -> {
          if (failure == null) {
            busy = false;
            settle(result, operations);
            reevaluate.run();
          } else {
            LOG.warn("could not write the state of hosts: {}", failure.getMessage());
            resume(RETRY);
          }
        },
        executor);
  }

  private void resume(Duration wait) {
    timer.after(
        wait,
        () ->
            executor.execute(
                () -> {
                  busy = false;
                  reevaluate.run();
                }));
  }

  private void settle(Outcome outcome, List<Operation> operations) {
    if (outcome instanceof Refused no && no.reason() != Reason.CONFLICT) {
      for (var violation : no.violations()) {
        int index = violation.operation();
        var rejected = index < 0 ? operations : List.of(operations.get(index));
        rejected.forEach(operation -> refused.put(operation, violation.toString()));
      }
    }
  }
}
