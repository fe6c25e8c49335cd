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

import com.google.gson.JsonParser;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Gives n2 the addresses of these services, and cordons it. */
  private void cordonHolder(String... objects) {
    site.apply(pool("lan", "addresses: [192.0.2.50/31], nodeSelector: {matchLabels: {name: n2}}"));
    site.apply(objects);
    site.apply(pool("lan", "addresses: [192.0.2.50/31]"));
    site.apply(readyNode(2, "").replace("spec: {", "spec: {unschedulable: true, "));
  }

  private static String shared(String name, int number, String spec) {
    var service = balancer("shop/" + name, number, spec).replace("port: 80", "port: 8" + number);
    return annotated(service, "k8s.heddle.io/allow-shared-ip", "x");
  }

  /** Returns the note for 192.0.2.50 with these candidates, after n2 has given it up. */
  private static String movedTo(String candidates, boolean serves) {
    return "[{'address':'192.0.2.50','nodes':[%s],'layer2':true,'former':[%s]}]"
        .formatted(candidates, serves ? former(2).replace("}", ",'serves':true}") : former(2));
  }

  @Test
  void anAddressLeavesACordonedNodeWithAllItsServices() {
    cordonHolder(shared("plain", 1, ""), shared("sticky", 2, "sessionAffinity: ClientIP"));
    var note = movedTo("'10.244.3.2','10.244.1.2','10.244.2.2'", true);
    assertEquals(List.of(note, note), site.floating("n3"));
    site.apply(readyNode(2, ""));
    assertEquals(List.of(note, note), site.floating("n3"));
    traced.assertRestartChangesNothing();
  }

  @Test
  void anAddressStaysWithTheLocalBackEndsOfSessionAffinity() {
    var local = "externalTrafficPolicy: Local, selector: {app: web}";
    var ready = new String[] {endpoint(2, ""), endpoint(3, "")};
    cordonHolder(
        shared("plain", 1, local),
        shared("sticky", 2, local + ", sessionAffinity: ClientIP"),
        slice("shop/plain", ready),
        slice("shop/sticky", ready));
    var note = "[{'address':'192.0.2.50','nodes':['10.244.2.2','10.244.3.2'],'layer2':true}]";
    assertEquals(List.of(note, note), site.floating("n3"));

    site.apply(shared("sticky", 2, local));
    note = movedTo("'10.244.3.2','10.244.2.2'", true);
    assertEquals(List.of(note, note), site.floating("n3"));
    var evicted = new String[] {endpoint(2, DRAINING), endpoint(3, "")};
    site.apply(slice("shop/plain", evicted), slice("shop/sticky", evicted));
    note = movedTo("'10.244.3.2'", false);
    assertEquals(List.of(note, note), site.floating("n3"));
  }

  /** Returns the back end of each group of hidden clients that arrive at a node. */
  private List<String> choices(int node, String protocol) {
    var entry =
        JsonParser.parseString(notes("n" + node, "entry:").get(0))
            .getAsJsonArray()
            .get(0)
            .getAsJsonObject();
    var groups =
        entry.has("affinityPorts")
            ? entry.getAsJsonArray("affinityPorts").asList()
            : List.of(entry.get("toPort"));
    return groups.stream()
        .map(port -> "k8s.node/n%d 10.96.0.1 %s %s".formatted(node, protocol, port))
        .map(question -> traced.arrival(question, Optional.of("10.244." + node + ".4")))
        .map(arrival -> arrival.orElseThrow().replaceFirst(" from .*", ""))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tcp", "udp", "sctp"})
  void allNodesChooseTheSameBackEndForHiddenClients(String protocol) {
    Consumer<List<Integer>> serve =
        numbers ->
            cluster.apply(
                slice("shop/web", numbers.stream().map(n -> endpoint(n, "")).toArray(String[]::new))
                    .replace("port: 8080", "port: 8080, protocol: " + protocol));
    List.of(1, 2, 3).forEach(node -> cluster.apply(pod("shop/w" + node, "n" + node, "")));
    site.apply(
        LAN,
        balancer("shop/web", 1, "sessionAffinity: ClientIP")
            .replace("port: 80", "port: 80, protocol: " + protocol));
    serve.accept(List.of(1, 2, 3));
    var before = choices(1, protocol);
    assertEquals(protocol.equals("tcp") ? 3 : 1, Set.copyOf(before).size());
    assertEquals(List.of(before, before), List.of(choices(2, protocol), choices(3, protocol)));

    for (int lost = 1; lost <= 3; lost++) {
      serve.accept(List.of(lost % 3 + 1, (lost + 1) % 3 + 1));
      var after = choices(2, protocol);
      for (int group = 0; group < before.size(); group++) {
        assertEquals(
            !before.get(group).equals("shop/w" + lost), before.get(group).equals(after.get(group)));
      }
    }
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
