package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Pod;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pods with addresses that do not depend on their node. */
class FixedAddressesTest {
  private static final List<String> FIXED = List.of("10.250.0.5", "fd00:250::5");

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void start() {
    cluster.apply(twoNodes() + pod("shop/a1", "n1", "") + pod("shop/a2", "n2", ""));
    admit("10.250.0.0/24, fd00:250::/64");
  }

  private void admit(String networks) {
    cluster.apply(annotated(namespace("shop", ""), Namespace.FIXED_NETWORKS, networks));
  }

  private static String fixed(String path, String node) {
    return annotated(pod(path, node, "app: db"), Pod.ADDRESSES, String.join(", ", FIXED));
  }

  private void assertRefused(String pod, String fault) {
    assertEquals(Optional.empty(), cluster.port(pod));
    assertTrue(cluster.faults().toString().contains(fault), cluster.faults()::toString);
  }

  /** Returns a pod on n1 that runs with the fixed addresses, whatever its annotations say. */
  private static String running(String yaml) {
    return yaml.replace(
        "spec: {", "status: {podIPs: [{ip: 10.250.0.5}, {ip: 'fd00:250::5'}]}, spec: {");
  }

  @Test
  void aRunningPodThatNamesASwitchKeepsItsAddressesWithoutAStoredPort() {
    cluster.apply(
        running(annotated(fixed("shop/db", "n1"), Pod.SWITCH, "elsewhere"))
            + fixed("shop/b", "n2"));
    assertEquals(FIXED, cluster.addresses("shop/db"));
    assertRefused("shop/b", "pod shop/db has the address");
  }

  @Test
  void aRunningPodOutlastsTheLossOfItsAnnotationNetworkAndNode() {
    cluster.apply(running(fixed("shop/db", "n1")));
    cluster.apply(running(pod("shop/db", "n1", "")) + namespace("shop", ""));
    cluster.delete(node(1, ""));
    traced.assertRestartChangesNothing();
    cluster.apply(node(1, ""));
    assertEquals(FIXED, cluster.addresses("shop/db"));
  }

  @Test
  void theAddressesWorkOnEachNode() {
    for (var node : List.of("n1", "n2")) {
      var name = "shop/db-" + node;
      cluster.apply(fixed(name, node));
      assertEquals(FIXED, cluster.addresses(name));
      for (var peer : List.of("shop/a1", "shop/a2", "k8s.node/n1", "k8s.node/n2")) {
        FIXED.forEach(ip -> traced.assertPasses(peer + " " + ip + " tcp 80", name));
        traced.assertPasses(name + " " + peer + " tcp 80", "reaches");
      }
      traced.assertPasses(name + " 203.0.113.1 tcp 80", "k8s.node/" + node);
      assertEquals(List.of(), traced.problems());
      cluster.delete(fixed(name, node));
    }
    assertTrue(traced.store.snapshot().rows(LogicalRouterPolicy.class).isEmpty());
  }

  @Test
  void aPodKeepsItsAddressUntilItEnds() {
    cluster.apply(fixed("shop/z", "n1"));
    cluster.apply(fixed("shop/b", "n2"));
    long revision = traced.store.snapshot().revision();
    cluster.restart();
    assertEquals(revision, traced.store.snapshot().revision());
    assertRefused("shop/b", "pod shop/z has the address 10.250.0.5");

    cluster.delete(fixed("shop/z", "n1"));
    assertEquals(FIXED, cluster.addresses("shop/b"));
    assertEquals(List.of(), cluster.faults());
  }

  @Test
  void noIpv6AddressGivesAPodTheMacOfAnotherPort() {
    cluster.apply(node(3, "").replace("10.244.3.0/24, ", ""));
    // With the formula for a node's addresses, this one has the MAC address of the gateway.
    cluster.apply(annotated(pod("shop/b", "n3", ""), Pod.ADDRESSES, "fd00:250::253:1"));
    var own = cluster.port("shop/b").orElseThrow().getAddresses(0);
    for (var gateway : traced.store.snapshot().rows(LogicalRouterPort.class).values()) {
      assertFalse(own.startsWith(gateway.as(LogicalRouterPort.class).getMac()), own);
    }
    traced.assertPasses("shop/a1 fd00:250::253:1 tcp 80", "shop/b");

    // These two have the same hash.
    cluster.apply(annotated(pod("shop/z", "n3", ""), Pod.ADDRESSES, "fd00:250::17:8774"));
    cluster.apply(annotated(pod("shop/c", "n3", ""), Pod.ADDRESSES, "fd00:250::8:4609"));
    cluster.restart();
    assertRefused("shop/c", "pod shop/z has the address 0e:");
    cluster.delete(pod("shop/z", "n3", ""));
    assertEquals(List.of("fd00:250::8:4609"), cluster.addresses("shop/c"));
  }

  @Test
  void theOrdinalChoosesTheAddress() {
    for (int i = 0; i < 4; i++) {
      cluster.apply(
          annotated(
              pod("shop/db-" + i, "n1", "apps.kubernetes.io/pod-index: '" + i + "'"),
              Pod.ADDRESSES,
              "10.250.0.9, fd00:250::a-fd00:250::f, 10.250.0.1-10.250.0.2"));
    }
    assertEquals(List.of("10.250.0.9", "fd00:250::a"), cluster.addresses("shop/db-0"));
    assertEquals(List.of("10.250.0.2", "fd00:250::c"), cluster.addresses("shop/db-2"));
    assertRefused("shop/db-3", "no IPv4 address for the ordinal 3");
  }

  @Test
  void anAddressMustBeInAnUnusedNetworkOfItsNamespace() {
    cluster.apply(namespace("bank", "") + fixed("bank/db", "n1") + fixed("shop/db", "n1"));
    assertRefused("bank/db", "10.250.0.5 is in no usable network");
    Map.of(
            "10.0.0.0/8",
            "10.244.1.0/24 of a node",
            "198.51.100.0/24",
            "198.51.100.1/32 of a node",
            "10.96.5.0/24",
            "of services",
            "127.0.0.0/24",
            "special",
            "blue",
            "is not a network")
        .forEach(
            (network, fault) -> {
              admit("fd00:250::/64, " + network);
              assertRefused("shop/db", fault);
            });
    cluster.apply(annotated(pod("shop/db", "n1", ""), Pod.ADDRESSES, "10.250.0.9-10.250.0.1"));
    assertRefused("shop/db", "is invalid");
  }
}
