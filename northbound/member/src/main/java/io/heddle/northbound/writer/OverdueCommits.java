package io.heddle.northbound.writer;

import io.heddle.model.apply.Confirmations;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.GuardCheck;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back the commits that were not confirmed in time. Their deadlines are rows, so any member
 * that becomes the leader does it. A commit with which later ones conflict stays due, and is a
 * problem, until these are rolled back or it is confirmed.
 */
public final class OverdueCommits implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OverdueCommits.class);
  private static final String SOURCE = "overdue commits";
  private static final Duration TICK = Duration.ofMillis(250);

  /**
   * A rollback that would be refused. Only a change of the configuration is worth another attempt.
   */
  private record Blocked(long configuration, Problem problem) {}

  private final Store store;
  private final Membership membership;
  private final Problems problems;
  private final Clock clock;
  private final Loop thread;
  private final Chore writer;
  private final Map<Long, Blocked> blocked = new ConcurrentHashMap<>();

  public OverdueCommits(
      Store store, Membership membership, Problems problems, Scheduler scheduler) {
    this.store = store;
    this.membership = membership;
    this.problems = problems;
    this.clock = scheduler.clock();
    this.thread = scheduler.loop("heddle-overdue-commits");
    this.writer =
        Chore.committing(
            store,
            scheduler,
            thread,
            TICK,
            snapshot -> !isIdle(snapshot),
            this::check,
            fault -> LOG.error("Cannot roll overdue commits back", fault));
  }

  private boolean isIdle(Snapshot snapshot) {
    return snapshot.rows(UnconfirmedCommit.class).isEmpty() && blocked.isEmpty();
  }

  private CompletableFuture<Void> check() {
    var done = CompletableFuture.<Void>completedFuture(null);
    var waiting = store.snapshot().rows(UnconfirmedCommit.class).values();
    if (isIdle(store.snapshot())) {
      return done;
    }
    // Newest first, because an earlier commit may be in conflict with a later one.
    var due =
        waiting.stream()
            .map(row -> row.as(UnconfirmedCommit.class))
            .filter(commit -> membership.view().leads() && commit.getDeadline() <= clock.millis())
            .map(UnconfirmedCommit::getRevision)
            .sorted(Comparator.reverseOrder())
            .toList();
    blocked.keySet().retainAll(due);
    for (long revision : due) {
      done = done.thenComposeAsync(later -> rollBack(revision), thread);
    }
    return done.thenRunAsync(
        () -> problems.replace(SOURCE, blocked.values().stream().map(Blocked::problem).toList()),
        thread);
  }

  private CompletableFuture<Void> rollBack(long revision) {
    var snapshot = store.snapshot();
    long configuration = snapshot.history.newest();
    var earlier = blocked.get(revision);
    if (Confirmations.deadline(snapshot, revision).isEmpty()
        || (earlier != null && earlier.configuration() == configuration)) {
      return CompletableFuture.completedFuture(null);
    }
    var transaction = transaction(snapshot, revision);
    if (StateMachine.apply(snapshot, transaction).outcome() instanceof Outcome.Refused refused) {
      blocked.put(revision, new Blocked(configuration, problem(revision, refused)));
      return CompletableFuture.completedFuture(null);
    }
    blocked.remove(revision);
    return store
        .commit(transaction)
        .handle(
            (outcome, failure) -> {
              if (outcome instanceof Outcome.Committed committed) {
                LOG.warn(
                    "Revision {} was not confirmed in time; revision {} has rolled it back",
                    revision,
                    committed.receipt().getRevision());
              } else if (failure != null) {
                LOG.debug("cannot roll revision {} back yet", revision, failure);
              }
              return null;
            });
  }

  /** No guard may refuse it: the client relies on the return to the earlier rows. */
  private Transaction transaction(Snapshot snapshot, long revision) {
    return Transaction.newBuilder()
        .setRollback(revision)
        .addPreconditions(Confirmations.stillWaits(snapshot, revision))
        .setChecked(GuardCheck.newBuilder().setExempt(true))
        .setOrigin(
            Origin.newBuilder()
                .setTime(Confirmations.timestamp(clock.instant()))
                .setDoor("timer")
                .setMember(membership.view().self()))
        .build();
  }

  private static Problem problem(long revision, Outcome.Refused refused) {
    return new Problem(
        "UnconfirmedCommit",
        Long.toString(revision),
        "was not confirmed in time, but "
            + refused.violations().get(0).message()
            + "; roll the later commits back, and this one follows, or keep it with heddlectl confirm "
            + revision);
  }

  @Override
  public void close() {
    writer.close();
    thread.close();
  }
}
