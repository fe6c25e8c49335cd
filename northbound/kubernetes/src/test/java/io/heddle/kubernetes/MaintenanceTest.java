package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.PoolCluster.balancer;
import static io.heddle.kubernetes.PoolCluster.pool;
import static io.heddle.kubernetes.PoolCluster.readyNode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rolling updates, drained nodes, and Nodes that change under running pods. */
class MaintenanceTest {
  private static final String LAN = pool("lan", "addresses: [192.0.2.50]");
  private static final String LOCAL = balancer("shop/web", 1, "externalTrafficPolicy: Local");
  private static final String DRAINING = "ready: false, terminating: true";
  private static final String OUT = " 203.0.113.9 tcp 443";
  private static final String RENUMBERED =
      readyNode(3, "").replace("10.244.3.", "10.244.9.").replace("0:3::", "0:9::");
  private static final String EGRESS =
      object(
          "EgressAddress",
          "e",
          "",
          "spec: {addresses: [192.0.2.60], namespaceSelector: {}, podSelector: {matchLabels: {out: ''}}, nodeSelector: {matchLabels: {name: n1}}}");

  private final PoolCluster site = new PoolCluster();
  private final TracedCluster traced = site.traced;
  private final TestCluster cluster = site.cluster;

  private static String endpoint(int node, String conditions) {
    return "{addresses: [10.244.%1$d.5], nodeName: n%1$d, conditions: {%2$s}}"
        .formatted(node, conditions);
  }

  private static String former(int node) {
    return "{'node':'10.244.%1$d.2','gateway':'198.51.100.%1$d'}".formatted(node);
  }

  /** Starts a pod, and returns its object with the addresses in its status. */
  private String start(String yaml) {
    cluster.apply(yaml);
    var ips =
        cluster.addresses(Manifests.id(Manifests.parse(yaml).get(0)).path()).stream()
            .map(ip -> "{ip: '" + ip + "'}");
    var running = yaml.replace("}\n", ", status: {podIPs: " + ips.toList() + "}}\n");
    cluster.apply(running);
    return running;
  }

  private List<String> notes(String node, String kind) {
    return traced.notes("k8s.node/" + node).entrySet().stream()
        .filter(note -> note.getKey().startsWith("heddle-host:" + kind))
        .map(note -> note.getValue().replace('"', '\''))
        .sorted()
        .toList();
  }

  @Test
  void theHoldersOfAPoolsAddressKnowTheFormerOnes() {
    site.apply(LAN, LOCAL, slice("shop/web", endpoint(2, "")));
    site.apply(slice("shop/web", endpoint(2, DRAINING + ", serving: false")));
    assertEquals(
        List.of("[{'address':'192.0.2.50','nodes':['10.244.2.2'],'layer2':true}]"),
        site.floating("n2"));

    site.apply(slice("shop/web", endpoint(2, DRAINING), endpoint(1, "")));
    site.apply(slice("shop/web", endpoint(2, DRAINING), endpoint(1, DRAINING), endpoint(3, "")));
    var note = "[{'address':'192.0.2.50','nodes':['10.244.%d.2'],'layer2':true,'former':[%s,%s]}]";
    for (var node : List.of("n1", "n2", "n3")) {
      assertEquals(List.of(note.formatted(3, former(1), former(2))), site.floating(node));
    }
    traced.assertRestartChangesNothing();
    site.apply(slice("shop/web", endpoint(2, "")));
    assertEquals(List.of(note.formatted(2, former(3), former(1))), site.floating("n2"));
  }

  @Test
  void anAddressLeavesACordonedNodeUnlessThatHasItsAffinity() {
    var both = pool("lan", "addresses: [192.0.2.50/31], nodeSelector: {matchLabels: {name: n2}}");
    site.apply(
        both,
        balancer("shop/plain", 1, ""),
        balancer("shop/sticky", 2, "sessionAffinity: ClientIP"));
    site.apply(pool("lan", "addresses: [192.0.2.50/31]"));
    site.apply(readyNode(2, "").replace("spec: {", "spec: {unschedulable: true, "));
    var drained =
        List.of(
            "[{'address':'192.0.2.50','nodes':['10.244.3.2','10.244.1.2','10.244.2.2'],'layer2':true,'former':["
                + former(2)
                + "]}]",
            "[{'address':'192.0.2.51','nodes':['10.244.2.2','10.244.3.2','10.244.1.2'],'layer2':true}]");
    assertEquals(drained, site.floating("n3"));
    site.apply(readyNode(2, ""));
    assertEquals(drained, site.floating("n3"));
  }

  @Test
  void nextHopsOfBgpKnowTheNodesThatDrain() {
    site.apply(
        pool("far", "addresses: [203.0.113.7], announce: BGP"),
        LOCAL,
        slice("shop/web", endpoint(2, DRAINING)));
    site.startBgp();
    assertEquals(List.of("203.0.113.7/32 198.51.100.2"), traced.announcements());
    site.apply(slice("shop/web", endpoint(2, DRAINING), endpoint(3, "")));
    assertEquals(List.of("203.0.113.7/32 198.51.100.3"), traced.announcements());
    var note =
        List.of(
            "[{'address':'203.0.113.7','nodes':[],'layer2':false,'former':[" + former(2) + "]}]");
    assertEquals(
        List.of(List.of(), note, note), Stream.of("n1", "n2", "n3").map(site::floating).toList());
    site.apply(slice("shop/web", endpoint(3, "")));
    assertEquals(List.of(), site.floating("n3"));
  }

