package io.heddle.it.simulation;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.compiler.Network;
import io.heddle.compiler.Tenants;
import io.heddle.feature.Features;
import io.heddle.model.Thorough;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.NbGlobal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three members with rows that exceed the network's budget, or the heap. */
@Thorough
class TooManyFlowsTest {
  private static final int HOSTS = Tenants.GATEWAYS + 3;

  private final GrowingCloud cloud = new GrowingCloud(3, HOSTS);
  private final SimulatedCluster cluster = cloud.cluster();

  @BeforeEach
  void tenants() {
    cloud.join(HOSTS - Tenants.GATEWAYS);
    cloud.addTenants(3);
    cloud.rest(Duration.ofSeconds(20));
  }

  /** Adds a rule that drops the addresses of a list for all VMs, and returns its revision. */
  private long addRule(int priority) {
    var list = IntStream.range(0, 200).mapToObj(n -> "10.9." + n / 80 + "." + n % 80 * 3);
    var match = "outport == @closed && ip4.src == " + list.collect(joining(", ", "{", "}"));
    cloud.commit(List.of(Tenants.rule("closed", "to-lport", priority, match, "drop")));
    return cluster.log().newest().history.newest();
  }

  private static boolean hasRule(Snapshot snapshot) {
    return snapshot.values(Acl.class).anyMatch(acl -> acl.getPriority() == 2_000);
  }

  private void rollBack(long revision) {
    var store = cloud.leader().life().orElseThrow().store();
    var outcome = store.commit(Edit.transaction().toBuilder().setRollback(revision).build());
    cloud.until(outcome::isDone);
    assertInstanceOf(Outcome.Committed.class, outcome.join());
  }

  private void restartAll() {
    cloud.members().forEach(SimulatedMember::kill);
    cloud.members().forEach(member -> member.start(SimulatedCluster.QUICK_START));
    cloud.until(() -> cloud.members().stream().allMatch(SimulatedMember::isReady));
    cloud.rest(Duration.ofSeconds(30));
  }

  private void awaitNewestFlows() {
    cloud.awaitFlows();
    var planned = Network.of(Features.ALL, cluster.log().newest().valid()).hashes().chassis();
    assertEquals(Set.copyOf(planned.values()), Set.copyOf(flows()));
  }

  /** How many problems with this text each member has. */
  private List<Long> problems(String text) {
    return cloud.members().stream()
        .map(member -> member.life().orElseThrow().boards.problems().list())
        .map(all -> all.stream().filter(problem -> problem.message().contains(text)).count())
        .toList();
  }

  private List<Long> flows() {
    return cluster.hosts().stream().map(host -> host.bridge().cookieSum()).toList();
  }

  private boolean ownsHosts(SimulatedMember member) {
    return cluster.hosts().stream().anyMatch(host -> cluster.owner(host).orElseThrow() == member);
  }

  @Test
  void allMembersLeaveOutTheSameRule() {
    var global = cluster.log().newest().rows(NbGlobal.class).keySet().stream().findAny();
    var row = NbGlobal.newBuilder().putOptions("flow_budget", "1000").build();
    cloud.commit(List.of(Edit.put(global.orElseGet(() -> new UUID(1, 1)), row)));
    addRule(1_999);
    awaitNewestFlows();
    var within = flows();
    assertEquals(List.of(0L, 0L, 0L), problems("budget"));

    long revision = addRule(2_000);
    awaitNewestFlows();
    assertEquals(List.of(1L, 1L, 1L), problems("budget"));
    assertNotEquals(within, flows());
    assertEquals(0, cloud.during(this::restartAll).bundles());
    assertEquals(List.of(1L, 1L, 1L), problems("budget"));

    rollBack(revision);
    awaitNewestFlows();
    assertEquals(within, flows());
    assertEquals(List.of(0L, 0L, 0L), problems("budget"));
  }

  @Test
  void aMemberWithAFullHeapGivesItsHostsAway() {
    // The cloud waits at the first member, which must compile for that.
    var small = cloud.members().stream().skip(1).filter(this::ownsHosts).findFirst().orElseThrow();
    small.limitHeap(TooManyFlowsTest::hasRule);
    long revision = addRule(2_000);
    awaitNewestFlows();
    assertFalse(ownsHosts(small));

    rollBack(revision);
    awaitNewestFlows();
    cloud.until(() -> RowInvariants.shares(cluster.log().newest()).containsKey(small.name()));
  }

  @Test
  void hostsKeepTheirFlowsWhileAllHeapsAreFull() {
    cloud.members().forEach(member -> member.limitHeap(TooManyFlowsTest::hasRule));
    var before = flows();
    long revision = addRule(2_000);
    cloud.rest(Duration.ofSeconds(30));
    assertEquals(before, flows());
    assertEquals(0, cloud.during(this::restartAll).bundles());
    assertEquals(before, flows());
    assertEquals(List.of(3L, 3L, 3L), problems("do not fit"));

    rollBack(revision);
    addRule(1_999);
    awaitNewestFlows();
    assertNotEquals(before, flows());
    assertEquals(List.of(0L, 0L, 0L), problems("do not fit"));
  }
}
