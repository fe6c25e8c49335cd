package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.tenant;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pods of KubeVirt's VM "db". */
class MachinesTest {
  private static final String ARRIVED = "kubevirt.io/migration-target-ready-timestamp";
  private static final String OUT = " 203.0.113.9 tcp 443";

  private final TracedCluster traced = new PoolCluster().traced;
  private final TestCluster cluster = traced.cluster;

  /** Pods with higher numbers are newer. */
  static String launcher(String namespace, int number, String node) {
    var pod =
        annotated(
            pod(namespace + "/db-" + number, node, "kubevirt.io: virt-launcher"),
            "kubevirt.io/domain",
            "db");
    return annotated(pod, "kubevirt.io/allow-pod-bridge-network-live-migration", "")
        .replace("uid:", "creationTimestamp: '2026-01-0" + number + "T00:00:00Z', uid:");
  }

  static String claim(String path, String network, String ips) {
    return object(
        "IPAMClaim", path, "", "spec: {network: " + network + "}, status: {ips: [" + ips + "]}");
  }

  private LogicalSwitchPort port() {
    return cluster.port("shop/vm:db").orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Layer2", "Layer3"})
  void aVmKeepsItsPortThroughMigrations(String topology) {
    cluster.apply(
        (topology.isEmpty() ? "" : tenant("shop", topology))
            + launcher("shop", 1, "n1")
            + pod("shop/a", "n3", ""));
    var first = port();
    var exit = traced.receiver("shop/db" + OUT);
    cluster.apply(launcher("shop", 2, "n3"));
    assertEquals(
        Map.of("requested-chassis", "n1,n3", "activation-strategy", "rarp"),
        port().getOptionsMap());
    assertEquals(List.of(), traced.problems());
    cluster.delete(launcher("shop", 2, "n3"));
    assertEquals(first, port());

    cluster.apply(launcher("shop", 3, "n2"));
    traced.assertRestartChangesNothing();
    cluster.apply(annotated(launcher("shop", 3, "n2"), ARRIVED, "now"));
    assertEquals(Map.of("requested-chassis", "n2"), port().getOptionsMap());
    cluster.delete(launcher("shop", 1, "n1"));
    assertEquals(first.toBuilder().putOptions("requested-chassis", "n2").build(), port());
    assertEquals("shop/vm:db", traced.receiver("shop/a shop/db-3 tcp 22"));
    assertEquals(exit, traced.receiver("shop/db" + OUT));
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void aVmOutlastsItsFirstNode() {
    cluster.apply(launcher("shop", 1, "n1") + launcher("shop", 2, "n2") + pod("bank/a", "n3", ""));
    cluster.delete(launcher("shop", 1, "n1"));
    cluster.apply(PoolCluster.readyNode(1, "").replace("spec: {", "spec: {unschedulable: true, "));
    assertEquals("k8s.node/n2", traced.receiver("shop/db" + OUT));
    cluster.delete(node(1, ""));
    traced.assertRestartChangesNothing();
    assertEquals("k8s.node/n2", traced.receiver("shop/db 2001:db8::9 tcp 443"));
    assertEquals("shop/vm:db", traced.receiver("bank/a 10.244.1.5 tcp 22"));

    cluster.apply(node(1, "").replace("n1", "n4") + pod("bank/b", "n4", ""));
    assertEquals("shop/vm:db", traced.receiver("bank/b 10.244.1.5 tcp 22"));
    cluster.apply(
        policy("shop/closed", "podSelector: {}")
            + object(
                "EgressAddress",
                "e",
                "",
                "spec: {addresses: [192.0.2.60], namespaceSelector: {}, nodeSelector: {matchLabels: {name: n3}}}"));
    traced.assertPasses("k8s.node/n2 shop/db tcp 80", "reaches");
    assertEquals("k8s.node/n3", traced.receiver("shop/db" + OUT));
    assertEquals("k8s.node/n2", traced.receiver("shop/db 198.51.100.3 tcp 6443"));
  }

  @Test
  void aClaimKeepsTheAddressesOfAStoppedVm() {
    UnaryOperator<String> claiming =
        pod ->
            annotated(
                pod,
                "v1.multus-cni.io/default-network",
                "[{'name': 'default', 'mac': '02-00-00-00-00-AB', 'ipam-claim-reference': 'c'}]");
    cluster.apply(tenant("shop", "Layer2") + claiming.apply(launcher("shop", 1, "n1")));
    cluster.assertFault("waits for IPAMClaim shop/c");
    cluster.apply(claim("shop/c", "shop_net", ""));
    cluster.assertPatch("IPAMClaim shop/c", "['10.0.0.2/16','fd10::2/60']");
    cluster.apply(claim("shop/c", "shop_net", "10.0.0.2/16, 'fd10::2/60'"));
    cluster.restartWithout(launcher("shop", 1, "n1"));
    cluster.apply(pod("shop/a", "n1", ""));
    cluster.apply(claiming.apply(launcher("shop", 2, "n2")));
    cluster.apply(claiming.apply(pod("shop/b", "n1", "")));
    cluster.assertFault("which shop/vm:db uses");
    cluster.delete(claim("shop/c", "", ""));
    assertEquals(List.of("02:00:00:00:00:ab 10.0.0.2 fd10::2"), port().getAddressesList());
  }

  @Test
  void aVmInThePodNetworkHasFixedAddressesAndItsOwnMacAddress() {
    cluster.apply(
        annotated(namespace("shop", ""), Namespace.FIXED_NETWORKS, "10.250.0.0/24,fd00:250::/64")
            + pod("shop/a", "n3", ""));
    for (int i = 1; i <= 2; i++) {
      cluster.apply(
          annotated(
              annotated(launcher("shop", i, "n" + i), Pod.ADDRESSES, "10.250.0.5,fd00:250::5"),
              "v1.multus-cni.io/default-network",
              "[{'mac': '02:00:00:00:00:01'}]"));
    }
    cluster.delete(launcher("shop", 1, "n1"));
    assertEquals(List.of("02:00:00:00:00:01 10.250.0.5 fd00:250::5"), port().getAddressesList());
    traced.assertPasses("shop/a shop/db tcp 22", "reaches");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartedVmGetsThePresentNetworkOfItsNamespace(boolean controllerRestarts) {
    var api = new SimulatedApi();
    Runnable settle = controllerRestarts ? api::restart : api::settle;
    api.apply(node(1, "") + namespace("shop", "") + launcher("shop", 1, "n1"));
    api.settle();
    api.apply(tenant("shop", "Layer2"));
    api.settle();
    api.delete(SimulatedApi.id(ObjectKind.POD, "shop/db-1"));
    api.apply(launcher("shop", 2, "n1"));
    settle.run();
    assertEquals(
        Optional.of("shop/net"),
        api.traced
            .cluster
            .port("shop/vm:db")
            .map(one -> one.getExternalIdsMap().get(KubernetesMarks.NETWORK)));

    api.deleteByForce(StartedPods.networkId("shop/net"));
    api.apply(network("shop/net", "Layer2", "role: Primary, subnets: [10.7.0.0/16]"));
    api.settle();
    api.delete(SimulatedApi.id(ObjectKind.POD, "shop/db-2"));
    api.apply(launcher("shop", 3, "n1"));
    settle.run();
    var ports = api.traced.cluster.port("shop/vm:db").toString();
    assertTrue(ports.contains(" 10.7.0."), ports + api.traced.cluster.faults());

    api.deleteByForce(StartedPods.networkId("shop/net"));
    api.settle();
    api.delete(SimulatedApi.id(ObjectKind.POD, "shop/db-3"));
    api.apply(launcher("shop", 4, "n1"));
    settle.run();
    assertEquals(Optional.empty(), api.traced.cluster.port("shop/vm:db"));
  }

  @Test
  void aPodFromBeforeTheUpgradeKeepsItsPort() {
    cluster.apply(pod("shop/db-1", "n1", "kubevirt.io: virt-launcher"));
    var port = cluster.port("shop/db-1");
    cluster.apply(launcher("shop", 1, "n1"));
    assertEquals(port, cluster.port("shop/db-1"));
  }
}
