package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.heddle.model.cluster.Membership;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.MembershipEvents;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members as this one sees them: voters and leader come from Raft, live members from the
 * failure detector. The view is updated after each Raft event and with each heartbeat, because
 * there is no event for a silent leader. If the leader is known to be gone, the election of the
 * next one starts at once.
 */
public final class MemberView implements Membership {
  private static final Logger LOG = LoggerFactory.getLogger(MemberView.class);

  /** After this many election timeouts without a leader, callers no longer wait for one. */
  private static final int ELECTIONS = 4;

  /** Number of candidates that get their turn within one election timeout. */
  private static final int TURNS = 4;

  private final String self;
  private final Duration election;
  private final UUID cluster;
  private final DurableRaftContext raft;
  private final FailureDetector failureDetector;
  private final MembershipEvents membershipEvents;
  private final ScheduledExecutorService thread;
  private final List<Listening> listeners = new CopyOnWriteArrayList<>();
  private final ClockJumps clockJumps = new ClockJumps(System::currentTimeMillis, System::nanoTime);
  private final Object lock = new Object();
  private volatile View view;
  private volatile Optional<String> lastLeader = Optional.empty();
  private volatile long leaderlessSince = System.nanoTime();

  MemberView(StoreSettings settings, UUID cluster, DurableRaftContext raft, MemberLinks peers) {
    this.self = settings.member();
    this.election = settings.electionTimeout();
    this.cluster = cluster;
    this.raft = raft;
    this.failureDetector = peers.failureDetector();
    this.membershipEvents = peers.membershipEvents();
    this.thread = peers.thread();
    this.view = currentView();
    failureDetector.onLoss(member -> thread.execute(() -> memberLost(member)));
    raft.addRoleChangeListener(role -> updateSoon());
    raft.addLeaderElectionListener(leader -> updateSoon());
    if (settings.address().isPresent()) {
      long pause = settings.heartbeat().toMillis();
      BackgroundTasks.repeat(
          peers.heartbeats(), this::sendHeartbeats, 0, pause, TimeUnit.MILLISECONDS);
      BackgroundTasks.repeat(thread, this::update, 0, pause, TimeUnit.MILLISECONDS);
    }
    updateSoon();
  }

  private void sendHeartbeats() {
    try {
      failureDetector.sendHeartbeat(all());
      if (raft.hasFailed()) {
        // So the others see at once that this member takes no part.
        failureDetector.close();
        raft.getThreadContext().execute(raft::becomeInactive);
      } else {
        raft.retryMembers(failureDetector.live(all()));
        clockJumps.check(raft);
      }
    } catch (RuntimeException e) {
      LOG.error("Cannot send heartbeats to the other members", e);
    }
  }

  /**
   * Starts the election of a successor. The live voters take turns, ordered by name: the first is a
   * candidate at once, the next one only if there is still no new leader. If all started at once,
   * each would vote for itself.
   */
  private void memberLost(String member) {
    LOG.info("Member {} has stopped or is unreachable", member);
    update();
    var remaining = failureDetector.live(voters());
    long pause = election.dividedBy(TURNS).multipliedBy(remaining.headSet(self).size()).toMillis();
    BackgroundTasks.schedule(thread, () -> replaceLeader(member), pause, TimeUnit.MILLISECONDS);
  }

  private void replaceLeader(String lost) {
    var leader = raft.getLeader();
    if (leader != null && leader.memberId().id().equals(lost) && failureDetector.isLost(lost)) {
      membershipEvents.memberRemoved(lost);
    }
  }

  private void updateSoon() {
    thread.execute(this::update);
  }

  /** Updates the view. Only one thread at a time does, so that listeners get the views in order. */
  public synchronized void update() {
    try {
      var now = currentView();
      List<Listening> notified;
      synchronized (lock) {
        if (now.equals(view)) {
          return;
        }
        remember(now);
        view = now;
        notified = List.copyOf(listeners);
      }
      LOG.info(
          "Members: {}, live: {}, leader: {}, term: {}",
          now.members(),
          now.live(),
          now.leader().orElse("none"),
          now.term());
      notified.forEach(listening -> listening.viewChanged(now));
    } catch (RuntimeException e) {
      LOG.error("Checking the members failed", e);
    }
  }

