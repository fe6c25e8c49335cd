package io.heddle.northbound.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.protocols.raft.RaftServer;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lists the writes, flushes, renames and deletions of an operation, and repeats it with a crash
 * before each one and after the last. Unflushed data is kept, lost or torn. The member then meets
 * stale candidates, and the cluster must have every acknowledged commit.
 *
 * <p>Changes with the same two predecessors count as one, except in the complete {@link Depth}. The
 * others take a sample of the crashes, and those that need a {@link Repair}.
 */
@ExtendWith(InSimulation.class)
@Order(1)
class CrashAtEveryWriteTest {
  private static final Duration OPERATION = Duration.ofSeconds(4);

  /** Has no common divisor with the number of kinds of crashes, so that a sample has each kind. */
  private static final int ONE_OF = Depth.choose(50, 7);

  /** A crash before the change with that index. */
  private record Point(int index, Disk.Crash crash) {
    @Override
    public String toString() {
      return index + " " + crash;
    }
  }

  private Optional<Repair> undone = Optional.empty();

  @ParameterizedTest
  @EnumSource
  void noCrashLosesAPromise(CrashScenario scenario) {
    var changes = changes(scenario);
    for (var point : Rotation.share("CrashAtEveryWriteTest " + scenario, points(changes), ONE_OF)) {
      crash(scenario, changes, point);
    }
  }

  /** The first point only shortens the search; the test prints a better one. */
  @ParameterizedTest
  @CsvSource({
    "LAST_ENTRY_BEFORE_AN_EMPTY_FILE, LOG_OF_A_FOLLOWER, Votes, 56",
    "SNAPSHOT_COUNTS_IN_A_VOTE, INSTALLATION, Votes, 28",
    "MEMBERS_OUTLAST_A_RESTART, CHANGE_AT_A_FOLLOWER, Members, 2"
  })
  void anUndoneRepairIsFound(Repair repair, CrashScenario scenario, String rule, int first) {
    undone = Optional.of(repair);
    var changes = changes(scenario);
    var points = points(changes);
    points.sort(Comparator.comparing(point -> point.index() < first));
    var found = points.stream().filter(point -> breaks(rule, scenario, changes, point)).findFirst();
    assertTrue(found.isPresent(), "no crash breaks the rule " + rule);
    System.out.println("Point " + found.get() + " needs " + repair);
    undone = Optional.empty();
    run(scenario, found.get().index(), found.get().crash());
  }

  private boolean breaks(String rule, CrashScenario scenario, List<String> changes, Point point) {
    try {
      crash(scenario, changes, point);
      return false;
    } catch (AssertionError e) {
      assertTrue(e.getMessage().startsWith(rule + ":"), e.getMessage());
      return true;
    }
  }

  private List<String> changes(CrashScenario scenario) {
    var changes = run(scenario, Integer.MAX_VALUE, Disk.Crash.LOST);
    assertTrue(changes.contains(scenario.reaches), changes::toString);
    return changes;
  }

  private static List<Point> points(List<String> changes) {
    var seen = new HashSet<List<String>>();
    var points = new ArrayList<Point>();
    for (int index = 0; index < changes.size(); index++) {
      if (seen.add(changes.subList(Math.max(0, index - 2), index + 1)) || Depth.isComplete()) {
        for (var crash : Disk.Crash.values()) {
          points.add(new Point(index, crash));
        }
      }
    }
    return points;
  }

  private void crash(CrashScenario scenario, List<String> changes, Point point) {
    int index = point.index();
    try {
      assertEquals(changes.subList(0, index + 1), run(scenario, index, point.crash()));
    } catch (AssertionError | CompletionException e) {
      throw new AssertionError(
          "%s; %s before change %d, %s"
              .formatted(e.getMessage(), point.crash(), index, changes.get(index)),
          e);
    }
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
