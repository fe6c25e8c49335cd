package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.LastCommits;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.raft.state.Checkpoint;
import io.heddle.v1.LogicalSwitch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Full disks, starts without a majority, and faults that Raft assumes not to happen. */
class BadDaysTest extends ThreeMembers {
  @Test
  void pollsEndOnceAKilledLeaderHasASuccessor() {
    begin();
    for (int round = 0; round < 5; round++) {
      var killed = cluster.leader().name;
      cluster.crash(killed, Disk.Crash.KEPT);
      cluster.pass(10_000);
      var polls = new ArrayList<Network.Message>();
      var end = cluster.network.cut(message -> message.is("poll") && polls.add(message));
      cluster.pass(5_000);
      end.run();
      assertEquals(0, polls.size(), polls::toString);
      cluster.start(killed);
      cluster.settle();
    }
  }

  @Test
  void aLeaderWithAFullDiskHandsOverAndReturnsByItself() {
    begin();
    cluster.fill(leader.name, true);
    cluster.commit(one, 3);
    cluster.pass(10_000);
    assertTrue(fault(leader).contains("the disk is full"));
    assertFalse(one.store().membership().view().live().contains(leader.name));
    cluster.fill(leader.name, false);
    cluster.until("it returns", cluster::isSettled);
    cluster.commit(leader, 1);
    assertEquals("", fault(leader));
  }

  @Test
  void aSingleControllerWithAFullDiskAnswersReadsAndContinues() {
    cluster = new SimulatedCluster(1, 1).found();
    leader = cluster.leader();
    cluster.commit(leader, 1);
    cluster.fill("m1", true);
    assertTrue(
        unavailable(cluster.clients.commit(leader))
            .getMessage()
            .contains("when its disk has room"));
    cluster.pass(10_000);
    cluster.await(cluster.clients.read(leader));
    cluster.fill("m1", false);
    cluster.pass(6_000);
    cluster.commit(leader, 1);
    cluster.verify();
  }

  @Test
  void aMemberWithoutAMajorityServesWhatItHadAndJoinsLater() {
    begin(withStaleStarts());
    long revision = revision(one);
    cluster.names.forEach(name -> cluster.crash(name, Disk.Crash.KEPT));
    one = cluster.start(one.name);
    cluster.until("it opens", one::isOpen);
    cluster.pass(100_000);
    assertEquals(revision, revision(one));
    assertFalse(one.store().membership().view().majority());
    assertTrue(unavailable(cluster.clients.commit(one)).getMessage().contains("no majority"));
    unavailable(cluster.clients.read(one));
    cluster.start(other.name);
    cluster.until("it joins", one::isReady);
    cluster.commit(one, 1);
  }

  @Test
  void aStartEndsOnlyWithoutProgress() {
    begin();
    cluster.crash(one.name, Disk.Crash.KEPT);
    cluster.snapshotPause = Duration.ofHours(1);
    cluster.commit(leader, 150);
    cluster.settings = settings -> settings.withOpenTimeout(Duration.ofSeconds(2));
    var before = cluster.time.elapsed();
    one = cluster.start(one.name);
    one.scheduler.slowDown(Duration.ofMillis(40));
    cluster.until("it opens", one::isOpen);
    assertTrue(cluster.time.elapsed().minus(before).compareTo(Duration.ofSeconds(3)) > 0);
    silence();
    one = restart(one);
    cluster.until("it gives up", () -> !one.isAlive());
    assertEquals(StoreOpenException.Reason.TIMEOUT, one.refusal().orElseThrow().reason());
  }

  /** Two disks return to an earlier state, as from snapshots of their VMs. */
  @Test
  void aMemberNeverGivesUpAnAppliedEntry() {
    begin(withStaleStarts());
    var earlier = copyDisks();
    cluster.commit(leader, 3);
    cluster.pass(50);
    long last = last(one);
    cluster.damaged = true;
    cluster.names.forEach(name -> cluster.crash(name, Disk.Crash.KEPT));
    earlier.remove(one.name);
    cluster.disks.putAll(earlier);
    earlier.keySet().forEach(cluster::start);
    cluster.leader();
    one = cluster.start(one.name);
    assertStopsUntilItIsReplaced("would replace entries");
    assertEquals(last, last(one));
  }

  @Test
  void aLogThatIsGoneIsDamage() {
    begin();
    cluster.damaged = true;
    cluster.crash(one.name, Disk.Crash.KEPT);
    var disk = cluster.disk(one.name);
    disk.list(Path.of("/store/raft")).forEach(disk::delete);
    one = cluster.start(one.name);
    cluster.pass(1_000);
    assertTrue(
        one.refusal()
            .orElseThrow()
            .getMessage()
            .contains("its log is missing; run \"heddle resync\""));
  }

  /**
   * The logs agree, but one member's rows do not, as after a commit that release 0.3.0 has lost.
   */
  @Test
  void aMemberWithOtherRowsStops() {
    cluster = withStaleStarts();
    cluster.damaged = true;

    cluster.settle();
    one = cluster.follower(0);
    cluster.commit(one, 2);
    one = withCheckpoint(one, BadDaysTest::withRow);

    assertStopsUntilItIsReplaced("its history differs from that of");
  }

  /** The revisions and versions agree, as after a state delta with a wrong value. */
  @Test
  void aMemberWithAnotherValueStops() {
    begin(withStaleStarts());
    cluster.damaged = true;
    one = withCheckpoint(one, BadDaysTest::withOtherValue);
    assertStopsUntilItIsReplaced("its history differs from that of");
  }

