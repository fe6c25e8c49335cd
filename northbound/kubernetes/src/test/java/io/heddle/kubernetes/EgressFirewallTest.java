package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.tenant;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.DomainSet;
import io.heddle.v1.ResolvedAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ovn-kubernetes' EgressFirewall, and its objects and annotations without effect. */
class EgressFirewallTest {
  private static final String TARGET = "EgressFirewall red/default";
  private static final String CLOSED =
      "{type: Deny, to: {cidrSelector: 0.0.0.0/0}}, {type: Deny, to: {cidrSelector: '::/0'}}";
  private static final String DNS =
      service("kube-system/kube-dns", "clusterIPs: [10.96.0.10], ports: [{port: 53}]")
          + slice("kube-system/kube-dns", "{addresses: [10.244.2.5], nodeName: n2}");

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private static String firewall(String rules) {
    return object("EgressFirewall", "red/default", "", "spec: {egress: [" + rules + "]}");
  }

  private void start(String topology) {
    cluster.apply(twoNodes() + namespace("kube-system", "") + pod("kube-system/dns", "n2", ""));
    cluster.apply(
        (topology.isEmpty() ? namespace("red", "") : tenant("red", topology))
            + DNS
            + pod("red/a", "n1", "")
            + pod("red/b", "n2", "")
            + pod("shop/a", "n1", ""));
  }

  private void assertAllowed(String... destinations) {
    for (var destination : destinations) {
      assertTrue(traced.trace("red/a " + destination).works(), destination);
    }
  }

