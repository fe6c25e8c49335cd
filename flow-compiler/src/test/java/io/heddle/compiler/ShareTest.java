package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.model.Seeds;
import io.heddle.model.Work;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.GatewayDiscounts;
import io.heddle.model.cluster.LargeGateways;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.Edit;
import io.heddle.plan.Layer;
import io.heddle.v1.Division;
import io.heddle.v1.LogicalSwitch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** What each of five members compiles and keeps, beside a single controller. */
class ShareTest {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3", "m4", "m5");

  /** A member whose chassis are those that a cluster gives it. */
  private static final class Member {
    final Network network = new Network(Features.ALL);
    final long work;
    final long flows;

    /** The work including the cookies, of which the compiler computes most only on demand. */
    final long untilSent;

    Member(Snapshot snapshot, Predicate<String> owned) {
      var rows = Network.all(snapshot);
      var counted = new Work();
      network.own(owned);
      counted.run(() -> network.update(snapshot, rows));
      work = counted.take();
      counted.run(network::hashes);
      untilSent = work + counted.take();
      flows = flows();
    }

    long flows() {
      return network.chassis().stream()
          .flatMap(chassis -> network.layers(chassis).stream())
          .distinct()
          .flatMap(layer -> network.units(layer).stream())
          .mapToLong(unit -> unit.flows().size())
          .sum();
    }

    /** Returns the work for a commit. */
    long follow(TransactionResult result) {
      var counted = new Work();
      counted.run(() -> network.update(result.snapshot(), result.changes()));
      return counted.take();
    }

    /** Returns the work for a new set of chassis. */
    long take(Predicate<String> owned) {
      var counted = new Work();
      network.own(owned);
      counted.run(() -> network.update(network.snapshot(), List.of()));
      return counted.take();
    }
  }

  @Test
  void aMemberHasAtMostHalfOfTheFlowsOfPods() {
    var snapshot = Clouds.pods(60, 15);
    var single = single(snapshot);
    for (var member : members(snapshot, single).values()) {
      assertAtMost(0.5, member.flows, single.flows, "flows");
      assertAtMost(0.57, member.work, single.work, "bytes");
      assertAtMost(0.5, member.untilSent, single.untilSent, "bytes with cookies");
    }
  }

  /** A gateway has flows for every router, and they are a seventh of all flows. */
  @Test
  void aMemberHasAtMostHalfOfTheFlowsOfTenantsUnlessItHasTwoOfThreeGateways() {
    var snapshot = Clouds.tenants(100, 50, 10);
    var single = single(snapshot);
    members(snapshot, single)
        .forEach(
            (name, member) -> {
              var owned = owned(name, MEMBERS);
              int gateways =
                  (int)
                      IntStream.range(0, Tenants.GATEWAYS)
                          .filter(g -> owned.test("gw" + g))
                          .count();
              assertAtMost(gateways < 2 ? 0.5 : 0.6, member.flows, single.flows, "flows");
              assertAtMost(0.6 + 0.1 * gateways, member.work, single.work, "bytes");
            });
  }

  /** Nearly every tenant has a VM at each member, and a gateway has the routers of all. */
  @Test
  void withSpreadGatewaysTheWorkOfAMemberGrowsNoFasterThanTheTenants() {
    var snapshot = Clouds.tenants(100, 50, 10);
    var single = single(snapshot);
    var large = withSpreadGateways(snapshot);
    var small = withSpreadGateways(Clouds.tenants(100, 35, 10));
    large.forEach(member -> assertAtMost(0.45, member.flows, single.flows, "flows"));
    assertAtMost(50.0 / 35, mostWork(large), mostWork(small), "bytes with cookies");
  }

  private static long mostWork(List<Member> members) {
    return members.stream().mapToLong(member -> member.untilSent).max().orElseThrow();
  }

  private static List<Member> withSpreadGateways(Snapshot snapshot) {
    var even = Division.newBuilder();
    MEMBERS.forEach(name -> even.putShares(name, 1));
    var spread = new LargeGateways(snapshot).spread(even.build(), (member, chassis) -> true);
    var division = GatewayDiscounts.applied(spread, snapshot);
    assertEquals(Tenants.GATEWAYS, Set.copyOf(division.getGatewaysMap().values()).size());
    return MEMBERS.stream()
        .map(name -> new Member(snapshot, Ownership.divided(name, 1, division)::owns))
        .toList();
  }