  /** The log is short, so only a join makes the leader take a snapshot. */
  @Test
  void aResyncCopiesTheRowsOfAMajorityThatDiffersFromTheLog() {
    cluster = withStaleStarts();
    cluster.snapshotPause = Duration.ofHours(1);
    begin(cluster);
    cluster.damaged = true;
    cluster.names.forEach(cluster::stop);
    editCheckpoint(leader.name, BadDaysTest::withOtherValue);
    editCheckpoint(other.name, BadDaysTest::withOtherValue);
    cluster.start(leader.name);
    cluster.start(other.name);
    cluster.leader();
    assertStopsUntilItIsReplaced("its history differs from that of");
    assertEquals(
        cluster.leader().store().snapshot().allRows(),
        cluster.member(one.name).store().snapshot().allRows());
  }

  /** Only the leader that has admitted the member has taken a snapshot for it. */
  @Test
  void aResyncCopiesTheRowsAlsoIfTheLeaderChangesMeanwhile() {
    cluster = withStaleStarts();
    cluster.snapshotPause = Duration.ofHours(1);
    begin(cluster);
    cluster.damaged = true;
    cluster.names.forEach(cluster::stop);
    cluster.wipe(one.name);
    for (var name : List.of(leader.name, other.name)) {
      editCheckpoint(name, BadDaysTest::withOtherValue);
    }
    cluster.start(leader.name);
    cluster.start(other.name);
    var first = cluster.leader();
    var second = cluster.follower(0);
    var mend = cluster.network.cut(message -> message.is("install"));
    one = cluster.start(one.name);
    cluster.until("it is admitted", () -> one.has(RaftServer.Role.FOLLOWER));
    var alone =
        cluster.network.cut(message -> message.touches(first.name) && message.touches(one.name));
    elect(second);
    mend.run();
    alone.run();
    cluster.settle();
    cluster.pass(5_000);
    assertEquals("", fault(one));
    assertEquals(second.store().snapshot().allRows(), one.store().snapshot().allRows());
  }

  /** Otherwise no member would be left to copy from. */
  @Test
  void threeDifferentMembersReportItAndContinue() {
    begin();
    cluster.damaged = true;
    cluster.stop(one.name);
    cluster.stop(other.name);
    editCheckpoint(one.name, BadDaysTest::withRow);
    editCheckpoint(other.name, rows -> withRow(withRow(rows)));
    cluster.settle();
    cluster.commit(cluster.leader(), 1);
    cluster.pass(5_000);
    assertTrue(cluster.isSettled());
    cluster
        .running()
        .forEach(member -> assertTrue(fault(member).startsWith("its history differs")));
  }

  private MemberProcess withCheckpoint(MemberProcess member, UnaryOperator<Snapshot> change) {
    cluster.pass(300);
    cluster.stop(member.name);
    editCheckpoint(member.name, change);
    return cluster.start(member.name);
  }

  /** Only a process can reach its disk. This one has loaded the rows before they change. */
  private void editCheckpoint(String name, UnaryOperator<Snapshot> change) {
    cluster.await(cluster.start(name).loop.supply(() -> edit(change)));
    cluster.crash(name, Disk.Crash.KEPT);
  }

  private static Snapshot withRow(Snapshot rows) {
    var row = LogicalSwitch.newBuilder().putExternalIds("n", "0").build();
    return StateMachine.apply(rows, Edit.transaction(Edit.put(row))).snapshot();
  }

  private static Snapshot withOtherValue(Snapshot rows) {
    var row = Collections.min(rows.rows(LogicalSwitch.class).values(), Row.OLDEST_FIRST);
    var value = row.as(LogicalSwitch.class).toBuilder().putExternalIds("other", "value").build();
    var wrong = new Row(row.uuid(), value, row.created(), row.version());
    return rows.undo(
            rows.revision(),
            List.of(new Change(row.kind(), row.uuid(), Optional.of(wrong), Optional.of(row))))
        .with(rows.history);
  }

  private static long edit(UnaryOperator<Snapshot> change) {
    var folder = Path.of("/store/raft");
    var old = Checkpoint.read(folder);
    var rows = change.apply(old.snapshot());
    return assertDoesNotThrow(
        () ->
            new Checkpoint(
                    old.index(),
                    rows,
                    LastCommits.none(rows.revision()),
                    old.parts(),
                    old.audit(),
                    old.hash())
                .write(folder));
  }

  private void assertStopsUntilItIsReplaced(String cause) {
    for (int start = 0; start < 2; start++) {
      one = cluster.start(one.name);
      cluster.pass(7_000);
      long revision = revision(one);
      assertTrue(one.isOpen() && !one.isReady());
      assertTrue(fault(one).contains(cause) && fault(one).contains("heddle resync"), fault(one));
      cluster
          .running()
          .forEach(member -> assertEquals(Set.of(one.name), member.store().cluster().diverged()));
      assertEquals("", fault(cluster.leader()));
      unavailable(cluster.clients.read(one));
      cluster.commit(cluster.leader(), 40);
      cluster.pass(5_000);
      assertEquals(revision, revision(one));
      cluster.crash(one.name, Disk.Crash.KEPT);
    }
    cluster.wipe(one.name);
    cluster.settle();
    cluster.pass(1_000);
    cluster
        .running()
        .forEach(member -> assertEquals(Set.of(), member.store().cluster().diverged()));
  }

  private Map<String, Disk> copyDisks() {
    var copies = new TreeMap<>(cluster.disks);
    copies.replaceAll((name, disk) -> disk.after(Disk.Crash.KEPT, cluster.random));
    return copies;
  }

  private String fault(MemberProcess member) {
    return cluster.await(member.loop.supply(member.store()::fault)).orElse("");
  }

  private static SimulatedCluster withStaleStarts() {
    var cluster = new SimulatedCluster(1, 3);
    cluster.settings = settings -> settings.withStaleAfter(Optional.of(StoreSettings.STALE_AFTER));
    return cluster;
  }
}
