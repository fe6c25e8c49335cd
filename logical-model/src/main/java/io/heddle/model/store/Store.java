package io.heddle.model.store;

import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The replicated store of all rows. */
public interface Store extends AutoCloseable {
  /** Bytes of one transaction that imports OVN's rows or restores a backup, which is compressed. */
  int RESTORATION_BYTES = 128 << 20;

  /**
   * Commits a transaction. The future completes when the outcome is durable and visible in {@link
   * #snapshot}. It fails with {@link UnavailableException} if the outcome is unknown. Cancelling it
   * drops a transaction that is not on its way into the log yet.
   */
  CompletableFuture<Outcome> commit(Transaction transaction);

  /**
   * Like {@link #commit(Transaction)}, but completes the future on the caller's executor, which
   * avoids waking another thread in between.
   */
  default CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    var commit = commit(transaction);
    return BackgroundTasks.cancelling(
        commit.whenCompleteAsync((outcome, failure) -> {}, answering), commit);
  }

  /** Returns the newest state that this member has applied. */
  Snapshot snapshot();

  /**
   * Returns a state of this member that contains every commit that any member acknowledged before
   * the call. Fails with {@link UnavailableException} if the read index cannot be determined.
   */
  default CompletableFuture<Snapshot> fresh() {
    return CompletableFuture.completedFuture(snapshot());
  }

  /**
   * Calls the listener for every commit that changes rows, in order and without gaps, starting
   * after the subscription's {@link Subscription#from}. The listener must return quickly. If this
   * member takes over the state of another member, the listener receives that as one commit, which
   * may contain no change.
   */
  Subscription subscribe(Listener listener);

  /** Like {@link #subscribe}, for a listener that does not need {@link Subscription#from}. */
  default Subscription listen(Listener listener) {
    var subscription = subscribe(listener);
    var unused = subscription.from();
    return subscription;
  }

  /**
   * Returns the history that led to {@link #snapshot} or a newer state, as far as this member has
   * kept it.
   */
  default LastCommits lastCommits() {
    return LastCommits.none(snapshot().revision());
  }

  /** Returns the origins of the newest commits, up to {@link #snapshot} or a newer state. */
  default AuditLog audit() {
    return AuditLog.EMPTY;
  }

  /**
   * Returns a view of the store that contains only valid rows and values, for the code that
   * implements them: see {@link Snapshot#onlyValid}.
   */
  default Store valid() {
    return new ValidStore(this);
  }

  @Override
  void close();

  /** Receives every commit, one at a time. */
  @FunctionalInterface
  interface Listener {
    void committed(Snapshot after, List<Change> changes);
  }

  /** Ends the listener's calls when closed. */
  interface Subscription extends AutoCloseable {
    /**
     * Returns the state before the first commit that the listener receives. Call it exactly once:
     * until then the subscription keeps all rows of that state in memory.
     */
    Snapshot from();

    @Override
    void close();
  }

  /** The store is unavailable; the transaction may or may not have been committed. */
  final class UnavailableException extends RuntimeException {
    private final boolean untouched;

    public UnavailableException(String message, Throwable cause) {
      this(message, cause, false);
    }

    private UnavailableException(String message, Throwable cause, boolean untouched) {
      super(message, cause);
      this.untouched = untouched;
    }

    /** Returns a failure that occurred before the store tried to commit. */
    public static UnavailableException untouched(String why) {
      return new UnavailableException(why + "; nothing was committed", null, true);
    }

    /** Returns whether it is certain that nothing was committed. */
    public boolean untouched() {
      return untouched;
    }
  }
}
