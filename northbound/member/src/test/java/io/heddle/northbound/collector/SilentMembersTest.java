package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SilentMembersTest {
  private record Members(
      UUID id, String self, long term, List<Cluster.Member> members, Set<String> diverged)
      implements Cluster {
    @Override
    public CompletableFuture<Void> remove(String name) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void aChangedViewEndsTheLongPauseOfAHealthyCluster() {
    var time = new VirtualTime(1);
    var problems = new Problems();
    var members = new ArrayList<Cluster.Member>();
    var cluster = new Members(new UUID(1, 1), "m1", 1, members, Set.of());
    try (var watch = new SilentMembers(cluster, problems, time.process())) {
      time.runFor(Duration.ofSeconds(1));
      members.add(new Cluster.Member("m2", Optional.empty(), true, false, false, Optional.empty()));
      watch.viewChanged();
      time.runFor(Duration.ofSeconds(4));
      assertEquals(List.of("m2"), problems.list().stream().map(Problem::name).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDivergedMemberIsNamedWithItsRemedyUntilItIsRepaired(boolean live) {
    var time = new VirtualTime(1);
    var problems = new Problems();
    var diverged = new HashSet<>(Set.of("m2"));
    var other = new Cluster.Member("m2", Optional.empty(), true, live, false, Optional.empty());
    try (var watch =
        new SilentMembers(
            new Members(new UUID(1, 1), "m1", 1, List.of(other), diverged),
            problems,
            time.process())) {
      time.runFor(Duration.ofSeconds(5));
      assertEquals(List.of("m2"), problems.list().stream().map(Problem::name).toList());
      assertTrue(problems.list().get(0).message().contains("heddle resync"));
      diverged.clear();
      time.runFor(Duration.ofSeconds(1));
      assertFalse(problems.list().toString().contains("heddle resync"));
    }
  }
}
