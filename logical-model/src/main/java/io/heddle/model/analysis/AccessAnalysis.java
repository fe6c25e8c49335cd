package io.heddle.model.analysis;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.AccessReport;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Verification;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Answers questions about all packets, for any snapshot, committed or not. The compiler registers
 * itself here when it starts. Before that, questions fail with {@link Store.UnavailableException}.
 * Any thread may ask.
 */
public final class AccessAnalysis {
  /** Answers the questions of {@link AccessAnalysis}. */
  public interface Source {
    CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after);

    CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after);

    CompletableFuture<List<GuardResult>> guards(Snapshot snapshot);

    CompletableFuture<Verification> verify(Snapshot snapshot);
  }

  private volatile Source source;

  public void answerBy(Source now) {
    source = now;
  }

  /** Returns the access that a change opens and closes, and the {@link #objections} to it. */
  public CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after) {
    return ask(now -> now.compare(before, after));
  }

  /** Returns the guards of the later snapshot that a commit from one to the other makes worse. */
  public CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after) {
    return ask(now -> now.objections(before, after));
  }

  /** Returns the results of all guards, sorted by name. */
  public CompletableFuture<List<GuardResult>> guards(Snapshot snapshot) {
    return ask(now -> now.guards(snapshot));
  }

  /** Returns the results of all guards, and the ACLs that can never match. */
  public CompletableFuture<Verification> verify(Snapshot snapshot) {
    return ask(now -> now.verify(snapshot));
  }

  private <T> CompletableFuture<T> ask(Function<Source, CompletableFuture<T>> question) {
    var now = source;
    return now == null
        ? CompletableFuture.failedFuture(
            Store.UnavailableException.untouched("the compiler has not started yet"))
        : question.apply(now);
  }
}
