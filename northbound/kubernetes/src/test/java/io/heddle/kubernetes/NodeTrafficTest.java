package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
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

import io.heddle.v1.LoadBalancer;
import io.heddle.v1.PortGroup;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections from nodes, and those that enter the cluster by them. */
class NodeTrafficTest {
  private static final String WEB =
      "clusterIPs: [10.96.1.1], ports: [{port: 80, nodePort: 30080}], ";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void start() {
    cluster.apply(
        twoNodes()
            + pod("shop/w", "n2", "")
            + pod("shop/c", "n1", "")
            + slice("shop/web", "{addresses: [10.244.2.5], nodeName: n2}"));
  }

  @Test
  void anIpBlockWithTheAddressOfANodeAdmitsThatNode() {
    cluster.apply(
        policy(
            "shop/hook",
            "podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 198.51.100.0/24, except: [198.51.100.1/32, 198.51.100.2/32, 198.51.100.4/32]}}]}]"));
    cluster.apply(node(3, "") + node(4, ""));

    traced.assertPasses("k8s.node/n3 shop/w tcp 443", "shop/w");
    traced.assertFails("k8s.node/n4 shop/w tcp 443", "shop/hook");
    traced.assertFails("shop/c shop/w tcp 443", "shop/hook");
    cluster.apply(node(3, "").replace("198.51.100", "192.0.2"));
    traced.assertFails("k8s.node/n3 shop/w tcp 443", "shop/hook");
  }

  @Test
  void anExceptionForOneAddressOfANodeExcludesTheNode() {
    cluster.apply(
        policy(
            "shop/hook",
            "podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 198.51.100.0/24, except: [198.51.100.4/32]}}]}]"));
    var second = "addresses: [{type: ExternalIP, address: 198.51.100.104}, ";
    cluster.apply(node(3, "") + node(4, "").replace("addresses: [", second));

    traced.assertPasses("k8s.node/n3 shop/w tcp 443", "shop/w");
    traced.assertFails("k8s.node/n4 shop/w tcp 443", "shop/hook");
  }

  @Test
  void hiddenClientsHaveSeveralPortsForTheirAffinity() {
    cluster.apply(service("shop/web", WEB + "sessionAffinity: ClientIP"));
    var notes =
        traced.store.snapshot().rows(PortGroup.class).values().stream()
            .map(row -> row.as(PortGroup.class).getExternalIdsMap())
            .toList()
            .toString();
    assertTrue(notes.matches(".*\"affinityPorts\":.32850,.*,32865].*"), notes);
    traced.assertPasses("k8s.node/n1 10.96.1.1 tcp 32865", "shop/w");
  }

  @ParameterizedTest
  @CsvSource({"198.51.100.1, 8080, true", "198.51.100.2, 8080, false", "198.51.100.1, 6640, false"})
  void aNodePassesClientsOnlyToItsOwnPrograms(String address, String port, boolean passes) {
    cluster.apply(
        service("shop/web", WEB + "externalTrafficPolicy: Local")
            + slice("shop/web", "{addresses: [" + address + "], nodeName: n1}")
                .replace("8080", port));
    var note =
        cluster
            .port("k8s.node/n1")
            .orElseThrow()
            .getExternalIdsOrDefault("heddle-host:program:shop/web", "");
    assertEquals(
        passes
            ? "[{'protocol':'tcp','to':'10.96.1.1','toPort':32849,'program':'198.51.100.1:8080'}]"
            : "",
        note.replace('"', '\''));
  }

  @ParameterizedTest
  @CsvSource({
    "10.244.3.9, 80, pods of Node n3",
    "198.51.100.3, 6443, port 6443 of Node n3",
    "198.51.100.3, 6653, port 6653 of Node n3",
    "192.0.2.50, 80, services of AddressPool lan",
    "192.0.2.60, 80, pods of EgressAddress e",
    "10.250.0.7, 80, pods of Namespace bank"
  })
  void externalIpsTakeNoAddressOfOthers(String ip, int port, String use) {
    var owners =
        node(3, "")
            + PoolCluster.pool("lan", "addresses: [192.0.2.50]")
            + object(
                "EgressAddress", "e", "", "spec: {addresses: [192.0.2.60], namespaceSelector: {}}")
            + annotated(namespace("bank", ""), "k8s.heddle.io/fixed-networks", "10.250.0.0/24");
    cluster.apply(
        service(
            "shop/web",
            "clusterIPs: [10.96.1.1], externalIPs: [%s], ports: [{port: %d}]".formatted(ip, port)));
    cluster.apply(owners);
    assertFalse(serves(ip + ":" + port));
    assertTrue(
        cluster.faults().toString().contains("reserved for " + use), cluster.faults()::toString);
    cluster.delete(owners);
    assertTrue(serves(ip + ":" + port));
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void externalIpsMayUseOtherPortsOfANode() {
    cluster.apply(service("shop/web", WEB + "externalIPs: [198.51.100.1]"));
    assertTrue(serves("198.51.100.1:80"));
  }

  private boolean serves(String vip) {
    return traced.store.snapshot().rows(LoadBalancer.class).values().stream()
        .anyMatch(row -> row.as(LoadBalancer.class).containsVips(vip));
  }
}
