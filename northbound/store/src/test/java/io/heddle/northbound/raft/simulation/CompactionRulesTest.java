package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** One test for each rule of section 7 of the Raft paper, and of section 5.1 of Ongaro's thesis. */
class CompactionRulesTest extends ThreeMembers {
  @Test
  void eachMemberRestartsFromItsOwnSnapshot() {
    begin();
    cluster.leaveBehind(other.name);
    cluster.disk(one.name).delete(Path.of("/store/raft/checkpoint"));
    cluster.network.cut(message -> message.is("install"));
    cluster.crash(one.name, Disk.Crash.KEPT);
    one = cluster.start(one.name);
    cluster.until("it is ready", one::isReady);
    assertEquals(revision(leader), revision(one));
  }

  @Test
  void onlyAppliedEntriesAreCompacted() {
    begin();
    silence();
    leader.appendUnused(100);
    cluster.pass(10_000);
    assertTrue(leader.log().firstIndex() <= committed(leader));
  }

  @Test
  void aFollowerBehindTheLogGetsASnapshotAndDiscardsItsLog() {
    begin();
    long last = last(one);
    cluster.leaveBehind(one.name);
    cluster.settle();
    one = cluster.member(one.name);
    assertTrue(one.log().firstIndex() > last + 1);
    assertEquals(revision(leader), revision(one));
  }

  @Test
  void aSnapshotOfAPrefixKeepsTheLaterEntries() {
    begin();
    long last = last(one);
    install(term(one), last - 1, 0, new byte[9], true);
    assertEquals(last, last(one));
    cluster.verify();
  }

  @Test
  void aSnapshotTakesEffectWithoutAFurtherEntryAndCountsInAVote() {
    begin();
    long revision = revision(one);
    long last = last(one);
    cluster.leaveBehind(one.name);
    receiveOnlyTheSnapshot();
    assertTrue(revision(one) > revision);
    assertEquals(last, last(one));
    assertFalse(votes(one, 9, other.name, last + 1, term(leader)));
  }

  @Test
  void aSnapshotComesWithItsMembers() {
    begin();
    cluster.crash(one.name, Disk.Crash.KEPT);
    cluster.names.add("m4");
    cluster.until("it has joined", cluster.start("m4")::isReady);
    cluster.leaveBehind(one.name);
    receiveOnlyTheSnapshot();
    assertEquals(4, voters(restart(one)));
  }

  @Test
  void theFirstPieceOfALeaderBeginsANewSnapshot() {
    begin();
    install(term(one), 99, 0, new byte[] {1, 1, 1, 1}, false);
    elect(other);
    leader = other;
    cluster.pass(50);
    install(term(one), 99, 0, new byte[4], false);
    install(term(one), 99, 1, new byte[4], true);
    assertEquals(
        0,
        cluster.await(
            one.loop.supply(
                () -> one.raft().getSnapshotStore().getCurrentSnapshot().openReader().readLong())));
  }

  @Test
  void aRefusedSnapshotShowsTheLeaderALaterTerm() {
    begin();
    cluster.leaveBehind(one.name);
    cluster.network.cut(message -> message.is("install"));
    one = restart(one);
    cluster.pass(1_000);
    votes(one, 9, other.name, 0, 0);
    cluster.verify();
  }

  private void install(long term, long entry, int piece, byte[] bytes, boolean last) {
    var request =
        new InstallRequest(term, MemberId.from(leader.name), entry, 1, 1, piece, bytes, last);
    assertEquals(
        RaftResponse.Status.OK,
        cluster.await(one.request("install", request, InstallResponse.class)).status());
  }

  private void receiveOnlyTheSnapshot() {
    one = restart(one);
    cluster.until(
        "it has the snapshot", () -> one.raft().getSnapshotStore().getCurrentSnapshot() != null);
    silence();
    cluster.pass(50);
  }
}
