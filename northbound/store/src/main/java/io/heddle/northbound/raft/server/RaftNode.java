package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.northbound.raft.cluster.Bootstrap;
import io.heddle.northbound.raft.cluster.Divergence;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.log.DiskSpace;
import io.heddle.northbound.raft.log.LogCheck;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of Raft for the lifetime of a store. After a failed write it opens its log again, as a
 * restart would, as soon as the disk has room. Its periodic work runs on {@link
 * MemberLinks#thread}.
 */
public final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
  private static final Duration CLOSING = Duration.ofSeconds(10);

  private final StoreSettings settings;
  private final Path folder;
  private final Replica replica;
  private final BooleanSupplier awaited;
  private final MemberLinks peers;
  private final Scheduler scheduler;
  private final FailureDetector failureDetector;
  private final Divergence divergence;
  private final MemberView members;
  private final LeaderRequests leader;
  private final LeaderSession session;
  private final MembershipChanges membershipChanges;
  private final SlowLeader slowLeader;
  private final ClockJumps clockJumps;
  private final ReopeningPauses pauses = new ReopeningPauses();

  /** The first entry of this process in the log. */
  private volatile Optional<Long> firstEntry = Optional.empty();

  private volatile Optional<OpenLog> log = Optional.empty();
  private volatile Optional<String> refusal = Optional.empty();
  private volatile boolean active;
  private Optional<String> loggedFailure = Optional.empty();

  /** Completes when a failed server has stopped; empty while the server is in use. */
  private Optional<CompletableFuture<Void>> stopped = Optional.empty();

  private boolean closed;

  /**
   * @param awaited whether a local caller waits for entries to be applied
   */
  public RaftNode(
      StoreSettings settings,
      Path folder,
      Replica replica,
      BooleanSupplier awaited,
      MemberLinks peers,
      Supplier<UUID> cluster)
      throws IOException {
    this.settings = settings;
    this.folder = folder;
    this.replica = replica;
    this.awaited = awaited;
    this.peers = peers;
    this.scheduler = peers.scheduler();
    this.failureDetector = peers.failureDetector();
    this.divergence = new Divergence(folder, replica.hashes());
    this.members = new MemberView(settings, cluster, this::raft, this::failure, peers);
    this.leader = new LeaderRequests(this::raft, scheduler);
    this.session = new LeaderSession(settings, leader, replica, this::failure);
    this.membershipChanges = new MembershipChanges(settings, leader);
    this.slowLeader = new SlowLeader(scheduler.nanos());
    this.clockJumps = new ClockJumps(scheduler.clock()::millis, scheduler::nanos);
  }

  /** Begins the heartbeats and the periodic checks. */
  public void start() {
    // A single controller has no heartbeats to judge.
    peers
        .thread()
        .every(
            settings.address().isPresent()
                ? settings.heartbeat()
                : settings.heartbeat().multipliedBy(4),
            this::check);
    peers.thread().every(ReopeningPauses.SHORTEST, this::reopenIfFailed);
    if (settings.address().isPresent()) {
      peers.heartbeats().repeat(Duration.ZERO, settings.heartbeat(), this::sendHeartbeats);
      peers.heartbeats().every(SlowLeader.TICK, this::handOverIfSlow);
    }
  }

  /**
   * Opens the log, without taking part yet. Completes when the entries are applied that this member
   * knew to be committed.
   *
   * @param applied the last entry that the replica includes
   * @param joining whether the cluster exists without this member
   */
  public CompletableFuture<Void> open(long applied, boolean joining) {
    if (LogCheck.check(folder, applied, log.isPresent())) {
      replica.expectSnapshot();
    }
    var opened = new OpenLog(settings, folder, replica, awaited, peers);
    opened.raft().setJoining(joining);
    opened.raft().addRoleChangeListener(role -> peers.thread().execute(this::check));
    opened.raft().addLeaderElectionListener(elected -> peers.thread().execute(this::check));
    var replayed = opened.replay(applied, settings.members());
    log = Optional.of(opened);
    return replayed;
  }

  /** Begins to follow a leader, and to vote unless this member is joining. */
  public void takePart() {
    active = true;
    var raft = raft().orElseThrow();
    if (failure().isEmpty()) {
      raft.getThreadContext().execute(() -> raft.transition(RaftServer.Role.FOLLOWER));
    }
  }

  /** Tries to become a member without a vote. */
  public CompletableFuture<Boolean> join() {
    return Bootstrap.leader(failureDetector.reports().values())
        .map(report -> membershipChanges.join(raft().orElseThrow(), report))
        .orElseGet(() -> CompletableFuture.completedFuture(false));
  }

  public boolean mustJoinAgain() {
    return raft().orElseThrow().mustJoinAgain();
  }

  /** Returns whether this member has applied all that was committed before its start. */
  public CompletableFuture<Boolean> catchUp() {
    var begun =
        firstEntry.isPresent() ? CompletableFuture.completedFuture(firstEntry) : session.begin();
    return begun.thenApply(
        entry -> {
          firstEntry = entry;
          return entry.isPresent() && raft().orElseThrow().getLastApplied() >= entry.get();
        });
  }

  /** Asks for a vote, unless this member has one. Returns whether it has. */
  public CompletableFuture<Boolean> promote() {
    raft().orElseThrow().setJoining(false);
    return hasVote()
        ? CompletableFuture.completedFuture(true)
        : membershipChanges.promote().thenApply(reply -> hasVote());
  }

  private boolean hasVote() {
    return raft()
        .flatMap(raft -> raft.configurations().committed())
        .filter(list -> Configurations.voters(list.members()).contains(settings.member()))
        .isPresent();
  }

  /** See {@link LeaderSession#append}. */
  public CompletableFuture<Void> append(
      List<byte[]> entries, Duration within, BooleanSupplier applied) {
    return session.append(entries, within, applied);
  }

  /** The leader's newest revision at some moment between the call and the answer. */
  public CompletableFuture<Long> newest() {
    return session.newest(members::lacking);
  }

  /** Removes a member for good. */
  public CompletableFuture<Void> remove(String member) {
    return membershipChanges.remove(member);
  }

  /** Takes a snapshot and then removes the log before it, which takes some 10 s. */
  public CompletableFuture<Void> compact() {
    return raft().orElseThrow().compact();
  }

  public MemberView members() {
    return members;
  }

  public Divergence divergence() {
    return divergence;
  }

  /** A number that changes while this member catches up. */
  public long progress() {
    return log.map(open -> 1 + open.raft().getLastApplied() + open.messages().snapshotPieces())
        .orElse(0L);
  }

  /** See {@link Replica#isRestoring}. */
  public boolean isRestoring() {
    return replica.isRestoring();
  }

  /** Keeps this member out of the cluster until a restart. */
  public void refuse(String why) {
    refusal = Optional.of(why);
  }

  public boolean hasDiverged() {
    return divergence.verdict().isPresent()
        || raft().flatMap(DurableRaftContext::divergence).isPresent();
  }

  /** Why this member's data cannot be used any more, if that is so. */
  public Optional<String> damage() {
    return divergence
        .verdict()
        .or(() -> raft().flatMap(DurableRaftContext::divergence))
        .map(why -> "it has diverged from the cluster: " + why)
        .or(replica::damage);
  }

  /** Why this member takes no part, with the remedy. */
  public Optional<String> failure() {
    return damage()
        .map(
            why ->
                "the store of "
                    + settings.member()
                    + " has stopped, because "
                    + why
                    + "; "
                    + StoreOpenException.remedy(members.all().size() > 1))
        .or(() -> refusal)
        .or(
            () ->
                raft()
                    .flatMap(raft -> raft.getLogWriter().failure())
                    .map(
                        why ->
                            "a write to the log failed ("
                                + why
                                + "); the store continues when its disk has room and works"));
  }

  /** Adds what this member reports of the cluster to its own description. */
  public MemberReport.Builder report(MemberReport.Builder report) {
    report.setDiverged(divergence.verdict().isPresent());
    if (!active) {
      return report;
    }
    var view = members.actual();
    var hash = replica.hashes().last();
    return report
        .addAllKnown(raft().orElseThrow().configurations().known())
        .setLeader(view.leader().orElse(""))
        .setTerm(view.term())
        .setLagMillis(slowLeader.lagMillis())
        .setEntry(replica.lastEntry())
        .setRevision(replica.snapshot().revision())
        .setHashedEntry(hash.entry())
        .setHash(hash.hash())
        .setAgreedEntry(divergence.agreedEntry());
  }

  /** Hands over the leadership, tells the others that this member stops, and closes the log. */
  @Override
  public void close() {
    // The member's thread may be opening the log.
    scheduler.await(peers.thread().supply(() -> closed = true), settings.openTimeout());
    leader.close();
    var others = failureDetector.reachable();
    others.keySet().retainAll(members.voters());
    var running = log.filter(open -> stopped.isEmpty());
    if (!others.isEmpty()) {
      running.ifPresent(
          open -> scheduler.await(open.leadershipTransfer().transfer(others), CLOSING));
    }
    scheduler.await(failureDetector.leave(), settings.heartbeat());
    refuse("the store is closed");
    if (running.isPresent() && !scheduler.await(running.get().stop(), CLOSING)) {
      LOG.warn("The Raft server did not stop in time");
    }
    log.ifPresent(OpenLog::close);
  }

  private Optional<DurableRaftContext> raft() {
    return log.map(OpenLog::raft);
  }

  private void sendHeartbeats() {
    var all = members.all();
    if (!members.isCurrent()) {
      all.addAll(settings.members());
    }
    // So the others see at once that this member takes no part.
    failureDetector.setWithdrawn(failure().isPresent());
    failureDetector.sendHeartbeat(all);
    raft()
        .ifPresent(
            raft -> {
              raft.retryMembers(failureDetector.live(all));
              clockJumps.check(raft);
            });
  }

  private void check() {
    if (closed) {
      return;
    }
    raft().flatMap(DurableRaftContext::divergence).ifPresent(divergence::record);
    if (active && settings.address().isPresent()) {
      var reports = failureDetector.reports();
      reports
          .values()
          .removeIf(report -> !report.getCluster().equals(members.cluster().toString()));
      divergence.compare(reports, members.voters());
    }
    var failure = failure();
    if (failure.isPresent() && !failure.equals(loggedFailure)) {
      LOG.error("This member takes no part: {}", failure.get());
      raft()
          .ifPresent(
              raft ->
                  raft.getThreadContext()
                      .execute(
                          () ->
                              divergence
                                  .verdict()
                                  .ifPresentOrElse(raft::diverge, raft::becomeInactive)));
    }
    loggedFailure = failure;
    if (divergence.verdict().isPresent()) {
      members.setCurrent(false);
    }
    members.update();
    leader.check();
  }

  private void reopenIfFailed() {
    if (closed || damage().isPresent() || raft().filter(DurableRaftContext::hasFailed).isEmpty()) {
      return;
    }
    if (DiskSpace.lack(folder, settings.segmentBytes()).isPresent()) {
      pauses.reset();
      return;
    }
    if (!pauses.isDue(scheduler.nanos())) {
      return;
    }
    var failed = log.orElseThrow();
    if (stopped.isEmpty()) {
      stopped = Optional.of(failed.stop().thenCompose(nothing -> failed.applied()));
      BackgroundTasks.whenComplete(
          stopped.get(), (nothing, fault) -> reopenIfFailed(), peers.thread());
    } else if (stopped.get().isDone()) {
      reopen(failed);
    }
  }

  private void reopen(OpenLog failed) {
    pauses.tried(scheduler.nanos());
    try {
      failed.close();
      var unused = open(0, failed.raft().isJoining());
      stopped = Optional.empty();
      LOG.info("The log can be written again");
      if (active) {
        takePart();
      }
    } catch (RuntimeException e) {
      if (e instanceof StoreOpenException open
          && open.reason() == StoreOpenException.Reason.DAMAGED) {
        replica.damaged(e.getMessage());
      }
      LOG.warn("The log cannot be opened again: {}", e.getMessage());
    }
  }

  private void handOverIfSlow() {
    slowLeader.tick(scheduler.nanos());
    var view = members.view();
    if (!view.leads()) {
      return;
    }
    var voters = failureDetector.reports();
    voters.keySet().retainAll(view.members());
    var successors = failureDetector.reachable();
    successors.keySet().retainAll(slowLeader.successors(voters.values(), scheduler.nanos()));
    if (!successors.isEmpty()) {
      LOG.warn(
          "This member is short of processor time: its timers are {} ms late. It hands over the"
              + " leadership to one of {}",
          slowLeader.lagMillis(),
          successors.keySet());
      var unused = log.orElseThrow().leadershipTransfer().transfer(successors);
    }
  }
}
