package io.heddle.northbound.raft.server;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.utils.time.WallClockTimestamp;
import io.heddle.northbound.raft.cluster.MemberLinks;
import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.northbound.raft.state.Checkpoints;
import io.heddle.northbound.raft.state.Replica;
import io.heddle.northbound.raft.state.RowsPrimitive;
import io.heddle.northbound.raft.transport.Transport;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.StoppableTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three members, m1, which gets the messages of the others directly. */
class DurableRaftContextTest {
  /** The sender that the transport reports for messages in this test. */
  private static final MemberId HERE = MemberId.from("heddle");

  private static final MemberId M1 = MemberId.from("m1");
  private static final MemberId M2 = MemberId.from("m2");
  private static final MemberId M3 = MemberId.from("m3");

  @TempDir Path folder;

  private final StoppableTime time = new StoppableTime();
  private MemberLinks links;
  private Checkpoints checkpoints;
  private final Set<String> gone = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean awaited = new AtomicBoolean();
  private RaftRequestGuard raftRequestGuard;
  private DurableRaftContext raft;

  @BeforeEach
  void open() throws Exception {
    var settings = StoreSettings.alone(folder);
    links = new MemberLinks(settings, Transport.of(settings), Scheduler.system());
    links.messaging().start().get(120, TimeUnit.SECONDS);
    var data = Files.createDirectories(folder.resolve("raft"));
    var start = Checkpoint.read(data);
    checkpoints = new Checkpoints(data, start, RaftLimits.CHECKPOINT_LOG_BYTES, Scheduler.system());
    raftRequestGuard =
        new RaftRequestGuard(
            links.communication(), Duration.ofHours(1), gone::contains, Scheduler.system());
    raft =
        new DurableRaftContext(
            M1,
            links.membershipEvents(),
            raftRequestGuard,
            OpenLog.storage(settings, data),
            new RowsPrimitive(
                new Replica(
                    start, checkpoints, (batch, from) -> Optional.empty(), (batch, outcomes) -> {}),
                awaited::get),
            time);
    raft.setElectionTimeout(Duration.ofHours(1));
    var members = new ArrayList<>(List.of(member(M1), member(M2), member(M3)));
    var configuration = new Configuration(1, 1, 1, members);
    raft.getMetaStore().storeConfiguration(configuration);
    inRaft(() -> raft.getCluster().configure(configuration));
    doInRaft(() -> raft.transition(Role.FOLLOWER));
  }

  private static RaftMember member(MemberId id) {
    return new DefaultRaftMember(id, RaftMember.Type.ACTIVE, Instant.EPOCH);
  }

  @AfterEach
  void close() {
    raft.close();
    checkpoints.close();
    links.close();
  }

  private <T> T inRaft(Supplier<T> work) throws Exception {
    return CompletableFuture.supplyAsync(work, raft.getThreadContext()).get(120, TimeUnit.SECONDS);
  }

  private void doInRaft(Runnable work) throws Exception {
    CompletableFuture.runAsync(work, raft.getThreadContext()).get(120, TimeUnit.SECONDS);
  }

  /**
   * @param entries the terms of the entries sent
   */
  private AppendResponse append(
      long term, MemberId leader, long before, long termBefore, long commit, List<Long> entries)
      throws Exception {
    var request = request(term, leader, before, termBefore, commit, entries);
    return raftRequestGuard.append(request, this::onAppend).get(120, TimeUnit.SECONDS);
  }

  private CompletableFuture<AppendResponse> onAppend(AppendRequest request) {
    return CompletableFuture.completedFuture(null)
        .thenComposeAsync(nothing -> raft.getRaftRole().onAppend(request), raft.getThreadContext());
  }

  private boolean votes(long term, MemberId candidate) throws Exception {
    var request =
        VoteRequest.builder()
            .withTerm(term)
            .withCandidate(candidate)
            .withLastLogIndex(1_000)
            .withLastLogTerm(term)
            .build();
    return inRaft(() -> raft.getRaftRole().onVote(request)).get(120, TimeUnit.SECONDS).voted();
  }

  private static AppendRequest request(
      long term, MemberId leader, long before, long termBefore, long commit, List<Long> entries) {
    return AppendRequest.builder()
        .withTerm(term)
        .withLeader(leader)
        .withPrevLogIndex(before)
        .withPrevLogTerm(termBefore)
        .withCommitIndex(commit)
        .withEntries(
            entries.stream()
                .<RaftLogEntry>map(t -> new InitializeEntry(t, 0))
                .collect(Collectors.toCollection(ArrayList::new)))
        .build();
  }

