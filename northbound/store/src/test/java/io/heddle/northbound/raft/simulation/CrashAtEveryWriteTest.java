package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.RaftServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lists the writes, flushes, renames and deletions of an operation, and repeats it with a crash
 * before each one and after the last. Unflushed data is kept, lost or torn. The member then meets
 * stale candidates, and the cluster must have every acknowledged commit.
 *
 * <p>Changes with the same two predecessors count as one, unless {@code make soak} runs the test.
 */
@ExtendWith(InSimulation.class)
@Order(1)
@Tag("random")
class CrashAtEveryWriteTest {
  private static final boolean ALL = Integer.getInteger("heddle.random.seeds") != null;
  private static final Duration OPERATION = Duration.ofSeconds(4);

  private Optional<Repair> undone = Optional.empty();

  @ParameterizedTest
  @EnumSource
  void noCrashLosesAPromise(CrashScenario scenario) {
    var changes = run(scenario, Integer.MAX_VALUE, Disk.Crash.LOST);
    assertTrue(changes.contains(scenario.reaches), changes::toString);
    var seen = new HashSet<List<String>>();
    for (int point = 0; point < changes.size(); point++) {
      if (seen.add(changes.subList(Math.max(0, point - 2), point + 1)) || ALL) {
        for (var crash : Disk.Crash.values()) {
          try {
            assertEquals(changes.subList(0, point + 1), run(scenario, point, crash));
          } catch (AssertionError | CompletionException e) {
            throw new AssertionError(
                "%s; %s before change %d, %s"
                    .formatted(e.getMessage(), crash, point, changes.get(point)),
                e);
          }
        }
      }
    }
    System.out.printf("%s: %d changes, %d different ones%n", scenario, changes.size(), seen.size());
  }

  @ParameterizedTest
  @CsvSource({
    "LAST_ENTRY_BEFORE_AN_EMPTY_FILE, LOG_OF_A_FOLLOWER, Votes",
    "SNAPSHOT_COUNTS_IN_A_VOTE, INSTALLATION, Votes",
    "MEMBERS_OUTLAST_A_RESTART, CHANGE_AT_A_FOLLOWER, Members"
  })
  void anUndoneRepairIsFound(Repair repair, CrashScenario scenario, String rule) {
    undone = Optional.of(repair);
    var found = assertThrows(AssertionError.class, () -> noCrashLosesAPromise(scenario));
    assertTrue(found.getMessage().startsWith(rule + ":"), found.getMessage());
  }

  /** Returns the changes up to the one that the crash prevents. */
  private List<String> run(CrashScenario scenario, int point, Disk.Crash crash) {
    var cluster = new SimulatedCluster(1, scenario.members);
    cluster.undone = undone;
    if (scenario.members == 1 && scenario != CrashScenario.JOIN) {
      cluster.settings = single -> single.withAddress(Optional.empty());
    }
    var victim = scenario.begin(cluster);
    var changes = new ArrayList<String>();
    cluster.disk(victim).beforeChange =
        change -> {
          changes.add(change.replaceAll("\\d+", "N"));
          if (changes.size() > point) {
            cluster.crash(victim, crash);
          }
        };
    if (!cluster.time.runUntil(() -> changes.size() > point, OPERATION)) {
      cluster.crash(victim, crash);
    }
    cluster.snapshotPause = Duration.ofSeconds(10);
    cluster.network.cut(message -> message.touches(victim) && message.isRaft());
    var member = cluster.start(victim);
    // A member that must still join needs Raft's messages, and has no vote.
    if (cluster.time.runUntil(() -> member.has(RaftServer.Role.FOLLOWER), Duration.ofSeconds(1))
        && cluster.names.size() > 1) {
      cluster.await(cluster.safety.tempt(member));
    }
    cluster.verify();
    return changes;
  }
}
