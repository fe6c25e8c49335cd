package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.SimulatedApi.at;
import static io.heddle.kubernetes.SimulatedApi.id;

import io.heddle.kubernetes.StartedPods.Workload;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Draws the edits of {@link RandomEditsTest}. All tenant networks have overlapping subnets. */
final class RandomEdits {
  static final List<String> NAMESPACES = List.of("red", "blue", "shop");
  static final int NODES = 5;

  private static final String FIRST_NETWORK = "v1.multus-cni.io/default-network";

  /** What has happened, for the message of a failure. */
  final List<String> story = new ArrayList<>();

  private final Random random;

  /** Draws the maintenance, so that a seed keeps its other edits. */
  private final Random upkeep;

  private final SimulatedApi api;
  private final StartedPods pods;
  private int names;

  /** How often each node has registered again with other networks, or has got another address. */
  private final int[] registrations = new int[NODES + 1];

  private final int[] moves = new int[NODES + 1];

  /** The conditions of the load balancer's back ends, by their nodes. */
  private final Map<Integer, String> backends = new TreeMap<>();

  RandomEdits(long seed, SimulatedApi api, StartedPods pods) {
    var seeds = new SplittableRandom(seed);
    this.random = new Random(seeds.nextLong());
    this.upkeep = new Random(seeds.nextLong());
    this.api = api;
    this.pods = pods;
  }

  void start() {
    apply(
        object("ServiceCIDR", "kubernetes", "", "spec: {cidrs: [10.96.0.0/16, 'fd00:96::/112']}"));
    for (int number = 1; number < NODES; number++) {
      apply(PoolCluster.readyNode(number, ""));
    }
    for (var name : NAMESPACES) {
      setNamespace(name);
      setNetwork(name + "/net");
    }
    setNetwork(pick("team", "more", "red/more"));
  }

