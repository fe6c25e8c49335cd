package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.model.Seeds;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * One test for each rule of chapter 6 of Ongaro's thesis. {@link Clients} checks that each commit
 * takes effect once.
 */
class ClientRulesTest extends ThreeMembers {
  /** 6.1 and 6.2 */
  @Test
  void anyMemberTakesRequestsWithoutWaitingForAHeartbeat() {
    begin();
    for (var member : cluster.running()) {
      var before = cluster.time.elapsed();
      cluster.commit(member, 1);
      cluster.until(
          "all have it",
          () -> revision(one) == revision(leader) && revision(other) == revision(leader));
      assertTrue(cluster.time.elapsed().minus(before).toMillis() < 60);
    }
  }

  /** 6.2 */
  @Test
  void aLeaderWithoutAMajorityStepsDown() {
    begin();
    cluster.network.isolate(leader.name);
    cluster.until("it steps down", () -> leader.has(RaftServer.Role.FOLLOWER));
    assertTrue(unavailable(cluster.clients.commit(leader)).untouched());
  }

  /** 6.3 */
  @Test
  void aRepeatedCommandTakesEffectOnce() {
    begin();
    cluster.commit(one, 1);
    long last = last(leader);
    long revision = revision(leader);
    cluster.network.repeated = 0.7;
    cluster.commit(one, 5);
    assertTrue(last(leader) > last + 5, "the log has repetitions");
    assertEquals(revision + 5, revision(leader));
  }

  /** 6.3 */
  @Test
  void anExpiredSessionIsReplaced() {
    begin();
    cluster.pass(60_000);
    restart(one);
    cluster.settle();
    assertEquals(1, leader.raft().getSessions().getSessions().size());
    cluster.commit(leader, 1);
    cluster.verify();
  }

  /** 6.3 */
  @Test
  void confirmedResultsAreDiscarded() {
    begin();
    var session =
        leader.raft().getSessions().getSessions().stream()
            .filter(each -> each.memberId().id().equals(leader.name))
            .findFirst()
            .orElseThrow();
    assertNotNull(session.getResult(1));
    for (int i = 0; i < 1_001; i++) {
      cluster.await(leader.ask(store -> store.commit(Transaction.getDefaultInstance())));
    }
    assertNull(session.getResult(1));
  }

  /** 6.4 */
  @Test
  void aNewLeaderReadsOnlyAfterItsFirstCommit() {
    begin();
    cluster.commit(leader, 1);
    cluster.network.isolate(leader.name);
    // The library sends no entries until the members are sent, but heartbeats pass.
    var mend = cluster.network.cut(message -> message.is("configure"));
    cluster.pass(5);
    elect(one);
    assertTrue(revision(one) < revision(leader));
    var read = cluster.clients.read(one);
    cluster.pass(500);
    assertFalse(read.isDone());
    mend.run();
    assertEquals(revision(leader), cluster.await(read).revision());
  }

  /** 6.4 */
  @Test
  void aReplacedLeaderAnswersNoRead() {
    begin();
    cluster.network.cut(message -> message.touches(leader.name) && message.isRaft());
    elect(one);
    cluster.commit(one, 1);
    assertTrue(leader.has(RaftServer.Role.LEADER));
    unavailable(cluster.clients.read(leader));
  }

  /** 6.4 */
  @Test
  void aFollowerReadsOnlyAfterItHasAppliedTheReadIndex() {
    begin();
    var mend = cluster.network.cut(message -> message.touches(one.name) && message.is("append"));
    cluster.commit(leader, 1);
    var read = cluster.clients.read(one);
    cluster.pass(500);
    assertFalse(read.isDone());
    mend.run();
    assertEquals(revision(leader), cluster.await(read).revision());
  }

  @Test
  void aPendingCommitWaitsForTheMajority() {
    begin();
    cluster.crash(one.name, Disk.Crash.LOST);
    cluster.crash(other.name, Disk.Crash.LOST);
    var commits = List.of(cluster.clients.commit(leader), cluster.clients.commit(leader));
    cluster.pass(8_000);
    cluster.start(one.name);
    commits.forEach(cluster::await);
    cluster.verify();
  }

  /** The leader is lost at any moment of the commits, in one of four ways. */
  @ParameterizedTest
  @Seeds(value = 24, quick = 4)
  void anElectionIsInvisible(long seed) {
    var prepared = new SimulatedCluster(seed, 3);
    prepared.snapshotPause = Duration.ofSeconds(10);
    begin(prepared);
    var answers = new ArrayList<CompletableFuture<?>>();
    Runnable requests =
        () ->
            answers.addAll(
                List.of(
                    cluster.clients.commit(one),
                    cluster.clients.commit(other),
                    cluster.clients.read(one)));
    for (int i = 0; i < 12; i++) {
      cluster.loop.after(Duration.ofMillis(1L << i), requests);
    }
    cluster.pass(cluster.random.nextInt(40));
    switch ((int) (seed % 4)) {
      case 0 -> cluster.crash(leader.name, Disk.Crash.TORN);
      case 1 -> cluster.network.isolate(leader.name);
      case 2 -> cluster.stop(leader.name);
      default -> {
        answers.add(cluster.clients.commit(leader));
        one.campaign();
      }
    }
    cluster.pass(3_000);
    answers.forEach(cluster::await);
    assertTrue(term(one) > 1);
    cluster.verify();
  }
}
