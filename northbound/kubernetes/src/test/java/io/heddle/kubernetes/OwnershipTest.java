package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.MemoryStore;
import io.heddle.model.TestRows;
import io.heddle.model.observation.PolicyIsolation;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Checks how the watcher's rows get into a store that it shares with other clients. */
class OwnershipTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private UUID uuid(Class<? extends Message> type, String name) {
    return traced.store.snapshot().index(type, "name", name).iterator().next();
  }

  @Test
  void ownRowsAreRestoredButForeignReferencesStay() {
    cluster.apply(twoNodes() + pod("shop/a", "n1", ""));
    var port = cluster.port("shop/a").orElseThrow();
    var changed = port.toBuilder().clearPortSecurity().addPortGroups("mine").build();
    traced.commit(Edit.put(PortGroup.newBuilder().setName("mine").build()), Edit.put(changed));

    var mine = uuid(PortGroup.class, "mine").toString();
    assertEquals(
        port.toBuilder().addPortGroups(mine).build(), cluster.port("shop/a").orElseThrow());

    traced.commit(Edit.delete(LogicalSwitch.class, "k8s.n1"));
    assertEquals(List.of("10.244.1.5", "fd00:0:0:1::5"), cluster.addresses("shop/a"));
    traced.assertPasses("shop/a k8s.node/n2", "");
  }

  @Test
  void aSwitchStaysObserved() {
    cluster.apply(twoNodes());
    var uuid = uuid(LogicalSwitch.class, "k8s.n1");
    var row = traced.store.snapshot().get(LogicalSwitch.class, uuid).orElseThrow();
    var observed = row.toBuilder().putOtherConfig("observe", "true").build();
    traced.commit(Edit.put(uuid, observed.toBuilder().putOtherConfig("other", "x").build()));
    cluster.settle();

    assertEquals(observed, traced.store.snapshot().get(LogicalSwitch.class, uuid).orElseThrow());
  }

  @Test
  void aRefusedRowIsAFaultAndDelaysNoOther() {
    var foreign = TestRows.port("shop/a", "blue");
    traced.commit(Edit.put(TestRows.sw("blue")), Edit.put(foreign));
    cluster.apply(twoNodes() + pod("shop/a", "n1", "") + pod("shop/b", "n1", ""));

    assertEquals(List.of(), cluster.port("shop/a").orElseThrow().getAddressesList());
    assertTrue(cluster.port("shop/b").isPresent());
    assertTrue(
        cluster.faults().get(0).startsWith("Pod shop/a: Heddle refuses"),
        cluster.faults().toString());

    traced.commit(Edit.delete(LogicalSwitchPort.class, "shop/a"));
    cluster.reconciler().retry();
    cluster.settle();
    assertEquals(2, cluster.addresses("shop/a").size());
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void aNodeLeavesWithItsChassisButNotWithForeignRows() {
    cluster.apply(twoNodes() + pod("shop/a", "n1", ""));
    traced.assertPasses("shop/a k8s.node/n2", "");
    var marked =
        Chassis.newBuilder().putOtherConfig("ovn-cms-options", "x,heddle-kubernetes").build();
    traced.observe(List.of(Edit.update(uuid(Chassis.class, "n1"), marked, "other_config")));
    traced.commit(Edit.put(TestRows.port("vm", "k8s.n2")));

    cluster.delete(node(1, "") + node(2, ""));
    assertEquals(List.of("n2"), names(Chassis.class));
    assertEquals(List.of("k8s.n2"), names(LogicalSwitch.class));
    assertEquals(List.of("vm"), names(LogicalSwitchPort.class));
    assertTrue(
        cluster.faults().get(0).contains("LogicalSwitchPort vm depends on it"),
        cluster.faults().toString());

    traced.commit(Edit.delete(LogicalSwitchPort.class, "vm"));
    cluster.reconciler().retry();
    cluster.settle();
    assertEquals(List.of(), names(LogicalSwitch.class));
    assertEquals(List.of(), cluster.faults());
  }

  private List<String> names(Class<? extends Message> type) {
    return traced.store.snapshot().rows(type).values().stream().map(Row::name).toList();
  }

  @Test
  void aRestartWritesOnlyTheDifference() {
    cluster.apply(
        twoNodes()
            + pod("shop/a", "n1", "", "{containerPort: 80, hostPort: 80}")
            + Manifests.annotated(pod("shop/b", "n2", ""), "kubernetes.io/egress-bandwidth", "1M")
            + service("shop/web", "clusterIPs: [10.96.1.1], ports: [{port: 80, nodePort: 30080}]")
            + slice("shop/web", "{addresses: [10.244.1.5]}")
            + policy("shop/p", "podSelector: {}"));
    var changes = new ArrayList<Change>();
    try (var unused = traced.store.subscribe((after, all) -> changes.addAll(all))) {
      cluster.restartWithout(slice("shop/web"));
    }
    assertEquals(
        List.of("LoadBalancer"), changes.stream().map(change -> change.kind().name()).toList());
  }

  @Test
  void writingContinuesAfterTheStoreWasUnavailable() {
    cluster.apply(twoNodes());
    traced.store.available(false);
    var failure =
        assertThrows(CompletionException.class, () -> cluster.apply(pod("shop/a", "n1", "")));
    assertInstanceOf(RowWriter.UnwrittenException.class, failure.getCause());

    traced.store.available(true);
    cluster.settle();
    assertTrue(cluster.port("shop/a").isPresent());
  }

  @Test
  void noPodIsWithoutItsPolicyBetweenTheTransactionsOfALargeChange() {
    var store = new MemoryStore();
    var open = new ArrayList<String>();
    try (var small = new TestCluster(store, 2);
        var unused = store.subscribe((after, changes) -> open.addAll(unprotected(after)))) {
      small.apply(
          twoNodes()
              + pod("shop/a", "n1", "app: x")
              + pod("shop/b", "n2", "app: x")
              + policy("shop/p", "podSelector: {}"));
      small.apply(
          pod("shop/c", "n1", "app: x") + policy("shop/p", "podSelector: {matchLabels: {app: x}}"));
    }
    assertEquals(List.of(), open);
  }

  /** The namespace "old" has a running pod, whose new policy protects it from the new pods. */
  @Test
  void newPodsWaitForTheirOwnPoliciesAndThoseOfRunningPodsOnly() {
    var store = new MemoryStore();
    var objects = new StringBuilder();
    for (var name : List.of("a", "b", "c")) {
      objects.append(namespace(name, "") + pod(name + "/p", "n1", "app: x"));
      objects.append(policy(name + "/all", "podSelector: {}, policyTypes: [Egress], egress: [{}]"));
      objects.append(policy(name + "/x", "podSelector: {matchLabels: {app: x}}, ingress: [{}]"));
    }
    try (var small = new TestCluster(store, 1)) {
      small.apply(twoNodes() + namespace("old", "") + pod("old/p", "n2", ""));
      small.apply(objects + policy("old/all", "podSelector: {}, ingress: [{ports: [{port: 80}]}]"));
      assertEquals(List.of(), small.faults());
    }
    var acls = store.snapshot().rows(Acl.class).values();
    var waitedFor = new ArrayList<Long>();
    for (var name : List.of("a", "b", "c")) {
      var uuid = store.snapshot().index(LogicalSwitchPort.class, "name", name + "/p");
      long port =
          store.snapshot().rows(LogicalSwitchPort.class).get(uuid.iterator().next()).created();
      var earlier =
          acls.stream()
              .filter(acl -> acl.created() < port)
              .map(acl -> acl.as(Acl.class).getName())
              .toList();
      assertEquals(2, earlier.stream().filter(acl -> acl.startsWith(name + "/")).count(), name);
      var urgent = List.of("old/all", PolicyIsolation.INGRESS.acl(), PolicyIsolation.EGRESS.acl());
      assertTrue(earlier.containsAll(urgent), earlier::toString);
      var old = store.snapshot().rowByName(LogicalSwitchPort.class, "old/p").orElseThrow();
      assertTrue(old.version() < port, "the running pod is isolated first");
      waitedFor.add(earlier.stream().filter(acl -> acl.matches("[abc]/.*")).count());
    }
    assertEquals(List.of(2L, 4L, 6L), waitedFor.stream().sorted().toList());
  }

  private static List<String> unprotected(Snapshot snapshot) {
    var isolated =
        snapshot.rows(Acl.class).values().stream()
            .map(row -> row.as(Acl.class))
            .filter(acl -> acl.getName().equals(PolicyIsolation.INGRESS.acl()))
            .flatMap(acl -> acl.getPortGroupsList().stream())
            .toList();
    return snapshot.rows(LogicalSwitchPort.class).values().stream()
        .filter(row -> row.name().startsWith("shop/"))
        .filter(
            row ->
                Collections.disjoint(isolated, row.as(LogicalSwitchPort.class).getPortGroupsList()))
        .map(row -> row.name() + " at revision " + snapshot.revision())
        .toList();
  }

  @Test
  void theWorkForOnePodDoesNotGrowWithTheCluster() {
    assertEquals(work(3), work(60));
  }

  /** Returns the work, the changed rows and their size for adding and deleting one pod. */
  private static List<Long> work(int size) {
    var large = new TracedCluster();
    var all = new StringBuilder(twoNodes());
    for (int i = 3; i < 3 + size; i++) {
      var team = "{matchLabels: {team: t" + i + "}}";
      all.append(node(i, ""))
          .append(namespace("ns" + i, "team: t" + i))
          .append(pod("ns" + i + "/web", "n" + i, "app: web"))
          .append(pod("shop/other" + i, "n" + i, "app: other" + i))
          .append(policy("shop/other" + i, "podSelector: {matchLabels: {app: other" + i + "}}"))
          .append(
              service(
                  "ns" + i + "/web",
                  "clusterIPs: [10.96.1."
                      + i
                      + "], ports: [{port: 80}], internalTrafficPolicy: Local"))
          .append(
              policy(
                  "ns" + i + "/p",
                  "podSelector: {}, ingress: [{from: [{namespaceSelector: {}}, {namespaceSelector: "
                      + team
                      + ", podSelector: {matchLabels: {app: web}}}]}]"));
    }
    large.cluster.apply(all.toString());
    long before = large.cluster.reconciler().work();
    var changes = new ArrayList<Change>();
    try (var unused = large.store.subscribe((after, some) -> changes.addAll(some))) {
      large.cluster.apply(pod("shop/new", "n1", "app: web"));
      large.cluster.delete(pod("shop/new", "n1", "app: web"));
    }
    // The numbers that the store allocates have different lengths.
    long kilobytes = changes.stream().mapToLong(Change::bytes).sum() / 1000;
    return List.of(large.cluster.reconciler().work() - before, (long) changes.size(), kilobytes);
  }
}
