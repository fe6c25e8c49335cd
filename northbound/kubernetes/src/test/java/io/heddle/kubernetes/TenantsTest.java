package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.tenant;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.reach.UntimedAnalysis;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.OpenPorts;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.store.Edit;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Primary tenant networks. The tenants "red" and "blue" have the same subnets. */
class TenantsTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private void start(String topology) {
    cluster.apply(
        twoNodes()
            + pod("shop/a", "n1", "")
            + namespace("kube-system", "")
            + pod("kube-system/dns", "n2", "app: dns", "{name: dns, containerPort: 8080}")
            + service("kube-system/kube-dns", "clusterIPs: [10.96.0.10], ports: [{port: 53}]")
            + slice("kube-system/kube-dns", "{addresses: [10.244.2.5], nodeName: n2}")
            + service("shop/web", "clusterIPs: [10.96.0.11], ports: [{port: 80}]")
            + slice("shop/web", "{addresses: [10.244.1.5], nodeName: n1}"));
    for (var name : List.of("red", "blue")) {
      cluster.apply(tenant(name, topology) + pod(name + "/a", "n1", "app: " + name));
      cluster.apply(pod(name + "/b", "n2", ""));
      cluster.apply(
          service(
                  name + "/web",
                  "clusterIPs: [10.96.1.%1$d], ports: [{port: 80, nodePort: 3000%1$d}]"
                      .formatted(name.length()))
              + slice(
                  name + "/web",
                  "{addresses: [%s], nodeName: n2, targetRef: {name: b}}"
                      .formatted(cluster.addresses(name + "/b/eth0").get(0))));
    }
  }

  @ParameterizedTest
  @CsvSource({"Layer2, 10.0.0.3, fd10::3", "Layer3, 10.0.1.2, fd10:0:0:1::2"})
  void eachTenantReachesOnlyItsOwnPodsTheOutsideAndDns(String topology, String ipv4, String ipv6) {
    start(topology);
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    for (var name : List.of("red", "blue")) {
      for (var target : List.of(ipv4, ipv6, name + "/web")) {
        assertEquals(name + "/b", traced.receiver(name + "/a " + target + " tcp 80"));
      }
      for (var outside : List.of("203.0.113.9", "2001:db8::9", "198.51.100.1")) {
        assertTrue(traced.receiver(name + "/a " + outside + " tcp 6443").startsWith("k8s.node/"));
      }
      assertEquals("kube-system/dns", traced.receiver(name + "/a kube-system/kube-dns tcp 53"));
      assertEquals(name + "/b", traced.receiver("k8s.node/n1 " + name + "/web tcp 80"));
    }
    var snapshot = traced.store.snapshot();
    var gateway = snapshot.byName(LogicalRouterPort.class, "k8s.tenant/blue/net:out");
    var link = gateway.orElseThrow().getNetworks(0).replaceFirst("/.*", "");
    for (var closed :
        List.of("blue/web", "blue/b/eth0", "shop/a", "shop/web", "kube-system/dns", link)) {
      traced.assertFails("red/a " + closed + " tcp 80", "dropped");
    }
    traced.assertFails(
        "red/a blue/b tcp 80",
        "red/a is in the tenant network red/net, but blue/b is in the tenant network blue/net");
    traced.assertFails("red/a 198.51.100.1 tcp 6640", "ports of Heddle");
    traced.assertFails("shop/a red/web tcp 80", "service of a tenant");
    traced.assertRestartChangesNothing();
  }

  @Test
  void onlyProbesAndOpenedPortsUseThePodNetwork() {
    start("Layer2");
    traced.assertFails("k8s.node/n2 red/b/eth0 tcp 80", "only for probes");
    traced.assertFails("red/a/eth0 shop/a tcp 80", "only for probes");
    cluster.apply(
        annotated(pod("red/b", "n2", ""), Pod.OPEN_PORTS, "[{protocol: tcp, port: 9100}]"));
    traced.assertPasses("shop/a red/b/eth0 tcp 9100", "reaches");
    traced.assertFails("shop/a red/b/eth0 tcp 80", "only for probes");
    traced.assertFails("blue/a red/b/eth0 tcp 9100", "dropped");
    cluster.apply(
        annotated(pod("red/b", "n2", ""), Pod.OPEN_PORTS, "[{protocol: tcp, port: 9100}"));
    traced.assertFails("shop/a red/b/eth0 tcp 9100", "only for probes");
    cluster.assertFault("opens nothing");
  }

  @Test
  void aPeerInAnotherNetworkDoesNotAdmitItsNamesake() {
    start("Layer2");
    var spec =
        "podSelector: {}, ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: blue}}}]}]";
    cluster.apply(policy("red/p", spec) + policy("blue/p", spec));
    traced.assertFails("red/a red/web tcp 80", "ACL red/p (");
    traced.assertPasses("blue/a blue/web tcp 80", "reaches");
    cluster.apply(
        clusterPolicy(
            "dns",
            """
      tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [
      {action: Accept, to: [{namespaces: {}}], protocols: [{destinationNamedPort: dns}]},
      {action: Deny, to: [{networks: [0.0.0.0/0]}]}]"""));
    cluster.apply(tenant("later", "Layer3") + pod("later/a", "n1", ""));
    for (var client : List.of("red/a", "later/a")) {
      traced.assertPasses(client + " kube-system/kube-dns tcp 53", "reaches");
      traced.assertFails(client + " 203.0.113.9 tcp 80", "ACL dns");
    }
    traced.assertRestartChangesNothing();
  }

  @Test
  void guardsProveIsolation() {
    start("Layer3");
    var guards =
        Stream.of(
                "isolated red blue",
                "isolated red shop",
                "never-reaches red kube-system",
                "always-reaches red red")
            .map(
                text -> {
                  var words = text.split(" ", -1);
                  return Edit.put(
                      Guard.newBuilder()
                          .setName(text)
                          .setRule(words[0])
                          .setFrom("namespace:" + words[1])
                          .setTo("namespace:" + words[2])
                          .build());
                });
    var before = traced.store.snapshot();
    try (var analyzer = UntimedAnalysis.analyzer()) {
      var objections =
          analyzer
              .objections(
                  before,
                  StateMachine.preview(before, Edit.transaction(guards.toList())).snapshot())
              .join();
      assertEquals(
          List.of("never-reaches red kube-system"),
          objections.stream().map(GuardResult::getGuard).toList(),
          objections::toString);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "subnets: [10.0.0.0/24], macSecurity: {mode: Disabled} | macSecurity",
        "subnets: [10.244.0.0/16] | overlaps",
        "subnets: [100.64.0.0/10] | overlaps",
        "subnets: [10.0.0.0/33] | no network",
        "subnets: [fd10::/64], mtu: 1000 | mtu must be from 1280",
        "subnets: [10.0.0.0/24], defaultGatewayIPs: [10.1.0.1] | defaultGatewayIPs",
        "ipam: {mode: Disabled} | needs ipam.mode Enabled"
      })
  void aNetworkThatCannotWorkOpensNothing(String config, String fault) {
    cluster.apply(
        twoNodes()
            + tenant("red", "Layer2")
            + network("red/net", "Layer2", "role: Primary, " + config)
            + pod("red/a", "n1", ""));
    cluster.assertFault(fault);
    cluster.assertPatch("UserDefinedNetwork red/net", fault, "'status':'False'");
    assertEquals(Optional.empty(), cluster.port("red/a"));
  }

  @Test
  void aNetworkOfTheClusterJoinsNamespacesWithTheLabel() {
    var both = "team: '', " + Namespace.ISOLATED + ": ''";
    cluster.apply(
        twoNodes()
            + namespace("red", both)
            + namespace("shop", "team: ''")
            + pod("red/a", "n1", "")
            + pod("blue/a", "n2", "")
            + network(
                "team",
                "Layer2",
                "role: Primary, subnets: [10.0.0.0/24], infrastructureSubnets: [10.0.0.0/29], defaultGatewayIPs: [10.0.0.5], reservedSubnets: [10.0.0.8/29]"));
    cluster.apply(namespace("blue", both));
    assertEquals("blue/a", traced.receiver("red/a 10.0.0.17 tcp 80"));
    cluster.assertFault("namespace shop stays in the pod network");
    cluster.assertPatch("NetworkAttachmentDefinition blue/team", "CREATE", "cluster_udn_team");
    cluster.apply(namespace("blue", Namespace.ISOLATED + ": ''") + pod("blue/b", "n2", ""));
    assertEquals(List.of("10.0.0.17"), cluster.addresses("blue/a"));
    assertEquals(Optional.empty(), cluster.port("blue/b"));
    cluster.assertFault("it no longer selects blue");
  }

  @Test
  void aRunningPodMovesToNoOtherNetwork() {
    cluster.apply(
        twoNodes()
            + tenant("red", "Layer2")
            + annotated(
                pod("red/a", "n1", ""),
                Pod.INTERFACES,
                "{'ovn-udn1': {'network': 'red/net', 'pod': 'uid-red/a'}}"));
    var port = cluster.port("red/a").orElseThrow();
    cluster.apply(network("all", "Layer2", "role: Primary, subnets: [10.0.0.0/16]"));
    for (var labels : List.of("", "all: '', " + Namespace.ISOLATED + ": ''")) {
      cluster.apply(namespace("red", labels));
      assertEquals(Optional.of(port), cluster.port("red/a"));
    }
    cluster.apply(
        tenant("red", "Layer2")
            + object("ServiceCIDR", "later", "", "spec: {cidrs: [10.0.9.0/24]}"));
    traced.assertRestartChangesNothing();
    assertTrue(cluster.port("red/a").isPresent());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"\\UFFFFFFFF\"",
        "!!int x",
        "!!set a",
        "!!seq a",
        "&a [*a]",
        "!!binary [a]",
        "~",
        "[{port: 0}]"
      })
  void anInvalidListOpensNoPort(String yaml) {
    assertEquals(List.of(), OpenPorts.matches(yaml));
  }

  @Test
  void annotationsOutlastTheStore() {
    cluster.apply(
        twoNodes()
            + tenant("red", "Layer3")
            + pod("red/a", "n1", "")
            + annotated(
                pod("red/b", "n2", ""),
                Pod.INTERFACES,
                "{'ovn-udn1': {'ips': ['10.0.0.2/24', 'fd10::9/64']}}"));
    assertEquals(List.of("10.0.0.2", "fd10::9"), cluster.addresses("red/b"));
    cluster.assertPatch("Pod red/a", "10.0.1.2/24");
  }

  @ParameterizedTest
  @Seeds(value = 3, kept = 697601807)
  void changesGiveTheRowsOfAFreshStartAndLeaveNone(long seed) {
    var random = new Random(seed * 7919);
    var choices =
        new ArrayList<>(
            List.of(
                node(3, ""),
                network("team", "Layer2", "role: Primary, subnets: [10.0.0.0/29]"),
                clusterPolicy(
                    "all",
                    "tier: Baseline, priority: 1, subject: {namespaces: {}}, egress: [{action: Deny, to: [{namespaces: {}}]}]")));
    for (var name : List.of("red", "blue")) {
      (tenant(name, "Layer2") + tenant(name, "Layer3"))
          .lines()
          .forEach(line -> choices.add(line + "\n"));
      choices.addAll(
          List.of(
              namespace(name, ""),
              namespace(name, "team: '', " + Namespace.ISOLATED + ": ''"),
              network(name + "/more", "Layer2", "role: Secondary, subnets: [10.1.0.0/29]"),
              policy(name + "/p", "podSelector: {}, ingress: [{from: [{podSelector: {}}]}]"),
              service(
                  name + "/s",
                  "clusterIPs: [10.96.1.%1$d], ports: [{port: 80, nodePort: 3000%1$d}]"
                      .formatted(name.length())),
              slice(
                  name + "/s", "{addresses: [10.244.1.5], nodeName: n1, targetRef: {name: db-1}}"),
              MachinesTest.claim(name + "/c", name + "_more", "10.1.0.3/29")));
      for (int i = 1; i <= 3; i++) {
        choices.add(annotated(pod(name + "/p" + i, "n" + i, ""), Pod.NETWORKS, "more"));
        choices.add(
            annotated(
                MachinesTest.launcher(name, i, "n" + (4 - i)),
                Pod.NETWORKS,
                "[{'name': 'more', 'ipam-claim-reference': 'c'}]"));
      }
    }
    cluster.apply(twoNodes());
    var rows = count();
    for (int round = 1; round <= Depth.choose(90, 300); round++) {
      var choice = choices.get(random.nextInt(choices.size()));
      if (random.nextInt(4) == 0) {
        cluster.delete(choice);
      } else {
        cluster.apply(choice);
      }
      assertFalse(
          cluster.faults().toString().contains("Heddle refuses"), () -> choice + cluster.faults());
      if (round % 15 == 0) {
        traced.assertRestartChangesNothing();
      }
    }
    cluster.delete(String.join("", choices));
    assertEquals(rows, count());
  }

  private int count() {
    return traced.store.snapshot().allRows().values().stream().mapToInt(Map::size).sum();
  }
}