  /** Otherwise one term could have two leaders. */
  @Test
  void memberVotesOncePerTerm() throws Exception {
    doInRaft(
        () -> {
          raft.setTerm(5);
          raft.setLastVotedFor(M2);
          raft.setLeader(M2);
          raft.setLeader(null);
        });
    assertEquals(M2, inRaft(raft::getLastVotedFor));
    assertEquals(M2, raft.getMetaStore().loadVote());
    doInRaft(() -> raft.setTerm(6));
    assertNull(inRaft(raft::getLastVotedFor));
    assertNull(raft.getMetaStore().loadVote());
  }

  /** The library briefly clears the stored vote whenever it learns of a leader. */
  @Test
  void memberWithoutAStoredVoteMayHaveVoted() throws Exception {
    append(1, M2, 0, 0, 0, List.of(1L));
    assertTrue(votes(5, M2));
    raft.getMetaStore().storeVote(null);
    close();
    open();
    doInRaft(() -> raft.transition(Role.FOLLOWER));
    assertFalse(votes(5, M3));
    assertTrue(votes(6, M3));
  }

  /**
   * A leader with a compacted log sends entries without knowing their predecessor. This member has
   * entries that were never committed; it must neither apply them nor count them as the leader's.
   */
  @Test
  void entriesAfterAGapAreAcceptedOnlyAfterTheSnapshot() throws Exception {
    assertTrue(append(1, M2, 0, 0, 0, List.of(1L, 1L, 1L)).succeeded());
    for (var entries : List.of(List.<Long>of(), List.of(2L))) {
      var answer = append(2, M3, 100, 0, 200, entries);
      assertFalse(answer.succeeded());
      assertEquals(3, answer.lastLogIndex());
      assertEquals(0, inRaft(raft::getCommitIndex));
      assertEquals(3, inRaft(() -> raft.getLogWriter().getLastIndex()));
    }
    assertEquals(M3, raft.getLeader().memberId());

    var snapshot = raft.getSnapshotStore().newSnapshot(100, new WallClockTimestamp());
    snapshot.openWriter().close();
    snapshot.complete();
    var answer = append(2, M3, 100, 0, 200, List.of(2L));
    assertTrue(answer.succeeded());
    assertEquals(101, answer.lastLogIndex());
    assertEquals(101, inRaft(raft::getCommitIndex));
  }

  /** The return value is the index that the library treats as applied, or about to be. */
  @Test
  void followerAppliesRapidEntriesTogether() throws Exception {
    assertTrue(append(1, M2, 0, 0, 0, Collections.nCopies(101, 1L)).succeeded());
    time.stop();
    long later =
        inRaft(
            () -> LongStream.rangeClosed(1, 100).filter(i -> raft.setCommitIndex(i) == i).count());
    assertEquals(99, later);
    eventually("they are applied", () -> raft.getLastApplied() >= 100);
    awaited.set(true);
    assertEquals(100, inRaft(() -> raft.setCommitIndex(101)));
  }

  /** Otherwise followers would take its entries for those of its successor. */
  @Test
  void leaderStepsDownWhenItLearnsOfASuccessor() throws Exception {
    assertTrue(append(1, M2, 0, 0, 0, List.of(1L)).succeeded());
    var configure =
        ConfigureRequest.builder()
            .withTerm(3)
            .withLeader(M2)
            .withIndex(1)
            .withTime(1)
            .withMembers(List.of(member(M1), member(M2), member(M3)))
            .build();
    inRaft(
        () -> {
          raft.setTerm(2);
          raft.transition(Role.LEADER);
          return raft.getRaftRole().onConfigure(configure);
        });
    assertEquals(3, raft.getTerm());
    assertEquals(Role.FOLLOWER, inRaft(raft::getRole));
    assertEquals(M2, raft.getLeader().memberId());
  }

  /** Otherwise it would keep the others from electing a leader that can write. */
  @Test
  void leaderThatCannotWriteBecomesInactive() throws Exception {
    assertTrue(append(1, M2, 0, 0, 0, List.of(1L)).succeeded());
    doInRaft(
        () -> {
          raft.setTerm(2);
          raft.transition(Role.LEADER);
          // The leader's first entry is written but not flushed: only part of it reaches the disk.
          cutLastEntry();
        });
    becomes(Role.INACTIVE, raft::getRole);
    assertTrue(raft.hasFailed());
    assertFalse(raft.isLeader());
    assertEquals(RaftResponse.Status.ERROR, append(3, M2, 1, 1, 1, List.of(3L)).status());
    doInRaft(() -> raft.transition(Role.FOLLOWER));
    assertEquals(Role.INACTIVE, inRaft(raft::getRole));
  }