  @Test
  void runningPodsKeepTheNetworksOfTheirDeletedNode() {
    cluster.apply(
        annotated(namespace("shop", ""), Namespace.FIXED_NETWORKS, "10.250.0.0/24,fd00:250::/64")
            + EGRESS);
    start(pod("shop/client", "n2", ""));
    var old = start(pod("shop/old", "n3", "out: ''"));
    var fixed =
        start(annotated(pod("shop/fixed", "n3", ""), Pod.ADDRESSES, "10.250.0.1,fd00:250::1"));
    cluster.apply(
        service("shop/web", "clusterIPs: [10.96.0.9], ports: [{port: 80}]")
            + service(
                "shop/near",
                "clusterIPs: [10.96.0.8], ports: [{port: 80}], internalTrafficPolicy: Local")
            + slice("shop/web", endpoint(3, ""))
            + slice("shop/near", endpoint(3, "")));
    var before = Map.of("old", traced.notes("shop/old"), "fixed", traced.notes("shop/fixed"));
    Runnable undisturbed =
        () -> {
          assertEquals(
              before, Map.of("old", traced.notes("shop/old"), "fixed", traced.notes("shop/fixed")));
          assertEquals("shop/old", traced.receiver("shop/client 10.96.0.9 tcp 80"));
          assertEquals("shop/old", traced.receiver("shop/fixed 10.96.0.8 tcp 80"));
          assertEquals("shop/old", traced.receiver("shop/client fd00:0:0:3::5 tcp 80"));
          assertEquals("k8s.node/n1", traced.receiver("shop/old" + OUT));
          assertEquals("k8s.node/n3", traced.receiver("shop/fixed" + OUT));
          traced.assertRestartChangesNothing();
        };
    cluster.delete(readyNode(3, ""));
    undisturbed.run();
    cluster.apply(object("Node", "n3", "", "spec: {}"));
    undisturbed.run();
    cluster.apply(RENUMBERED + pod("shop/new", "n3", ""));
    undisturbed.run();
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    assertEquals("10.244.9.5", cluster.addresses("shop/new").get(0));
    assertEquals("shop/old", traced.receiver("shop/new shop/old tcp 80"));
    assertTrue(notes("n1", "pods:n3").get(0).contains("10.244.3.0/24"));
    cluster.apply(policy("shop/closed", "podSelector: {}"));
    assertEquals("shop/old", traced.receiver("k8s.node/n3 shop/old tcp 80"));

    cluster.delete(old + fixed);
    assertEquals(List.of("['10.244.9.0/24','fd00:0:0:9::/64']"), notes("n1", "pods:n3"));
    traced.assertRestartChangesNothing();
  }

  @Test
  void aRunningPodKeepsItsOnlyAddressWhenItsNodeGetsBothVersions() {
    cluster.apply(readyNode(3, "").replace(", 'fd00:0:0:3::/64'", ""));
    start(pod("shop/old", "n3", ""));
    var before = traced.notes("shop/old");
    for (var node : List.of(readyNode(3, ""), RENUMBERED)) {
      cluster.apply(node);
      assertEquals(before, traced.notes("shop/old"));
      assertEquals("k8s.node/n3", traced.receiver("shop/old" + OUT));
      traced.assertRestartChangesNothing();
    }
  }

  @Test
  void aDeletedNodeEndsWithItsLastPodOrWhenAnotherGetsItsNetwork() {
    var last = start(pod("shop/a", "n2", ""));
    start(pod("shop/b", "n3", ""));
    cluster.restartWithout(readyNode(2, "") + readyNode(3, ""));
    assertTrue(cluster.port("shop/a").isPresent() && cluster.port("shop/b").isPresent());
    cluster.delete(last);
    assertFalse(cluster.port("k8s.node/n2").isPresent());
    cluster.apply(readyNode(4, "").replace("10.244.4.", "10.244.3."));
    assertFalse(cluster.port("k8s.node/n3").isPresent());
    cluster.assertFault("shop/b: its node n3 does not exist");
  }

  @Test
  void heddleGivesANodeItsFormerNetworksAgain() {
    cluster.configure("pod.networks", "10.244.0.0/16,fd00::/56");
    start(pod("shop/old", "n3", ""));
    cluster.delete(readyNode(3, ""));
    assertEquals("", cluster.patches("Node n3"));
    cluster.apply(object("Node", "n3", "", "spec: {}"));
    cluster.assertPatch("Node n3", "'podCIDRs':['10.244.3.0/24','fd00:0:0:3::/64']");
  }

  @Test
  void nodesLearnTheirAddressesWithTheInternalOnesFirst() {
    var moved =
        readyNode(3, "")
            .replace("100.3}", "100.33}")
            .replace("addresses: [", "addresses: [{type: ExternalIP, address: 203.0.113.3}, ");
    cluster.apply(moved);
    var note = List.of("['198.51.100.33','203.0.113.3']");
    assertEquals(note, notes("n1", "addresses:n3"));
    cluster.configure("secondary", "true");
    assertEquals(note, notes("n3", "addresses:n3"));
  }

  @Test
  void nodesLearnWhenTheOwnerOfATranslatedAddressEnds() {
    var selected = pod("shop/a", "n3", "out: ''");
    var vm = MachinesTest.launcher("shop", 1, "n2");
    cluster.apply(selected + pod("shop/b", "n3", "") + vm);
    cluster.apply(EGRESS);
    assertEquals(List.of("['10.244.2.5','fd00:0:0:2::5']"), notes("n2", "exit:"));
    cluster.delete(pod("shop/b", "n3", "") + vm);
    assertEquals(List.of(), notes("n2", "exit:"));
    assertEquals(List.of(), notes("n1", "ended"));
    cluster.restartWithout(selected);
    assertLinesMatch(List.of("\\['10.244.3.5 (\\w+)','fd00:0:0:3::5 \\1']"), notes("n1", "ended"));
    assertEquals(List.of(), notes("n3", "ended"));
    traced.assertRestartChangesNothing();
  }
}
