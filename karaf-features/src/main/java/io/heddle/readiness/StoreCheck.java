package io.heddle.readiness;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Checks whether the store accepts commits. At intervals it commits an empty transaction, which
 * passes through the log and the disk but does not change the revision. Only one check runs at a
 * time. Not thread-safe.
 */
public final class StoreCheck {
  /** The time from an answer to the next check. */
  public static final Duration EVERY = Duration.ofSeconds(2);

  /** Longer than a busy disk may stall, and shorter than the store's timeout for commits. */
  public static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Duration every;
  private final Duration patience;
  private Optional<Store> checked = Optional.empty();
  private CompletableFuture<Outcome> answer = new CompletableFuture<>();
  private boolean answered;
  private long since;
  private List<String> verdict = List.of();

  public StoreCheck(Duration every, Duration patience) {
    this.every = every;
    this.patience = patience;
  }

  /**
   * Starts a check if it is due, without waiting for the answer.
   *
   * @return the result of the last check; empty if the store works
   */
  public List<String> check(Optional<Store> store) {
    if (store.isEmpty()) {
      checked = store;
      return List.of("there is no store");
    }
    if (!checked.equals(store)) {
      checked = store;
      verdict = List.of("the store has not answered yet");
      ask(store.get());
    } else if (answered && waited().compareTo(every) >= 0) {
      ask(store.get());
    }
    if (!answered) {
      judge();
    }
    return verdict;
  }

  private Duration waited() {
    return Duration.ofNanos(System.nanoTime() - since);
  }

  private void ask(Store store) {
    answered = false;
    since = System.nanoTime();
    try {
      answer = store.commit(Transaction.getDefaultInstance());
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
  }

  private void judge() {
    if (answer.isDone()) {
      answered = true;
      since = System.nanoTime();
      verdict = answer.handle(StoreCheck::verdict).join();
    } else if (waited().compareTo(patience) > 0) {
      verdict = List.of("the store has not answered for " + waited().toSeconds() + " s");
    }
  }

  private static List<String> verdict(Outcome outcome, Throwable failure) {
    if (failure != null) {
      var cause = failure instanceof CompletionException wrapped ? wrapped.getCause() : failure;
      return List.of("the store accepts no commits: " + cause.getMessage());
    }
    return outcome instanceof Outcome.Refused refused
        ? List.of("the store refuses all commits: " + refused.violations())
        : List.of();
  }
}