  /**
   * A member answers a poll late while it may still hear from its leader, but at once if that
   * leader is known to be gone.
   */
  @Test
  void pollIsAnsweredAtOnceIfTheLeaderIsLost() throws Exception {
    raftRequestGuard
        .heartbeat(HERE, request(1, M2, 0, 0, 0, List.of(1L)))
        .get(120, TimeUnit.SECONDS);
    var poll =
        PollRequest.builder()
            .withTerm(1)
            .withCandidate(M3)
            .withLastLogIndex(1)
            .withLastLogTerm(1)
            .build();
    var answer = raftRequestGuard.poll(HERE, poll);
    assertThrows(TimeoutException.class, () -> answer.get(300, TimeUnit.MILLISECONDS));
    gone.add("m2");
    assertTrue(answer.get(120, TimeUnit.SECONDS).accepted());
    assertTrue(raftRequestGuard.poll(HERE, poll).get(120, TimeUnit.SECONDS).accepted());
  }

  /**
   * The library sends no heartbeat while it sends a large entry, and gives up a leader without
   * heartbeats.
   */
  @Test
  void busyLeaderKeepsItsRole() throws Exception {
    var busy = new AtomicBoolean(true);
    raftRequestGuard.watchLeaders((member, term) -> busy.get() && member.equals("m2") && term == 1);
    raftRequestGuard
        .heartbeat(HERE, request(1, M2, 0, 0, 0, List.of(1L)))
        .get(120, TimeUnit.SECONDS);
    doInRaft(() -> raft.setLeader(null));
    assertEquals(M2, raft.getLeader().memberId());
    assertEquals(Duration.ofMinutes(15), inRaft(raft::getElectionTimeout), "it may end soon");
    var poll =
        PollRequest.builder()
            .withTerm(1)
            .withCandidate(M3)
            .withLastLogIndex(1)
            .withLastLogTerm(1)
            .build();
    assertFalse(raftRequestGuard.poll(HERE, poll).get(120, TimeUnit.SECONDS).accepted());
    raftRequestGuard.heartbeat(HERE, request(1, M2, 1, 1, 0, List.of())).get(120, TimeUnit.SECONDS);
    assertEquals(Duration.ofHours(1), inRaft(raft::getElectionTimeout));
    busy.set(false);
    doInRaft(() -> raft.setLeader(null));
    assertNull(raft.getLeader());
    assertTrue(raftRequestGuard.poll(HERE, poll).get(120, TimeUnit.SECONDS).accepted());
  }

  /** After a split vote, the next election must not wait as long as for a lost leader. */
  @Test
  void failedCandidateSoonTriesAgain() throws Exception {
    var waits = new LinkedBlockingQueue<String>();
    raft.addRoleChangeListener(role -> waits.add(role + " " + raft.getElectionTimeout()));
    doInRaft(
        () -> {
          // No other member answers.
          raft.transition(Role.CANDIDATE);
        });
    assertEquals("CANDIDATE PT1H", waits.poll(120, TimeUnit.SECONDS));
    assertEquals("FOLLOWER PT15M", waits.poll(120, TimeUnit.SECONDS));
    assertEquals(Duration.ofHours(1), inRaft(raft::getElectionTimeout));
    var vote =
        VoteRequest.builder()
            .withTerm(raft.getTerm() + 2)
            .withCandidate(M3)
            .withLastLogIndex(1)
            .withLastLogTerm(1)
            .build();
    inRaft(
        () -> {
          raft.transition(Role.CANDIDATE);
          return raft.getRaftRole().onVote(vote);
        });
    assertEquals("CANDIDATE PT1H", waits.poll(120, TimeUnit.SECONDS));
    assertEquals("FOLLOWER PT1H", waits.poll(120, TimeUnit.SECONDS), "another may be elected");
  }

  /** It polls the others before it becomes a candidate, so it deposes no leader when it is back. */
  @Test
  void isolatedMemberDoesNotIncreaseTheTerm() throws Exception {
    append(1, M2, 0, 0, 0, List.of(1L));
    var roles = new LinkedBlockingQueue<Role>();
    raft.addRoleChangeListener(roles::add);
    raft.setElectionTimeout(Duration.ofMillis(50));
    for (int time = 0; time < 3; time++) {
      append(1, M2, 1, 1, 1, List.of());
      awaitNoLeader();
      Thread.sleep(200);
    }
    assertEquals(1, raft.getTerm());
    assertEquals(List.of(), List.copyOf(roles));
  }

  /** The member has just started and has one of five committed entries. */
  @Test
  void laggingMemberDetectsALostLeader() throws Exception {
    raft.setElectionTimeout(Duration.ofMillis(50));
    append(1, M2, 0, 0, 5, List.of(1L));
    awaitNoLeader();
  }

  private void awaitNoLeader() {
    eventually("it waits for no leader", () -> raft.getLeader() == null);
  }

