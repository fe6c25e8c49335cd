package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * One test for each rule of section 5 of the Raft paper, which is chapter 3 of Ongaro's thesis.
 * {@link Safety} has the five properties that follow from them.
 */
class BasicRulesTest extends ThreeMembers {
  /** 5.1 */
  @Test
  void requestsOfAnEarlierTermAreRefused() {
    begin();
    long old = term(one);
    elect(other);
    cluster.pass(100);
    var reply = append(old, last(one), term(one), 0, old);
    assertFalse(reply.succeeded());
    assertEquals(old + 1, reply.term());
    assertFalse(votes(one, old, leader.name, 99, old));
    var piece = new InstallRequest(old, MemberId.from(leader.name), 99, 1, 1, 0, new byte[9], true);
    assertEquals(
        RaftResponse.Status.ERROR,
        cluster.await(one.request("install", piece, InstallResponse.class)).status());
  }

  /** 5.1 */
  @Test
  void aRequestOfALaterTermMakesALeaderAFollower() {
    begin();
    assertFalse(votes(leader, 9, one.name, 0, 0));
    assertEquals(9, term(leader));
    assertTrue(leader.has(RaftServer.Role.FOLLOWER));
  }

  /** 5.1 */
  @Test
  void aReplyOfALaterTermMakesALeaderAFollower() {
    begin();
    votes(one, 9, other.name, 0, 0);
    cluster.pass(300);
    assertEquals(9, term(leader));
    assertTrue(leader.has(RaftServer.Role.FOLLOWER));
  }

  /** 5.2 */
  @Test
  void heartbeatsPreventElections() {
    begin();
    long term = term(leader);
    cluster.pass(60_000);
    assertEquals(term, term(one));
  }

  /** 5.2 */
  @Test
  void aSilentLeaderIsReplaced() {
    begin();
    leader.scheduler.pause();
    cluster.until(
        "another one leads",
        () -> one.has(RaftServer.Role.LEADER) || other.has(RaftServer.Role.LEADER));
  }

  /** 5.2 */
  @Test
  void aCandidateRaisesItsTermAndVotesForItself() {
    begin();
    silence();
    one.campaign();
    cluster.pass(10);
    assertEquals(term(leader) + 1, term(one));
    assertFalse(votes(one, term(one), other.name, 99, term(leader)));
  }

  /** 5.2 */
  @Test
  void aCandidateNeedsAMajority() {
    begin(new SimulatedCluster(1, 4));
    cluster.network.cut(message -> !message.touches(one.name) || !message.touches(other.name));
    one.campaign();
    cluster.time.stays(
        "two of four are too few", Duration.ofSeconds(20), () -> !one.has(RaftServer.Role.LEADER));
  }

  /** 5.2 */
  @Test
  void aCandidateFollowsTheLeaderOfItsTerm() {
    begin();
    silence();
    one.campaign();
    cluster.pass(10);
    append(term(one), 0, 0, 0);
    assertTrue(one.has(RaftServer.Role.FOLLOWER));
  }

  /** 5.2 */
  @Test
  void aSplitVoteEnds() {
    begin();
    cluster.crash(leader.name, Disk.Crash.KEPT);
    one.campaign();
    other.campaign();
    assertTrue(term(cluster.leader()) > term(leader) + 1);
  }

  /** 5.2; by 5.5, a repeated request gets the same reply. */
  @Test
  void aMemberVotesOnceInATerm() {
    begin();
    silence();
    assertTrue(votes(one, 9, other.name, 99, 8));
    assertFalse(votes(one, 9, leader.name, 99, 8));
    assertTrue(votes(one, 9, other.name, 99, 8));
  }

  /** Figure 2; thesis, 3.8 */
  @Test
  void termVoteAndLogAreOnDiskBeforeTheReply() {
    begin();
    silence();
    long last = last(one);
    assertTrue(append(8, last, term(one), 0, 8).succeeded());
    assertTrue(votes(one, 9, other.name, 99, 8));
    one = restart(one);
    assertEquals(9, term(one));
    assertEquals(last + 1, last(one));
    assertFalse(votes(one, 9, leader.name, 99, 8));
  }

  /** 5.3 */
  @Test
  void entriesNeedTheirPredecessor() {
    begin();
    silence();
    long last = last(one);
    assertFalse(append(9, last + 1, term(leader), 0, 9).succeeded());
    assertFalse(append(9, last, 8, 0, 9).succeeded());
    assertEquals(last, last(one));
  }

  /** 5.3 */
  @Test
  void aConflictRemovesTheEntryAndAllAfterIt() {
    begin();
    silence();
    long last = last(one);
    append(8, last, term(leader), 0, 8, 8, 8);
    append(9, last + 1, 8, 0, 9);
    assertEquals(last + 2, last(restart(one)));
  }

