package io.heddle.northbound.raft.server;

import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.utils.concurrent.ThreadContextFactory;
import io.heddle.northbound.raft.log.DurableLog;
import io.heddle.northbound.raft.log.DurableLogWriter;
import io.heddle.northbound.raft.state.RowsPrimitive;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft server whose roles all read and write a {@link DurableLog}. It votes once per term. If its
 * log can no longer be written, it stops taking part, unless it is the only member.
 */
final class DurableRaftContext extends RaftContext implements RaftRequestGuard.LocalRaft {
  private static final Logger LOG = LoggerFactory.getLogger(DurableRaftContext.class);

  private static final String LOG_FAILED =
      "a write to the log failed; free disk space if there is none, and restart the process";

  /**
   * After an election without a winner, the next one starts this many times sooner than after the
   * silence of a leader.
   */
  private static final int SOONER = 4;

  /** A follower applies all entries that are committed within this time together. */
  private static final Duration SUCCESSION = Duration.ofMillis(10);

  /** After this many failures the library starts to contact a member less often. */
  private static final int SELDOM = 5;

  // The parent's constructor registers message handlers and calls getLog. So these fields must have
  // no initial values; the objects are created at first use.

  private DurableLog log;
  private ReadIndex readIndex;
  private CommitIndexSender commitIndexSender;
  private Snapshots snapshots;
  private ElectionBackoff backoff;

  /** The candidate this member voted for since it was started, and the term of that vote. */
  private MemberId vote;

  private long voteTerm;

  /** Whether this member returns to follower after an election that it did not win. */
  private boolean electionFailed;

  /** Whether this member kept a silent leader because it was busy, and when it last did. */
  private boolean keepsLeader;

  private long keptSince;

  /** When entries were last applied, and whether a delayed run is scheduled. */
  private long appliedAt;

  private boolean appliesLater;

  /** Whether the term has changed since this member was started. */
  private boolean newTerm;

  DurableRaftContext(
      String name,
      MemberId member,
      ClusterMembershipService membership,
      RaftRequestGuard protocol,
      RaftStorage storage,
      RowsPrimitive rows,
      ThreadContextFactory threads) {
    super(name, member, membership, protocol, storage, rows, threads, true);
    protocol.protect(this);
  }

  @Override
  public synchronized DurableLog getLog() {
    if (log == null) {
      log = new DurableLog(super.getLog(), getStorage().directory().toPath(), new Author());
    }
    return log;
  }

  @Override
  public synchronized SnapshotStore getSnapshotStore() {
    if (snapshots == null) {
      snapshots = new Snapshots(getStorage(), () -> getThreadContext().isCurrentContext());
    }
    return snapshots;
  }

  /**
   * A leader with followers sends new entries before it flushes them, so that all members flush at
   * the same time. The library sends in a task of its own after the entry is written, so the task
   * that flushes is queued behind that one.
   */
  private boolean flushesAfterSending() {
    boolean leads = getRole() == RaftServer.Role.LEADER;
    if (!leads || getCluster().getActiveMemberStates().isEmpty()) {
      return false;
    }
    var thread = getThreadContext();
    thread.execute(() -> thread.execute(this::flush));
    return true;
  }

  private void flush() {
    try {
      getLogWriter().flushWritten();
    } catch (RuntimeException e) {
      LOG.error("The log cannot be flushed", e);
    }
  }

  private synchronized ElectionBackoff backoff() {
    if (backoff == null) {
      backoff = new ElectionBackoff();
    }
    return backoff;
  }

  private synchronized ReadIndex readIndex() {
    if (readIndex == null) {
      readIndex = new ReadIndex(this);
    }
    return readIndex;
  }

  private synchronized CommitIndexSender commitIndexSender() {
    if (commitIndexSender == null) {
      commitIndexSender = new CommitIndexSender(this);
    }
    return commitIndexSender;
  }

  /** No entry counts as committed before it is on this member's disk. */
  @Override
  public long setCommitIndex(long index) {
    getLogWriter().flushWritten();
    long before = super.setCommitIndex(index);
    readIndex().committed();
    if (before == index) {
      return before;
    }
    if (getRole() == RaftServer.Role.LEADER) {
      commitIndexSender().committed();
    }
    return getRole() != RaftServer.Role.FOLLOWER || appliesAtOnce() ? before : index;
  }