  @Test
  void leaderContactsAReturningMemberAtTheNextHeartbeat() throws Exception {
    raft.setHeartbeatInterval(Duration.ofMillis(20));
    doInRaft(
        () -> {
          raft.setTerm(2);
          raft.transition(Role.LEADER);
        });
    for (var member : List.of(M2, M3)) {
      eventually(member + " is asked in vain", () -> failures(member) >= 5);
    }
    // The count is read before the next heartbeat can fail.
    var count =
        inRaft(
            () -> {
              raft.retryMembers(Set.of("m2"));
              return askFailures(M2);
            });
    assertTrue(count.join() < 5, "it is asked seldom");
    assertTrue(failures(M3) >= 5);
  }

  private int failures(MemberId member) {
    return askFailures(member).join();
  }

  private CompletableFuture<Integer> askFailures(MemberId member) {
    return CompletableFuture.supplyAsync(
        () -> raft.getCluster().getMemberState(member).getFailureCount(), raft.getThreadContext());
  }

  private void cutLastEntry() {
    try (var segments = Files.newDirectoryStream(folder.resolve("raft"), "*.log")) {
      var segment = LogSegment.read(segments.iterator().next()).orElseThrow();
      segment.clearFrom(segment.end().position() - 10);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Set<String> voters() throws Exception {
    return inRaft(
        () ->
            raft.getCluster().getMembers().stream()
                .map(m -> m.memberId().id())
                .collect(Collectors.toSet()));
  }

  /** m2 leads the term 1, and removes m3 with the entry 2. */
  private void hearsOfRemoval() throws Exception {
    var request =
        ConfigureRequest.builder()
            .withTerm(1)
            .withLeader(M2)
            .withIndex(2)
            .withTime(1)
            .withMembers(new ArrayList<>(List.of(member(M1), member(M2))))
            .build();
    inRaft(() -> raft.getRaftRole().onConfigure(request));
  }

  private void storesRemoval() throws Exception {
    append(1, M2, 0, 0, 1, List.of(1L));
    hearsOfRemoval();
    var entry = new ConfigurationEntry(1, 1, new ArrayList<>(List.of(member(M1), member(M2))));
    assertTrue(
        onAppend(
                AppendRequest.builder()
                    .withTerm(1)
                    .withLeader(M2)
                    .withPrevLogIndex(1)
                    .withPrevLogTerm(1)
                    .withCommitIndex(1)
                    .withEntries(entry)
                    .build())
            .get()
            .succeeded());
    assertEquals(Set.of("m1", "m2"), voters(), "the set-up");
  }

  @Test
  void ruleMembersInTheLogOutlastARestart() throws Exception {
    storesRemoval();
    assertEquals(
        1, raft.getMetaStore().loadConfiguration().index(), "open() would overwrite a later one");
    close();
    open();
    assertEquals(Set.of("m1", "m2"), voters());
  }

  @Test
  void ruleReplacedRemovalIsUndone() throws Exception {
    storesRemoval();
    var request =
        ConfigureRequest.builder()
            .withTerm(2)
            .withLeader(M3)
            .withIndex(1)
            .withTime(1)
            .withMembers(new ArrayList<>(List.of(member(M1), member(M2), member(M3))))
            .build();
    inRaft(() -> raft.getRaftRole().onConfigure(request));
    assertTrue(append(2, M3, 1, 1, 2, List.of(2L)).succeeded());
    assertEquals(3, raft.getMetaStore().loadConfiguration().members().size(), "stored members");
  }

  @Test
  void ruleFormerLeaderCannotChangeMembers() throws Exception {
    append(1, M2, 0, 0, 1, List.of(1L));
    append(2, M3, 1, 1, 2, List.of(2L));
    hearsOfRemoval();
    assertEquals(Set.of("m1", "m2", "m3"), voters());
  }

  @Test
  void ruleRepeatedFirstRequestKeepsAcknowledgedEntries() throws Exception {
    var snapshot = raft.getSnapshotStore().newSnapshot(100, new WallClockTimestamp());
    snapshot.openWriter().close();
    snapshot.complete();
    append(2, M2, 100, 0, 100, List.of(2L));
    assertEquals(103, append(2, M2, 101, 2, 100, List.of(2L, 2L)).lastLogIndex());
    append(2, M2, 100, 0, 100, List.of(2L));
    assertEquals(103, inRaft(() -> raft.getLogWriter().getLastIndex()));
  }

  /** The member ended between the reset of its log and the first entry after the snapshot. */
  @Test
  void ruleSnapshotCountsInAVote() throws Exception {
    append(1, M2, 0, 0, 50, Collections.nCopies(50, 1L));
    var snapshot = raft.getSnapshotStore().newSnapshot(100, new WallClockTimestamp());
    snapshot.openWriter().close();
    snapshot.complete();
    doInRaft(() -> raft.getLogWriter().reset(101));
    var request =
        VoteRequest.builder()
            .withTerm(2)
            .withCandidate(M3)
            .withLastLogIndex(1)
            .withLastLogTerm(1)
            .build();
    assertFalse(inRaft(() -> raft.getRaftRole().onVote(request)).get().voted());
  }
}
