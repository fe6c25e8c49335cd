package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.Pod;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Interfaces that Multus adds. It counts all networks of a pod for the names net1, net2 and so on.
 */
class FurtherInterfacesTest {
  static final String STORAGE =
      definition(
          "storage", "{'plugins': [{'type': 'heddle-cni', 'switch': 'blue'}, {'type': 'tuning'}]}");

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void start() {
    cluster.apply(twoNodes() + definition("other", "{'type': 'macvlan'}"));
    traced.commit(
        Edit.put(
            LogicalSwitch.newBuilder()
                .setName("blue")
                .putOtherConfig("subnet", "10.0.1.0/24")
                .putExternalIds("k8s.heddle.io/namespaces", "shop")
                .build()));
  }

  private static String definition(String name, String config) {
    return object(
        "NetworkAttachmentDefinition",
        "shop/" + name,
        "",
        "spec: {config: '" + config.replace('\'', '"') + "'}");
  }

  private static String attached(String path, String node, String networks) {
    return annotated(pod(path, node, ""), Pod.NETWORKS, networks.replace('\'', '"'));
  }

  @Test
  void portsFollowTheirDefinition() {
    cluster.apply(
        attached("shop/a", "n1", "other, storage, shop/storage@disk")
            + attached("shop/b", "n2", "[{'name': 'storage', 'interface': 'san'}]")
            + policy("shop/closed", "podSelector: {}"));
    cluster.apply(STORAGE);
    assertEquals(Optional.empty(), cluster.port("shop/a/net1"));
    traced.assertPasses("shop/a/net2 shop/b/san tcp 80", "reaches");
    traced.assertPasses("shop/b/san shop/a/disk tcp 80", "reaches");
    traced.assertFails("shop/a shop/b tcp 80", "shop/closed");
    long revision = traced.store.snapshot().revision();
    cluster.restart();
    assertEquals(revision, traced.store.snapshot().revision());

    cluster.delete(STORAGE);
    assertEquals(Optional.empty(), cluster.port("shop/b/san"));
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void aRequestThatCannotWorkIsAFault() {
    cluster.apply(
        STORAGE
            + namespace("bank", "")
            + definition("bare", "{'type': 'heddle-cni'}")
            + definition("broken", "{'type"));
    assertFault("bank/a", "shop/storage", "admits the namespace");
    cluster.apply(
        annotated(
            object("MultiNetworkPolicy", "shop/p", "", "spec: {}"),
            "k8s.v1.cni.cncf.io/policy-for",
            "storage"));
    cluster.assertFault("no effect in shop/storage");
    assertFault("shop/a", "bare, broken", "has no switch");
    assertFault("shop/a", "[{'name': 'storage', 'ips': ['10.0.2.9']}]", "choose addresses in");
    assertFault("shop/a", "[{'name': 'storage', 'mac': 'ff:ff:ff:ff:ff:ff'}]", "no unicast MAC");
    assertFault("shop/a", "storage@net2, storage", "requested twice");
  }

  @Test
  void aChosenAddressBelongsToItsFirstPod() {
    var wish = "[{'name': 'storage', 'ips': ['10.0.1.9/24'], 'mac': '02:00:00:00:00:09'}]";
    cluster.apply(STORAGE + attached("shop/b", "n2", wish));
    assertFault("shop/a", wish, "shop/b/net1 has it");
    traced.assertRestartChangesNothing();
    cluster.delete(pod("shop/b", "n2", ""));
    assertEquals(
        List.of("02:00:00:00:00:09 10.0.1.9"),
        cluster.port("shop/a/net1").orElseThrow().getPortSecurityList());
  }

  @Test
  void aSwitchKeepsTheAddressOfAClaim() {
    var claiming = attached("shop/a", "n1", "[{'name': 'storage', 'ipam-claim-reference': 'c'}]");
    cluster.apply(STORAGE + claiming + MachinesTest.claim("shop/c", "storage", ""));
    cluster.assertPatch("IPAMClaim shop/c", "['10.0.1.2/24']");
    cluster.apply(MachinesTest.claim("shop/c", "storage", "10.0.1.2/24"));
    cluster.delete(claiming);
    cluster.apply(attached("shop/b", "n2", "storage"));
    cluster.apply(claiming);
    assertEquals("shop/a/net1", traced.receiver("shop/b/net1 10.0.1.2 tcp 80"));
  }

  @ParameterizedTest
  @CsvSource({"false, Layer2, 10.1.0.0/16", "true, Layer3, {cidr: 10.1.0.0/16}"})
  void secondaryNetworksHaveTheirOwnPolicies(boolean alone, String topology, String subnet) {
    cluster.configure("secondary", "" + alone);
    cluster.apply(
        network("shop/more", topology, "role: Secondary, subnets: [" + subnet + "]")
            + namespace("bank", "")
            + policy("shop/closed", "podSelector: {}")
            + attached("shop/a", "n1", "more")
            + attached("shop/b", "n2", "more").replace("labels: {", "labels: {app: db")
            + attached("bank/a", "n1", "shop/more"));
    traced.assertPasses("shop/a/net1 shop/b/net1 tcp 80", "reaches");
    cluster.apply(
        annotated(
            object(
                "MultiNetworkPolicy",
                "shop/db",
                "",
                "spec: {podSelector: {matchLabels: {app: db}}}"),
            "k8s.v1.cni.cncf.io/policy-for",
            "shop/more"));
    traced.assertFails("shop/a/net1 shop/b/net1 tcp 80", "ACL shop/db");
    traced.assertPasses("shop/b/net1 shop/a/net1 tcp 80", "reaches");
    assertEquals(alone, cluster.port("shop/a").isEmpty());
    assertEquals(Optional.empty(), cluster.port("bank/a/net1"));
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
  }

  private void assertFault(String pod, String networks, String fault) {
    cluster.apply(attached(pod, "n1", networks));
    assertTrue(cluster.faults().toString().contains(fault), cluster.faults()::toString);
    assertEquals(Optional.empty(), cluster.port(pod + "/net1"));
  }
}
