package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodsTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void startNodes() {
    cluster.apply(twoNodes());
  }

  @Test
  void podsReachEachOtherAndTheOutsideThroughTheirOwnNode() {
    cluster.apply(pod("shop/a", "n1", "") + pod("shop/b", "n1", "") + pod("shop/c", "n2", ""));

    assertEquals(List.of("10.244.2.5", "fd00:0:0:2::5"), cluster.addresses("shop/c"));
    traced.assertPasses("shop/a shop/b tcp 80", "");
    traced.assertPasses("shop/a shop/c tcp 80", "");
    traced.assertPasses("shop/a fd00:0:0:2::5 udp 53", "shop/c");
    traced.assertPasses("k8s.node/n1 shop/c tcp 80", "");
    traced.assertPasses("shop/a 203.0.113.1 tcp 80", "k8s.node/n1");
    traced.assertPasses("shop/c 2001:db8::1 tcp 80", "k8s.node/n2");
    assertEquals(List.of(), traced.problems());
    assertEquals(List.of(), cluster.faults());
    assertEquals(
        "{\"mac\":\"0a:58:0a:f4:02:05\",\"addresses\":[\"10.244.2.5/24\",\"fd00:0:0:2::5/64\"],"
            + "\"gateways\":[\"10.244.2.1\",\"fd00:0:0:2::1\"]}",
        cluster.port("shop/c").orElseThrow().getExternalIdsOrThrow("heddle-host:pod"));
  }

  @ParameterizedTest
  @CsvSource({
    "containerd://1.6.20~ds1, true",
    "containerd://1.7.27-k3s1, true",
    "containerd://Unknown, true",
    "cri-o://1.30.4, true",
    "docker://27.3.1, true",
    "containerd://2.0.1, false",
    "cri-o://1.31.0, false"
  })
  void aNodeLearnsWhetherItsRuntimeIsOld(String runtime, boolean old) {
    cluster.apply(
        Manifests.node(1, "")
            .replace(
                "status: {", "status: {nodeInfo: {containerRuntimeVersion: '" + runtime + "'}, "));

    assertEquals(
        old,
        cluster.port("k8s.node/n1").orElseThrow().containsExternalIds("heddle-host:old-runtime"));
  }

  @Test
  void podsDoNotReachThePortsOfHeddle() {
    cluster.apply(pod("shop/a", "n1", ""));

    for (var target :
        List.of("198.51.100.2 tcp 6640", "10.244.1.2 tcp 6653", "fd00:0:0:2::2 tcp 6640")) {
      traced.assertFails("shop/a " + target, "ports of Heddle");
    }
    traced.assertPasses("shop/a 198.51.100.2 tcp 6443", "");
  }

  @Test
  void onlyScheduledAndLivingPodsOutsideTheHostsNetworkHavePorts() {
    cluster.apply(
        object("Pod", "shop/pending", "", "spec: {}")
            + object("Pod", "shop/host", "", "spec: {nodeName: n1, hostNetwork: true}")
            + object("Pod", "shop/done", "", "spec: {nodeName: n1}, status: {phase: Succeeded}")
            + pod("late/a", "n1", ""));
    for (var name : List.of("shop/pending", "shop/host", "shop/done", "late/a")) {
      assertEquals(Optional.empty(), cluster.port(name));
    }

    cluster.apply(namespace("late", ""));
    assertTrue(cluster.port("late/a").isPresent());
  }

  @Test
  void freedAddressesRestAlsoAcrossRestarts() {
    cluster.apply(pod("shop/a", "n1", "") + pod("shop/b", "n1", "") + pod("shop/c", "n1", ""));
    cluster.delete(pod("shop/a", "n1", ""));
    cluster.restartWithout(pod("shop/b", "n1", ""));
    cluster.apply(pod("shop/d", "n1", ""));

    assertEquals("10.244.1.7", cluster.addresses("shop/c").get(0));
    assertEquals("10.244.1.8", cluster.addresses("shop/d").get(0));
  }

  @Test
  void aPodsSuccessorHasAnotherPortAndAddress() {
    cluster.apply(pod("shop/web-0", "n1", ""));
    var first = traced.store.snapshot().index(LogicalSwitchPort.class, "name", "shop/web-0");
    cluster.apply(pod("shop/web-0", "n1", "").replace("uid-", "next-"));

    assertNotEquals(
        first, traced.store.snapshot().index(LogicalSwitchPort.class, "name", "shop/web-0"));
    assertEquals("10.244.1.6", cluster.addresses("shop/web-0").get(0));
    assertEquals(
        "next-shop/web-0",
        cluster.port("shop/web-0").orElseThrow().getOptionsOrThrow("iface-id-ver"));
  }

  @Test
  void runningPodsKeepTheirAddressesInAnEmptyStore() {
    var running =
        "spec: {nodeName: n1}, status: {podIPs: [{ip: 10.244.1.5}, {ip: 'fd00:0:0:1::9'}]}";
    cluster.apply(pod("shop/new", "n1", "") + object("Pod", "shop/old", "", running));

    assertEquals(List.of("10.244.1.5", "fd00:0:0:1::9"), cluster.addresses("shop/old"));
    assertEquals(List.of("10.244.1.6", "fd00:0:0:1::5"), cluster.addresses("shop/new"));
  }

  @Test
  void aPodWaitsForTheAddressThatAnotherFrees() {
    cluster.apply(
        object("Node", "n3", "", "spec: {podCIDR: 10.244.3.0/29}")
            + object("Node", "n4", "", "spec: {}"));
    cluster.apply(pod("shop/a", "n3", "") + pod("shop/b", "n3", "") + pod("shop/c", "n3", ""));
    assertEquals(2, cluster.faults().size());
    assertTrue(cluster.faults().get(0).startsWith("Node n4: the node has no podCIDR"));
    assertTrue(cluster.faults().get(1).startsWith("Pod shop/c: node n3 has no free address"));

    cluster.delete(pod("shop/a", "n3", ""));
    assertEquals(List.of("10.244.3.5"), cluster.addresses("shop/c"));
    assertEquals(1, cluster.faults().size());
  }

  @Test
  void aStaticPodHasTheUidOfItsSandboxAndALongNameFits() {
    var path = "shop/" + "a".repeat(253);
    cluster.apply(annotated(pod(path, "n1", ""), "kubernetes.io/config.mirror", "abc"));

    var name =
        path.substring(0, 190) + "~" + Hashing.sha256().hashString(path, StandardCharsets.UTF_8);
    assertEquals("abc", cluster.port(name).orElseThrow().getOptionsOrThrow("iface-id-ver"));
  }

  @Test
  void aStaticPodGetsItsAddressAgainWithANewMirror() {
    var mirror = annotated(pod("shop/a", "n1", ""), "kubernetes.io/config.mirror", "abc");
    var status = ", status: {podIPs: [{ip: 10.244.1.5}, {ip: 'fd00:0:0:1::5'}]}}\n";
    cluster.apply(mirror);
    cluster.delete(mirror);
    cluster.apply(mirror.replace("uid-", "next-"));
    cluster.apply(mirror.replace("uid-", "next-").replace("}\n", status));
    assertEquals(List.of("10.244.1.5", "fd00:0:0:1::5"), cluster.addresses("shop/a"));

    cluster.apply(pod("shop/b", "n1", "").replace("}\n", status));
    assertEquals("10.244.1.7", cluster.addresses("shop/b").get(0));
    assertTrue(cluster.faults().get(0).matches("Pod shop/b: .*create the pod again"));
  }

  @Test
  void noPodTakesAPortOfHeddleOnItsNode() {
    cluster.apply(pod("shop/a", "n1", "", "{containerPort: 80, hostPort: 6640}"));

    assertFalse(cluster.port("k8s.node/n1").orElseThrow().toString().contains("6640"));
    assertEquals(
        List.of("Pod shop/a: hostPort 6640 is a port of Heddle; choose another"), cluster.faults());
  }

  @ParameterizedTest
  @CsvSource({"10M,10000", "1.5G,1500000", "1Mi,1048", "2e6,2000", "' 64k ',64", "9P,2147483647"})
  void bandwidthIsAQuantityOfBits(String written, int kilobits) {
    cluster.apply(annotated(pod("shop/a", "n1", ""), "kubernetes.io/egress-bandwidth", written));

    var rule = traced.store.snapshot().rows(Qos.class).values().iterator().next().as(Qos.class);
    assertEquals(kilobits, rule.getBandwidthOrThrow("rate"));
    assertEquals("from-lport inport == \"shop/a\"", rule.getDirection() + " " + rule.getMatch());
    assertEquals(List.of(), traced.problems());
  }

  @Test
  void aPodWithAnInvalidLimitHasNoPort() {
    cluster.apply(annotated(pod("shop/a", "n1", ""), "kubernetes.io/ingress-bandwidth", "fast"));

    assertEquals(Optional.empty(), cluster.port("shop/a"));
    assertTrue(cluster.faults().get(0).contains("ingress-bandwidth is \"fast\""));
  }

  @Test
  void hostPortsAreNotesForThePodsNode() {
    var pod = pod("shop/a", "n1", "", "{containerPort: 80, hostPort: 8000, hostIP: 0.0.0.0}");
    var key = "heddle-host:entry:pods/shop/a";
    cluster.apply(pod);
    assertEquals(
        "[{\"address\":\"\",\"protocol\":\"tcp\",\"port\":8000,\"to\":\"10.244.1.5\",\"toPort\":80,"
            + "\"insidePort\":80,\"keepClient\":true}]",
        cluster.port("k8s.node/n1").orElseThrow().getExternalIdsOrThrow(key));

    cluster.delete(pod);
    assertFalse(cluster.port("k8s.node/n1").orElseThrow().containsExternalIds(key));
  }

  @Test
  void aPodJoinsASwitchOnlyWhileThatAdmitsItsNamespace() {
    var blue = LogicalSwitch.newBuilder().setName("blue").putOtherConfig("subnet", "10.0.0.0/24");
    var vm =
        LogicalSwitchPort.newBuilder()
            .setName("vm")
            .setLogicalSwitch("blue")
            .addAddresses("0a:00:00:00:00:99 10.0.0.99")
            .putOptions("requested-chassis", "n2");
    traced.commit(Edit.put(blue.build()), Edit.put(vm.build()));
    cluster.apply(annotated(pod("shop/a", "n1", ""), "k8s.heddle.io/switch", "blue"));
    assertEquals(Optional.empty(), cluster.port("shop/a"));
    assertTrue(cluster.faults().get(0).contains("no switch \"blue\" admits the namespace"));

    traced.commit(
        Edit.put(blue.clone().putExternalIds("k8s.heddle.io/namespaces", "bank, shop").build()));
    traced.assertPasses("vm shop/a tcp 80", "");
    var port = cluster.port("shop/a").orElseThrow();
    assertEquals(List.of(port.getDynamicAddresses()), port.getPortSecurityList());
    assertTrue(port.getExternalIdsOrThrow("heddle-host:pod").contains("[\"10.0.0.2/24\"]"));

    traced.commit(Edit.put(blue.build()));
    assertEquals(Optional.empty(), cluster.port("shop/a"));
  }

  @Test
  void nodesInOneNetworkNeedNoTunnel() {
    cluster.apply(pod("shop/a", "n1", "") + pod("shop/b", "n2", ""));
    assertTrue(hasTunnel());

    for (var row : traced.store.snapshot().rows(Chassis.class).values()) {
      var mapped = Chassis.newBuilder().putOtherConfig("ovn-bridge-mappings", "k8s-lan:br-phys");
      traced.observe(List.of(Edit.update(row.uuid(), mapped.build(), "other_config")));
    }
    cluster.settle();
    for (var node : List.of("n1", "n2")) {
      traced.observe(List.of(TestNetwork.bind("k8s.wire/k8s-lan", node, 900)));
    }
    assertFalse(hasTunnel());
    assertEquals(List.of(), traced.problems());
  }

  private boolean hasTunnel() {
    var answer = traced.trace("shop/a shop/b tcp 80");
    assertTrue(answer.works(), answer.verdict());
    return answer.steps().stream().anyMatch(step -> step.kind() == Reachability.StepKind.TUNNEL);
  }
}
