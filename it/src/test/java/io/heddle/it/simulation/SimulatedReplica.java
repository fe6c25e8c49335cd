package io.heddle.it.simulation;

import io.heddle.it.simulation.SimulatedLog.Proposal;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.FirstState;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.Listener;
import io.heddle.model.store.Store.Subscription;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.model.wiring.Replication;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The place of Raft in one life of a member: heartbeats, elections, and the way of commits to the
 * leader and back. Its times are those of {@code StoreSettings}, except that heartbeats are rarer.
 */
final class SimulatedReplica implements Store {
  private static final Duration HEARTBEAT = Duration.ofMillis(250);
  private static final Duration ELECTION = Duration.ofSeconds(1);
  private static final Duration COMMIT = Duration.ofSeconds(15);

  /** What a member tells the others; the last two parts count only if it leads. */
  private record Heartbeat(
      String from, long term, boolean leads, int committed, List<Proposal> uncommitted) {}

  private final String self;
  private final SimulatedLog log;
  private final SimulatedMessenger links;
  private final SimulatedMembership membership;
  private final VirtualScheduler scheduler;
  private final Loop raft;
  private final Loop applying;
  private final Loop answering;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, Long> heard = new TreeMap<>();
  private final Map<Proposal, CompletableFuture<Outcome>> awaited = new LinkedHashMap<>();
  private final Queue<Proposal> unsent = new ArrayDeque<>();
  private Optional<String> leader = Optional.empty();
  private long term;
  private long electionAt;
  private int committed;
  private int applied;
  private boolean losingAnswers;

  /**
   * @param applied the entries that the member had on its disk
   */
  SimulatedReplica(
      String self,
      SimulatedCluster cluster,
      int applied,
      SimulatedMessenger links,
      VirtualScheduler scheduler) {
    this.self = self;
    this.log = cluster.log();
    this.links = links;
    this.scheduler = scheduler;
    this.committed = applied;
    this.applied = applied;
    this.membership =
        new SimulatedMembership(
            self, log.members(), cluster::formatVersion, other -> cluster.accepts(other, self));
    this.raft = scheduler.loop("raft");
    this.applying = scheduler.loop("applying");
    this.answering = scheduler.loop("answers");
    postponeElection();
    raft.repeat(Duration.ZERO, HEARTBEAT, this::tick);
  }

  Replication replication() {
    return new Replication(this, membership, links, membership, Optional::empty);
  }

  SimulatedMessenger links() {
    return links;
  }

  int applied() {
    return applied;
  }

  boolean leads() {
    return leader.equals(Optional.of(self));
  }

  /** Whether it has a leader, has just heard all members, and waits for no commit. */
  boolean isCalm() {
    long since = scheduler.nanos() - 2 * HEARTBEAT.toNanos();
    return leader.isPresent()
        && awaited.isEmpty()
        && heard.values().stream().filter(at -> at - since > 0).count() == log.members().size() - 1;
  }

  /** While this is set, half of the commits fail as unavailable although they took effect. */
  void loseAnswers(boolean losing) {
    losingAnswers = losing;
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    if (!membership.view().majority()) {
      return CompletableFuture.failedFuture(UnavailableException.untouched("there is no majority"));
    }
    var proposal = new Proposal(self, transaction);
    var outcome = new CompletableFuture<Outcome>();
    raft.execute(
        () -> {
          awaited.put(proposal, outcome);
          unsent.add(proposal);
          raft.after(COMMIT, () -> fail(proposal, "the commit took too long"));
          forward();
        });
    return outcome;
  }

  @Override
  public CompletableFuture<Snapshot> fresh() {
    return commit(Transaction.getDefaultInstance()).thenApply(outcome -> snapshot());
  }

  @Override
  public Snapshot snapshot() {
    return log.state(applied);
  }

  @Override
  public Subscription subscribe(Listener original) {
    var listener = log.listening(original);
    var from = new FirstState(snapshot());
    listeners.add(listener);
    return new Subscription() {
      @Override
      public Snapshot from() {
        return from.take();
      }

      @Override
      public void close() {
        listeners.remove(listener);
      }
    };
  }

  /** The others notice the end of its connections at once. */
  @Override
  public void close() {
    raft.close();
    toOthers(other -> other.lost(self));
  }

  private void toOthers(Consumer<SimulatedReplica> message) {
    links.others().forEach(member -> send(member, message));
  }

  private void send(String member, Consumer<SimulatedReplica> message) {
    links.send(member, other -> other.raft.execute(() -> message.accept(other)));
  }

