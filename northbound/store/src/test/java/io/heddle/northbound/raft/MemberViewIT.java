package io.heddle.northbound.raft;

import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.cluster.Membership.View;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The view that members have of each other, in one process. */
@Execution(ExecutionMode.CONCURRENT)
@Timeout(120)
class MemberViewIT {
  /** Long, so that a commit that waits for an election is noticed on a busy machine too. */
  private static final Duration ELECTION = Duration.ofSeconds(8);

  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(60);

  private static final Set<String> ALL = Set.of("m1", "m2", "m3");

  @TempDir Path data;

  @Test
  void singleMemberIsTheLeader() {
    try (var store = RaftStore.open(StoreSettings.alone(data))) {
      var view = store.membership().view();
      assertEquals(View.alone("heddle", view.term()), view);
      assertTrue(view.leads() && view.majority() && view.term() > 0, view.toString());
      try (var subscription = store.membership().subscribe(v -> {})) {
        assertEquals(view, subscription.from());
      }
    }
  }

  @Test
  void allMembersKnowTheLeaderAndTheLiveMembers() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      members.await(v -> v.live().equals(ALL) && v.leader().isPresent());
      var first = members.view("m1");
      assertEquals(ALL, first.members());
      var leader = first.leader().orElseThrow();
      for (var member : ALL) {
        var view = members.view(member);
        assertEquals(member, view.self());
        assertEquals(Optional.of(leader), view.leader());
        assertEquals(first.term(), view.term());
        assertEquals(member.equals(leader), view.leads());
      }

      var follower = ALL.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
      var last =
          ALL.stream()
              .filter(m -> !m.equals(leader) && !m.equals(follower))
              .findAny()
              .orElseThrow();
      var views = Collections.synchronizedList(new ArrayList<View>());
      var subscription = members.store(last).membership().subscribe(views::add);

      members.close(follower);
      var two = Set.of(leader, last);
      members.await(v -> v.live().equals(two) && v.members().equals(ALL));
      assertEquals(Optional.of(leader), members.view(last).leader(), "no election for a follower");
      members.open(follower);
      members.await(v -> v.live().equals(ALL));

      members.close(leader);
      members.await(v -> v.leader().filter(l -> !l.equals(leader)).isPresent());
      members.await(v -> v.live().equals(Set.of(follower, last)));
      assertTrue(members.view(last).term() > first.term());
      committed(members.store(last).commit(put("led by another")));

      // The last remaining member knows that it has no majority.
      members.close(follower);
      var alone = members.await(last, v -> v.leader().isEmpty() && v.live().equals(Set.of(last)));
      assertFalse(alone.majority());

