package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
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
    assertFault("shop/a", "bare, broken", "has no switch");
    assertFault("shop/a", "[{'name': 'storage', 'ips': ['10.0.1.9']}]", "remove ips and mac");
    assertFault("shop/a", "storage@net2, storage", "requested twice");
  }

  private void assertFault(String pod, String networks, String fault) {
    cluster.apply(attached(pod, "n1", networks));
    assertTrue(cluster.faults().toString().contains(fault), cluster.faults()::toString);
    assertEquals(Optional.empty(), cluster.port(pod + "/net1"));
  }
}
