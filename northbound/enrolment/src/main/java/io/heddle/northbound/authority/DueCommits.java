package io.heddle.northbound.authority;

import com.google.common.base.Throwables;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Refusals;
import io.heddle.model.store.Store;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The commits that a periodic check finds due. Each task has one pending commit, and its own {@link
 * Refusals}, so a refused task delays no other. Not thread-safe.
 */
final class DueCommits {
  /**
   * A change that is due until it is committed.
   *
   * @param kind with the name, the subject of its problem
   * @param action follows "cannot" in the problem
   */
  record Task(Impact impact, String kind, String name, String action) {}

  private final class Attempts {
    private final Refusals refusals = new Refusals();
    private Optional<CompletableFuture<?>> unread = Optional.empty();
    private long next = clock.getAsLong();

    boolean isPending() {
      return unread.isPresent();
    }

    void readOutcome() {
      if (unread.filter(CompletableFuture::isDone).isEmpty()) {
        return;
      }
      try {
        if (unread.orElseThrow().join() instanceof Outcome.Refused refused) {
          next = clock.getAsLong() + refusals.add(refused).toNanos();
        } else {
          refusals.clear();
        }
      } catch (CompletionException | CancellationException failure) {
        // A cluster without a majority has a problem of its own.
        if (Throwables.getCausalChain(failure).stream()
            .noneMatch(Store.UnavailableException.class::isInstance)) {
          var why = String.valueOf(Throwables.getRootCause(failure).getMessage());
          next = clock.getAsLong() + refusals.add(why).toNanos();
        }
      }
      unread = Optional.empty();
    }
  }

  private final LongSupplier clock;
  private final Map<Task, Attempts> tasks = new LinkedHashMap<>();
  private final Set<Task> due = new HashSet<>();

  /**
   * @param clock as {@link io.heddle.runtime.Scheduler#nanos}
   */
  DueCommits(LongSupplier clock) {
    this.clock = clock;
  }

  /** Reads the outcomes that have arrived. The check must take its snapshot afterwards. */
  void beginCheck() {
    due.clear();
    tasks.values().forEach(Attempts::readOutcome);
  }

  /** Starts the task's commit, unless one is pending or was refused recently. */
  void commit(Task task, Supplier<CompletableFuture<?>> commit) {
    due.add(task);
    var attempts = tasks.computeIfAbsent(task, first -> new Attempts());
    if (!attempts.isPending() && clock.getAsLong() - attempts.next >= 0) {
      attempts.unread = Optional.of(commit.get());
    }
  }

  /** Whether the last check has left no task. */
  boolean isEmpty() {
    return tasks.isEmpty();
  }

  /** Forgets the tasks that this check has not named, and returns the problems of the others. */
  List<Problem> endCheck() {
    tasks.entrySet().removeIf(one -> !due.contains(one.getKey()) && !one.getValue().isPending());
    var problems = new ArrayList<Problem>();
    tasks.forEach(
        (task, attempts) ->
            attempts
                .refusals
                .lasting()
                .map(why -> "cannot " + task.action() + ": " + why + "; remove the cause")
                .ifPresent(
                    text ->
                        problems.add(new Problem(task.impact(), task.kind(), task.name(), text))));
    return problems;
  }
}
