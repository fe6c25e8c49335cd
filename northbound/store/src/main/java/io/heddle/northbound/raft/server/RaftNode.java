package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.partition.PartitionId;
import io.atomix.protocols.raft.RaftClient;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.DefaultRaftServer;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.concurrent.ThreadModel;
import io.heddle.northbound.raft.cluster.Bootstrap;
import io.heddle.northbound.raft.cluster.ClusterIdentity;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.cluster.MembershipChanges;
import io.heddle.northbound.raft.cluster.MembershipEvents;
import io.heddle.northbound.raft.cluster.ProgressWait;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.RowsPrimitive;
import io.heddle.runtime.BackgroundTasks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running Raft member: its transport, its server, and a client that writes to the log. */
public final class RaftNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

  /**
   * Election timeout of a single controller. A member with an address can get others at any time.
   */
  private static final Duration NOBODY_ELSE = Duration.ofMillis(50);

  private static final int THREADS = 4;
  private static final Duration CLOSING = Duration.ofSeconds(10);

  private final StoreSettings settings;
  private final RaftRequestGuard messages;
  private final DurableRaftContext context;
  private final DefaultRaftServer server;
  private final MemberView members;
  private final MembershipChanges membershipChanges;
  private final CallerThreadContext clientThreads = new CallerThreadContext();
  private final LeadershipTransfer leadershipTransfer;
  private final SlowLeader slowLeader = new SlowLeader(System.nanoTime());
  private final FailureDetector failureDetector;
  private final RaftClient client;
  private final LeaderSession writing;

  /** A separate session, so that commands never wait for a read. */
  private final LeaderSession reading;

  private RaftNode(
      StoreSettings settings,
      RowsPrimitive primitive,
      MemberLinks peers,
      UUID cluster,
      Path folder) {
    this.settings = settings;
    this.failureDetector = peers.failureDetector();
    this.messages =
        new RaftRequestGuard(
            peers.communication(),
            settings.electionTimeout().dividedBy(2),
            failureDetector::isLost,
            failureDetector::isSilent);
    messages.watchLeaders(failureDetector::leads);
    this.context = context(settings, primitive, peers.membershipEvents(), messages, folder);
    this.server = new DefaultRaftServer(context);
    this.members = new MemberView(settings, cluster, context, peers);
    this.membershipChanges = new MembershipChanges(context, messages, settings);
    this.leadershipTransfer =
        new LeadershipTransfer(
            context, peers.cluster().getMessagingService(), settings.electionTimeout());
    this.client =
        RaftClient.builder(members(settings))
            .withClientId(settings.member())
            .withMemberId(MemberId.from(settings.member()))
            .withPartitionId(PartitionId.from(StoreSettings.GROUP, 1))
            .withProtocol(
                new ClientMessages(
                    MemberId.from(settings.member()),
                    messages,
                    peers.communication(),
                    () -> Optional.ofNullable(context.getLeader()).map(RaftMember::memberId)))
            .withThreadContextFactory(clientThreads)
            .build();
    this.writing = new LeaderSession(client, primitive, settings, clientThreads.timer());
    this.reading = new LeaderSession(client, primitive, settings, clientThreads.timer());
  }

  /**
   * Starts the member. Returns when a majority is there and this member has applied all entries
   * that it had committed.
   *
   * @param clusterIdentity if its cluster exists without this member, the member gets no vote yet
   * @throws TimeoutException if there was no progress for longer than {@code patience} allows
   */
  public static RaftNode start(
      StoreSettings settings,
      Path folder,
      RowsPrimitive primitive,
      MemberLinks peers,
      ClusterIdentity clusterIdentity,
      ProgressWait progressWait)
      throws ExecutionException, TimeoutException, InterruptedException {
    var node = new RaftNode(settings, primitive, peers, clusterIdentity.cluster(), folder);
    var progress = progressWait.or(node.messages::snapshotPieces);
    try {
      if (clusterIdentity.founded()) {
        progress.await(node.server.bootstrap(members(settings)));
      } else {
        progress.await(node.membershipChanges.forget(settings.member(), node::leader));
        progress.await(node.server.listen(members(settings)));
      }
      progress.await(node.client.connect());
      if (settings.address().isPresent()) {
        long tick = SlowLeader.TICK.toMillis();
        BackgroundTasks.repeat(
            peers.heartbeats(), node::handOverIfSlow, 0, tick, TimeUnit.MILLISECONDS);
      }
      return node;
    } catch (ExecutionException | TimeoutException | InterruptedException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /**
   * The last report of the leader. A member that knows no others yet sends no heartbeats by itself,
   * so this sends them.
   */
  private Optional<MemberReport> leader() {
    failureDetector.sendHeartbeat(settings.peers().keySet());
    return Bootstrap.leader(failureDetector.reports().values());
  }

  private static Set<MemberId> members(StoreSettings settings) {
    var members = new TreeSet<MemberId>();
    members.add(MemberId.from(settings.member()));
    settings.peers().keySet().forEach(peer -> members.add(MemberId.from(peer)));
    return members;
  }

  private static DurableRaftContext context(
      StoreSettings settings,
      RowsPrimitive primitive,
      MembershipEvents membershipEvents,
      RaftRequestGuard protocol,
      Path folder) {
    var context =
        new DurableRaftContext(
            StoreSettings.GROUP,
            MemberId.from(settings.member()),
            membershipEvents,
            protocol,
            storage(settings, folder),
            primitive,
            ThreadModel.SHARED_THREAD_POOL.factory("heddle-raft-%d", THREADS, LOG));
    context.setElectionTimeout(
        settings.address().isEmpty() ? NOBODY_ELSE : settings.electionTimeout());
    context.setHeartbeatInterval(settings.heartbeat());
    context.setSessionTimeout(settings.sessionTimeout());
    return context;
  }

  /**
   * The voters in the configuration that the member last stored in its folder; empty if there is
   * none.
   */
  static Set<String> voters(StoreSettings settings, Path folder) {
    try (var written = storage(settings, folder).openMetaStore()) {
      return Optional.ofNullable(written.loadConfiguration()).stream()
          .flatMap(configuration -> configuration.members().stream())
          .filter(member -> member.getType() == RaftMember.Type.ACTIVE)
          .map(member -> member.memberId().id())
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  static RaftStorage storage(StoreSettings settings, Path folder) {
    return RaftStorage.builder()
        .withPrefix(StoreSettings.GROUP)
        .withDirectory(folder.toFile())
        .withStorageLevel(StorageLevel.DISK)
        .withMaxSegmentSize(settings.segmentBytes())
        .withMaxEntrySize(RaftLimits.ENTRY_BYTES)
        // With dynamic compaction, the log would grow for as long as the load is high.
        .withDynamicCompaction(false)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .build();
  }

  /**
   * Appends an entry to the log. Completes when it is committed and the leader has applied it, or
   * fails after the given time.
   */
  public CompletableFuture<byte[]> append(byte[] entry, Duration within) {
    var failure = context.failure();
    if (failure.isPresent()) {
      return CompletableFuture.failedFuture(new IllegalStateException(failure.get()));
    }
    return writing.execute(RowsPrimitive.apply(entry), within);
  }

  /** Why only reopening the store helps: a write to the log failed, or the data is damaged. */
  public Optional<String> failure() {
    return context.failure();
  }

  /** Whether a write to the log failed, after which only reopening the store helps. */
  public boolean hasFailed() {
    return context.hasFailed();
  }

  /** The leader's newest revision at some moment between the call and the answer. */
  public CompletableFuture<Long> newest() {
    return reading
        .execute(RowsPrimitive.newest(), settings.commitTimeout())
        .thenApply(RowsPrimitive::revision);
  }

  /** Fails all pending operations. */
  public void abandon(String why) {
    writing.abandon(why);
    reading.abandon(why);
  }

  public MemberView members() {
    return members;
  }

  /** Adds what this member reports of the cluster to its own description. */
  public MemberReport.Builder report(MemberReport.Builder report) {
    var view = members.view();
    return report
        .addAllKnown(members.all())
        .setLeader(view.leader().orElse(""))
        .setTerm(view.term())
        .setLagMillis(slowLeader.lagMillis());
  }

  /** Gives this member, which joined without a vote, a vote. */
  public CompletableFuture<Void> promote() {
    return membershipChanges.promote(() -> members.view().members().contains(settings.member()));
  }

  /** Removes a member for good. */
  public CompletableFuture<Void> remove(String member) {
    return membershipChanges.remove(member);
  }

  /**
   * Transfers the leadership, if this member has it, to the member that has most of the log. Then
   * tells the others that this member stops.
   */
  public void leave() {
    try {
      var others = failureDetector.reachable();
      others.keySet().retainAll(members.view().members());
      if (!others.isEmpty()) {
        leadershipTransfer.transfer(others).join();
      }
      failureDetector.leave();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOverIfSlow() {
    slowLeader.tick(System.nanoTime());
    var view = members.view();
    if (!view.leads()) {
      return;
    }
    var voters = failureDetector.reports();
    voters.keySet().retainAll(view.members());
    var successors = failureDetector.reachable();
    successors.keySet().retainAll(slowLeader.successors(voters.values(), System.nanoTime()));
    if (!successors.isEmpty()) {
      LOG.warn(
          "This member is short of processor time: its timers are {} ms late. It hands over the"
              + " leadership to one of {}",
          slowLeader.lagMillis(),
          successors.keySet());
      var unused = leadershipTransfer.transfer(successors);
    }
  }

  /** Takes a snapshot and then removes the log before it, which takes some 10 s. */
  public CompletableFuture<Void> compact() {
    return server.compact();
  }

  @Override
  public void close() {
    leadershipTransfer.close();
    await(writing.close(), "session");
    await(reading.close(), "session for reads");
    await(client.close(), "client");
    if (server.isRunning()) {
      await(server.shutdown(), "server");
    } else {
      context.close();
    }
    clientThreads.close();
  }

  private static void await(CompletableFuture<?> future, String what) {
    try {
      future.get(CLOSING.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("The {} did not close cleanly: {}", what, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
