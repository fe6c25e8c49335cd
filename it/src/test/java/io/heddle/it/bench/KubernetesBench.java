package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.kubernetes.Manifests;
import io.heddle.kubernetes.Reconciler;
import io.heddle.kubernetes.TestCluster;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.rows.Translation;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.PortBinding;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Time and memory from Kubernetes' objects to rows, in the shape of Antrea's published test: each
 * namespace has four pods and three policies.
 */
class KubernetesBench {
  private static final int NAMESPACES = Integer.getInteger("heddle.bench.namespaces", 25_000);
  private static final int PODS_PER_NODE = 100;
  private static final int REPETITIONS = 200;

  @TempDir Path folder;

  @Test
  void fromObjectsToRows() throws Exception {
    var objects = objects();
    translate(objects);
    try (var store = RaftStore.open(StoreSettings.alone(folder));
        var reconciler =
            new Reconciler(
                store, TestCluster.SETTINGS, TestCluster.AUTHOR, RowWriter.OPERATIONS, () -> {})) {
      var version = ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build();
      store.commit(Edit.observation(Edit.put(version))).get();
      long start = System.nanoTime();
      reconciler.update(TestCluster.read(objects)).join();
      print(
          "from objects to %,d committed rows: %.1f s",
          store.snapshot().allRows().values().stream().mapToInt(Map::size).sum(), seconds(start));
      assertEquals(List.of(), reconciler.faults());
      reconciler.update(Map.of()).join();
      addPods(reconciler);
    }
  }

  /** Each network has a namespace, a pod and a policy. Hosts are not included. */
  @Test
  void oneMoreTenantNetwork() throws Exception {
    var times = new double[1_100];
    var network = new Network(Features.ALL);
    var commits = new ConcurrentLinkedQueue<Runnable>();
    try (var store = RaftStore.open(StoreSettings.alone(folder));
        var cluster = new TestCluster(store)) {
      var version = ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build();
      store.commit(Edit.observation(Edit.put(version))).get();
      network.update(store.snapshot(), List.of());
      var unused =
          store.subscribe((after, changes) -> commits.add(() -> network.update(after, changes)));
      cluster.apply(Manifests.twoNodes());
      for (int n = 1; n <= 20; n++) {
        store.commit(Edit.observation(TestNetwork.chassis("n" + n, n, "geneve"))).get();
        cluster.apply(Manifests.node(n, ""));
        plug(store, "k8s.node/n" + n, n, 1);
      }
      for (int i = 0; i < times.length; i++) {
        var name = "t" + i;
        int node = 1 + i % 20;
        long start = System.nanoTime();
        cluster.apply(
            Manifests.tenant(name, "Layer2")
                + Manifests.pod(name + "/a", "n" + node, "")
                + Manifests.policy(
                    name + "/own", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]"));
        plug(store, name + "/a", node, 2 + i);
        while (!commits.isEmpty()) {
          commits.remove().run();
        }
        times[i] = seconds(start) * 1000;
      }
      assertEquals(List.of(), cluster.faults());
      assertEquals(List.of(), List.copyOf(network.problems()));
    }
    for (int among : new int[] {100, 1_000}) {
      var last = Arrays.copyOfRange(times, among, among + 100);
      print(
          "a tenant network among %,d, until compiled: median %.1f ms, p95 %.1f ms",
          among, median(last), percentile(last, 95));
    }
  }

  private static void plug(RaftStore store, String port, int node, int number) {
    var binding =
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis("n" + node)
            .setInterface("if" + number)
            .setOfport(number);
    assertInstanceOf(
        Outcome.Committed.class, store.commit(Edit.observation(Edit.put(binding.build()))).join());
  }

  private static void translate(List<Map<?, ?>> objects) {
    long before = usedHeap();
    long start = System.nanoTime();
    var translation = new Translation(TestCluster.SETTINGS, new DesiredRows());
    translation.update(TestCluster.read(objects), Snapshot.empty());
    double seconds = seconds(start);
    print(
        "%,d pods, %,d policies, %,d namespaces, from objects to rows: %.1f s, %,d MB of heap",
        4 * NAMESPACES, 3 * NAMESPACES, NAMESPACES, seconds, (usedHeap() - before) >> 20);
    assertTrue(translation.work() > 7L * NAMESPACES);
  }

  private static void addPods(Reconciler reconciler) throws Exception {
    var times = new double[REPETITIONS];
    for (int i = 0; i < REPETITIONS; i++) {
      Map<ObjectId, Optional<ClusterObject>> pod =
          TestCluster.read(List.of(pod("ns" + i % NAMESPACES, "new" + i, "a", i % nodes())));
      long start = System.nanoTime();
      reconciler.update(pod).join();
      times[i] = seconds(start) * 1000;
    }
    print(
        "one more pod, until committed: median %.1f ms, p95 %.1f ms",
        median(times), percentile(times, 95));
  }

  private static int nodes() {
    return Math.max(2, 4 * NAMESPACES / PODS_PER_NODE);
  }

  private static List<Map<?, ?>> objects() {
    var all = new ArrayList<Map<?, ?>>();
    all.add(
        object(
            "ServiceCIDR", "", "kubernetes", Map.of(), Map.of("cidrs", List.of("10.96.0.0/16"))));
    for (int n = 0; n < nodes(); n++) {
      var network = "10." + (128 + n / 256) + "." + n % 256 + ".0/24";
      all.add(object("Node", "", "n" + n, Map.of(), Map.of("podCIDR", network)));
    }
    for (int n = 0; n < NAMESPACES; n++) {
      var namespace = "ns" + n;
      all.add(object("Namespace", "", namespace, Map.of("team", namespace), Map.of()));
      var both = List.of("Ingress", "Egress");
      all.add(
          object(
              "NetworkPolicy",
              namespace,
              "deny",
              Map.of(),
              Map.of("podSelector", Map.of(), "policyTypes", both)));
      for (var app : List.of("a", "b")) {
        var selector = Map.of("matchLabels", Map.of("app", app));
        var peers = List.of(Map.of("podSelector", selector));
        var spec =
            Map.of(
                "podSelector",
                selector,
                "policyTypes",
                both,
                "ingress",
                List.of(Map.of("from", peers)),
                "egress",
                List.of(Map.of("to", peers)));
        all.add(object("NetworkPolicy", namespace, app, Map.of(), spec));
      }
      for (int p = 0; p < 4; p++) {
        all.add(pod(namespace, "p" + p, p < 2 ? "a" : "b", (4 * n + p) % nodes()));
      }
    }
    return all;
  }

  private static Map<?, ?> pod(String namespace, String name, String app, int node) {
    return object("Pod", namespace, name, Map.of("app", app), Map.of("nodeName", "n" + node));
  }

  private static Map<?, ?> object(
      String kind, String namespace, String name, Map<String, String> labels, Map<String, ?> spec) {
    var uid = UUID.randomUUID().toString();
    var metadata = Map.of("namespace", namespace, "name", name, "uid", uid, "labels", labels);
    return Map.of("kind", kind, "metadata", metadata, "spec", spec);
  }

  private static double seconds(long start) {
    return (System.nanoTime() - start) / 1e9;
  }

  private static long usedHeap() {
    var memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }
}
