package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.slice;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.LogicalRouter;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The routes that BGP announces for nodes and load balancers. */
class AnnouncementsTest {
  private static final String ADDRESS = "203.0.113.7/32 198.51.100.";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private static String node(int number, String ready, String labels) {
    return object(
        "Node",
        "n" + number,
        labels,
        ("spec: {podCIDRs: [10.244.%1$d.0/24, 'fd00:0:0:%1$d::/64']}, status: {conditions: [{type: Ready, status: '%2$s'}],"
                + " addresses: [{type: InternalIP, address: 198.51.100.%1$d}, {type: InternalIP, address: '2001:db8::%1$d'}]}")
            .formatted(number, ready));
  }

  private static String service(String policy) {
    return object(
        "Service",
        "shop/web",
        "",
        "spec: {clusterIPs: [10.96.0.7], ports: [{port: 80}], externalIPs: [192.0.2.7], externalTrafficPolicy: "
            + policy
            + "}, status: {loadBalancer: {ingress: [{ip: 203.0.113.7}]}}");
  }

  private void redistribute(String kinds) {
    var router =
        LogicalRouter.newBuilder()
            .putOptions("dynamic-routing", "true")
            .putOptions("dynamic-routing-redistribute", kinds);
    var uuid =
        traced.store.snapshot().index(LogicalRouter.class, "name", "k8s.router").iterator().next();
    traced.commit(
        Edit.update(uuid, router.build(), "options"),
        Edit.put(
            BgpPeer.newBuilder()
                .setName("spine")
                .setAddress("198.51.100.254")
                .setLocalAs(65000)
                .build()));
  }

  @Test
  void podNetworksHaveTheirNodeAsNextHop() {
    cluster.apply(node(1, "True", "") + node(2, "False", "") + service("Cluster"));
    assertEquals(Map.of(), traced.store.snapshot().rows(BgpRoute.class));

    redistribute("connected");
    var routes =
        List.of(
            "10.244.1.0/24 198.51.100.1",
            "10.244.2.0/24 198.51.100.2",
            "fd00:0:0:1::/64 2001:db8::1",
            "fd00:0:0:2::/64 2001:db8::2");
    assertEquals(routes, traced.announcements());
    assertEquals(List.of(), traced.problems());
    cluster.restart();
    assertEquals(routes, traced.announcements());

    cluster.delete(node(2, "False", ""));
    assertEquals(List.of(routes.get(0), routes.get(2)), traced.announcements());
    redistribute("");
    assertEquals(List.of(), traced.announcements());
  }

  @Test
  void loadBalancersHaveTheNodesThatCanServeThem() {
    var excluded = "node.kubernetes.io/exclude-from-external-load-balancers: ''";
    cluster.apply(
        node(1, "True", "") + node(2, "True", "") + node(3, "True", excluded) + service("Cluster"));
    redistribute("lb");
    assertEquals(List.of(ADDRESS + 1, ADDRESS + 2), traced.announcements());

    cluster.apply(node(1, "Unknown", ""));
    assertEquals(List.of(ADDRESS + 2), traced.announcements());

    cluster.apply(node(1, "True", "") + service("Local"));
    assertEquals(List.of(), traced.announcements());
    cluster.apply(
        slice(
            "shop/web",
            "{addresses: [10.244.1.5], nodeName: n1}",
            "{addresses: [10.244.2.5], nodeName: n2, conditions: {ready: false}}"));
    assertEquals(List.of(ADDRESS + 1), traced.announcements());
  }

  @Test
  void aNewNodeReplacesAtMostOneNextHop() {
    cluster.apply(
        IntStream.rangeClosed(1, 30)
                .mapToObj(n -> node(n, "True", ""))
                .collect(Collectors.joining())
            + service("Cluster"));
    redistribute("lb");
    var before = new HashSet<>(traced.announcements());
    assertEquals(16, before.size());
    cluster.apply(node(31, "True", ""));
    before.retainAll(traced.announcements());
    assertTrue(before.size() >= 15, before::toString);
  }
}
