package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.median;
import static io.heddle.it.bench.BenchFigures.percentile;
import static io.heddle.it.bench.BenchFigures.print;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.it.Northbound;
import io.heddle.kubernetes.Manifests;
import io.heddle.kubernetes.TestCluster;
import io.heddle.model.FreePort;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Time and memory from Kubernetes' objects to flows, in the shape of Antrea's published test: each
 * namespace has four pods and three policies.
 */
class KubernetesBench {
  private static final int PODS = Integer.getInteger("heddle.bench.pods", 100_000);

  /** The container's memory, as docs/sizing.md advises. The heap follows from it. */
  private static final String MEMORY = System.getProperty("heddle.bench.memory", "8g");

  private static final int NAMESPACES = PODS / 4;
  private static final int PODS_PER_NODE = 100;
  private static final int SAMPLES = 1_000;
  private static final Duration PATIENCE = Duration.ofMinutes(30);

  /** The time without commits after which the watcher has written everything. */
  private static final Duration QUIET = Duration.ofSeconds(5);

  /** The CPU time of three idle members in that time. */
  private static final double IDLE_SECONDS = 0.5;

  private static final int CHANGES = Integer.getInteger("heddle.bench.changes", 3);

  private static final Set<Code> NOT_YET =
      Set.of(Code.NOT_FOUND, Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED);

  @TempDir Path folder;

  /** The packaged controller, without hosts. It is killed before its second start. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void fromListsToFlows() throws Exception {
    try (var server = new ListingApiServer()) {
      addObjects(PODS, server::add);
      var settings =
          Map.of(
              "HEDDLE_KUBERNETES_ENABLED",
              "true",
              "HEDDLE_KUBERNETES_CONFIG",
              Files.writeString(folder.resolve("config"), server.kubeconfig()).toString(),
              "HEDDLE_HEAP",
              "",
              "HEDDLE_JAVA_OPTS",
              "-XX:MaxRAM=" + MEMORY);
      try (var controller = new Distribution(folder, settings)) {
        measure("first sync", controller, "ns0/p0");
        controller.handle().destroyForcibly();
        controller.handle().onExit().join();
        server.add(pod("ns0", "later", "a", 0));
        controller.startAgain();
        measure("restart", controller, "ns0/later");
      }
    }
  }

  /**
   * Three members, of which the leader stops as in a rolling upgrade. A pod is created as soon as
   * another member leads.
   */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void changeOfLeader() throws Exception {
    var members = new ArrayList<Distribution>();
    var clients = new ArrayList<Northbound>();
    try (var server = new ListingApiServer()) {
      addObjects(PODS, server::add);
      var config = Files.writeString(folder.resolve("config"), server.kubeconfig());
      var ports = List.of(FreePort.next(), FreePort.next(), FreePort.next());
      var all = IntStream.range(0, 3).mapToObj(i -> "m" + i + "=127.0.0.1:" + ports.get(i));
      var addresses = all.collect(Collectors.joining(","));
      for (int i = 0; i < 3; i++) {
        var settings =
            Map.of(
                "HEDDLE_KUBERNETES_ENABLED",
                "true",
                "HEDDLE_KUBERNETES_CONFIG",
                config.toString(),
                "HEDDLE_HEAP",
                Math.max(512, PODS / 20) + "m",
                "HEDDLE_CLUSTER_MEMBER",
                "m" + i,
                "HEDDLE_CLUSTER_INSECURE",
                "true",
                "HEDDLE_CLUSTER_MEMBERS",
                addresses);
        members.add(new Distribution(Files.createDirectory(folder.resolve("m" + i)), settings));
        clients.add(new Northbound(members.get(i).grpc));
      }
      for (int i = 0; i < 3; i++) {
        awaitPod("ns" + (NAMESPACES - 1) + "/p3", members.get(i), clients.get(i));
      }
      awaitIdle(members);
      for (int change = 0; change < CHANGES; change++) {
        int former = leader(clients.getFirst());
        var witness = clients.get((former + 1) % 3);
        members.get(former).handle().destroy();
        await(
            "a new leader",
            members.get((former + 1) % 3),
            () -> !Set.of(-1, former).contains(leader(witness)));
        int next = leader(witness);
        long start = System.nanoTime();
        double cpu = members.get(next).cpuSeconds();
        server.add(pod("ns0", "later" + change, "a", 0));
        awaitPod("ns0/later" + change, members.get(next), clients.get(next));
        print(
            "a new pod among %,d has its port %.2f s after a change of leader, and %.2f CPU s",
            PODS, seconds(start), members.get(next).cpuSeconds() - cpu);
        members.get(former).stop();
        if (change < CHANGES - 1) {
          members.get(former).startAgain();
          awaitPod("ns0/later" + change, members.get(former), clients.get(former));
          awaitIdle(members);
        }
      }
    } finally {
      clients.forEach(Northbound::close);
      members.forEach(member -> member.handle().destroyForcibly());
    }
  }

  /** The number of the leader; negative while there is none. */
  private static int leader(Northbound client) {
    return client.members().getMembersList().stream()
        .filter(member -> member.getLeads())
        .mapToInt(member -> Integer.parseInt(member.getName().substring(1)))
        .findFirst()
        .orElse(-1);
  }