  /** 5.3 and 5.5 */
  @Test
  void aRepeatedRequestRemovesNothing() {
    begin();
    silence();
    long last = last(one);
    append(9, last, term(leader), 0, 9, 9, 9);
    assertTrue(append(9, last, term(leader), 0, 9).succeeded());
    assertTrue(append(9, 0, 0, 0, term(leader)).succeeded());
    assertEquals(last + 3, last(one));
  }

  /** Figure 2 */
  @Test
  void aFollowerCommitsOnlyUpToTheRequestsLastEntry() {
    begin();
    silence();
    long last = last(one);
    append(8, last, term(leader), 0, 8, 8, 8);
    append(9, last + 1, 8, last + 3);
    assertEquals(last + 1, committed(one));
  }

  /** 5.3 */
  @Test
  void aLeaderGoesBackUntilTheLogsMatch() {
    begin();
    cluster.network.isolate(leader.name);
    leader.appendUnused(5);
    elect(one);
    cluster.commit(one, 2);
    elect(other);
    cluster.network.heal();
    cluster.pass(5_000);
    cluster.verify();
    assertEquals(last(other), last(leader));
  }

  /** 5.3 */
  @Test
  void anEntryIsCommittedWhenAMajorityHasIt() {
    begin();
    cluster.network.isolate(other.name);
    var mend = cluster.network.cut(message -> message.is("append"));
    var commit = cluster.clients.commit(leader);
    cluster.pass(1_000);
    assertFalse(commit.isDone());
    assertEquals(last(leader) - 1, committed(leader));
    mend.run();
    cluster.await(commit);
  }

  /** Figure 2: the leader's matchIndex alone decides. */
  @Test
  void theReplyToAHeartbeatCommitsToo() {
    begin();
    var mend = cluster.network.cut(message -> message.is("append") && message.reply());
    var commit = cluster.clients.commit(leader);
    cluster.pass(20);
    long last = last(leader);
    mend.run();
    cluster.await(commit);
    assertEquals(last, last(leader));
  }

  /** 5.4.1 */
  @Test
  void aVoteNeedsALogThatIsUpToDate() {
    begin();
    silence();
    append(8, last(one), term(one), 0, 8, 8);
    assertFalse(votes(one, 10, other.name, 99, 7));
    assertFalse(votes(one, 11, other.name, last(one) - 1, 8));
    assertTrue(votes(one, 12, other.name, last(one), 8));
    assertTrue(votes(one, 13, other.name, last(one) - 1, 9));
  }

  /** 5.4.2, figure 8 */
  @Test
  void copiesOfAnEarlierTermsEntryDoNotCommitIt() {
    begin();
    long commit = committed(leader);
    silence();
    leader.appendUnused(100);
    cluster.pass(50);
    long earlier = last(leader);
    leader = restart(leader);
    cluster.network.heal();
    elect(leader);
    cluster.until(
        "a majority has some of them",
        () ->
            leader.raft().getCluster().getMemberState(MemberId.from(one.name)).getMatchIndex()
                > commit);
    assertTrue(last(one) < earlier && committed(leader) <= commit);
    cluster.until("the leader's own entry commits them", () -> committed(leader) > earlier);
  }

  /** 5.5 */
  @Test
  void aLeaderRepeatsUntilAFollowerReturns() {
    begin();
    cluster.crash(one.name, Disk.Crash.LOST);
    cluster.commit(leader, 2);
    cluster.pass(100_000);
    cluster.settle();
    assertEquals(revision(leader), revision(cluster.member(one.name)));
  }

  /** 5.5 */
  @Test
  void aReelectedLeaderIgnoresRepliesOfItsEarlierTerm() {
    begin();
    one.scheduler.pause();
    cluster.pass(300);
    elect(other);
    cluster.pass(50);
    elect(leader);
    cluster.pass(50);
    one.scheduler.resume();
    cluster.commit(leader, 1);
    cluster.pass(500);
    assertEquals(revision(leader), revision(one));
  }

  /** 5.6 */
  @Test
  void safetyDoesNotDependOnClocks() {
    begin();
    for (int hours : List.of(5, -5, 0)) {
      cluster.leader().scheduler.skew(Duration.ofHours(hours));
      cluster.pass(300);
      cluster.verify();
    }
  }

  /** Thesis, 3.10 */
  @Test
  void aStoppingLeaderTransfersItsRole() {
    begin();
    var before = cluster.time.elapsed();
    cluster.stop(leader.name);
    cluster.commit(one, 1);
    assertTrue(cluster.time.elapsed().minus(before).toMillis() < 100);
  }
}
