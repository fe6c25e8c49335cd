package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.HostNotes;
import io.heddle.v1.LoadBalancer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The expected back ends are those of "Virtual IPs and Service Proxies" in Kubernetes' manual. */
class ServicesTest {
  private static final String WEB = "clusterIPs: [10.96.1.1, 'fd00:96::11'], ports: [{port: 80}]";
  private static final String ONE = "{addresses: [10.244.1.6], nodeName: n1";
  private static final String TWO = "{addresses: [10.244.2.6], nodeName: n2";
  private static final String DRAINING =
      ", conditions: {ready: false, serving: true, terminating: true}}";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void startPods() {
    cluster.apply(twoNodes() + pod("shop/c1", "n1", "") + pod("shop/c2", "n2", ""));
    cluster.apply(pod("shop/w1", "n1", "app: web") + pod("shop/w2", "n2", "app: web"));
  }

  @AfterEach
  void nothingIsReported() {
    assertEquals(
        List.of(), traced.problems().stream().filter(p -> !p.contains("no back end")).toList());
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void podsAndNodesReachAServiceByItsNameInBothIpVersions() {
    cluster.apply(
        service("shop/web", WEB + ", externalIPs: [10.0.0.9]")
            + slice("shop/web", TWO + "}", "{addresses: ['fd00:0:0:2::6']}"));

    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w2");
    assertTrue(traced.trace("shop/c1 shop/web tcp 80").steps().toString().contains("10.96.1.1"));
    traced.assertPasses("shop/c1 10.0.0.9 tcp 80", "shop/w2");
    traced.assertPasses("k8s.node/n1 shop/web tcp 80", "shop/w2");
    traced.assertPasses("shop/c2 fd00:96::11 tcp 80", "shop/w2");
    traced.assertFails(
        "shop/c1 shop/web tcp 81", "does not serve TCP port 81; name one of its ports: tcp 80");
  }

  @Test
  void policiesSeeTheBackEndAndNeverKeepAPodFromItself() {
    cluster.apply(service("shop/web", WEB) + slice("shop/web", TWO + "}"));
    cluster.apply(policy("shop/closed", "podSelector: {}, policyTypes: [Ingress, Egress]"));
    traced.assertFails("shop/c1 shop/web tcp 80", "shop/closed");
    traced.assertPasses("shop/w2 shop/web tcp 80", "");

    var web = "[{podSelector: {matchLabels: {app: web}}}], ports: [{port: 8080}]}]";
    cluster.apply(policy("shop/open", "podSelector: {}, ingress: [{}], egress: [{to: " + web));
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w2");
  }

  @Test
  void terminatingBackEndsServeOnlyIfNoneIsReady() {
    cluster.apply(service("shop/web", WEB) + slice("shop/web", ONE + DRAINING, TWO + "}"));
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w2");

    cluster.apply(
        slice("shop/web", ONE + DRAINING, TWO + ", conditions: {ready: false, serving: false}}"));
    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w1");

    cluster.apply(slice("shop/web"));
    traced.assertFails("shop/c2 shop/web tcp 80", "back end");
  }

  @Test
  void thePolicyLocalUsesOnlyTheClientsNode() {
    cluster.apply(
        service("shop/web", WEB + ", internalTrafficPolicy: Local")
            + slice("shop/web", ONE + "}", TWO + DRAINING));
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w1");
    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w2");

    cluster.apply(slice("shop/web", ONE + "}"));
    traced.assertFails("shop/c2 shop/web tcp 80", "");
  }

  @Test
  void theLimitOnBackEndsAppliesToEachNodeWithThePolicyLocal() {
    var many =
        IntStream.range(0, 1000)
            .mapToObj(i -> "{addresses: [10.1." + i / 250 + "." + i % 250 + "], nodeName: n1}");
    var all = Stream.concat(many, Stream.of(TWO + "}")).toArray(String[]::new);
    cluster.apply(
        service(
                "shop/web",
                "clusterIP: 10.96.1.1, ports: [{port: 80}], internalTrafficPolicy: Local")
            + slice("shop/web", all));

    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w2");
  }

  @Test
  void hintsCountOnlyIfAllBackEndsHaveThem() {
    var first = ONE + ", hints: {forZones: [{name: a}]}}";
    cluster.apply(
        service("shop/web", WEB)
            + slice("shop/web", first, TWO + ", hints: {forZones: [{name: b}]}}"));
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w1");
    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w2");

    cluster.apply(node(3, "") + pod("shop/c3", "n3", ""));
    traced.assertPasses("shop/c3 shop/web tcp 80", "shop/w1");

    // The tracer takes the first back end.
    cluster.apply(slice("shop/web", first, TWO + "}"));
    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w1");

    cluster.apply(
        slice(
            "shop/web",
            ONE + ", hints: {forNodes: [{name: n1}]}}",
            TWO + ", hints: {forNodes: [{name: n2}]}}"));
    traced.assertPasses("shop/c2 shop/web tcp 80", "shop/w2");
    traced.assertPasses("shop/c3 shop/web tcp 80", "shop/w1");
  }

  @Test
  void nodesTranslateExternalDestinationsIntoAPortWithTheRightPolicy() {
    var spec =
        "clusterIPs: [10.96.1.1], ports: [{port: 80, nodePort: 30080}], externalTrafficPolicy: Local,"
            + " healthCheckNodePort: 31000, loadBalancerSourceRanges: [' 203.0.113.7/24']},"
            + " status: {loadBalancer: {ingress: [{ip: 192.0.2.80}, {ip: 192.0.2.81, ipMode: Proxy}]}";
    cluster.apply(service("shop/web", spec) + slice("shop/web", ONE + "}", TWO + "}"));

    var notes = HostNotes.of(cluster.port("k8s.node/n2").orElseThrow(), traced.store.snapshot());
    var target = "\"to\":\"10.96.1.1\",\"toPort\":32849,\"insidePort\":80,\"keepClient\":true";
    assertEquals(
        "[{\"address\":\"\",\"protocol\":\"tcp\",\"port\":30080,"
            + target
            + "},"
            + "{\"address\":\"192.0.2.80\",\"protocol\":\"tcp\",\"port\":80,"
            + target
            + ",\"sources\":[\"203.0.113.0/24\"]}]",
        notes.get("heddle-host:entry:services/shop/web"));
    assertEquals("31000", notes.get("heddle-host:health:shop/web"));
    assertEquals("1", notes.get("heddle-host:local:shop/web"));
    traced.assertPasses("k8s.node/n2 10.96.1.1 tcp 32849", "shop/w2");
    traced.assertPasses("k8s.node/n2 10.96.1.1 tcp 80", "shop/w1");
    traced.assertPasses("shop/c1 192.0.2.80 tcp 80", "k8s.node/n1");
  }

  @Test
  void aPolicyKnowsAPodAtThePortOfItsOwnNode() {
    var spec =
        "clusterIP: 10.96.1.1, ports: [{port: 80, nodePort: 30080}], externalTrafficPolicy: Local";
    cluster.apply(service("shop/web", spec) + slice("shop/web", TWO + "}"));
    cluster.apply(policy("shop/own", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]"));

    traced.assertPasses("shop/c2 198.51.100.2 tcp 30080", "shop/w2");
    traced.assertPasses("shop/c1 198.51.100.1 tcp 30080", "shop/w2");
    traced.assertPasses("shop/c1 198.51.100.2 tcp 30080", "shop/w2");
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w2");

    cluster.apply(node(2, "topology.kubernetes.io/zone: b").replace("100.2", "100.22"));
    traced.assertPasses("shop/c2 198.51.100.22 tcp 30080", "shop/w2");
  }

  @Test
  void headlessServicesAndThoseOfOtherProxiesHaveNoRows() {
    cluster.apply(
        service("shop/headless", "clusterIP: None, ports: [{port: 80}]")
            + Manifests.object(
                "Service",
                "shop/other",
                "service.kubernetes.io/service-proxy-name: x",
                "spec: {" + WEB + "}"));

    assertEquals(Map.of(), traced.store.snapshot().rows(LoadBalancer.class));
  }

  @Test
  void affinityIsCutToTheLongestThatFlowsHave() {
    var affinity =
        ", sessionAffinity: ClientIP, sessionAffinityConfig: {clientIP: {timeoutSeconds: 86400}}";
    cluster.apply(service("shop/web", WEB + affinity) + slice("shop/web", TWO + "}"));

    var row = traced.store.snapshot().rows(LoadBalancer.class).values().iterator().next();
    assertEquals("65535", row.as(LoadBalancer.class).getOptionsOrThrow("affinity_timeout"));
    traced.assertPasses("shop/c1 shop/web tcp 80", "shop/w2");
  }
}
