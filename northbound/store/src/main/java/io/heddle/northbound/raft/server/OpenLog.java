package io.heddle.northbound.raft.server;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.storage.StorageLevel;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.RowsPrimitive;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** A Raft server on the files of one folder, from their check to their closing. */
public final class OpenLog {
  /**
   * Election timeout of a single controller. A member with an address can get others at any time.
   */
  private static final Duration NOBODY_ELSE = Duration.ofMillis(50);

  private final DurableRaftContext raft;
  private final RaftRequestGuard messages;
  private final LeadershipTransfer leadershipTransfer;
  private final Replica replica;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * Opens files that {@link LogCheck} has accepted. The server takes no part yet.
   *
   * @param awaited whether a local caller waits for entries to be applied
   */
  public OpenLog(
      StoreSettings settings,
      Path folder,
      Replica replica,
      BooleanSupplier awaited,
      MemberLinks peers) {
    var detector = peers.failureDetector();
    this.replica = replica;
    this.messages =
        new RaftRequestGuard(
            peers.communication(),
            settings.electionTimeout().dividedBy(2),
            detector::isLost,
            peers.scheduler());
    messages.watchLeaders(detector::leads);
    this.raft =
        new DurableRaftContext(
            MemberId.from(settings.member()),
            peers.membershipEvents(),
            messages,
            storage(settings, folder),
            new RowsPrimitive(replica, awaited),
            peers.scheduler());
    raft.setElectionTimeout(
        settings.address().isEmpty() ? NOBODY_ELSE : settings.electionTimeout());
    raft.setHeartbeatInterval(settings.heartbeat());
    raft.setSessionTimeout(settings.sessionTimeout());
    this.leadershipTransfer =
        new LeadershipTransfer(
            raft, peers.messaging(), settings.electionTimeout(), peers.scheduler());
  }

  static RaftStorage storage(StoreSettings settings, Path folder) {
    return RaftStorage.builder()
        .withPrefix(StoreSettings.GROUP)
        .withDirectory(folder.toFile())
        .withStorageLevel(StorageLevel.DISK)
        .withMaxSegmentSize(settings.segmentBytes())
        .withMaxEntrySize(settings.sizes().entry())
        // With dynamic compaction, the log would grow for as long as the load is high.
        .withDynamicCompaction(false)
        .withNamespace(RaftNamespaces.RAFT_STORAGE)
        .build();
  }

  DurableRaftContext raft() {
    return raft;
  }

  RaftRequestGuard messages() {
    return messages;
  }

  LeadershipTransfer leadershipTransfer() {
    return leadershipTransfer;
  }

  /**
   * Applies the snapshot, and the entries that this member knew to be committed.
   *
   * @param atLeast the entries up to this one count as committed too, as far as the log has them
   * @param founders the voters of a log that has no list of members yet
   */
  public CompletableFuture<Void> replay(long atLeast, Set<String> founders) {
    return raft.handle(
        () -> {
          var last = raft.getLogWriter().getLastEntry();
          if (last != null
              && (raft.getTerm() < last.entry().term()
                  || raft.configurations().committed().isEmpty())) {
            replica.damaged("the file with the term or with the members is missing or outdated");
            return CompletableFuture.completedFuture(null);
          }
          var voters = new ArrayList<RaftMember>();
          founders.forEach(
              name -> voters.add(MembershipChanges.member(name, RaftMember.Type.ACTIVE)));
          raft.configurations().adopt(new Configuration(0, 0, 1, voters));
          var loaded =
              raft.loadSnapshot()
                  .handle((nothing, failure) -> true)
                  .thenRun(replica::checkSnapshot);
          long committed =
              Math.max(
                  raft.getLogWriter().committed(), Math.min(atLeast, raft.getLog().lastIndex()));
          raft.setCommitIndex(committed);
          raft.getServiceManager().applyAll(committed);
          return loaded.thenCompose(nothing -> applied());
        });
  }

  /** Completes when the entries that are queued now have passed both of the library's threads. */
  CompletableFuture<Void> applied() {
    return inRaft(() -> {}).thenRunAsync(() -> {}, raft.getServiceManager().executor());
  }

  CompletableFuture<Void> inRaft(Runnable work) {
    return CompletableFuture.runAsync(work, raft.getThreadContext());
  }

  /** Ends the server's part in the cluster, and its writes to the log. */
  CompletableFuture<Void> stop() {
    return inRaft(
        () -> {
          raft.transition(RaftServer.Role.INACTIVE);
          raft.getLogWriter().close();
        });
  }

  public void close() {
    if (!closed.getAndSet(true)) {
      leadershipTransfer.close();
      raft.close();
    }
  }
}
