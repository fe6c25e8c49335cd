package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.Analyzer;
import io.heddle.analysis.reach.UntimedAnalysis;
import io.heddle.model.MemoryStore;
import io.heddle.model.apply.GuardAdmission;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.host.HostNotes;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.Acl;
import io.heddle.v1.Guard;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a change which a guard refuses delays no other. */
class GuardRefusalsTest {
  private static final String CLOSED =
      policy("shop/closed", "podSelector: {}, policyTypes: [Ingress]");
  private static final String OPEN = policy("shop/open", "podSelector: {}, ingress: [{}]");

  /** Checks commits against the guards, as the store of a controller does. */
  private static final class CheckingStore implements Store {
    private final MemoryStore store = new MemoryStore();
    private final Analyzer analyzer = UntimedAnalysis.analyzer();
    private boolean namesRows = true;

    @Override
    public CompletableFuture<Outcome> commit(Transaction transaction) {
      var before = store.snapshot();
      var after = StateMachine.preview(before, transaction).snapshot();
      var guards =
          analyzer.objections(before, after).join().stream()
              .map(guard -> namesRows ? guard : guard.toBuilder().clearRow().build())
              .toList();
      return guards.isEmpty()
          ? store.commit(
              transaction.toBuilder()
                  .setChecked(GuardAdmission.checkedIn(before, transaction))
                  .build())
          : CompletableFuture.completedFuture(
              new Outcome.Refused(Outcome.Reason.GUARD, List.of(), guards));
    }

    @Override
    public Snapshot snapshot() {
      return store.snapshot();
    }

    @Override
    public Subscription subscribe(Listener listener) {
      return store.subscribe(listener);
    }

    @Override
    public void close() {
      analyzer.close();
    }
  }

  private final CheckingStore store = new CheckingStore();
  private final TestCluster cluster = new TestCluster(store);