  private void tick() {
    long now = scheduler.nanos();
    heard.values().removeIf(at -> now - at > ELECTION.toNanos());
    if (leads() ? !hasMajority() : !leader.map(heard::containsKey).orElse(true)) {
      follow(Optional.empty());
    }
    if (!leads() && now - electionAt >= 0) {
      postponeElection();
      follow(Optional.empty());
      stand();
    }
    publish();
    beat();
  }

  private boolean hasMajority() {
    return 2 * (heard.size() + 1) > log.members().size();
  }

  private void postponeElection() {
    electionAt =
        scheduler.nanos() + scheduler.random().nextLong(ELECTION.toNanos(), 2 * ELECTION.toNanos());
  }

  /** Members vote only while they have no leader, as with Raft's pre-vote. */
  private void stand() {
    var votes = new HashSet<>(Set.of(self));
    long asked = electionAt;
    toOthers(
        voter -> {
          if (voter.leader.isEmpty()) {
            voter.send(
                self,
                candidate -> {
                  if (candidate == this
                      && electionAt == asked
                      && votes.add(voter.self)
                      && !leads()
                      && 2 * votes.size() > log.members().size()) {
                    term = log.elect(self);
                    follow(Optional.of(self));
                    learn(log.size());
                    publish();
                    beat();
                  }
                });
          }
        });
  }

  private void beat() {
    var beat =
        new Heartbeat(self, term, leads(), committed, leads() ? log.uncommitted(term) : List.of());
    toOthers(other -> other.received(beat));
  }

  private void received(Heartbeat beat) {
    heard.put(beat.from(), scheduler.nanos());
    if (beat.term() > term) {
      term = beat.term();
      follow(Optional.empty());
    }
    if (beat.leads() && beat.term() == term) {
      postponeElection();
      follow(Optional.of(beat.from()));
      learn(beat.committed());
      if (!beat.uncommitted().isEmpty()) {
        beat.uncommitted().forEach(proposal -> proposal.holders.add(self));
        send(beat.from(), SimulatedReplica::acknowledged);
      }
    }
    publish();
  }

  private void acknowledged() {
    if (leads()) {
      int before = log.size();
      log.advance(term);
      if (log.size() > before) {
        learn(log.size());
        beat();
      }
    }
  }

  private void lost(String member) {
    heard.remove(member);
    if (leader.equals(Optional.of(member))) {
      follow(Optional.empty());
      electionAt = scheduler.nanos();
    }
    publish();
  }

  /** The outcome of the commits that the former leader got is unknown. */
  private void follow(Optional<String> next) {
    if (!next.equals(leader)) {
      leader = next;
      awaited.keySet().stream()
          .filter(proposal -> !unsent.contains(proposal))
          .toList()
          .forEach(proposal -> fail(proposal, "the leader has changed"));
      forward();
    }
  }

  private void publish() {
    var live = new TreeSet<>(heard.keySet());
    live.add(self);
    // Only a leader tells a member about a new configuration.
    var members = leader.isPresent() ? log.members() : membership.view().members();
    live.retainAll(members);
    membership.change(members, live, leader, term);
  }

  private void forward() {
    while (leader.isPresent() && !unsent.isEmpty()) {
      var proposal = unsent.remove();
      if (leads()) {
        append(proposal);
      } else {
        send(leader.get(), other -> other.append(proposal));
      }
    }
  }

  private void append(Proposal proposal) {
    if (leads()) {
      log.append(term, self, proposal);
      beat();
    }
  }

  private void learn(int size) {
    for (; committed < size; committed++) {
      applying.execute(this::applyNext);
    }
  }

  private void applyNext() {
    var entry = log.entry(applied++);
    var result = entry.result();
    if (!result.changes().isEmpty()) {
      listeners.forEach(listener -> listener.committed(result.snapshot(), result.changes()));
    }
    if (losingAnswers && scheduler.random().nextBoolean()) {
      fail(entry.proposal(), "the answer was lost");
    }
    Optional.ofNullable(awaited.remove(entry.proposal()))
        .ifPresent(outcome -> answering.execute(() -> outcome.complete(result.outcome())));
  }

  private void fail(Proposal proposal, String why) {
    unsent.remove(proposal);
    var outcome = awaited.remove(proposal);
    if (outcome != null) {
      answering.execute(() -> outcome.completeExceptionally(new UnavailableException(why, null)));
    }
  }
}