  /**
   * Whether a follower applies committed entries now. If they come in quick succession and no local
   * caller waits for them, they are applied together a little later: a few entries together cost
   * little more than one, and the leader waits only for the follower's writes.
   */
  private boolean appliesAtOnce() {
    long now = System.nanoTime();
    if (rows().isAwaited() || now - appliedAt >= SUCCESSION.toNanos()) {
      appliedAt = now;
      return true;
    }
    if (!appliesLater) {
      appliesLater = true;
      getThreadContext().schedule(SUCCESSION, this::applyAll);
    }
    return false;
  }

  private void applyAll() {
    appliesLater = false;
    appliedAt = System.nanoTime();
    getServiceManager().applyAll(getCommitIndex());
  }

  @Override
  public void setLastApplied(long index) {
    super.setLastApplied(index);
    readIndex().applied();
  }

  /**
   * Flushes the log first, because a follower acknowledges what its log holds. A member whose log
   * has failed becomes inactive.
   */
  @Override
  public void transition(RaftServer.Role role) {
    if (hasFailed() && !alone()) {
      super.transition(RaftServer.Role.INACTIVE);
    } else {
      flush();
      electionFailed = role == RaftServer.Role.FOLLOWER && hasLostElection();
      super.transition(role);
      electionFailed = false;
    }
    readIndex().update();
  }

  /** Whether this member was a candidate and has voted for no other one. */
  private boolean hasLostElection() {
    var voted = getLastVotedFor();
    return getRole() == RaftServer.Role.CANDIDATE
        && (voted == null || voted.equals(getCluster().getMember().memberId()));
  }

  /**
   * Lengthens the timeout by {@link ElectionBackoff}, and shortens it in two cases. After a split
   * vote there is no leader whose next heartbeat may only be late, but the library would wait as if
   * there were one. A leader that was kept because it was busy is checked again as soon, as it may
   * have ended in the meantime.
   */
  @Override
  public Duration getElectionTimeout() {
    var timeout = backoff().timeout(super.getElectionTimeout(), System.nanoTime());
    boolean soon =
        electionFailed
            || (keepsLeader && !((RaftRequestGuard) getProtocol()).hasHeardSince(keptSince));
    return soon ? timeout.dividedBy(SOONER) : timeout;
  }

  /**
   * Always ready. The library asks for the state when the leader falls silent. If it were not ready
   * because some committed entries are not applied yet, the library would neither poll the other
   * members nor check again, so members that were just started would wait for that leader for ever.
   */
  @Override
  public State getState() {
    return State.READY;
  }

  private final class Author implements DurableLogWriter.Author {
    @Override
    public boolean flushesLater() {
      return flushesAfterSending();
    }

    @Override
    public boolean waitsForRoom() {
      return alone();
    }

    @Override
    public void failed() {
      getThreadContext().execute(DurableRaftContext.this::becomeInactive);
    }
  }

  /**
   * Resumes contact at every heartbeat with members that are live again. The longer a member was
   * away, the less often the library's leader contacts it, and it would notice its return just as
   * late.
   */
  void retryMembers(Set<String> live) {
    if (isLeader()) {
      getThreadContext()
          .execute(
              () ->
                  getCluster().getRemoteMemberStates().stream()
                      .filter(state -> live.contains(state.getMember().memberId().id()))
                      .filter(state -> state.getFailureCount() >= SELDOM)
                      .forEach(RaftMemberContext::resetFailureCount));
    }
  }

  private boolean alone() {
    return getCluster().getActiveMemberStates().isEmpty();
  }

  /**
   * Makes this member inactive, unless it is the only one. A leader that cannot write or apply
   * entries would otherwise keep the others from electing a new one.
   */
  void becomeInactive() {
    if (!alone() && getRole() != RaftServer.Role.INACTIVE) {
      LOG.error(
          "This member leaves the cluster until it is restarted: {}",
          failure().orElse("unknown reason"));
      setLeader(null);
      transition(RaftServer.Role.INACTIVE);
    }
  }

