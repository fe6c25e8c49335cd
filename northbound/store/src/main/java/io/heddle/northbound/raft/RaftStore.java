package io.heddle.northbound.raft;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.AuditLog;
import io.heddle.model.store.LastCommits;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.Listener;
import io.heddle.model.store.Store.Subscription;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.ProgressWait;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.log.DiskSpace;
import io.heddle.northbound.raft.log.LogCheck;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.server.ClusterStatus;
import io.heddle.northbound.raft.server.RaftAdmission;
import io.heddle.northbound.raft.server.RaftNode;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.RowsPrimitive;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The store as one member of a Raft group. Commits go through the log; reads use the state that
 * this member has applied. An outcome is returned only after a majority of the members has flushed
 * the transaction to disk, including the leader.
 */
public final class RaftStore implements Store {
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

  private final StoreSettings settings;
  private final OpenFailures openFailures;
  private final ExecutorService answering;
  private final ExecutorService speculating;
  private final StoreFolder folder;
  private final MemberLinks peers;
  private final RaftAdmission admission;
  private final Checkpoints checkpoints;
  private final Replica replica;
  private final ProgressWait progressWait;
  private final GroupCommit groupCommit;
  private final RaftNode node;
  private final LinearizableReads linearizableReads;
  private volatile ClusterIdentity clusterIdentity;
  private volatile boolean serving;
  private boolean closed;

