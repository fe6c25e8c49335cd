package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.stays;
import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.raft.log.LogSegment;
import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.AuditRecord;
import io.heddle.v1.LogicalSwitch;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that join, are removed, or lose their disk. */
@Timeout(180)
class MembershipChangesIT {

  @TempDir Path data;

  private TestCluster members;

  @BeforeEach
  void prepare() throws Exception {
    members = new TestCluster(data);
  }

  @AfterEach
  void close() {
    members.close();
  }

  @Test
  void memberWithAnEmptyFolderCatchesUpBeforeItVotes() throws Exception {
    members.open("m1", "m2", "m3");
    for (int i = 0; i < 50; i++) {
      committed(members.store("m1").commit(put("s" + i)));
    }
    for (var member : Set.of("m1", "m2")) {
      members.store(member).compact().get(60, TimeUnit.SECONDS);
    }
    members.close("m3");
    members.wipe("m3");
    members.open("m3");
    members.await(v -> v.members().equals(Set.of("m1", "m2", "m3")) && v.live().size() == 3);
    assertEquals(51, members.store("m3").snapshot().revision());
    assertEquals(
        members.store("m1").snapshot().rows(LogicalSwitch.class),
        members.store("m3").snapshot().rows(LogicalSwitch.class));
    assertEquals(audit("m1"), audit("m3"));
    assertEquals(50, audit("m3").size());

    // Its vote counts: with one other member it forms a majority.
    members.close("m1");
    committed(members.store("m3").commit(put("without m1")));
    members.open("m1");
    members.close("m3");
    members.open("m3");
    members.awaitRevision(52);
    assertEquals(51, audit("m3").size());
    assertEquals(audit("m2"), audit("m3"));
  }

  /**
   * A member that lost its disk may have held entries that a majority had. With a vote and an empty
   * log it could elect a leader that lacks them.
   */
  @Test
  void memberWithALostDiskVotesOnlyAfterRejoining() throws Exception {
    members.open("m1", "m2", "m3");
    committed(members.store("m1").commit(put("before")));
    members.awaitRevision(2);
    members.close("m3");
    members.wipe("m3");
    members.close("m2");
    members.await("m1", v -> v.leader().isEmpty());
    var voters = ConcurrentHashMap.<Set<String>>newKeySet();
    members.store("m1").membership().subscribe(view -> voters.add(view.members()));
    var opening = CompletableFuture.runAsync(() -> openLater("m3"));
    // Longer than the failure detector's timeout, so that the last messages of m2 no longer count.
    stays(
        "commits fail without a majority",
        TestCluster.ELECTION.multipliedBy(3),
        () ->
            members
                .store("m1")
                .commit(put("alone"))
                .handle((outcome, failure) -> failure != null)
                .join());
    members.open("m2");
    opening.get(60, TimeUnit.SECONDS);
    members.await(v -> v.members().equals(Set.of("m1", "m2", "m3")) && v.live().size() == 3);
    committed(members.store("m3").commit(put("after")));
    assertTrue(voters.contains(Set.of("m1", "m2")), "it was always among " + voters);
  }

  private void openLater(String member) {
    try {
      members.open(member);
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  /** The logs of the others begin after its last entry, and from then on so does its own. */
  @Test
  void returningMemberGetsASnapshotIfTheLogWasCompacted() throws Exception {
    members.files(StoreSettings.SMALLEST_SEGMENT_BYTES);
    members.open("m1", "m2", "m3");
    committed(members.store("m1").commit(put("before")));
    members.awaitRevision(2);
    members.close("m3");
    for (int i = 0; i < 5; i++) {
      committed(members.store("m1").commit(DamagedLogTest.large(i)));
    }
    var compacting = Stream.of("m1", "m2").map(member -> members.store(member).compact()).toList();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (firstEntry("m1") == 1 || firstEntry("m2") == 1) {
      assertTrue(System.nanoTime() < end, "the log is not compacted: " + compacting);
      Thread.sleep(50);
    }

    for (int opened = 0; opened < 2; opened++) {
      members.open("m3");
      assertTrue(firstEntry("m3") > 1, "it has the log");
      committed(members.store("m3").commit(put("after " + opened)));
      long revision = members.store("m3").snapshot().revision();
      members.awaitRevision(revision);
      var rows = members.store("m1").snapshot().rows(LogicalSwitch.class);
      assertEquals(rows, members.store("m3").snapshot().rows(LogicalSwitch.class));
      assertEquals(audit("m1"), audit("m3"));
      members.close("m3");
    }
  }

  private long firstEntry(String member) throws Exception {
    long first = Long.MAX_VALUE;
    for (var file : DamagedLogTest.files(data.resolve(member), ".log")) {
      first = Math.min(first, LogSegment.read(file).map(LogSegment::index).orElse(first));
    }
    return first;
  }

  private List<AuditRecord> audit(String member) {
    return members.store(member).audit().newestFirst(0, Long.MAX_VALUE).toList();
  }

  @Test
  void clusterGrowsFromOneMemberAndShrinks() throws Exception {
    members.configure("m1");
    members.open("m1");
    committed(members.store("m1").commit(put("alone")));
    members.configure("m1", "m2");
    members.open("m2");
    members.await(v -> v.members().equals(Set.of("m1", "m2")));
    members.configure("m1", "m2", "m3");
    members.open("m3");
    members.await(v -> v.members().equals(Set.of("m1", "m2", "m3")) && v.leader().isPresent());
    committed(members.store("m3").commit(put("all three")));
    members.awaitRevision(3);

    members.await(v -> v.live().size() == 3 && v.leader().isPresent());
    assertInstanceOf(
        IllegalArgumentException.class,
        assertThrows(
                ExecutionException.class, () -> members.store("m1").cluster().remove("m2").get())
            .getCause());
    var gone = members.await("m1", v -> v.leader().isPresent()).leader().orElseThrow();
    members.close(gone);
    var staying = members.stores.keySet().iterator().next();
    members.await(staying, v -> v.leader().filter(l -> !l.equals(gone)).isPresent());
    members.await(staying, v -> !v.live().contains(gone));
    committed(members.store(staying).commit(put("two of three")));
    members.store(staying).cluster().remove(gone).get();
    members.await(v -> v.members().size() == 2 && !v.members().contains(gone));
    committed(members.store(staying).commit(put("two of two")));

    var refused = assertThrows(ExecutionException.class, () -> members.open(gone));
    var why = assertInstanceOf(StoreOpenException.class, refused.getCause());
    assertEquals(Reason.OTHER_CLUSTER, why.reason());
    assertTrue(why.getMessage().contains("was removed"), why.getMessage());
    members.wipe(gone);
    members.open(gone);
    members.await(v -> v.members().size() == 3 && v.live().size() == 3);
    members.awaitRevision(5);
  }

  @Test
  void memberOfAnotherClusterIsRefused() throws Exception {
    members.configure("m3");
    members.open("m3");
    committed(members.store("m3").commit(put("elsewhere")));
    members.close("m3");
    members.configure("m1", "m2");
    members.open("m1", "m2");
    committed(members.store("m1").commit(put("here")));
    members.configure("m1", "m2", "m3");
    var refused = assertThrows(ExecutionException.class, () -> members.open("m3"));
    var why = assertInstanceOf(StoreOpenException.class, refused.getCause());
    assertEquals(Reason.OTHER_CLUSTER, why.reason());
    assertTrue(why.getMessage().contains(data.resolve("m3").toString()), why.getMessage());
    committed(members.store("m2").commit(put("still here")));
    assertEquals(Set.of("m1", "m2"), members.view("m1").members());
  }
}