  private static void awaitIdle(List<Distribution> members) throws InterruptedException {
    double before;
    double now = 0;
    do {
      before = now;
      Thread.sleep(QUIET.toMillis());
      now = members.stream().mapToDouble(Distribution::cpuSeconds).sum();
    } while (now - before > IDLE_SECONDS);
  }

  /**
   * @param first a pod that the store does not have yet
   */
  private static void measure(String step, Distribution controller, String first) throws Exception {
    long start = System.nanoTime();
    Northbound.await("the controller", PATIENCE, controller::ready);
    try (var client = new Northbound(controller.grpc)) {
      awaitPod(first, controller, client);
      print(
          "%s: the first new pod has its port after %.0f s, %.0f CPU s",
          step, seconds(start), controller.cpuSeconds());
      for (int n = NAMESPACES - 1; n >= 0; n -= Math.max(1, NAMESPACES / SAMPLES)) {
        awaitPod("ns" + n + "/p" + n % 4, controller, client);
      }
      double ended;
      long revision;
      do {
        await("the flows", controller, () -> isCompiled(client));
        ended = seconds(start);
        revision = client.status().getCompiled();
        Thread.sleep(QUIET.toMillis());
      } while (client.status().getRevision() != revision);
      double cpu = controller.cpuSeconds();
      long live = liveHeap(controller);
      print(
          "%s of %,d pods and %,d policies: %.0f s, %.0f CPU s, %,d MB of live heap, %.1f KB for"
              + " a pod, at most %,d MB resident",
          step,
          PODS,
          3 * NAMESPACES,
          ended,
          cpu,
          live >> 20,
          live / 1024.0 / PODS,
          mostResident(controller) >> 10);
    }
  }

  private static boolean isCompiled(Northbound client) {
    var status = client.status();
    return status.getCompiled() == status.getRevision();
  }

  private static void awaitPod(String name, Distribution controller, Northbound client) {
    await(name, controller, () -> hasPort(name, client));
  }

  private static boolean hasPort(String name, Northbound client) {
    client.up(name);
    return true;
  }

  /** On a busy machine, a pause of the collector can outlast a request. */
  private static void await(String what, Distribution controller, BooleanSupplier condition) {
    Northbound.await(
        what,
        PATIENCE,
        () -> {
          controller.checkRuns();
          try {
            return condition.getAsBoolean();
          } catch (StatusRuntimeException e) {
            if (NOT_YET.contains(e.getStatus().getCode())) {
              return false;
            }
            throw e;
          }
        });
  }

  /** Bytes after a full collection. */
  private static long liveHeap(Distribution controller) throws IOException {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    var histogram =
        new ProcessBuilder(jcmd, "" + controller.handle().pid(), "GC.class_histogram").start();
    return number(
        "Total +\\d+ +(\\d+)",
        new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
  }

  /** In KB; see proc(5). */
  private static long mostResident(Distribution controller) throws IOException {
    var status = Path.of("/proc", "" + controller.handle().pid(), "status");
    return number("VmHWM:\\s+(\\d+)", Files.readString(status));
  }

  private static long number(String pattern, String text) {
    var found = Pattern.compile(pattern).matcher(text);
    assertTrue(found.find(), text);
    return Long.parseLong(found.group(1));
  }

  /** Each network has a namespace, a pod and a policy. Hosts are not included. */
  @Test
  void oneMoreTenantNetwork() throws Exception {
    var times = new double[1_100];
    var network = new Network(Features.ALL);
    var commits = new ConcurrentLinkedQueue<Runnable>();
    try (var store = RaftStore.open(StoreSettings.alone(folder));
        var cluster = new TestCluster(store)) {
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

  static void addObjects(int pods, Consumer<Map<?, ?>> all) {
    int nodes = Math.max(2, pods / PODS_PER_NODE);
    all.accept(
        object(
            "ServiceCIDR", "", "kubernetes", Map.of(), Map.of("cidrs", List.of("10.96.0.0/16"))));
    for (int n = 0; n < nodes; n++) {
      var network = "10." + (128 + n / 256) + "." + n % 256 + ".0/24";
      all.accept(object("Node", "", "n" + n, Map.of(), Map.of("podCIDR", network)));
    }
    for (int n = 0; n < pods / 4; n++) {
      var namespace = "ns" + n;
      all.accept(object("Namespace", "", namespace, Map.of("team", namespace), Map.of()));
      var both = List.of("Ingress", "Egress");
      all.accept(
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
        all.accept(object("NetworkPolicy", namespace, app, Map.of(), spec));
      }
      for (int p = 0; p < 4; p++) {
        all.accept(pod(namespace, "p" + p, p < 2 ? "a" : "b", (4 * n + p) % nodes));
      }
    }
  }

  private static Map<?, ?> pod(String namespace, String name, String app, int node) {
    return object("Pod", namespace, name, Map.of("app", app), Map.of("nodeName", "n" + node));
  }

  private static Map<?, ?> object(
      String kind, String namespace, String name, Map<String, String> labels, Map<String, ?> spec) {
    var uid = UUID.randomUUID().toString();
    var metadata = new HashMap<String, Object>(Map.of("name", name, "uid", uid, "labels", labels));
    metadata.put("resourceVersion", "1");
    if (!namespace.isEmpty()) {
      metadata.put("namespace", namespace);
    }
    return Map.of("kind", kind, "metadata", metadata, "spec", spec);
  }

  private static double seconds(long start) {
    return (System.nanoTime() - start) / 1e9;
  }
}
