package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.heddle.model.cluster.Membership;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.MembershipEvents;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members as this one sees them: voters and leader come from Raft, live members from the
 * failure detector. The view is updated after each Raft event and periodically, because there is no
 * event for a silent leader. If the leader is known to be gone, the election of the next one starts
 * at once.
 */
public final class MemberView implements Membership {
  private static final Logger LOG = LoggerFactory.getLogger(MemberView.class);

  /** Number of candidates that get their turn within one election timeout. */
  private static final int TURNS = 4;

  private final String self;
  private final Duration election;
  private final Duration patience;
  private final Supplier<UUID> cluster;
  private final Supplier<Optional<DurableRaftContext>> server;
  private final Supplier<Optional<String>> failure;
  private final FailureDetector failureDetector;
  private final MembershipEvents membershipEvents;
  private final Scheduler scheduler;
  private final Loop thread;
  private final List<Listening> listeners = new CopyOnWriteArrayList<>();
  private final Object lock = new Object();
  private volatile View view;
  private volatile Optional<String> lastLeader = Optional.empty();
  private volatile long leaderlessSince;
  private volatile boolean current;

  /**
   * @param failure why this member takes no part, if it does not
   */
  MemberView(
      StoreSettings settings,
      Supplier<UUID> cluster,
      Supplier<Optional<DurableRaftContext>> server,
      Supplier<Optional<String>> failure,
      MemberLinks peers) {
    this.self = settings.member();
    this.election = settings.electionTimeout();
    this.patience = settings.commitTimeout();
    this.cluster = cluster;
    this.server = server;
    this.failure = failure;
    this.failureDetector = peers.failureDetector();
    this.membershipEvents = peers.membershipEvents();
    this.scheduler = peers.scheduler();
    this.thread = peers.thread();
    this.view = currentView();
    failureDetector.onLoss(member -> thread.execute(() -> memberLost(member)));
  }

  @Override
  public boolean isCurrent() {
    return current;
  }

  @Override
  public boolean mayRun(String member) {
    return failureDetector.mayRun(member);
  }

  /** A member that is not current shows neither a leader nor other live members. */
  public void setCurrent(boolean caughtUp) {
    current = caughtUp;
    update();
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
    var pause = election.dividedBy(TURNS).multipliedBy(remaining.headSet(self).size());
    thread.after(pause, () -> replaceLeader(member));
  }

  private void replaceLeader(String lost) {
    if (server.get().flatMap(DurableRaftContext::leader).equals(Optional.of(lost))
        && failureDetector.isLost(lost)) {
      membershipEvents.memberRemoved(lost);
    }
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
    } else if (view.leader().isPresent() || !view.majority()) {
      leaderlessSince = scheduler.nanos();
    }
  }

  /**
   * The reason why nothing can be committed through this member, if there is one. An election is no
   * such reason as long as a commit may wait for its end.
   */
  public Optional<String> lacking() {
    var now = current ? view : actual();
    var failed = failure.get();
    if (failed.isPresent()) {
      return failed;
    }
    if (!now.members().contains(self)) {
      return Optional.of("this member, " + self + ", is not one of the members " + now.members());
    }
    if (!now.majority()) {
      return Optional.of(
          "of the members %s only %s are reachable, which is no majority; %s"
              .formatted(now.members(), now.live(), leadership(now)));
    }
    if (!current) {
      return Optional.of("this member is still catching up with the others");
    }
    var leaderlessFor = Duration.ofNanos(scheduler.nanos() - leaderlessSince);
    return now.leader().isEmpty() && leaderlessFor.compareTo(patience) > 0
        ? Optional.of("the members have elected no leader; " + leadership(now))
        : Optional.empty();
  }

  private String leadership(View now) {
    return now.leader()
        .map(l -> "the last known leader is " + l)
        .or(() -> lastLeader.map(l -> "the last known leader was " + l))
        .orElse("no leader is known");
  }

  private View currentView() {
    var now = actual();
    return current
        ? now
        : new View(self, now.members(), new TreeSet<>(Set.of(self)), Optional.empty(), now.term());
  }

  /** The view at this moment, also of a member that is not current. */
  public View actual() {
    var raft = server.get();
    var voters = voters();
    long term = raft.map(DurableRaftContext::getTerm).orElse(0L);
    // The leader may be that of a later term if the term changed in between.
    var leader =
        raft.flatMap(DurableRaftContext::leader)
            .filter(name -> raft.get().getTerm() == term && !failureDetector.isLost(name));
    return new View(self, voters, failureDetector.live(voters), leader, term);
  }

  /** All members of the cluster, including those without a vote. */
  SortedSet<String> all() {
    return Configurations.names(listed());
  }

  List<String> known() {
    return server.get().map(raft -> List.copyOf(raft.configurations().known())).orElse(List.of());
  }

  public SortedSet<String> voters() {
    return Configurations.voters(listed());
  }

  private Collection<RaftMember> listed() {
    return server.get().map(raft -> raft.configurations().members()).orElse(List.of());
  }

  @Override
  public UUID cluster() {
    return cluster.get();
  }

  @Override
  public View view() {
    return view;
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
