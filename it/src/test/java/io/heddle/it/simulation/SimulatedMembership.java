package io.heddle.it.simulation;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.store.Store.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The members as one {@link SimulatedReplica} sees them. */
final class SimulatedMembership implements Membership, Cluster {
  private static final UUID ID = new UUID(1, 1);

  private final List<Consumer<View>> listeners = new CopyOnWriteArrayList<>();
  private final Function<String, Optional<Integer>> versions;
  private final Predicate<String> running;
  private View view;

  SimulatedMembership(
      String self,
      SortedSet<String> members,
      Function<String, Optional<Integer>> versions,
      Predicate<String> running) {
    this.running = running;
    this.versions = versions;
    this.view = new View(self, members, new TreeSet<>(Set.of(self)), Optional.empty(), 0);
  }

  void change(
      SortedSet<String> members, SortedSet<String> live, Optional<String> leader, long term) {
    if (!members.equals(view.members())
        || term != view.term()
        || !leader.equals(view.leader())
        || !live.equals(view.live())) {
      view = new View(view.self(), members, live, leader, term);
      listeners.forEach(listener -> listener.accept(view));
    }
  }

  @Override
  public UUID cluster() {
    return ID;
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public boolean mayRun(String member) {
    return running.test(member);
  }

  @Override
  public Subscription subscribe(Consumer<View> listener) {
    var from = view;
    listeners.add(listener);
    return new Subscription() {
      @Override
      public View from() {
        return from;
      }

      @Override
      public void close() {
        listeners.remove(listener);
      }
    };
  }

  @Override
  public UUID id() {
    return ID;
  }

  @Override
  public String self() {
    return view.self();
  }

  @Override
  public long term() {
    return view.term();
  }

  @Override
  public List<Cluster.Member> members() {
    return view.members().stream()
        .flatMap(name -> versions.apply(name).map(version -> member(name, version)).stream())
        .toList();
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    return CompletableFuture.failedFuture(
        new IllegalArgumentException("only faults remove the members of a simulation"));
  }

  private Cluster.Member member(String name, int version) {
    boolean live = view.live().contains(name);
    var told = Optional.of(new Cluster.Reached(0, 0, version)).filter(reached -> live);
    return new Cluster.Member(
        name, Optional.empty(), true, live, view.leader().equals(Optional.of(name)), told);
  }
}