      members.open(follower);
      members.await(v -> v.leader().isPresent() && v.live().size() == 2);
      committed(members.store(last).commit(put("led again")));
      assertInOrder(subscription.from(), views);
    }
  }

  /**
   * When a process ends, its connections and port close, which others notice sooner than silence.
   */
  @Test
  void lostLeaderIsReplacedBeforeTheElectionTimeout() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      var leader = members.await("m1", v -> v.leader().isPresent()).leader().orElseThrow();
      members.pace(Duration.ofSeconds(40), Duration.ofMillis(200), Duration.ofSeconds(30));
      var others = ALL.stream().filter(m -> !m.equals(leader)).toList();
      for (var other : others) {
        members.close(other);
        members.open(other);
      }
      members.await(v -> v.live().equals(ALL) && v.leader().equals(Optional.of(leader)));

      members.close(leader);
      members.await(v -> v.leader().filter(l -> !l.equals(leader)).isPresent());
      members.await(v -> v.live().equals(Set.copyOf(others)));
      for (var other : others) {
        committed(members.store(other).commit(put("through " + other)));
      }
    }
  }

  @Test
  void stoppingLeaderTransfersLeadership() throws Exception {
    try (var members = new TestCluster(data)) {
      members.pace(ELECTION, Duration.ofMillis(200), Duration.ofSeconds(60));
      members.open("m1", "m2", "m3");
      members.await(v -> v.live().equals(ALL) && v.leader().isPresent());
      var leader = members.view("m1").leader().orElseThrow();
      var other = ALL.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
      var store = members.store(other);
      committed(store.commit(put("before")));

      var closing = CompletableFuture.runAsync(members.store(leader)::close);
      long longest = 0;
      for (int i = 0; !closing.isDone() || !members.view(other).leader().isPresent(); i++) {
        long start = System.nanoTime();
        committed(store.commit(put("s" + i)));
        longest = Math.max(longest, System.nanoTime() - start);
      }
      long start = System.nanoTime();
      committed(store.commit(put("after")));
      longest = Math.max(longest, System.nanoTime() - start);
      System.out.printf(
          "while the leader stopped no commit took longer than %d ms%n", longest / 1_000_000);
      assertTrue(
          longest < ELECTION.toNanos(), longest + " ns, as if it had waited for an election");
      closing.get();
      members.close(leader);
      var now = members.await(other, v -> v.live().size() == 2);
      assertFalse(now.live().contains(leader));
    }
  }

  @Test
  void readIncludesEarlierCommitsAtOtherMembers() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      for (int i = 0; i < 60; i++) {
        var writer = members.store("m" + (1 + i % 3));
        var reader = members.store("m" + (1 + (i + 1) % 3));
        long revision = committed(writer.commit(put("s" + i))).receipt().getRevision();
        var seen = reader.fresh().get(120, TimeUnit.SECONDS);
        assertTrue(seen.revision() >= revision, seen.revision() + " after " + revision);
      }
    }
  }

  @Test
  void isolatedMemberFailsAtOnceAndNamesTheLastLeader() throws Exception {
    try (var members = new TestCluster(data)) {
      members.pace(TestCluster.ELECTION, Duration.ofMillis(200), COMMIT_TIMEOUT);
      members.open("m1", "m2", "m3");
      members.await(v -> v.live().equals(ALL) && v.leader().isPresent());
      committed(members.store("m1").commit(put("before")));
      members.awaitRevision(2);
      var leader = members.view("m1").leader().orElseThrow();
      var last = ALL.stream().filter(m -> !m.equals(leader)).findFirst().orElseThrow();
      var store = members.store(last);
      for (var other : ALL) {
        if (!other.equals(last)) {
          members.close(other);
        }
      }
      members.await(last, v -> !v.majority());
      long start = System.nanoTime();
      var refused = unavailable(store.commit(put("alone")));
      assertTrue(refused.untouched(), refused.getMessage());
      // The member named depends on which one was closed first.
      assertTrue(
          refused.getMessage().matches(".*no majority; the last known leader (is|was) m\\d.*"),
          refused.getMessage());
      assertTrue(unavailable(store.fresh()).getMessage().contains("no majority"));
      assertTrue(System.nanoTime() - start < COMMIT_TIMEOUT.toNanos(), "it waited for the timeout");
      assertEquals(2, store.snapshot().revision(), "what it has can still be read");

      members.open(leader);
      members.await(v -> v.leader().isPresent() && v.majority());
      committed(store.commit(put("again")));
    }
  }

  private static UnavailableException unavailable(CompletableFuture<?> future) {
    var failed = assertThrows(ExecutionException.class, () -> future.get(120, TimeUnit.SECONDS));
    return assertInstanceOf(UnavailableException.class, failed.getCause());
  }

  /** Each view differs from the one before, and terms never decrease. */
  private static void assertInOrder(View from, List<View> views) {
    var before = from;
    for (var view : List.copyOf(views)) {
      assertFalse(view.equals(before), view + " was told twice");
      assertTrue(view.term() >= before.term(), view + " after " + before);
      before = view;
    }
    assertTrue(views.size() >= 4, views.toString());
  }
}
