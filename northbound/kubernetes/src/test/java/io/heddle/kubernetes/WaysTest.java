package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Joiner;
import io.heddle.kubernetes.RandomPolicies.Connection;
import io.heddle.kubernetes.RandomPolicies.End;
import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Policies see the same client on each way into a pod. The topic "ways" tries real pods. */
class WaysTest {
  private static final String NODE_PORT =
      "clusterIPs: [10.96.1.1, 'fd00:96::11'], ports: [{port: 80, nodePort: 30080}]";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  /** Returns the objects of a server on n2, whose port 81 has all forms of service. */
  private static String exposed(End server, String protocol, int number, String policy) {
    var spec =
        """
        spec: {clusterIPs: [10.96.1.%1$d, 'fd00:96::%1$d'], externalTrafficPolicy: %3$s,
          ports: [{protocol: %2$s, port: 80, nodePort: 3000%1$d}],
          externalIPs: [192.0.2.1%1$d, '2001:db8:9::1%1$d'],
          loadBalancerSourceRanges: [10.244.0.0/16, 'fd00::/32']},
        status: {loadBalancer: {ingress: [{ip: 192.0.2.2%1$d}, {ip: '2001:db8:9::2%1$d'}]}}"""
            .formatted(number, protocol, policy);
    var endpoints = server.addresses().stream().map("{addresses: ['%s'], nodeName: n2}"::formatted);
    return object("Service", "shop/s" + number, "", spec)
        + slice("shop/s" + number, endpoints.toArray(String[]::new))
            .replace("port: 8080", "port: 81, protocol: " + protocol);
  }

  /** Returns each way as "ADDRESS %s PORT", by IP version. */
  private static List<String> ways(End server, boolean ipv6) {
    var own = ipv6 ? "2001:db8:8::" : "198.51.100.";
    var further = ipv6 ? "2001:db8:7::" : "203.0.113.";
    var ways = new ArrayList<>(List.of(server.addresses().get(ipv6 ? 1 : 0) + " %s 81"));
    ways.addAll(List.of(own + "2 %s 4317", further + "2 %s 4317"));
    for (int number : List.of(1, 2)) {
      ways.add((ipv6 ? "fd00:96::" : "10.96.1.") + number + " %s 80");
      for (int node : List.of(1, 2)) {
        ways.add((ipv6 ? "2001:db8:9::" : "192.0.2.") + node + number + " %s 80");
        ways.add(own + node + " %s 3000" + number);
        ways.add(further + node + " %s 3000" + number);
      }
    }
    return ways;
  }

  private End start(String name, String node, String ports, RandomPolicies made, String protocol) {
    var labels = made.labels();
    var text = Joiner.on(", ").withKeyValueSeparator(": ").join(labels);
    cluster.apply(pod("shop/" + name, node, text, ports));
    var named = ports.isEmpty() ? Map.<String, Integer>of() : Map.of(protocol, 81);
    return new End("shop", name, Map.of(), labels, named, cluster.addresses("shop/" + name));
  }

  @ParameterizedTest
  @Seeds(3)
  void randomPoliciesGiveAPairOfPodsOneVerdictOnAllWays(long seed) {
    var made = new RandomPolicies(new Random(seed * 7919));
    var protocol = made.any(RandomPolicies.PROTOCOLS);
    cluster.apply(
        twoNodes()
            .replaceAll(
                "address: 198.51.100.(.)}", "$0, {type: InternalIP, address: '2001:db8:8::$1'}"));
    var port = "{name: web, protocol: %s, containerPort: 81, hostPort: 4317}".formatted(protocol);
    var server = start("server", "n2", port, made, protocol);
    var clients = List.of(start("far", "n1", "", made, ""), start("near", "n2", "", made, ""));
    cluster.apply(exposed(server, protocol, 1, "Cluster") + exposed(server, protocol, 2, "Local"));
    List.of(1, 2).forEach(node -> report(node, "203.0.113.%1$d;2001:db8:7::%1$d".formatted(node)));
    var verdicts = new HashSet<Boolean>();
    for (int round = 0;
        round < Depth.choose(2, 6) || (round < 100 && verdicts.size() < 2);
        round++) {
      var policies = List.of(made.networkPolicy("shop", "np"), made.clusterPolicy("cnp", 1));
      policies.forEach(one -> cluster.apply(one.yaml()));
      for (var client : clients) {
        int version = made.any(List.of(0, 1));
        boolean allowed =
            RandomPolicies.allows(policies, new Connection(client, server, version, protocol, 81));
        verdicts.add(allowed);
        for (var way : ways(server, version == 1)) {
          var question = client.path() + " " + way.formatted(protocol);
          assertEquals(
              Optional.of("shop/server from " + client.addresses().get(version))
                  .filter(_ -> allowed),
              traced.arrival(question, Optional.empty()),
              () -> question + policies.stream().map(RandomPolicies.Policy::yaml).toList());
        }
      }
    }
    assertEquals(Set.of(true, false), verdicts);
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    traced.assertRestartChangesNothing();
  }