  private RaftStore(
      StoreSettings settings,
      StoreFolder folder,
      MemberLinks peers,
      RaftAdmission admission,
      ClusterIdentity clusterIdentity) {
    this.settings = settings;
    this.openFailures = new OpenFailures(settings);
    this.folder = folder;
    this.peers = peers;
    this.admission = admission;
    this.clusterIdentity = clusterIdentity;
    this.answering =
        Executors.newSingleThreadExecutor(BackgroundTasks.daemon("heddle-store-answers"));
    this.speculating =
        Executors.newSingleThreadExecutor(BackgroundTasks.daemon("heddle-store-speculation"));
    var source = UUID.randomUUID();
    var speculativeExecution = new SpeculativeExecution(source, this::snapshot, this::speculates);
    this.groupCommit =
        new GroupCommit(
            source,
            this::append,
            speculativeExecution,
            speculating,
            settings.commitTimeout(),
            answering);
    this.linearizableReads =
        new LinearizableReads(this::newest, this::snapshot, settings.commitTimeout(), answering);
    var start = Checkpoint.read(folder.raft());
    this.checkpoints = new Checkpoints(folder.raft(), start);
    this.replica = new Replica(start, checkpoints, speculativeExecution::of, groupCommit::applied);
    this.progressWait = new ProgressWait(settings.openTimeout(), replica::lastEntry);
    follow(start.snapshot());
    replica.subscribe((after, changes) -> follow(after));
    try {
      if (LogCheck.check(folder.raft(), start.index())) {
        replica.expectSnapshot();
      }
      this.node =
          RaftNode.start(
              settings,
              folder.raft(),
              new RowsPrimitive(replica, this::isAwaited),
              peers,
              clusterIdentity,
              progressWait);
    } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
      answering.shutdown();
      speculating.shutdown();
      checkpoints.close();
      throw openFailures.of(e, replica.damage());
    }
  }

  private boolean isAwaited() {
    return groupCommit.awaitsAny() || linearizableReads.awaitsAny();
  }

  /**
   * Later entries may use the cluster's new format version, so stop if this build does not support
   * it.
   */
  private void follow(Snapshot snapshot) {
    int version = FormatVersion.of(snapshot);
    if (version > folder.format()) {
      settings.formatVersion().refuses(version).ifPresent(replica::damaged);
      folder.raise(version);
    }
  }

  private CompletableFuture<byte[]> append(byte[] entry, Duration within) {
    return serving ? withLeader(() -> node.append(entry, within)) : node.append(entry, within);
  }

  /** Waits for the leader during an election, then runs the work. */
  private <T> CompletableFuture<T> withLeader(Supplier<CompletableFuture<T>> work) {
    var lacking = node.members().lacking();
    return lacking.isPresent()
        ? CompletableFuture.failedFuture(new IllegalStateException(lacking.get()))
        : node.members().awaitLeader().thenCompose(leader -> work.get());
  }

  private CompletableFuture<Long> newest() {
    return withLeader(node::newest);
  }

  /**
   * Whether this member adds state deltas to its batches. Only the leader does, as most batches
   * come from it.
   */
  private boolean speculates() {
    if (!serving || FormatVersion.of(snapshot()) < FormatVersion.EFFECTS) {
      return false;
    }
    var view = node.members().view();
    return view.leads() && view.members().size() > 1;
  }

  /**
   * Opens this member of the store. Returns when it has applied all earlier commits and is ready.
   *
   * @throws StoreOpenException if it cannot be opened; nothing is left running then
   */
  public static RaftStore open(StoreSettings settings) {
    var folder = StoreFolder.open(settings.data(), settings.member(), settings.formatVersion());
    try {
      return open(settings, folder);
    } catch (RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  private static RaftStore open(StoreSettings settings, StoreFolder folder) {
    MemberLinks peers;
    try {
      peers = MemberLinks.start(settings, new ProgressWait(settings.openTimeout(), () -> 0));
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      throw new OpenFailures(settings).inaccessible(e);
    }
    RaftStore store;
    try {
      var admission = new RaftAdmission(settings, folder, peers);
      store = new RaftStore(settings, folder, peers, admission, admission.await());
    } catch (IOException | InterruptedException e) {
      peers.close();
      throw new OpenFailures(settings).inaccessible(e);
    } catch (RuntimeException e) {
      peers.close();
      throw e;
    }
    try {
      store.join();
      return store;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Starts to take part in the cluster, and gets a vote if this member has joined without one. */
  private void join() {
    peers.failureDetector().setReport(this::report);
    catchUp();
    if (!clusterIdentity.founded()) {
      try {
        progressWait.await(node.promote());
        clusterIdentity = admission.joined();
      } catch (ExecutionException | TimeoutException | InterruptedException | IOException e) {
        throw openFailures.of(e, replica.damage());
      }
    }
    node.members().update();
    replica.subscribe((after, changes) -> linearizableReads.completeReached());
    new LeaderChanges(node).follow();
    serving = true;
  }

  private MemberReport report() {
    return node.report(peers.report())
        .setCluster(clusterIdentity.cluster().toString())
        .setFounded(clusterIdentity.founded())
        .setClusterVersion(folder.format())
        .setEntry(replica.lastEntry())
        .setRevision(replica.snapshot().revision())
        .build();
  }

  /** Commits an empty transaction, which completes only when all earlier ones are applied here. */
  private void catchUp() {
    long since = System.nanoTime();
    long reached = replica.lastEntry();
    while (true) {
      try {
        progressWait.await(groupCommit.submit(Transaction.getDefaultInstance(), answering));
        break;
      } catch (ExecutionException e) {
        // The leader may be lost meanwhile, or applying the log may take longer than a commit may.
        long now = System.nanoTime();
        since = replica.lastEntry() > reached ? now : since;
        reached = replica.lastEntry();
        if (replica.damage().isPresent() || node.hasFailed()) {
          throw openFailures.of(e, replica.damage());
        }
        if (now - since > settings.openTimeout().toNanos()) {
          throw openFailures.timeout(e);
        }
      } catch (TimeoutException | InterruptedException e) {
        throw openFailures.of(e, replica.damage());
      }
      LockSupport.parkNanos(settings.heartbeat().toNanos());
    }
    replica
        .damage()
        .ifPresent(
            why -> {
              throw openFailures.damage(why, new IllegalStateException(why));
            });
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return commit(transaction, answering);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    var lacking = node.members().lacking();
    return lacking.isPresent()
        ? CompletableFuture.failedFuture(UnavailableException.untouched(lacking.get()))
        : groupCommit.submit(transaction, answering);
  }

  @Override
  public CompletableFuture<Snapshot> fresh() {
    var view = node.members().view();
    return view.leads() && view.members().size() == 1
        ? CompletableFuture.completedFuture(snapshot())
        : linearizableReads.read();
  }

  @Override
  public Snapshot snapshot() {
    return replica.snapshot();
  }

  @Override
  public LastCommits lastCommits() {
    return replica.commits();
  }

  @Override
  public AuditLog audit() {
    return replica.audit();
  }

  @Override
  public Subscription subscribe(Listener listener) {
    return replica.subscribe(listener);
  }

  /**
   * Why this member cannot write its log, or soon cannot, with the remedy. Empty if all is well.
   * Reads the file system.
   */
  public Optional<String> fault() {
    var lack =
        DiskSpace.lack(settings.data(), settings.segmentBytes()).map(why -> why + "; free space");
    return node.failure()
        .map(failure -> lack.map(why -> why + " and restart this controller").orElse(failure))
        .or(() -> lack);
  }

  /** The members of the cluster, of which this store is one. */
  public Membership membership() {
    return node.members();
  }

  /** Messages between the members outside the log. */
  public MemberMessenger messenger() {
    return peers.messenger();
  }

  /** The cluster with its details for operators. */
  public Cluster cluster() {
    return new ClusterStatus(
        settings,
        clusterIdentity.cluster(),
        node.members(),
        peers.failureDetector(),
        this::report,
        node::remove);
  }

  /** Takes a snapshot and removes the log before it, which otherwise happens automatically. */
  CompletableFuture<Void> compact() {
    return node.compact();
  }

  /**
   * Closes the store. Pending commits fail as unavailable. The data folder can be opened again
   * afterwards.
   */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    groupCommit.close();
    node.leave();
    node.close();
    peers.close();
    checkpoints.close();
    speculating.shutdown();
    answering.shutdown();
    try {
      if (!answering.awaitTermination(LAST_ANSWERS.toMillis(), TimeUnit.MILLISECONDS)) {
        answering.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    folder.close();
  }
}
