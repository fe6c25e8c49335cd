package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.runtime.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Each member knows the counters of its own switches; their sum is the same at all members. */
class ClusterCountersTest {
  private final VirtualTime time = new VirtualTime(1);
  private static final UUID RULE = new UUID(0, 7);
  private static final UUID OTHER = new UUID(-1, -7);

  private final LocalMessenger messages = new LocalMessenger();

  private ClusterCounters member(String name, CounterReader own) {
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    var view = new Membership.View(name, all, all, Optional.of("m1"), 1);
    return new ClusterCounters(
        own, new SettableMembership(view), messages.of(name), time.process());
  }

  /** Counts this for each row that is asked for. */
  private static CounterReader counting(long chassis, RowCount count) {
    return rows ->
        CompletableFuture.completedFuture(
            new CounterReport(
                Set.of(new UUID(0, chassis)),
                rows.stream().collect(Collectors.toMap(Function.identity(), row -> count))));
  }

  @Test
  void allMembersKnowTheSum() {
    try (var m1 = member("m1", counting(1, new RowCount(1, 60, 0, 0)));
        var m2 = member("m2", counting(2, new RowCount(10, 600, 3, 180)));
        var m3 = member("m3", counting(3, new RowCount(1L << 62, 0, 0, 0)))) {
      var sum = new RowCount(11 + (1L << 62), 660, 3, 180);
      var hosts = Set.of(new UUID(0, 1), new UUID(0, 2), new UUID(0, 3));
      var expected = new CounterReport(hosts, Map.of(RULE, sum, OTHER, sum));
      for (var member : List.of(m1, m2, m3)) {
        assertEquals(expected, time.join(member.read(Set.of(RULE, OTHER))));
      }
    }
  }

  @Test
  void aSilentMemberCostsOnlyItsHosts() {
    try (var m1 = member("m1", counting(1, new RowCount(1, 60, 0, 0)));
        var m2 = member("m2", counting(2, new RowCount(10, 600, 3, 180)))) {
      var report = time.join(m1.read(Set.of(RULE)));
      assertEquals(Set.of(new UUID(0, 1), new UUID(0, 2)), report.chassis());
      assertEquals(new RowCount(11, 660, 3, 180), report.of(RULE));
      assertEquals(report, time.join(m2.read(Set.of(RULE))));
    }
  }

  @Test
  void aHostThatTwoMembersReadCountsOnce() {
    var count = new RowCount(5, 300, 0, 0);
    try (var m1 = member("m1", counting(1, count));
        var m2 = member("m2", counting(1, count));
        var m3 = member("m3", counting(3, count))) {
      for (var member : List.of(m1, m2, m3)) {
        assertEquals(new RowCount(10, 600, 0, 0), time.join(member.read(Set.of(RULE))).of(RULE));
      }
    }
  }
}