  /** Has a node report addresses that its Node does not list. */
  private void report(int node, String addresses) {
    traced.problems();
    var row = traced.store.snapshot().rowByName(Chassis.class, "n" + node).orElseThrow();
    var chassis = row.as(Chassis.class).toBuilder();
    chassis.putOtherConfig("ovn-cms-options", "heddle-kubernetes,heddle-addresses=" + addresses);
    traced.observe(List.of(Edit.put(row.uuid(), chassis.build())));
    cluster.settle();
  }

  private void startWeb(String spec) {
    cluster.apply(twoNodes() + pod("shop/w", "n2", "app: web") + pod("shop/c", "n1", ""));
    cluster.apply(
        service("shop/web", spec)
            + slice(
                "shop/web",
                "{addresses: [10.244.2.5], nodeName: n2}",
                "{addresses: ['fd00:0:0:2::5'], nodeName: n2}"));
  }

  private void admit(String name, String peers) {
    cluster.apply(policy("shop/" + name, "podSelector: {}, ingress: [{from: [" + peers + "]}]"));
  }

  private boolean admitsHiddenClients(int node, boolean ipv6) {
    var source = (ipv6 ? "fd00:0:0:%d::4" : "10.244.%d.4").formatted(node);
    var question = "k8s.node/n%d %s tcp 80".formatted(node, ipv6 ? "fd00:96::11" : "10.96.1.1");
    return traced.arrival(question, Optional.of(source)).isPresent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cidr: 10.244.0.0/16                                       | false | true
          cidr: 10.0.0.0/8                                          | false | true
          cidr: 'fd00::/32'                                         | false | true
          cidr: 0.0.0.0/0                                           | true  | true
          cidr: 0.0.0.0/0, except: [10.244.0.0/16]                  | true  | false
          cidr: 0.0.0.0/0, except: [10.244.0.0/16, 10.96.0.0/16]    | true  | false
          cidr: '::/0', except: ['fd00::/32']                       | true  | false
          cidr: 0.0.0.0/0, except: [10.0.0.0/8]                     | false | false
          cidr: 0.0.0.0/0, except: [10.244.0.0/16, 10.96.0.0/15]    | false | false
          cidr: 0.0.0.0/0, except: [10.244.0.0/16, 100.64.0.0/14]   | false | false
          cidr: '::/0', except: ['fd00::/8']                        | false | false
          cidr: 0.0.0.0/0, except: [203.0.113.0/24]                 | false | true
          cidr: 0.0.0.0/0, except: [10.244.0.0/16, 203.0.113.0/24]  | false | false
          cidr: 10.244.1.4/32                                       | true  | false
          cidr: 198.51.100.0/24                                     | false | false
          """)
  void anIpBlockAdmitsHiddenClientsOnlyIfItMeansThem(String block, boolean hidden, boolean pods) {
    startWeb(NODE_PORT);
    admit("block", "{ipBlock: {" + block + "}}");
    boolean ipv6 = block.contains("::");

    assertEquals(hidden, admitsHiddenClients(1, ipv6));
    assertEquals(
        pods, traced.trace("shop/c " + (ipv6 ? "fd00:96::11" : "10.96.1.1") + " tcp 80").works());
    assertEquals(List.of(), traced.problems());
  }

  @ParameterizedTest
  @CsvSource({
    "10.244.0.0/16, 10.244.0.0/16, true",
    "10.244.0.0/16, 10.244.0.0/15, false",
    "10.224.0.0/11, 10.224.0.0/11, true"
  })
  void aKnownPodNetworkDecidesWhichExceptionsAreOfTheCluster(
      String pods, String exception, boolean hidden) {
    cluster.configure("pod.networks", pods);
    startWeb(NODE_PORT);
    admit("block", "{ipBlock: {cidr: 0.0.0.0/0, except: [" + exception + "]}}");

    assertEquals(hidden, admitsHiddenClients(1, false));
  }

  @Test
  void otherRulesStillAdmitHiddenClients() {
    startWeb(NODE_PORT);
    admit("pods", "{ipBlock: {cidr: 10.244.0.0/16}}, {ipBlock: {cidr: 10.244.1.4/32}}");
    assertTrue(admitsHiddenClients(1, false));
    assertFalse(admitsHiddenClients(2, false));
    admit("all", "");
    assertTrue(admitsHiddenClients(2, false));
  }

  @Test
  void ipBlocksFollowNewNodes() {
    startWeb(NODE_PORT);
    admit("pods", "{ipBlock: {cidr: 10.244.3.0/24}}");
    cluster.apply(node(3, ""));
    assertFalse(admitsHiddenClients(3, false));
    admit("pods", "{ipBlock: {cidr: 0.0.0.0/0, except: [10.244.4.0/24]}}");
    cluster.apply(node(4, ""));
    assertTrue(admitsHiddenClients(4, false));
    traced.assertRestartChangesNothing();
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.1, 30080",
    "198.51.100.2, 30080",
    "203.0.113.2, 30080",
    "10.244.2.2, 30080",
    "198.51.100.2, 4317",
    "203.0.113.2, 4317",
    "192.0.2.7, 80",
    "192.0.2.80, 80",
    "10.96.1.1, 80"
  })
  void noEndpointLeadsAPodThroughANodeToAnotherPod(String address, int port) {
    var server = pod("shop/w", "n2", "", "{containerPort: 8080, hostPort: 4317}");
    var web =
        service(
            "shop/web",
            NODE_PORT
                + ", externalIPs: [192.0.2.7]}, status: {loadBalancer: {ingress: [{ip: 192.0.2.80}]}");
    cluster.apply(twoNodes() + pod("shop/c", "n1", "") + relay(address, port));
    var question = "shop/c 10.96.1.9 tcp 80";
    assertTrue(traced.trace(question).works());

    cluster.apply(server + web + slice("shop/web", "{addresses: [10.244.2.5], nodeName: n2}"));
    report(2, "203.0.113.2");
    traced.assertFails(question, "no back end");
    cluster.assertFault("the endpoint %s:%d gets no connections".formatted(address, port));
    traced.assertRestartChangesNothing();

    cluster.delete(server + web);
    assertTrue(traced.trace(question).works());
    assertEquals(List.of(), cluster.faults());
  }

  @ParameterizedTest
  @CsvSource({
    "198.51.100.1, 4317",
    "203.0.113.9, 4318",
    "203.0.113.9, 30080",
    "198.51.100.2, 8080"
  })
  void otherEndpointsOutsideThePodNetworkStay(String address, int port) {
    var ports =
        "{containerPort: 80, hostPort: 4317}, {containerPort: 80, hostPort: 4318, hostIP: 203.0.113.9}";
    startWeb(NODE_PORT);
    // A program in the node's network, whose service has the node's address.
    cluster.apply(
        service(
                "shop/host",
                "clusterIPs: [10.96.1.8], ports: [{port: 8080}], externalIPs: [198.51.100.2]")
            + slice("shop/host", "{addresses: [198.51.100.2], nodeName: n2}"));
    cluster.apply(pod("shop/h", "n2", "", ports) + relay(address, port));

    assertTrue(traced.trace("shop/c 10.96.1.9 tcp 80").works());
    assertEquals(List.of(), cluster.faults());
  }

  /** Returns a service without a selector, at 10.96.1.9. */
  private static String relay(String address, int port) {
    return service("shop/relay", "clusterIPs: [10.96.1.9], ports: [{port: 80}]")
        + slice("shop/relay", "{addresses: [%s], nodeName: n2}".formatted(address))
            .replace("port: 8080", "port: " + port);
  }

  @Test
  void sourceRangesChooseAmongPods() {
    startWeb(
        NODE_PORT
            + ", loadBalancerSourceRanges: [10.244.1.5/32]},"
            + " status: {loadBalancer: {ingress: [{ip: 192.0.2.80}]}");
    cluster.apply(pod("shop/other", "n1", ""));

    assertEquals("shop/w", traced.receiver("shop/c 192.0.2.80 tcp 80"));
    traced.assertFails("shop/other 192.0.2.80 tcp 80", "loadBalancerSourceRanges");
    assertEquals("shop/w", traced.receiver("shop/other 10.96.1.1 tcp 80"));
  }

  @Test
  void aHostPortTakesOnlyAddressesOfItsNode() {
    var ports =
        "{containerPort: 80, hostPort: 81, hostIP: 203.0.113.9}, {containerPort: 80, hostPort: 82}";
    cluster.apply(twoNodes() + pod("shop/w", "n2", "", ports) + pod("shop/c", "n1", ""));
    assertEquals("k8s.node/n1", traced.receiver("shop/c 203.0.113.9 tcp 81"));
    assertEquals("k8s.node/n1", traced.receiver("shop/c 198.51.100.2 tcp 81"));

    cluster.apply(node(2, "topology.kubernetes.io/zone: b").replace("100.2", "100.22"));
    assertEquals("shop/w", traced.receiver("shop/c 198.51.100.22 tcp 82"));
    assertEquals("k8s.node/n1", traced.receiver("shop/c 198.51.100.2 tcp 82"));
  }

  @Test
  void anAddressOfSeveralNodesMeansTheOwnOne() {
    var port = "{containerPort: 80, hostPort: 82}";
    cluster.apply(twoNodes() + pod("shop/w", "n2", "", port));
    cluster.apply(pod("shop/far", "n1", "") + pod("shop/near", "n2", ""));
    report(2, "172.17.0.1");
    assertEquals("shop/w", traced.receiver("shop/far 172.17.0.1 tcp 82"));
    report(1, "172.17.0.1");
    assertEquals("k8s.node/n1", traced.receiver("shop/far 172.17.0.1 tcp 82"));
    assertEquals("shop/w", traced.receiver("shop/near 172.17.0.1 tcp 82"));
    traced.assertRestartChangesNothing();
    report(1, "");
    assertEquals("shop/w", traced.receiver("shop/far 172.17.0.1 tcp 82"));
  }

  /** As in the nodes' own rules. */
  @Test
  void aServiceAtANodesAddressPrecedesAHostPort() {
    startWeb(NODE_PORT + ", externalIPs: [198.51.100.1]");
    cluster.apply(pod("shop/h", "n1", "", "{containerPort: 80, hostPort: 80}"));
    assertEquals("shop/w", traced.receiver("shop/c 198.51.100.1 tcp 80"));
    assertEquals(List.of(), traced.problems());
  }

  @Test
  void thePolicyLocalLeadsPodsOfOtherNodesToTheBackEndsOfTheNode() {
    startWeb(NODE_PORT + ", externalTrafficPolicy: Local");
    cluster.apply(
        slice(
            "shop/web",
            "{addresses: [10.244.1.5], nodeName: n1}",
            "{addresses: [10.244.2.5], nodeName: n2}"));
    cluster.apply(node(3, "") + pod("shop/far", "n3", "") + pod("shop/near", "n2", ""));

    assertEquals("shop/c", traced.receiver("shop/far 198.51.100.1 tcp 30080"));
    assertEquals("shop/w", traced.receiver("shop/far 198.51.100.2 tcp 30080"));
    // The tracer takes the first back end.
    assertEquals("shop/c", traced.receiver("shop/near 198.51.100.2 tcp 30080"));
  }

  @Test
  void aNodePortTakesNoRoomForEachNode() {
    startWeb(NODE_PORT);
    var before = traced.store.snapshot().values(LoadBalancer.class).toList();
    cluster.apply(node(3, "") + namespace("other", ""));

    assertEquals(before, traced.store.snapshot().values(LoadBalancer.class).toList());
    assertEquals("shop/w", traced.receiver("shop/c 198.51.100.3 tcp 30080"));
  }

  /** A member of the former release would drop the VIP, and with it the open connections. */
  @Test
  void addressSetsWaitForTheFormatVersion() {
    setFormat(FormatVersion.OLDEST);
    startWeb(NODE_PORT + ", externalTrafficPolicy: Local");
    assertFalse(
        traced.store.snapshot().values(LoadBalancer.class).toList().toString().contains("$"));
    assertEquals("shop/w", traced.receiver("shop/c 198.51.100.1 tcp 30080"));
    assertEquals("k8s.node/n2", traced.receiver("shop/w 198.51.100.1 tcp 30080"));

    setFormat(FormatVersion.VERSION);
    cluster.settle();
    assertEquals("shop/w", traced.receiver("shop/c 198.51.100.1 tcp 30080"));
    assertEquals("shop/w", traced.receiver("shop/w 198.51.100.1 tcp 30080"));
  }

  private void setFormat(int version) {
    var row = ClusterVersion.newBuilder().setVersion(version).build();
    traced.observe(List.of(Edit.put(FormatVersion.ROW, row)));
  }
}
