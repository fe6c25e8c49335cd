package io.heddle.metrics;

import io.heddle.model.cluster.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A cluster in which only this member is live. */
public final class OneMember implements Cluster {
  @Override
  public UUID id() {
    return new UUID(0, 1);
  }

  @Override
  public String self() {
    return "m1";
  }

  @Override
  public long term() {
    return 3;
  }

  @Override
  public List<Member> members() {
    return List.of(
        new Member("m1", Optional.empty(), true, true, true, Optional.of(new Reached(1, 10, 6))),
        new Member("m2", Optional.empty(), true, false, false, Optional.empty()));
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    throw new UnsupportedOperationException(name);
  }
}
