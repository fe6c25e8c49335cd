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
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.StoreFolder;
import io.heddle.northbound.raft.log.DiskSpace;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.server.ClusterStatus;
import io.heddle.northbound.raft.server.RaftAdmission;
import io.heddle.northbound.raft.server.RaftNode;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.ExecutionRules;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.northbound.raft.transport.MemberTransport;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The store as one member of a Raft group. Commits go through the log; reads use the state that
 * this member has applied. An outcome is returned only after a majority of the members has flushed
 * the transaction to disk, including the leader.
 */
public final class RaftStore implements Store {
  private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

  private final StoreSettings settings;
  private final Loop answering;
  private final Loop speculating;
  private final StoreFolder folder;
  private final MemberLinks peers;
  private final RaftAdmission admission;
  private final Replica replica;
  private final GroupCommit groupCommit;
  private final RaftNode node;
  private final LinearizableReads linearizableReads;
  private final CompletableFuture<Void> opened;
  private volatile boolean lastAppendFailed;
  private volatile boolean closed;

  /** No thread starts before the last statement, so a failure leaves none. */
  private RaftStore(StoreSettings settings, StoreFolder folder, MemberLinks peers)
      throws IOException {
    var scheduler = peers.scheduler();
    this.settings = settings;
    this.folder = folder;
    this.peers = peers;
    this.admission = new RaftAdmission(settings, folder, peers);
    this.answering = scheduler.loop("heddle-store-answers");
    this.speculating = scheduler.loop("heddle-store-speculation");
    var source = scheduler.uuid();
    var rules = new ExecutionRules(settings.formatVersion().version(), folder.acceptsOverlong());
    var speculativeExecution =
        new SpeculativeExecution(source, rules, this::snapshot, this::speculates);
    this.groupCommit =
        new GroupCommit(
            source,
            this::append,
            speculativeExecution,
            speculating,
            () -> membership().view().leads(),
            settings.commitTimeout(),
            answering,
            settings.sizes());
    var start = admission.isFounded() ? Checkpoint.read(folder.raft()) : Checkpoint.NOTHING;
    var checkpoints =
        new Checkpoints(folder.raft(), start, settings.sizes().checkpoint(), scheduler);
    this.replica =
        new Replica(start, rules, checkpoints, speculativeExecution::of, groupCommit::applied);
    this.node =
        new RaftNode(settings, folder.raft(), replica, this::isAwaited, peers, admission::cluster);
    this.linearizableReads =
        new LinearizableReads(
            node::newest, this::snapshot, settings.commitTimeout(), answering, scheduler);
    follow(start.snapshot());
    var previous = new AtomicReference<>(start.snapshot());
    listen(
        (after, changes) ->
            settings.restorePoints().applied(previous.getAndSet(after), after, changes));
    listen((after, changes) -> follow(after));
    listen((after, changes) -> linearizableReads.completeReached());
    peers.failureDetector().setReport(this::report);
    var upgrade =
        new StoreUpgrade(
            settings,
            folder,
            peers.failureDetector(),
            this::snapshot,
            raise -> groupCommit.submit(raise, answering),
            this::cluster);
    this.opened = new StoreStart(settings, admission, node, peers, upgrade).run(start.index());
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

  /** A queued batch waits for a lost majority too, unless the one before has already done so. */
  private CompletableFuture<Void> append(
      List<byte[]> entries, Duration within, BooleanSupplier applied) {
    var lacking = lastAppendFailed ? node.members().lacking() : Optional.<String>empty();
    return lacking.isPresent()
        ? CompletableFuture.failedFuture(new IOException(lacking.get()))
        : node.append(entries, within, applied)
            .whenComplete((nothing, failure) -> lastAppendFailed = failure != null);
  }

  /** Whether this member adds state deltas to its batches. */
  private boolean speculates() {
    return node.members().view().members().size() > 1;
  }

  /**
   * Opens this member of the store. Returns when it has applied all earlier commits and is ready,
   * or after {@link StoreSettings#staleAfter} without a majority.
   *
   * @throws StoreOpenException if it cannot be opened; nothing is left running then
   */
  public static RaftStore open(StoreSettings settings) {
    var store = start(settings, Transport::of, Scheduler.system());
    try {
      store.opened.get();
      return store;
    } catch (ExecutionException e) {
      store.close();
      throw (StoreOpenException) e.getCause();
    } catch (InterruptedException e) {
      store.close();
      Thread.currentThread().interrupt();
      throw new OpenFailures(settings).of(e);
    }
  }

  /**
   * Like {@link #open}, but returns at once. The caller closes the store if {@link #opened} fails.
   */
  public static RaftStore start(
      StoreSettings settings,
      Function<StoreSettings, MemberTransport> transport,
      Scheduler scheduler) {
    var begun = new ArrayDeque<Runnable>();
    try {
      var folder = StoreFolder.open(settings.data(), settings.member(), settings.formatVersion());
      begun.push(folder::close);
      var peers = new MemberLinks(settings, transport.apply(settings), scheduler);
      begun.push(peers::close);
      return new RaftStore(settings, folder, peers);
    } catch (IOException | RuntimeException e) {
      begun.forEach(Runnable::run);
      throw new OpenFailures(settings).of(e);
    }
  }

  /** Completes when the store may be used, or fails with a {@link StoreOpenException}. */
  public CompletableFuture<Void> opened() {
    return opened;
  }

  private MemberReport report() {
    return node.report(admission.report()).build();
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction) {
    return commit(transaction, answering);
  }

  @Override
  public CompletableFuture<Outcome> commit(Transaction transaction, Executor answering) {
    var lacking = node.members().lacking();
    return lacking.isPresent() && !closed
        ? CompletableFuture.failedFuture(UnavailableException.untouched(lacking.get()))
        : groupCommit.submit(transaction, answering);
  }

  @Override
  public CompletableFuture<Snapshot> fresh() {
    var members = node.members();
    var lacking = members.lacking();
    // No other member can commit, so this also works while the disk is full.
    if (members.isCurrent()
        && (settings.address().isEmpty() || lacking.isPresent())
        && members.voters().equals(Set.of(settings.member()))) {
      return CompletableFuture.completedFuture(snapshot());
    }
    return lacking
        .map(why -> LinearizableReads.unavailable(new IOException(why)))
        .orElseGet(linearizableReads::read);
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
   * Why this member takes no part, or soon cannot, with the remedy. Empty if all is well. Reads the
   * file system.
   */
  public Optional<String> fault() {
    return DiskSpace.lack(settings.data(), settings.segmentBytes())
        .filter(why -> node.damage().isEmpty())
        .map(why -> why + "; free space")
        .or(node::failure)
        .or(node.divergence()::suspicion);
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
        admission.cluster(),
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
    opened.cancel(false);
    groupCommit.close();
    node.close();
    peers.close();
    replica.closeCheckpoints();
    speculating.close();
    var answered = answering.supply(() -> true);
    answering.finish();
    peers.scheduler().await(answered, LAST_ANSWERS);
    folder.close();
  }
}
