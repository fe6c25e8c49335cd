package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.model.net.Address;
import io.heddle.model.store.Edit;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three ready nodes with the label "name". It writes granted addresses as the API server would. */
final class PoolCluster {
  final TracedCluster traced = new TracedCluster();
  final TestCluster cluster = traced.cluster;
  private final Map<String, String> services = new HashMap<>();
  private final Map<String, List<String>> status = new HashMap<>();

  PoolCluster() {
    cluster.apply(
        twoNodes()
            + namespace("bank", "")
            + readyNode(1, "node-role.kubernetes.io/control-plane: ''")
            + readyNode(2, "")
            + readyNode(3, ""));
  }

  static String readyNode(int number, String labels) {
    return Manifests.node(number, "name: n" + number + ", " + labels)
        .replace("status: {", "status: {conditions: [{type: Ready, status: 'True'}], ");
  }

  static String pool(String name, String spec) {
    return object("AddressPool", name, "", "spec: {" + spec + "}");
  }

  /** A service of IPv4 with port 80. */
  static String balancer(String path, int number, String spec) {
    return service(
        path,
        "type: LoadBalancer, clusterIPs: [10.96.0.%d], ports: [{port: 80}], %s"
            .formatted(number, spec));
  }

  /** Applies single objects, and then writes all grants. Services keep their status. */
  void apply(String... objects) {
    for (var yaml : objects) {
      var id = Manifests.id(Manifests.parse(yaml).get(0));
      if (id.kind() == ObjectKind.SERVICE) {
        services.put(id.path(), yaml.replaceFirst(", status: .*", "}"));
      }
      cluster.apply(status.containsKey(id.path()) ? withStatus(id.path()) : yaml);
    }
    for (int round = 0; !cluster.reconciler().grants().isEmpty(); round++) {
      assertTrue(round < 3, "the grants do not settle");
      for (var grant : cluster.reconciler().grants()) {
        var path = grant.service().id().path();
        status.put(path, grant.addresses().stream().map(Address::toString).toList());
        cluster.apply(withStatus(path));
      }
    }
  }

  /** Returns the addresses that Heddle has written for a service. */
  String addresses(String path) {
    return String.join(" ", status.getOrDefault(path, List.of()));
  }

  /** Has a node report the nodes with these numbers as silent. */
  void misses(String node, int... others) {
    assertEquals(List.of(), traced.problems());
    var snapshot = traced.store.snapshot();
    var uuid = snapshot.index(Chassis.class, "name", node).iterator().next();
    var missed =
        IntStream.of(others)
            .mapToObj(other -> "10.244." + other + ".2")
            .collect(Collectors.joining(";"));
    var chassis =
        snapshot.get(Chassis.class, uuid).orElseThrow().toBuilder()
            .putOtherConfig("ovn-cms-options", "heddle-kubernetes,heddle-misses=" + missed);
    traced.observe(List.of(Edit.update(uuid, chassis.build(), "other_config")));
    cluster.settle();
  }

  /** Returns a node's notes about addresses that it may hold, with single quotes. */
  List<String> floating(String node) {
    return cluster.port("k8s.node/" + node).orElseThrow().getExternalIdsMap().entrySet().stream()
        .filter(note -> note.getKey().startsWith("heddle-host:floating:"))
        .map(note -> note.getValue().replace('"', '\''))
        .sorted()
        .toList();
  }

  void startBgp() {
    var router =
        LogicalRouter.newBuilder()
            .putOptions("dynamic-routing", "true")
            .putOptions("dynamic-routing-redistribute", "lb");
    var uuid =
        traced.store.snapshot().index(LogicalRouter.class, "name", "k8s.router").iterator().next();
    var peer = BgpPeer.newBuilder().setName("spine").setAddress("198.51.100.254").setLocalAs(65000);
    traced.commit(Edit.update(uuid, router.build(), "options"), Edit.put(peer.build()));
  }

  void assertFault(String text) {
    assertTrue(
        cluster.faults().stream().anyMatch(one -> one.contains(text)), cluster.faults()::toString);
  }

  private String withStatus(String path) {
    var ingress = status.get(path).stream().map(ip -> "{ip: '" + ip + "'}").toList();
    var conditions = ingress.isEmpty() ? "" : "{type: k8s.heddle.io/Allocated}";
    return services
        .get(path)
        .replace(
            "}\n",
            ", status: {conditions: [%s], loadBalancer: {ingress: %s}}}\n"
                .formatted(conditions, ingress));
  }
}
