package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.plan.Unit;
import io.heddle.plan.UnitKey;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A member whose questions the other member never answers, beside a single controller. */
class ClusterPlansTest {
  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();

  /** The only member with chassis. */
  private String owner = "other";

  private final CompileLoop single =
      new CompileLoop(
          store, Features.ALL, new Progress(), new Problems(), new Announcements(), time.process());
  private final CompileLoop member =
      new CompileLoop(
          store,
          Features.ALL,
          new Progress(),
          new Problems(),
          new Announcements(),
          any -> Ownership.divided("self", 1, Map.of(owner, 1)),
          time.process());
  private final ClusterPlans plans =
      new ClusterPlans(member, () -> Set.of("other"), MemberMessenger.NONE);

  ClusterPlansTest() {
    upgrade(FormatVersion.SHARED_COMPILING - 1);
    commit(Tenants.cloud(2));
    commit(Tenants.tenant(0, false, "hv0", "hv1"));
  }

  @Test
  void aMemberCompilesAllPlansUntilAllMembersCanAnswer() {
    assertEquals(await(single.read(Network::hashes)), await(plans.hashes()));
    upgrade(FormatVersion.SHARED_COMPILING);
    assertEquals(Set.of(), compiled());
    assertEquals(PlanHashes.NONE, await(plans.hashes()));
  }

  @Test
  void aForecastBorrowsThePlansThatNoMemberReports() {
    upgrade(FormatVersion.SHARED_COMPILING);
    var change = Edit.observation(Tenants.tenant(1, false, "hv1"));
    var expected = await(new Reach(single).forecast(change, 0)).hosts();
    assertFalse(expected.isEmpty());
    assertEquals(expected, await(plans.forecast(change, 0)).hosts());
    assertNotEquals(Set.of(), compiled());
    time.runFor(CompileLoop.LOAN);
    assertEquals(Set.of(), compiled());
  }

  @Test
  void aFollowerHasTheWholePlanWhoeverOwnsItsChassis() {
    upgrade(FormatVersion.SHARED_COMPILING);
    var host = store.snapshot().index(Chassis.class, "name", "hv0").iterator().next();
    var units = new HashMap<UnitKey, Unit>();
    var following =
        member.follow(
            host,
            change -> {
              change.removed().forEach(units::remove);
              change.set().forEach(unit -> units.put(unit.key(), unit));
            });
    int tenant = 1;
    for (var next : List.of("other", "self", "other")) {
      owner = next;
      commit(Tenants.tenant(tenant++, false, "hv0", "hv1"));
      // A trace schedules the end of all loans.
      await(member.read(network -> network.chassis().stream().flatMap(network::plan).toList()));
      time.runFor(CompileLoop.LOAN);
      long flows =
          units.values().stream()
              .flatMap(unit -> unit.flows().stream())
              .mapToLong(flow -> flow.cookie())
              .sum();
      assertEquals(await(single.read(Network::hashes)).chassis().get(host), flows, next);
    }
    assertEquals(Set.of(host), compiled());
    following.close();
    time.runFor(CompileLoop.LOAN.plusSeconds(1));
    assertEquals(Set.of(), compiled());
  }

  private void upgrade(int version) {
    commit(
        List.of(Edit.put(new UUID(0, 1), ClusterVersion.newBuilder().setVersion(version).build())));
  }

  private Set<UUID> compiled() {
    return await(member.read(Network::hashes)).chassis().keySet();
  }

  private void commit(List<Operation> rows) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.observation(rows)).join());
    time.runFor(Duration.ofSeconds(1));
  }

  private <T> T await(CompletableFuture<T> answer) {
    for (int seconds = 0; seconds < 20 && !answer.isDone(); seconds++) {
      time.runFor(Duration.ofSeconds(1));
    }
    assertTrue(answer.isDone());
    return answer.join();
  }
}
