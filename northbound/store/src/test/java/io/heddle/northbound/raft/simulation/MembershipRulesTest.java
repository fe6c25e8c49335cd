package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.protocol.RaftResponse;
import io.heddle.model.schema.FormatVersion;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * One test for each rule of chapter 4 of Ongaro's thesis. Heddle changes one member at a time, so
 * it needs no joint consensus (4.3).
 */
class MembershipRulesTest extends ThreeMembers {
  /** 4.1 */
  @Test
  void theLastListInTheLogIsInForceAlsoAfterARestart() {
    begin();
    cluster.network.cut(message -> message.is("append") && message.reply());
    var removal = leader.remove(other.name);
    cluster.pass(50);
    assertFalse(removal.isDone());
    assertEquals(2, voters(one));
    silence();
    assertEquals(2, voters(restart(one)));
  }

  /** 4.1 */
  @Test
  void aReplacedListEndsWithItsEntry() {
    begin();
    var mend = cluster.network.isolate(leader.name);
    var unused = leader.remove(other.name);
    elect(one);
    assertEquals(2, voters(leader));
    mend.run();
    cluster.time.becomes(3L, () -> voters(leader));
    assertEquals(3, voters(restart(leader)));
  }

  @Test
  void anOldMemberPreventsTheUpgradeUntilItsRemovalIsCommitted() {
    var old = new FormatVersion(FormatVersion.VERSION - 1, "old schema");
    cluster = new SimulatedCluster(1, 3);
    cluster.settings = usual -> usual.member().equals("m3") ? usual.withFormatVersion(old) : usual;
    cluster.found();
    leader = cluster.member("m1");
    elect(leader);
    cluster.commit(leader, 1);
    var mend = cluster.network.isolate(leader.name);
    var unused = leader.remove("m3");
    cluster.pass(10);
    assertEquals(2, voters(leader));
    Releases.raiseThrough(leader);
    elect(cluster.member("m2"));
    mend.run();
    cluster.pass(10_000);
    assertEquals(3, voters(leader));
    assertEquals(old.version(), FormatVersion.of(leader.store().snapshot()));

    cluster.crash("m3", Disk.Crash.KEPT);
    elect(leader);
    cluster.commit(leader, 1);
    assertEquals(RaftResponse.Status.OK, cluster.await(leader.remove("m3")).status());
    cluster.time.becomes(FormatVersion.VERSION, () -> FormatVersion.of(leader.store().snapshot()));
  }

  /** 4.1 */
  @Test
  void onlyOneChangeIsUncommitted() {
    begin();
    var first = leader.remove(one.name);
    var second = leader.remove(other.name);
    assertEquals(RaftResponse.Status.OK, cluster.await(first).status());
    assertEquals(RaftResponse.Status.ERROR, cluster.await(second).status());
  }

  /** 4.1 */
  @Test
  void aChangeNeedsAMajorityOfTheNewList() {
    begin();
    cluster.network.isolate(one.name);
    var removal = leader.remove(other.name);
    cluster.pass(1_000);
    assertFalse(removal.isDone());
  }

  /** Without this rule, two leaders could each commit another change. */
  @Test
  void aLeaderCommitsAnEntryOfItsTermBeforeAChange() {
    begin();
    cluster.network.cut(message -> message.is("append"));
    elect(one);
    var unused = one.remove(other.name);
    cluster.pass(1_000);
    assertEquals(3, voters(one));
  }

  /** 4.1 */
  @Test
  void aMemberVotesForACandidateThatItsListLacks() {
    begin();
    silence();
    assertFalse(votes(one, 8, "m4", 99, 0));
    assertTrue(votes(one, 9, "m4", 99, 8));
    assertFalse(votes(one, 9, other.name, 99, 8));
  }

  /** 4.1 */
  @Test
  void aMemberFollowsALeaderThatItsListLacks() {
    begin();
    cluster.network.isolate(one.name);
    cluster.names.add("m4");
    var added = cluster.start("m4");
    cluster.until("it has joined", added::isReady);
    elect(added);
    assertEquals(3, voters(one));
    cluster.network.heal();
    cluster.time.becomes(4L, () -> voters(one));
    assertEquals(added, cluster.leader());
  }

  /** 4.1 */
  @Test
  void aMemberVotesBeforeItKnowsOfItsPromotion() {
    cluster = new SimulatedCluster(1, 1).found();
    leader = cluster.leader();
    cluster.names.add("m2");
    one = cluster.start("m2");
    cluster.network.cut(message -> voters(leader) == 2);
    cluster.time.becomes(2L, () -> voters(leader));
    cluster.pass(50);
    assertEquals(1, voters(one));
    cluster.crash("m1", Disk.Crash.KEPT);
    cluster.verify();
  }

  /** 4.2.1 */
  @Test
  void aNewMemberCatchesUpBeforeItCounts() {
    begin();
    cluster.crash(other.name, Disk.Crash.KEPT);
    cluster.names.add("m4");
    cluster.network.cut(message -> message.touches("m4") && message.is("append"));
    var added = cluster.start("m4");
    cluster.pass(5_000);
    cluster.commit(leader, 1);
    assertEquals(3, voters(leader));
    assertFalse(votes(added, term(added) + 1, one.name, 99, 9));
    cluster.verify();
    assertEquals(4, voters(leader));
  }

  /** 4.2.2 */
  @Test
  void aLeaderIsRemovedOnlyAfterItHasHandedOver() {
    begin();
    assertEquals(RaftResponse.Status.ERROR, cluster.await(leader.remove(leader.name)).status());
    cluster.stop(leader.name);
    cluster.await(one.ask(store -> store.cluster().remove(leader.name)));
    assertEquals(2, voters(other));
  }

  /** 4.2.3 */
  @Test
  void aRemovedMemberDoesNotDisruptTheCluster() {
    begin();
    long term = term(leader);
    cluster.await(leader.remove(other.name));
    cluster.pass(60_000);
    assertEquals(term, term(leader));
  }

  /** 3.8 and 4.4 */
  @Test
  void aMemberThatLostItsDiskJoinsAsANewOne() {
    begin();
    cluster.crash(other.name, Disk.Crash.KEPT);
    cluster.commit(leader, 1);
    cluster.crash(leader.name, Disk.Crash.KEPT);
    cluster.wipe(one.name);
    cluster.start(one.name);
    cluster.start(other.name);
    cluster.time.stays(
        "neither has the last commit", Duration.ofSeconds(20), () -> cluster.leading().isEmpty());
    cluster.verify();
  }

  @Test
  void anUncommittedRemovalRefusesNoMember() {
    begin();
    silence();
    var unused = leader.remove(other.name);
    cluster.pass(10);
    assertEquals(2, voters(leader));
    assertEquals(Optional.empty(), restart(other).refusal());
  }

  /** 4.2.2: such a member would have to be a candidate without counting its own vote. */
  @Test
  void noMemberGetsItsOwnRemoval() {
    begin();
    leader.appendUnused(5);
    cluster.await(leader.remove(other.name));
    cluster.pass(100);
    assertEquals(3, voters(other));
  }
}
