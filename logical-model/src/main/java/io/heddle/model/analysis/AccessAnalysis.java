package io.heddle.model.analysis;

import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.AccessReport;
import io.heddle.v1.GuardResult;
import io.heddle.v1.Verification;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Answers questions about all packets, for any snapshot, committed or not. While no compiler runs,
 * questions fail with {@link Store.UnavailableException}. Any thread may ask.
 */
public final class AccessAnalysis {
  /** Answers the questions of {@link AccessAnalysis}. */
  public interface Source {
    CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after);

    CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after);

    CompletableFuture<List<GuardResult>> guards(Snapshot snapshot);

    CompletableFuture<Verification> verify(Snapshot snapshot);

    default OptionalInt firstPlan() {
      return OptionalInt.empty();
    }
  }

  private final Supplier<Optional<Source>> source;

  /**
   * @param source empty while no compiler runs
   */
  public AccessAnalysis(Supplier<Optional<Source>> source) {
    this.source = source;
  }

  /** Asks a compiler that runs already. */
  public static AccessAnalysis of(Source source) {
    return new AccessAnalysis(() -> Optional.of(source));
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

  /**
   * Returns the progress in percent while a {@link #compare} builds the model of a large network.
   */
  public OptionalInt firstPlan() {
    return source.get().map(Source::firstPlan).orElse(OptionalInt.empty());
  }

  private <T> CompletableFuture<T> ask(Function<Source, CompletableFuture<T>> question) {
    return source
        .get()
        .map(question)
        .orElseGet(
            () ->
                CompletableFuture.failedFuture(
                    Store.UnavailableException.untouched("the compiler has not started yet")));
  }
}