  void edit() {
    var namespace = pick(NAMESPACES);
    var network = pick(namespace + "/net", namespace + "/net", namespace + "/more", "team", "more");
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> addPod(namespace);
      case 5, 6 -> anyPod().forEach(this::deletePod);
      case 7, 8, 9 -> setNamespace(namespace);
      case 10, 11 -> setNetwork(network);
      case 12 -> delete(StartedPods.networkId(network), random.nextBoolean());
      case 13 -> {
        delete(StartedPods.networkId(network), true);
        setNetwork(network);
      }
      case 14, 15 -> editNode(1 + random.nextInt(NODES));
      case 16, 17 -> anyPod().forEach(this::editPod);
      default -> editOther(namespace);
    }
    if (upkeep.nextInt(4) == 0) {
      maintain(1 + upkeep.nextInt(NODES));
    }
  }

  /** Returns a node with its present networks and address. */
  String readyNode(int number, String labels) {
    int network = number + 10 * registrations[number];
    return PoolCluster.readyNode(number, labels)
        .replace("10.244." + number, "10.244." + network)
        .replace("0:" + number + "::", "0:" + network + "::")
        .replace("198.51.100." + number, "198.51.100." + (number + 10 * (moves[number] % 20)));
  }

  private void maintain(int number) {
    switch (upkeep.nextInt(8)) {
      case 0, 1 -> {
        delete(id(ObjectKind.NODE, "n" + number), false);
        registrations[number] = Math.min(registrations[number] + 1, 24);
        apply(readyNode(number, ""));
      }
      case 2 -> {
        moves[number]++;
        apply(readyNode(number, ""));
      }
      case 3 -> drain(number);
      default -> rollOut(number);
    }
  }

  private void drain(int number) {
    apply(readyNode(number, "").replace("spec: {", "spec: {unschedulable: true, "));
    pods.all.values().stream()
        .filter(one -> one.node.equals("n" + number))
        .toList()
        .forEach(this::deletePod);
  }

  /** Replaces the back ends of a load balancer by one on a node. The old ones drain for a while. */
  private void rollOut(int number) {
    backends.values().removeIf(conditions -> !conditions.isEmpty() && upkeep.nextBoolean());
    backends.replaceAll(
        (node, _) -> "ready: false, terminating: true, serving: " + upkeep.nextBoolean());
    if (upkeep.nextInt(4) != 0) {
      backends.put(number, "");
    }
    var endpoints =
        backends.entrySet().stream()
            .map(
                one ->
                    "{addresses: [10.244.%1$d.200], nodeName: n%1$d, conditions: {%2$s}}"
                        .formatted(one.getKey(), one.getValue()));
    var policy = "externalTrafficPolicy: " + (upkeep.nextInt(4) == 0 ? "Cluster" : "Local");
    apply(
        Manifests.namespace("ingress", "")
            + PoolCluster.pool("ingress", "addresses: [" + HolderHistory.ADDRESS + "]")
            + PoolCluster.balancer("ingress/web", 200, policy)
                .replace(
                    "}\n",
                    ", status: {conditions: [{type: k8s.heddle.io/Allocated}], loadBalancer: {ingress: [{ip: "
                        + HolderHistory.ADDRESS
                        + "}]}}}\n")
            + Manifests.slice("ingress/web", endpoints.toArray(String[]::new)));
  }

  void deletePod(Workload one) {
    pods.all.remove(one.name);
    delete(one.pod, false);
  }

  void addPlainPod(String namespace, String node) {
    var path = namespace + "/p" + ++names;
    pods.all.put(path, new Workload(id(ObjectKind.POD, path), path, node, false));
    apply(pod(path, node, ""));
  }

  private void addPod(String namespace) {
    var node = "n" + (1 + random.nextInt(NODES));
    var vm = namespace + "/vm:db";
    boolean machine = chance(6) && !pods.all.containsKey(vm);
    var path = namespace + (machine ? "/db-" : "/p") + ++names;
    var yaml =
        machine
            ? MachinesTest.launcher(namespace, names, node)
            : pod(path, node, chance(4) ? "closed: ''" : "");
    boolean secondary = chance(3);
    if (secondary) {
      yaml = annotated(yaml, Pod.NETWORKS, further());
    }
    if (!machine && chance(8)) {
      yaml = annotated(yaml, Pod.ADDRESSES, fixed());
    }
    var one = new Workload(id(ObjectKind.POD, path), machine ? vm : path, node, secondary);
    pods.all.put(one.name, one);
    apply(yaml);
  }

  private String further() {
    return pick(
        "more",
        "more",
        "[{'name': 'more', 'ipam-claim-reference': 'c'}]",
        "[{'name': 'more', 'ips': ['10.0.0.%d']}]".formatted(2 + random.nextInt(4)));
  }

  private String fixed() {
    return "10.250.0.%1$d,fd00:250::%1$d".formatted(1 + random.nextInt(3));
  }

  private void editPod(Workload one) {
    // A VM unplugs the interfaces that it no longer asks for.
    var key =
        one.name.contains(":")
            ? FIRST_NETWORK
            : pick(Pod.NETWORKS, Pod.ADDRESSES, Pod.SWITCH, Pod.INTERFACES, FIRST_NETWORK);
    var value =
        switch (key) {
          case Pod.NETWORKS -> chance(3) ? "net" : further();
          case Pod.ADDRESSES -> fixed();
          case Pod.SWITCH -> "elsewhere";
          case Pod.INTERFACES ->
              "{'ovn-udn1': {'network': '%s', 'pod': '%s', 'ips': ['10.0.0.9/16', 'fd10::9/60']}}"
                  .formatted(pick("team", "red/net", "blue/net"), api.uid(one.pod));
          default -> "[{'ips': ['10.0.0.%d']}]".formatted(2 + random.nextInt(4));
        };
    // A forged record on a running pod is the tenant's own loss, if the store is lost as well.
    boolean removes = chance(3) || (key.equals(Pod.INTERFACES) && one.running);
    one.unrecorded |= key.equals(Pod.INTERFACES);
    story.add(one.pod + " " + key + (removes ? "-" : "=" + value));
    if (one.running || key.equals(Pod.INTERFACES) || key.equals(Pod.SWITCH)) {
      api.edit(
          one.pod,
          pod -> {
            var annotations = at(pod, "metadata", "annotations");
            annotations.addProperty(key, value.replace('\'', '"'));
            if (removes) {
              annotations.remove(key);
            }
          });
    }
  }

  private void setNamespace(String name) {
    var labels =
        (chance(3) ? "" : Namespace.ISOLATED + ": '', ")
            + (chance(3) ? "team: '', " : "")
            + (chance(3) ? "other: '', " : "")
            + (chance(2) ? "more: ''" : "");
    var yaml = namespace(name, labels);
    apply(
        chance(4)
            ? yaml
            : annotated(yaml, Namespace.FIXED_NETWORKS, "10.250.0.0/24,fd00:250::/64"));
  }

  private void setNetwork(String path) {
    var role = "role: " + (path.endsWith("more") != chance(12) ? "Secondary, " : "Primary, ");
    var yaml =
        pick(
            network(path, "Layer2", role + "subnets: [10.0.0.0/16, 'fd10::/60']"),
            network(path, "Layer2", role + "subnets: [10.0.0.0/16, 'fd10::/60']"),
            network(path, "Layer3", role + "subnets: [{cidr: 10.0.0.0/16}, {cidr: 'fd10::/60'}]"),
            pick(
                network(path, "Layer2", role + "subnets: [10.7.0.0/16]"),
                network(path, "Layer2", role + "subnets: [10.0.0.0/24, 'fd10::/60']"),
                network(path, "Layer2", role + "subnets: [10.0.0.0/16], unknown: 1"),
                network(
                    path,
                    "Layer2",
                    role + "subnets: [10.0.0.0/16, 'fd10::/60'], defaultGatewayIPs: [10.0.9.9]")));
    apply(chance(3) ? yaml.replaceFirst("matchLabels: \\{\\w+", "matchLabels: {other") : yaml);
  }

  private void editNode(int number) {
    var ready = readyNode(number, chance(5) ? GatewayHistory.LABEL + ": ''" : "");
    switch (random.nextInt(8)) {
      case 0 -> delete(id(ObjectKind.NODE, "n" + number), false);
      case 1, 2 -> apply(ready.replace("'True'", "'False'"));
      case 3 ->
          apply(
              ready.replace("spec: {", "spec: {taints: [{key: ToBeDeletedByClusterAutoscaler}], "));
      default -> apply(ready);
    }
  }

  /** Only the NetworkPolicy changes what pods reach. */
  private void editOther(String namespace) {
    var closed = policy(namespace + "/closed", "podSelector: {matchLabels: {closed: ''}}");
    var claim =
        MachinesTest.claim(
            namespace + "/c",
            pick(namespace + "_more", "cluster_udn_more"),
            pick("", "", "10.0.0.3/16, 'fd10::3/60'"));
    var yaml =
        pick(
            closed,
            closed,
            claim,
            claim,
            object("ServiceCIDR", "later", "", "spec: {cidrs: [10.0.200.0/24]}"),
            PoolCluster.pool("lan", "addresses: [192.0.2.64/29]"),
            object(
                "EgressAddress", "e", "", "spec: {addresses: [192.0.2.60], namespaceSelector: {}}"),
            annotated(
                object("MultiNetworkPolicy", namespace + "/m", "", "spec: {ingress: [{}]}"),
                "k8s.v1.cni.cncf.io/policy-for",
                "more"),
            clusterPolicy(
                "all",
                "tier: Baseline, priority: 1, subject: {namespaces: {}}, egress: [{action: Accept, to: [{namespaces: {}}]}]"));
    if (chance(8)) {
      delete(id(ObjectKind.ATTACHMENT_DEFINITION, namespace + "/more"), false);
    } else if (chance(4)) {
      delete(Manifests.id(Manifests.parse(yaml).get(0)), false);
    } else {
      apply(yaml);
    }
  }

  private List<Workload> anyPod() {
    var all = List.copyOf(pods.all.values());
    return all.isEmpty() ? all : List.of(pick(all));
  }

  void apply(String yaml) {
    story.add(yaml.strip());
    api.apply(yaml);
  }

  void delete(ObjectId id, boolean byForce) {
    story.add("delete " + id + (byForce ? " by force" : ""));
    if (byForce) {
      api.deleteByForce(id);
    } else {
      api.delete(id);
    }
  }

  boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  private String pick(String... choices) {
    return pick(List.of(choices));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
