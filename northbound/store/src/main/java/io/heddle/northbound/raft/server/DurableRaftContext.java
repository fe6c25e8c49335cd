package io.heddle.northbound.raft.server;

import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.roles.RaftRole;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.MetadataEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.snapshot.SnapshotStore;
import io.atomix.protocols.raft.storage.system.MetaStore;
import io.atomix.storage.StorageException;
import io.atomix.storage.journal.Indexed;
import io.heddle.northbound.raft.log.DurableLog;
import io.heddle.northbound.raft.log.DurableLogWriter;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.state.RowsPrimitive;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft server whose roles read and write a {@link DurableLog}, behind a {@link CheckedRole}. It
 * begins inactive. If its files can no longer be written, it becomes inactive again, unless it is
 * the only member.
 */
final class DurableRaftContext extends ElectionContext {
  private static final Logger LOG = LoggerFactory.getLogger(DurableRaftContext.class);

  /** After this many failures the library starts to contact a member less often. */
  private static final int SELDOM = 5;

  // The parent's constructor asks for these two. So they must have no initial values.
  private DurableLog log;
  private ConfigurationFile configurationFile;

  private final RaftLogReader reader;
  private final Loop snapshotThread;
  private final Snapshots snapshots;
  private final Configurations configurations;
  private final ReadIndex readIndex;
  private final CommitIndexSender commitIndexSender = new CommitIndexSender(this);
  private final ApplyPacing pacing;
  private final CheckedRole checkedRole;
  private boolean holdsRequests;
  private volatile boolean joining;
  private long admittedTerm = Long.MAX_VALUE;
  private volatile boolean mustJoinAgain;
  private volatile Optional<String> divergence = Optional.empty();

  DurableRaftContext(
      MemberId member,
      ClusterMembershipService membership,
      RaftRequestGuard messages,
      RaftStorage storage,
      RowsPrimitive rows,
      Scheduler scheduler) {
    super(member, membership, messages, storage, rows, scheduler);
    super.getLogReader().close();
    this.reader = getLog().openReader(1);
    this.snapshotThread = scheduler.loop("heddle-store-snapshots");
    this.snapshots = new Snapshots(storage, new SnapshotServer(this), snapshotThread);
    this.configurations = new Configurations(this, getLog());
    this.readIndex = new ReadIndex(this, messages);
    this.pacing = new ApplyPacing(this, scheduler);
    this.checkedRole = new CheckedRole(this);
    messages.protect(this);
    checkedRole.serve(messages);
  }

  @Override
  public DurableLog getLog() {
    if (log == null) {
      int tail = Math.min(RaftLimits.TAIL_BYTES, storage.maxLogSegmentSize() / 4);
      log = new DurableLog(super.getLog(), storage.directory().toPath(), new Author(), tail);
    }
    return log;
  }

  @Override
  public MetaStore getMetaStore() {
    if (configurationFile == null) {
      configurationFile = new ConfigurationFile(storage);
    }
    return configurationFile;
  }

  @Override
  public DurableLogWriter getLogWriter() {
    return getLog().writer();
  }

  @Override
  public RaftLogReader getLogReader() {
    return reader;
  }

  @Override
  public SnapshotStore getSnapshotStore() {
    return snapshots;
  }

  @Override
  public RaftRole getRaftRole() {
    return checkedRole;
  }

  RaftRole libraryRole() {
    return super.getRaftRole();
  }

  Configurations configurations() {
    return configurations;
  }

  ReadIndex readIndex() {
    return readIndex;
  }

  CommitIndexSender commitIndexSender() {
    return commitIndexSender;
  }

  RowsPrimitive rows() {
    return (RowsPrimitive) getPrimitiveTypes();
  }

  /** Handles a request on Raft's thread. */
  <R> CompletableFuture<R> handle(Supplier<CompletableFuture<R>> handler) {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(
            nothing -> holdsRequests ? handle(handler) : logged(handler), getThreadContext());
  }

  private <R> R logged(Supplier<R> handler) {
    try {
      return handler.get();
    } catch (RuntimeException e) {
      if (!hasFailed()) {
        LOG.error("A request of Raft failed", e);
      }
      throw e;
    }
  }

  /**
   * Holds requests until the tasks that the work queues have run. The library puts new members into
   * force in such a task, even if a request has replaced their entry meanwhile.
   */
  <R> R uninterrupted(Supplier<R> work) {
    holdsRequests = true;
    try {
      return work.get();
    } finally {
      getThreadContext().execute(() -> holdsRequests = false);
    }
  }

  /** Notes the leader of this term, and restarts the election timeout. */
  void hear(MemberId leader) {
    var unused = libraryRole().onAppend(Replies.heartbeat(getTerm(), leader));
  }

  /** The last entry that is in the newest snapshot, 0 if there is none. */
  long lastSaved() {
    var snapshot = snapshots.getCurrentSnapshot();
    return snapshot == null ? 0 : snapshot.index();
  }

  /** The last committed entry that this member has, in its log or in a snapshot. */
  long lastCommitted() {
    return Math.max(getCommitIndex(), lastSaved());
  }