  @Test
  void aMemberCompilesNoFlowsForATenantOnNoChassis() {
    var snapshot = Clouds.tenants(2, 1, 1);
    var result = StateMachine.apply(snapshot, Edit.observation(Tenants.unbound(1, false, 3)));
    var layer =
        new Layer.Datapath(
            result.snapshot().index(LogicalSwitch.class, "name", "s1").iterator().next());
    var member = new Member(snapshot, "hv0"::equals);
    member.follow(result);
    assertTrue(member.network.units(layer).isEmpty());

    var bound =
        StateMachine.apply(result.snapshot(), Edit.observation(TestNetwork.bind("p1-0", "hv0", 9)));
    member.follow(bound);
    assertFalse(member.network.units(layer).isEmpty());
    assertEquals(
        Network.of(Features.ALL, bound.snapshot()).units(layer).hash(),
        member.network.units(layer).hash());
  }

  @Test
  void aNewTenantCostsAMemberLessThanASingleController() {
    var snapshot = Clouds.tenants(100, 10, 10);
    var single = new Member(snapshot, name -> true);
    var member = new Member(snapshot, owned("m4", MEMBERS));
    long own = 0;
    long whole = 0;
    for (int t = 10; t < 30; t++) {
      var result = StateMachine.apply(snapshot, Edit.observation(Clouds.tenant(t, 100, 10)));
      snapshot = result.snapshot();
      long ofSingle = single.follow(result);
      long ofMember = member.follow(result);
      // The first updates load classes.
      whole += t < 15 ? 0 : ofSingle;
      own += t < 15 ? 0 : ofMember;
    }

    assertAtMost(0.6, own, whole, "bytes");
  }

  @Test
  void aTakeoverCompilesOnlyTheNewPlansAndTheirReturnDropsThem() {
    var snapshot = Clouds.tenants(100, 50, 10);
    var single = single(snapshot);
    var member = new Member(snapshot, owned("m4", MEMBERS));
    var before = member.network.hashes().chassis();

    long takeover = member.take(owned("m4", List.of("m1", "m3", "m4", "m5")));
    var after = member.network.hashes().chassis();
    assertTrue(after.size() > before.size());
    assertTrue(single.network.hashes().chassis().entrySet().containsAll(after.entrySet()));
    assertAtMost(0.1, takeover, single.work, "bytes");

    member.take(owned("m4", MEMBERS));
    assertEquals(before, member.network.hashes().chassis());
    assertEquals(member.flows, member.flows());
  }

  @ParameterizedTest
  @Seeds(1)
  void plansAndForecastsOfAChangingShareAreThoseOfASingleController(long seed) {
    var random = new Random(seed);
    var history = new RandomHistory(random);
    var single = Network.of(Features.ALL, Snapshot.empty());
    var member = Network.of(Features.ALL, Snapshot.empty());
    int partial = 0;
    for (int i = 0; i < 150; i++) {
      var before = single.snapshot();
      var rows = i == 0 ? history.beginning() : history.next(before);
      var result = StateMachine.apply(before, Edit.observation(rows));
      var expected = single.tryOut(result.snapshot(), result.changes()).forecast(before, result);
      var own = member.tryOut(result.snapshot(), result.changes()).forecast(before, result);
      assertTrue(expected.counted().containsAll(own.counted()), "commit " + i);
      assertEquals(expected.counted().size(), own.counted().size() + own.foreign().size());
      partial += own.counted().isEmpty() || own.foreign().isEmpty() ? 0 : 1;

      if (i % 5 == 0) {
        int chosen = random.nextInt();
        member.own(name -> (chosen >> name.hashCode() & 1) == 0);
      }
      single.update(result.snapshot(), result.changes());
      member.update(result.snapshot(), result.changes());
      var plans = member.hashes().chassis().entrySet();
      assertTrue(single.hashes().chassis().entrySet().containsAll(plans), "commit " + i);
      assertEquals(Set.copyOf(single.problems()), Set.copyOf(member.problems()), "commit " + i);
    }
    assertTrue(partial > 20, "the member seldom had only some of the chassis");
  }

  /** Compiles twice, because the first run loads classes. */
  private static Member single(Snapshot snapshot) {
    Network.of(Features.ALL, snapshot);
    return new Member(snapshot, name -> true);
  }

  /** Also checks that the members together have the plans of the single controller. */
  private static Map<String, Member> members(Snapshot snapshot, Member single) {
    var members = new HashMap<String, Member>();
    var plans = new HashMap<UUID, Long>();
    for (var name : MEMBERS) {
      var member = new Member(snapshot, owned(name, MEMBERS));
      members.put(name, member);
      plans.putAll(member.network.hashes().chassis());
      assertEquals(Set.copyOf(single.network.problems()), Set.copyOf(member.network.problems()));
    }
    assertEquals(single.network.hashes().chassis(), plans);
    return members;
  }

  private static Predicate<String> owned(String self, List<String> members) {
    return Ownership.divided(
            self, 1, members.stream().collect(Collectors.toMap(name -> name, name -> 1)))
        ::owns;
  }

  private static void assertAtMost(double part, long own, long whole, String what) {
    assertTrue(own <= part * whole, own + " of " + whole + " " + what);
  }
}
