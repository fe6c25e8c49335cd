package io.heddle.northbound.division;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.heddle.model.Rotation;
import io.heddle.northbound.division.OwnerChoice.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OwnerChoiceTest {
  private static final List<String> ALL = List.of("m1", "m2", "m3");

  private final List<Host> hosts = new ArrayList<>();

  @Test
  void gatewaysAreSpreadAndNoOtherHostMoves() {
    for (int i = 0; i < 999; i++) {
      add(60, ALL.get(i % 3), ALL);
    }
    ALL.forEach(any -> add(5_000, "m1", ALL));
    assertEquals(2, choose(OwnerChoice.MOVES));
    assertEquals(3, hosts.stream().skip(999).map(Host::owner).distinct().count());
    assertEquals(0, choose(OwnerChoice.MOVES));
  }

  @Test
  void aReturningMemberGetsItsPartWithinTheBudgetAndNoHostMovesTwice() {
    for (int i = 0; i < 1_000; i++) {
      add(60, ALL.get(i % 2), ALL);
    }
    assertEquals(List.of(100, 100, 100), List.of(choose(100), choose(100), choose(100)));
    int last = choose(100);
    assertEquals(0, choose(100));
    assertEquals(300 + last, Collections.frequency(owners().values(), "m3"));
  }

  @Test
  void aReturningMemberGetsOneOfThreeGateways() {
    for (int i = 0; i < 1_000; i++) {
      add(i < 3 ? 5_000 + i : 60, ALL.get(i % 2), ALL);
    }
    for (int round = 0; choose(OwnerChoice.MOVES) > 0; round++) {
      assertTrue(round < 4);
    }
    assertEquals(3, hosts.stream().limit(3).map(Host::owner).distinct().count());
    assertEquals(333, Collections.frequency(owners().values(), "m3"), 33);
  }

  @Test
  void hostsOfALostMemberNeedNoBudgetAndCutOffHostsGetItFirst() {
    add(1_000, "m1", ALL);
    add(1_000, "m1", ALL);
    add(10, "m1", List.of("m2"));
    add(10, null, List.of("m3"));
    choose(1);
    assertEquals(Map.of("hv0", "m1", "hv1", "m1", "hv2", "m2", "hv3", "m3"), owners());
  }

  @Test
  void anyCloudComesToRestWithEachHostAtACandidate() {
    var random = Rotation.random(1);
    for (int cloud = 0; cloud < 200; cloud++) {
      hosts.clear();
      for (int left = random.nextInt(40); left > 0; left--) {
        int first = random.nextInt(3);
        add(
            10 << random.nextInt(1 + cloud % 9),
            ALL.get(random.nextInt(3)),
            ALL.subList(first, random.nextInt(first, 3) + 1));
      }
      for (int round = 0; choose(5) > 0; round++) {
        assertTrue(round < 20, hosts::toString);
      }
      assertTrue(hosts.stream().allMatch(Host::mayStay), hosts::toString);
    }
  }

  private void add(int cost, String owner, List<String> candidates) {
    int number = hosts.size();
    hosts.add(
        new Host(
            "hv" + number,
            cost,
            Optional.ofNullable(owner),
            ALL.get(number % 3),
            new TreeSet<>(candidates)));
  }

  private Map<String, String> owners() {
    return Maps.transformValues(
        Maps.uniqueIndex(hosts, Host::name), host -> host.owner().orElse(""));
  }

  /** Returns the number of hosts that have moved. */
  private int choose(int budget) {
    var before = owners();
    var after = OwnerChoice.of(hosts, Set.copyOf(ALL), budget);
    hosts.replaceAll(
        host ->
            new Host(
                host.name(),
                host.cost(),
                Optional.of(after.get(host.name())),
                host.hashed(),
                host.candidates()));
    return Maps.difference(before, after).entriesDiffering().size();
  }
}
