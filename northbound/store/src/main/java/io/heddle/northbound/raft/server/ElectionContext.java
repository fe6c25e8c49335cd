package io.heddle.northbound.raft.server;

import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.roles.FollowerRole;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageException;
import io.atomix.utils.concurrent.Scheduled;
import io.atomix.utils.concurrent.ThreadModel;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.RowsPrimitive;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of a Raft server that keeps its term, its vote and its leader, and times elections. */
abstract class ElectionContext extends RaftContext {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionContext.class);

  /**
   * After an election without a winner, the next one starts this many times sooner than after the
   * silence of a leader.
   */
  private static final int SOONER = 4;

  private final RaftRequestGuard messages;
  private final Scheduler scheduler;
  private final ElectionBackoff backoff = new ElectionBackoff();

  /** The candidate this member voted for since it was started, and the term of that vote. */
  private MemberId vote;

  private long voteTerm;

  /** Whether this member returns to follower after an election that it did not win. */
  private boolean electionFailed;

  /** Whether this member kept a silent leader because it was busy, and when it last did. */
  private boolean keepsLeader;

  private long keptSince;

  /** Whether the term has changed since this member was started. */
  private boolean newTerm;

  ElectionContext(
      MemberId member,
      ClusterMembershipService membership,
      RaftRequestGuard messages,
      RaftStorage storage,
      RowsPrimitive rows,
      Scheduler scheduler) {
    // The pool is for the events of sessions. There are none, so its thread never starts.
    super(
        StoreSettings.GROUP,
        member,
        membership,
        messages,
        storage,
        rows,
        ThreadModel.SHARED_THREAD_POOL.factory("heddle-raft-%d", 1, LOG),
        true);
    this.messages = messages;
    this.scheduler = scheduler;
  }

  abstract boolean hasFailed();

  /** Runs work that writes files. If it fails, this member stops taking part. */
  abstract <T> T storing(Supplier<T> work);

  private void store(Runnable work) {
    storing(
        () -> {
          work.run();
          return true;
        });
  }

  final String self() {
    return getCluster().getMember().memberId().id();
  }

  final Optional<String> leader() {
    return Optional.ofNullable(getLeader()).map(leader -> leader.memberId().id());
  }

  @Override
  public void transition(RaftServer.Role role) {
    electionFailed = role == RaftServer.Role.FOLLOWER && hasLostElection();
    super.transition(role);
    electionFailed = false;
  }

  /** Whether this member was a candidate and has voted for no other one. */
  private boolean hasLostElection() {
    var voted = getLastVotedFor();
    return getRole() == RaftServer.Role.CANDIDATE && (voted == null || voted.id().equals(self()));
  }

  /**
   * Lengthens the timeout by {@link ElectionBackoff}, and shortens it in two cases. After a split
   * vote there is no leader whose next heartbeat may only be late, but the library would wait as if
   * there were one. A leader that was kept because it was busy is checked again as soon, as it may
   * have ended in the meantime.
   */
  @Override
  public Duration getElectionTimeout() {
    var timeout = backoff.timeout(super.getElectionTimeout(), scheduler.nanos());
    boolean soon = electionFailed || (keepsLeader && !messages.hasHeardSince(keptSince));
    return soon && getRole() != RaftServer.Role.CANDIDATE ? timeout.dividedBy(SOONER) : timeout;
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

  /**
   * Steps down when the term changes, as the leader of one term does not lead the next. The library
   * lets a leader continue if it learns of its successor from a configuration before it gets
   * entries from it. It would then send its own entries in the new term, and followers would
   * truncate entries that they have acknowledged to the successor.
   */
  @Override
  public void setTerm(long term) {
    if (term <= getTerm()) {
      return;
    }
    newTerm = true;
    backoff.termBegins(super.getElectionTimeout(), scheduler.nanos());
    try {
      store(() -> super.setTerm(term));
    } finally {
      if (getRole() == RaftServer.Role.LEADER) {
        transition(RaftServer.Role.FOLLOWER);
      }
    }
  }

  /**
   * Keeps a leader that is busy, whose heartbeats wait behind large entries and which the library
   * would give up. While there is a leader, the library does not start an election, whatever the
   * other members answer to its poll.
   */
  @Override
  public void setLeader(MemberId leader) {
    if (leader == null && super.getRaftRole() instanceof FollowerRole follower) {
      cancelReplacedTimer(follower);
    }
    if (leader == null && followsBusyLeader()) {
      keepsLeader = true;
      keptSince = scheduler.nanos();
      return;
    }
    boolean erasesVote =
        voteTerm == getTerm() && !leader().equals(Optional.ofNullable(leader).map(MemberId::id));
    try {
      store(() -> super.setLeader(leader));
      if (erasesVote) {
        setLastVotedFor(vote);
      }
    } catch (StorageException e) {
      // A member with a failed disk must still be able to step down.
      LOG.debug("The vote cannot be stored", e);
    }
  }

  /**
   * A follower that hears of its leader's end replaces its timer without cancelling it. That timer
   * would cause a poll and replace the next one likewise, so the polls would never end.
   */
  private void cancelReplacedTimer(FollowerRole follower) {
    var before = timer(follower);
    if (before != null) {
      getThreadContext()
          .execute(
              () -> {
                if (timer(follower) != before) {
                  before.cancel();
                }
              });
    }
  }

  private static Scheduled timer(FollowerRole follower) {
    try {
      var field = FollowerRole.class.getDeclaredField("heartbeatTimer");
      field.setAccessible(true);
      return (Scheduled) field.get(follower);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Heddle does not support this release of Atomix", e);
    }
  }

  private boolean followsBusyLeader() {
    return getRole() == RaftServer.Role.FOLLOWER
        && !hasFailed()
        && leader().filter(leader -> messages.isBusy(leader, getTerm())).isPresent();
  }

  @Override
  public void setLastVotedFor(MemberId candidate) {
    store(() -> getMetaStore().storeVote(candidate));
    vote = candidate;
    voteTerm = getTerm();
  }

  /** Whether this member has voted for the candidate in this term, and since its start. */
  final boolean hasVotedFor(MemberId candidate) {
    return voteTerm == getTerm() && candidate.equals(vote);
  }

  /**
   * {@code null}, as the callers expect, if this member has not voted in this term. The library
   * erases its vote, also on disk, as soon as it learns of a leader. The term could then get a
   * second leader. So a member acts as if it had voted for itself in the term in which it starts.
   */
  @Override
  public MemberId getLastVotedFor() {
    if (voteTerm == getTerm()) {
      return vote;
    }
    return newTerm ? null : getCluster().getMember().memberId();
  }
}