  @BeforeEach
  void start() {
    cluster.apply(twoNodes() + pod("shop/a", "n1", "") + pod("shop/b", "n1", "") + CLOSED);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void add(Guard.Builder guard) {
    var outcome = store.commit(Edit.transaction(Edit.put(guard.setName("g").build()))).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private void assertFaultsNameTheGuard() {
    assertFalse(cluster.faults().isEmpty());
    cluster.faults().forEach(fault -> assertTrue(fault.contains(": guard g ("), fault));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPodGetsItsPortAlthoughAPolicyIsRefused(boolean namesRows) {
    store.namesRows = namesRows;
    add(
        Guard.newBuilder()
            .setRule("never-reaches")
            .setFrom("port:shop/a")
            .setTo("port:shop/b")
            .setMatch("tcp")
            .setIgnoreSpoofing(true));
    cluster.apply(OPEN + pod("shop/c", "n2", ""));
    assertTrue(cluster.port("shop/c").isPresent());
    assertFaultsNameTheGuard();
    cluster.delete(OPEN);
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void aPodThatMustNotBecomeIsolatedStillFollowsOtherPolicies() {
    cluster.delete(CLOSED);
    add(
        Guard.newBuilder()
            .setRule("always-reaches")
            .setFrom("port:shop/a")
            .setTo("port:shop/b")
            .setMatch("tcp.dst == 80"));
    int groups = cluster.port("shop/b").orElseThrow().getPortGroupsCount();
    var deny =
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Deny, to: [{networks: [203.0.113.0/24]}]}]";
    cluster.apply(CLOSED + Manifests.clusterPolicy("deny", deny));
    assertFaultsNameTheGuard();
    assertTrue(cluster.faults().toString().contains("shop/closed"), cluster.faults()::toString);
    // It is in the groups of both selectors, but not in that of isolated pods.
    assertEquals(groups + 2, cluster.port("shop/b").orElseThrow().getPortGroupsCount());

    store.commit(Edit.transaction(Edit.delete(Guard.class, "g"))).join();
    cluster.reconciler().retry();
    cluster.settle();
    assertEquals(List.of(), cluster.faults());
    assertEquals(groups + 3, cluster.port("shop/b").orElseThrow().getPortGroupsCount());
  }

  @Test
  void deletionsBeyondALimitAreNotSplit() {
    cluster.apply(OPEN);
    int acls = store.snapshot().rows(Acl.class).size();
    add(Guard.newBuilder().setRule("deletes-at-most").setLimit(1));
    cluster.delete(OPEN + pod("shop/a", "n1", "") + pod("shop/b", "n1", ""));
    cluster.reconciler().retry();
    cluster.apply(pod("shop/c", "n2", ""));
    assertTrue(cluster.port("shop/c").isPresent());
    assertTrue(cluster.port("shop/a").isPresent() && cluster.port("shop/b").isPresent());
    assertEquals(acls, store.snapshot().rows(Acl.class).size());
    assertFaultsNameTheGuard();

    store.commit(Edit.transaction(Edit.delete(Guard.class, "g"))).join();
    cluster.reconciler().retry();
    cluster.settle();
    assertFalse(cluster.port("shop/a").isPresent());
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void nodesDropThePacketsOfARefusedEgressAddress() {
    add(
        Guard.newBuilder()
            .setRule("always-reaches")
            .setFrom("port:shop/a")
            .setTo("outside")
            .setMatch("ip4.dst == 203.0.113.9 && tcp.dst == 443"));
    cluster.apply(
        Manifests.object(
            "EgressAddress", "e", "", "spec: {addresses: [192.0.2.60], namespaceSelector: {}}"));
    assertTrue(
        cluster
            .faults()
            .toString()
            .contains("EgressAddress e: nodes drop their packets for the outside, because guard g"),
        cluster.faults()::toString);
    assertEquals("{'pods':['10.244.1.5/32','10.244.1.6/32'],'destinations':[]}", closed());

    store.commit(Edit.transaction(Edit.delete(Guard.class, "g"))).join();
    cluster.reconciler().retry();
    cluster.settle();
    assertEquals(List.of(), cluster.faults());
    assertEquals("", closed());
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aNewPodWaitsForItsRefusedEgressAddress(boolean namesRows, boolean guardEnds) {
    store.namesRows = namesRows;
    add(
        Guard.newBuilder()
            .setRule("always-reaches")
            .setFrom("port:shop/a")
            .setTo("outside")
            .setMatch("ip4.dst == 203.0.113.9 && tcp.dst == 443"));
    var selector = "namespaceSelector: {}, podSelector: {matchExpressions: [%s]}";
    var spec = "spec: {addresses: [192.0.2.60], " + selector + "}";
    var most = spec.formatted("{key: app, operator: NotIn, values: [free]}");
    cluster.apply(
        Manifests.object("EgressAddress", "e", "", most) + pod("shop/c", "n1", "app: new"));
    cluster.apply(pod("shop/d", "n2", "app: new") + pod("shop/free", "n1", "app: free"));
    cluster.reconciler().retry();
    cluster.settle();
    assertTrue(cluster.port("shop/free").isPresent());
    for (var pod : List.of("shop/c", "shop/d")) {
      assertFalse(cluster.port(pod).isPresent(), pod);
      assertTrue(
          cluster
              .faults()
              .toString()
              .contains(pod + ": it waits for its EgressAddress e, because guard g"),
          cluster.faults()::toString);
    }

    if (guardEnds) {
      store.commit(Edit.transaction(Edit.delete(Guard.class, "g"))).join();
      cluster.reconciler().retry();
      cluster.settle();
    } else {
      var fewer = spec.formatted("{key: app, operator: In, values: [other]}");
      cluster.apply(Manifests.object("EgressAddress", "e", "", fewer));
    }
    assertTrue(cluster.port("shop/c").isPresent() && cluster.port("shop/d").isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusedFirewallIsNotCalledApplied(boolean namesRows) {
    store.namesRows = namesRows;
    add(
        Guard.newBuilder()
            .setRule("always-reaches")
            .setFrom("port:shop/a")
            .setTo("outside")
            .setMatch("ip4.dst == 203.0.113.9 && tcp.dst == 443"));
    cluster.apply(
        Manifests.object(
            "EgressFirewall",
            "shop/default",
            "",
            "spec: {egress: [{type: Deny, to: {cidrSelector: 0.0.0.0/0}}]}"));
    cluster.assertPatch("EgressFirewall shop/default", "not correctly applied", "guard g");

    store.commit(Edit.transaction(Edit.delete(Guard.class, "g"))).join();
    cluster.reconciler().retry();
    cluster.settle();
    cluster.assertPatch("EgressFirewall shop/default", "Rules applied");
  }

  private String closed() {
    return HostNotes.of(cluster.port("k8s.node/n1").orElseThrow(), store.snapshot())
        .getOrDefault("heddle-host:closed:e", "")
        .replace('"', '\'');
  }
}