  /**
   * Gives the newest snapshot to the state machine. The library does so only for the next entry,
   * which may never come. So this pretends one that changes nothing.
   */
  CompletableFuture<Object> loadSnapshot() {
    return getServiceManager().apply(new Indexed<>(lastSaved() + 1, new MetadataEntry(0, 0, 0), 0));
  }

  /** No entry counts as committed before it is on this member's disk. */
  @Override
  public long setCommitIndex(long index) {
    getLogWriter().flushWritten();
    configurations.commit(index);
    getLogWriter().commit(index);
    long before = super.setCommitIndex(index);
    readIndex.committed();
    if (before == index) {
      return before;
    }
    if (getRole() == RaftServer.Role.LEADER) {
      commitIndexSender.committed();
    }
    return getRole() != RaftServer.Role.FOLLOWER || pacing.appliesAtOnce(rows().isAwaited())
        ? before
        : index;
  }

  @Override
  public void setLastApplied(long index) {
    super.setLastApplied(index);
    readIndex.applied();
  }

  /**
   * A member without a vote is a follower too. The library's passive role would delete acknowledged
   * entries at each start, and refuse a vote that its promotion needs.
   */
  @Override
  public void transition(RaftMember.Type type) {}

  /**
   * Flushes the log first, because a follower acknowledges what its log holds. A member whose log
   * has failed becomes inactive.
   */
  @Override
  public void transition(RaftServer.Role role) {
    flush();
    getLog().releaseBuffers();
    if (hasFailed()) {
      super.transition(RaftServer.Role.INACTIVE);
    } else if (role != RaftServer.Role.CANDIDATE || mayLead()) {
      super.transition(role);
    }
    readIndex.update();
  }

  private boolean mayLead() {
    return !joining
        && getRole() != RaftServer.Role.INACTIVE
        && Configurations.voters(configurations.members()).contains(self());
  }

  /** A joining member may have lost entries that it acknowledged, so it neither votes nor leads. */
  void setJoining(boolean joins) {
    joining = joins;
  }

  boolean isJoining() {
    return joining;
  }

  /** The leader of this term has admitted this member, and has a {@link JoinSnapshot} for it. */
  void admit(long term) {
    admittedTerm = term;
    mustJoinAgain = false;
  }

  /**
   * Makes a joining member inactive if it has got nothing from the leader that admitted it. The
   * leader of a later term has no fresh snapshot, until the member asks it for admission too.
   */
  void withdrawIfSuperseded(long term) {
    if (joining && term > admittedTerm && lastSaved() == 0 && getLog().lastIndex() == 0) {
      mustJoinAgain = true;
      setLeader(null);
      transition(RaftServer.Role.INACTIVE);
    }
  }

  boolean mustJoinAgain() {
    return mustJoinAgain;
  }

  boolean takesPart() {
    return getRole() != RaftServer.Role.INACTIVE && !hasFailed();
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

  /** Stops for good and keeps the log as it is, because the history differs from the cluster's. */
  void diverge(String why) {
    divergence = divergence.or(() -> Optional.of(why));
    getLogWriter().close();
    becomeInactive();
  }

  Optional<String> divergence() {
    return divergence;
  }

  @Override
  boolean hasFailed() {
    return getLogWriter().hasFailed() || rows().damage().isPresent();
  }

  @Override
  <T> T storing(Supplier<T> work) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      throw getLogWriter().fail(e);
    }
  }

  /**
   * Makes this member inactive, unless it is the only one. A leader that cannot write or apply
   * entries would otherwise keep the others from electing a new one.
   */
  void becomeInactive() {
    if (!alone() && getRole() != RaftServer.Role.INACTIVE) {
      setLeader(null);
      transition(RaftServer.Role.INACTIVE);
    }
  }

  @Override
  public void close() {
    snapshotThread.close();
    snapshots.close();
    super.close();
    getLogWriter().close();
    configurationFile.close();
  }

  private boolean alone() {
    return getCluster().getActiveMemberStates().isEmpty();
  }

  private void flush() {
    try {
      getLogWriter().flushWritten();
    } catch (StorageException e) {
      LOG.debug("The log cannot be flushed; the writer keeps the cause", e);
    }
  }

  private final class Author implements DurableLogWriter.Author {
    /**
     * A leader with followers sends new entries before it flushes them, so that all members flush
     * at the same time. The library sends in a task of its own after the entry is written, so the
     * task that flushes is queued behind that one.
     */
    @Override
    public boolean flushesLater() {
      if (getRole() != RaftServer.Role.LEADER || alone()) {
        return false;
      }
      var thread = getThreadContext();
      thread.execute(() -> thread.execute(DurableRaftContext.this::flush));
      return true;
    }

    @Override
    public void failed() {
      getThreadContext().execute(DurableRaftContext.this::becomeInactive);
    }

    @Override
    public void appended(Indexed<? extends RaftLogEntry> entry) {
      configurations.appended(entry);
    }

    @Override
    public void truncated(long index) {
      configurations.truncated(index);
    }
  }
}