  private void remember(View now) {
    if (now.leader().isPresent()) {
      lastLeader = now.leader();
    } else if (view.leader().isPresent()) {
      leaderlessSince = System.nanoTime();
    }
  }

  /**
   * The reason why nothing can be committed through this member, if there is one. An election is no
   * such reason as long as a commit may wait for its end.
   */
  public Optional<String> lacking() {
    var now = view;
    var failure = raft.failure();
    if (failure.isPresent()) {
      return failure;
    }
    if (!now.members().contains(self)) {
      return Optional.of("this member, " + self + ", is not one of the members " + now.members());
    }
    if (!now.majority()) {
      return Optional.of(
          "of the members %s only %s are reachable, which is no majority; %s"
              .formatted(now.members(), now.live(), leadership(now)));
    }
    var leaderlessFor = Duration.ofNanos(System.nanoTime() - leaderlessSince);
    return now.leader().isEmpty() && leaderlessFor.compareTo(election.multipliedBy(ELECTIONS)) > 0
        ? Optional.of("the members have elected no leader; " + leadership(now))
        : Optional.empty();
  }

  /**
   * Completes when there is a leader that is not known to be gone, at once if there is one already.
   * Fails if none can be expected.
   */
  public CompletableFuture<Void> awaitLeader() {
    if (view.leader().isEmpty()) {
      update();
    }
    var elected = new CompletableFuture<Void>();
    if (view.leader().isPresent()) {
      elected.complete(null);
      return elected;
    }
    var subscription = subscribe(now -> decide(elected));
    BackgroundTasks.whenComplete(
        elected.orTimeout(election.multipliedBy(ELECTIONS).toMillis(), TimeUnit.MILLISECONDS),
        (nothing, error) -> subscription.close());
    decide(elected);
    return elected;
  }

  private void decide(CompletableFuture<Void> elected) {
    if (view.leader().isPresent()) {
      elected.complete(null);
    } else {
      lacking().ifPresent(why -> elected.completeExceptionally(new IllegalStateException(why)));
    }
  }

  private String leadership(View now) {
    return now.leader()
        .map(l -> "the last known leader is " + l)
        .or(() -> lastLeader.map(l -> "the last known leader was " + l))
        .orElse("no leader is known");
  }

  private View currentView() {
    var voters = voters();
    long term = raft.getTerm();
    var leader = raft.getLeader();
    // The leader may be that of an earlier term if the term changed in between.
    boolean same = raft.getTerm() == term;
    return new View(
        self,
        voters,
        failureDetector.live(voters),
        same
            ? Optional.ofNullable(leader)
                .map(l -> l.memberId().id())
                .filter(l -> !failureDetector.isLost(l))
            : Optional.empty(),
        term);
  }

  /** All members of the cluster, including those without a vote. */
  SortedSet<String> all() {
    return raft.getCluster().getMembers().stream()
        .map(m -> m.memberId().id())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private SortedSet<String> voters() {
    return raft.getCluster().getMembers().stream()
        .filter(m -> m.getType() == RaftMember.Type.ACTIVE)
        .map(m -> m.memberId().id())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public UUID cluster() {
    return cluster;
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public boolean mayBePaused(String member) {
    return failureDetector.mayRun(member);
  }

  @Override
  public Subscription subscribe(Consumer<View> listener) {
    synchronized (lock) {
      var listening = new Listening(listener, view);
      listeners.add(listening);
      return listening;
    }
  }

  private final class Listening implements Subscription {
    private final Consumer<View> listener;
    private final View from;
    private volatile boolean closed;

    Listening(Consumer<View> listener, View from) {
      this.listener = listener;
      this.from = from;
    }

    void viewChanged(View now) {
      if (closed) {
        return;
      }
      try {
        listener.accept(now);
      } catch (RuntimeException e) {
        LOG.error("A listener failed at {}", now, e);
      }
    }

    @Override
    public View from() {
      return from;
    }

    @Override
    public void close() {
      closed = true;
      listeners.remove(this);
    }
  }
}
