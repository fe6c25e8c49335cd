package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Explanation;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.ClusterVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All NetworkPolicies share the two ACLs that isolate their pods. */
class IsolationTest {
  private static final String PODS =
      twoNodes() + pod("shop/web", "n1", "app: web") + pod("shop/db", "n2", "app: db");
  private static final String DB =
      policy(
          "shop/db",
          "podSelector: {matchLabels: {app: db}}, policyTypes: [Ingress, Egress], ingress: [{ports: [{port: 5432}]}]");

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;
  private Instant now = Instant.EPOCH;

  @Test
  void podsFollowLaterPoliciesAndDropsNameThem() {
    cluster.apply(PODS + DB);
    traced.assertFails("shop/db shop/web tcp 80", "ACL shop/db (priority 1000)");
    int acls = traced.store.snapshot().rows(Acl.class).size();

    var all = policy("shop/all", "podSelector: {}, policyTypes: [Ingress]");
    cluster.apply(all);
    assertEquals(acls, traced.store.snapshot().rows(Acl.class).size());
    traced.assertFails("shop/web shop/db tcp 22", "ACL shop/all, shop/db (priority 1000)");
    traced.assertFails("k8s.node/n2 shop/web tcp 80", "ACL shop/all (priority 1000)");
    var steps = traced.trace("k8s.node/n2 shop/web tcp 80").steps();
    assertTrue(steps.getLast().text().contains("shop/all"), steps::toString);

    cluster.apply(policy("shop/all", "podSelector: {}, policyTypes: [Egress]"));
    traced.assertPasses("k8s.node/n2 shop/web tcp 80", "");
    traced.assertFails("shop/web shop/db tcp 5432", "ACL shop/all (priority 1000)");
    traced.assertRestartChangesNothing();
    cluster.delete(all + DB);
    traced.assertPasses("shop/web shop/db tcp 22", "");
    traced.assertPasses("shop/db shop/web tcp 80", "");
  }

  @Test
  void theRulesOfAllPodsHaveTheirFlowsOnce() {
    cluster.apply(PODS + DB);
    traced.problems();
    long few = ruleFlows(traced.store.snapshot());
    for (int i = 0; i < 5; i++) {
      cluster.apply(
          pod("shop/p" + i, "n2", "app: p" + i)
              + policy("shop/p" + i, "podSelector: {matchLabels: {app: p" + i + "}}"));
    }
    traced.problems();
    assertEquals(few, ruleFlows(traced.store.snapshot()));
  }

  /** Each commit has one operation, and each snapshot is traced. */
  @Test
  void anUpgradeChangesNoVerdictAndNoNumberThatPacketsCarry() {
    setFormat(FormatVersion.OLDEST);
    cluster.apply(PODS + DB);
    traced.problems();
    cluster.close();
    var old = traced.store.snapshot();
    assertEquals(2, isolatingAcls());
    assertTrue(actions(old).anyMatch(Action.set(Flag.POD)::equals));
    assertTrue(flows(old).allMatch(IsolationTest::ignoresPodFlag));

    var snapshots = new ArrayList<Snapshot>();
    InstantSource time = () -> now;
    var author = new RowWriter.Author("m1", time.withZone(ZoneOffset.UTC), Runnable::run);
    try (var _ = traced.store.subscribe((after, changes) -> snapshots.add(after));
        var leader = new Reconciler(traced.store, TestCluster.SETTINGS, author, 1, () -> {})) {
      leader.update(TestCluster.read(Manifests.parse(PODS + DB))).join();
      assertEquals(List.of(), snapshots);
      setFormat(FormatVersion.VERSION);
      leader.update(Map.of()).join();
      now = now.plus(IsolationUpgrade.OVERLAP);
      leader.update(Map.of()).join();
      assertEquals(4, isolatingAcls());
      now = now.plusSeconds(1);
      leader.update(Map.of()).join();
      assertEquals(2, isolatingAcls());
    }
    for (var snapshot : snapshots) {
      assertTrue(trace("shop/web shop/db tcp 5432", snapshot).works());
      for (var denied : List.of("shop/web shop/db tcp 22", "shop/db shop/web tcp 80")) {
        assertFalse(trace(denied, snapshot).works(), denied);
      }
      assertEquals(numbers(old), numbers(snapshot));
    }
    assertFalse(flows(snapshots.getLast()).allMatch(IsolationTest::ignoresPodFlag));
  }

  private void setFormat(int version) {
    var row = ClusterVersion.newBuilder().setVersion(version).build();
    traced.observe(List.of(Edit.put(FormatVersion.ROW, row)));
  }

  private long isolatingAcls() {
    return traced.store.snapshot().values(Acl.class).filter(a -> a.getPriority() == 1000).count();
  }

  private static boolean ignoresPodFlag(Flow flow) {
    return flow.match().overlaps(Match.ALL.and(Flag.POD, false));
  }

  private static Explanation trace(String question, Snapshot snapshot) {
    var network = Network.of(Features.ALL, snapshot);
    var traced = TracedNetwork.of(snapshot, chassis -> network.plan(chassis).toList());
    return Explainer.explain(snapshot, traced, Question.of(List.of(question.split(" "))));
  }

  private static Stream<Flow> flows(Snapshot snapshot) {
    var network = Network.of(Features.ALL, snapshot);
    return network.chassis().stream().flatMap(network::plan).flatMap(unit -> unit.flows().stream());
  }

  private static Stream<Action> actions(Snapshot snapshot) {
    return flows(snapshot).flatMap(flow -> flow.actions().stream());
  }

  private static Set<Action> numbers(Snapshot snapshot) {
    return actions(snapshot)
        .filter(action -> action instanceof Action.Load load && load.field() == Field.CLASS)
        .collect(Collectors.toSet());
  }

  private static long ruleFlows(Snapshot snapshot) {
    var network = Network.of(Features.ALL, snapshot);
    return network.chassis().stream()
        .flatMap(network::plan)
        .filter(unit -> unit.key().feature().equals("AccessRules"))
        .mapToLong(unit -> unit.flows().size())
        .sum();
  }
}