  private void assertDenied(String... destinations) {
    for (var destination : destinations) {
      traced.assertFails("red/a " + destination, "ACL red/default");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Layer3"})
  void theFirstMatchingRuleDecidesAboutAllButPods(String topology) {
    start(topology);
    var firewall =
        firewall(
            """
            {type: Deny, to: {cidrSelector: 203.0.113.1/32}},
            {type: Allow, to: {cidrSelector: 203.0.113.0/24}, ports: [{protocol: TCP, port: 443}, {protocol: UDP, port: 53}]},
            {type: Allow, to: {cidrSelector: '2001:db8:1::/48'}},
            {type: Allow, to: {nodeSelector: {matchLabels: {topology.kubernetes.io/zone: b}}}},
            """
                + CLOSED);
    cluster.apply(
        firewall
            + service("red/out", "clusterIPs: [10.96.1.1], ports: [{port: 80}]")
            + slice("red/out", "{addresses: [192.0.2.9]}"));
    assertAllowed(
        "203.0.113.2 tcp 443",
        "203.0.113.2 udp 53",
        "2001:db8:1::9 tcp 80",
        "198.51.100.2 tcp 6443");
    assertDenied(
        "203.0.113.1 tcp 443",
        "203.0.113.2 tcp 53",
        "2001:db8:2::9 tcp 80",
        "198.51.100.1 tcp 6443",
        "10.244.1.2 tcp 22",
        "red/out tcp 80");
    assertAllowed(
        "red/b tcp 80",
        cluster.addresses("red/b").get(1) + " tcp 80",
        "kube-system/kube-dns tcp 53");
    traced.assertFails("red/a 198.51.100.2 tcp 6640", "ports of Heddle");
    traced.assertPasses("shop/a 203.0.113.1 tcp 443", "");
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    cluster.assertPatch(TARGET, "'EgressFirewall Rules applied'");
    cluster.apply(
        firewall.replace("spec:", "status: {status: EgressFirewall Rules applied}, spec:"));
    assertEquals("", cluster.patches(TARGET));
    traced.assertRestartChangesNothing();

    cluster.apply(Manifests.node(1, "topology.kubernetes.io/zone: b"));
    assertAllowed("198.51.100.1 tcp 6443");
    cluster.delete(firewall);
    assertAllowed("203.0.113.1 tcp 443");
  }

  @Test
  void theFirewallAndThePoliciesMustBothAllow() {
    start("");
    cluster.apply(
        firewall("{type: Allow, to: {cidrSelector: 203.0.113.0/24}}, " + CLOSED)
            + policy("red/p", "podSelector: {}, policyTypes: [Egress]")
            + clusterPolicy(
                "open",
                "tier: Admin, priority: 0, subject: {namespaces: {}}, egress: [{action: Accept, to: [{networks: [192.0.2.0/24]}]}]"));
    assertDenied("192.0.2.9 tcp 80");
    traced.assertFails("red/a 203.0.113.9 tcp 80", "ACL red/p");
    traced.assertFails("red/a red/b tcp 80", "ACL red/p");
    traced.assertPasses("shop/a red/a tcp 80", "reaches");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Layer2"})
  void namesStandForTheAddressesOfTheirAnswers(String topology) {
    start(topology);
    cluster.apply(
        firewall(
            """
            {type: Deny, to: {dnsName: bad.example.org}, ports: [{protocol: TCP, port: 80}]},
            {type: Allow, to: {dnsName: '*.example.org'}},
            {type: Deny, to: {cidrSelector: 203.0.113.0/24}}"""));
    assertDenied("203.0.113.9 tcp 80");
    for (var set : traced.store.snapshot().rows(DomainSet.class).values()) {
      boolean bad = set.as(DomainSet.class).getDomains(0).startsWith("bad");
      traced.observe(
          List.of(
              Edit.put(
                  ResolvedAddress.newBuilder()
                      .setDomainSet(set.uuid().toString())
                      .setDomain(bad ? "bad.example.org" : "www.example.org")
                      .setIp(bad ? "192.0.2.9" : "203.0.113.9")
                      .build())));
    }
    assertAllowed("203.0.113.9 tcp 80", "192.0.2.10 tcp 80");
    assertDenied("192.0.2.9 tcp 80", "203.0.113.10 tcp 80");
    assertEquals(List.of(), traced.problems());

    cluster.delete(DNS);
    cluster.assertPatch(TARGET, "not correctly applied", "a dnsName denies all destinations");
    assertDenied("192.0.2.10 tcp 80", "203.0.113.9 tcp 443");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "to: {cidrSelector: 203.0.113.0/33} | not a network",
        "to: {dnsName: a..b} | not a domain name",
        "to: {cidrSelector: 203.0.113.0/24, dnsName: example.org} | exactly one",
        "to: {nodeSelector: {name: n1}} | only matchLabels",
        "to: {cidrSelector: 203.0.113.0/24}, port: 80 | only type, to and ports",
        "to: {cidrSelector: 203.0.113.0/24}, ports: {protocol: TCP, port: 80} | must be a list",
        "to: {cidrSelector: 203.0.113.0/24}, ports: [{protocol: ICMP, port: 1}] | TCP, UDP or SCTP"
      })
  void anInvalidRuleFailsClosed(String rule, String fault) {
    start("");
    cluster.apply(firewall("{type: Allow, " + rule + "}, " + CLOSED));
    assertDenied("203.0.113.9 tcp 80", "198.51.100.1 tcp 80");
    cluster.apply(
        firewall("{type: Allow, to: {cidrSelector: 192.0.2.0/24}}, {type: Deny, " + rule + "}"));
    assertDenied("2001:db8::9 udp 9");
    assertAllowed("192.0.2.9 tcp 80", "red/b tcp 80");
    cluster.assertFault(fault);
    cluster.assertPatch(TARGET, "not correctly applied", fault);
  }

  @Test
  void aFirewallWithAnotherNameDenies() {
    start("");
    cluster.apply(
        firewall("{type: Allow, to: {cidrSelector: 192.0.2.0/24}}")
            + object("EgressFirewall", "red/other", "", "spec: {egress: []}"));
    cluster.assertFault("its name must be default");
    assertAllowed("192.0.2.9 tcp 80");
    traced.assertFails("red/a 203.0.113.9 tcp 80", "ACL red/other");
  }

  @Test
  void labelsWithoutEffectAreReported() {
    start("Layer2");
    cluster.apply(Manifests.node(1, "k8s.ovn.org/egress-assignable: '', k8s.ovn.org/zone-name: a"));
    cluster.assertFault("Node n1: the labels [k8s.ovn.org/egress-assignable] have no effect");
    assertEquals(1, cluster.faults().size(), cluster.faults()::toString);
    assertAllowed("red/b tcp 80");
    cluster.apply(Manifests.node(1, ""));
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void objectsAndAnnotationsWithoutEffectAreReported() {
    var objects =
        object("EgressIP", "e", "", "spec: {}")
            + object("NetworkQoS", "shop/q", "", "spec: {}")
            + object(
                "NetworkAttachmentDefinition",
                "shop/old",
                "",
                "spec: {config: '{\"type\": \"ovn-k8s-cni-overlay\"}'}");
    var closed = policy("shop/p", "podSelector: {}");
    cluster.apply(
        twoNodes()
            + objects
            + annotated(namespace("red", ""), "k8s.ovn.org/multicast-enabled", "true")
            + annotated(closed, "k8s.ovn.org/acl-stateless", "true")
            + annotated(pod("red/a", "n1", ""), "k8s.ovn.org/pod-networks", "{}")
            + pod("shop/a", "n1", ""));
    cluster.assertFault("EgressIP e: Heddle does not support this kind");
    cluster.assertFault("Namespace red: the annotations [k8s.ovn.org/multicast-enabled]");
    assertEquals(5, cluster.faults().size(), cluster.faults()::toString);
    traced.assertFails("red/a shop/a tcp 80", "ACL shop/p");
    cluster.delete(objects);
    cluster.apply(namespace("red", "") + closed);
    assertEquals(List.of(), cluster.faults());
  }
}
