package io.heddle.northbound.authority;

import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.v1.Identity;
import io.heddle.v1.Origin;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Commits changes of identities in order, each computed from the newest rows. */
final class IdentityCommits {
  private static final int ATTEMPTS = 3;

  private final Store store;
  private final AtomicReference<CompletableFuture<Void>> last =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  IdentityCommits(Store store) {
    this.store = store;
  }

  /** Only a valid request that changes something gets a place in the queue. */
  CompletableFuture<List<Identity>> change(
      Origin origin, Function<Identities, List<Identity>> change) {
    return store
        .fresh()
        .thenCompose(
            rows ->
                change.apply(new Identities(rows)).isEmpty()
                    ? CompletableFuture.completedFuture(List.of())
                    : enqueue(origin, change));
  }

  /** One commit at a time, because the hosts of one invitation all change its row. */
  private CompletableFuture<List<Identity>> enqueue(
      Origin origin, Function<Identities, List<Identity>> change) {
    var ended = new CompletableFuture<Void>();
    return last.getAndSet(ended)
        .thenCompose(nothing -> commit(origin, ATTEMPTS, change))
        .whenComplete((rows, failure) -> ended.complete(null));
  }

  private CompletableFuture<List<Identity>> commit(
      Origin origin, int attempts, Function<Identities, List<Identity>> change) {
    return store
        .fresh()
        .thenCompose(
            snapshot -> {
              var identities = new Identities(snapshot);
              var next = change.apply(identities);
              var transaction = identities.writing(next).toBuilder();
              // Only commits with an origin are audited.
              if (origin.hasTime()) {
                transaction.setOrigin(origin);
              }
              return store
                  .commit(transaction.build())
                  .thenCompose(
                      outcome -> {
                        if (outcome instanceof Outcome.Refused refused) {
                          if (attempts <= 1) {
                            throw new IllegalArgumentException(
                                "the store refuses the change: " + refused.violations());
                          }
                          return commit(origin, attempts - 1, change);
                        }
                        return CompletableFuture.completedFuture(next);
                      });
            });
  }
}