  /**
   * Steps down when the term changes, as the leader of one term does not lead the next. The library
   * lets a leader continue if it learns of its successor from a configuration before it gets
   * entries from it. It would then send its own entries in the new term, and followers would
   * truncate entries that they have acknowledged to the successor.
   */
  @Override
  public void setTerm(long term) {
    boolean deposed = term > getTerm() && getRole() == RaftServer.Role.LEADER;
    if (term > getTerm()) {
      newTerm = true;
      backoff().termBegins(super.getElectionTimeout(), System.nanoTime());
    }
    super.setTerm(term);
    if (deposed) {
      transition(RaftServer.Role.FOLLOWER);
    }
  }

  /**
   * Keeps the vote of this term. The library forgets it as soon as it learns of a leader; after the
   * loss of that leader it would vote again in the same term, which could then have two leaders.
   *
   * <p>Also keeps a leader that is busy, whose heartbeats wait behind large entries and which the
   * library would give up. While there is a leader, the library does not start an election,
   * whatever the other members answer to its poll.
   */
  @Override
  public void setLeader(MemberId leader) {
    if (leader == null && followsBusyLeader()) {
      keepsLeader = true;
      keptSince = System.nanoTime();
      return;
    }
    var voted = getLastVotedFor();
    super.setLeader(leader);
    if (voted != null && super.getLastVotedFor() == null) {
      remember(voted);
      getMetaStore().storeVote(voted);
    }
  }

  private boolean followsBusyLeader() {
    var leader = getLeader();
    return leader != null
        && getRole() == RaftServer.Role.FOLLOWER
        && !hasFailed()
        && ((RaftRequestGuard) getProtocol()).isBusy(leader.memberId().id(), getTerm());
  }

  @Override
  public void setLastVotedFor(MemberId candidate) {
    super.setLastVotedFor(candidate);
    remember(candidate);
  }

  private void remember(MemberId candidate) {
    vote = candidate;
    voteTerm = getTerm();
  }

  /**
   * {@code null}, as the callers expect, if this member has not voted in this term. A member that
   * is killed just when it learns of a leader has lost its vote ({@link #setLeader}). So a member
   * that starts without a stored vote acts as if it had voted for itself, and votes again only in
   * the next term.
   */
  @Override
  public MemberId getLastVotedFor() {
    if (vote != null && voteTerm == getTerm()) {
      return vote;
    }
    var stored = super.getLastVotedFor();
    boolean unknown = stored == null && !newTerm && getTerm() > 0;
    return unknown ? getCluster().getMember().memberId() : stored;
  }

  @Override
  public DurableLogWriter getLogWriter() {
    return getLog().writer();
  }

  /** The reason why this member takes no part until a restart, if there is one. */
  Optional<String> failure() {
    return getLogWriter().hasFailed()
        ? Optional.of(LOG_FAILED)
        : rows().damage().map(why -> "this member's data is damaged: " + why);
  }

  boolean hasFailed() {
    return failure().isPresent();
  }

  private RowsPrimitive rows() {
    return (RowsPrimitive) getPrimitiveTypes();
  }

  @Override
  public boolean knows(String member) {
    return getCluster().getMembers().stream().anyMatch(m -> m.memberId().id().equals(member));
  }

  @Override
  public boolean leads() {
    return isLeader();
  }

  @Override
  public Optional<String> leader() {
    var leader = getLeader();
    return leader == null || isLeader() ? Optional.empty() : Optional.of(leader.memberId().id());
  }

  @Override
  public long term() {
    return getTerm();
  }

  @Override
  public long lastEntry() {
    return getLogWriter().getLastIndex();
  }

  @Override
  public long lastSaved() {
    var snapshot = getSnapshotStore().getCurrentSnapshot();
    return snapshot == null ? 0 : snapshot.index();
  }

  @Override
  public void appendSent(MemberId member, AppendRequest request) {
    commitIndexSender().sent(member, request);
  }

  @Override
  public void commandAnswered() {
    getThreadContext().execute(commitIndexSender()::send);
  }

  @Override
  public CompletableFuture<Void> awaitReadIndex() {
    return readIndex().await();
  }
}
