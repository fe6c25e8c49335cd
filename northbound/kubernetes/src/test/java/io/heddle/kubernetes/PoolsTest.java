package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.PoolCluster.balancer;
import static io.heddle.kubernetes.PoolCluster.pool;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.analysis.ExternalMarks;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Addresses for services of the type LoadBalancer. */
class PoolsTest {
  private static final String LAN =
      pool("lan", "addresses: [192.0.2.50-192.0.2.51, '2001:db8:1::/48']");

  private final PoolCluster site = new PoolCluster();
  private final TestCluster cluster = site.cluster;

  private static String having(String service, String address) {
    return service.replace(
        "}\n", ", status: {loadBalancer: {ingress: [{ip: " + address + "}]}}}\n");
  }

  @Test
  void anAddressStaysOnItsWorkingNode() {
    var own = new PoolCluster();
    own.apply(
        PoolCluster.pool("lan", "addresses: [192.0.2.64/29]"),
        PoolCluster.balancer("shop/web", 9, ""));
    var first = own.floating("n1").get(0).replaceFirst(".*'nodes':\\[('[^']*').*", "$1");
    for (int number = 4; number < 20; number++) {
      own.apply(PoolCluster.readyNode(number, ""));
    }
    own.cluster.restart();
    assertTrue(
        own.floating("n1").toString().contains("'nodes':[" + first), own.floating("n1")::toString);
  }

  @Test
  void servicesKeepTheirAddressesAndWaitForFreeOnes() {
    var dual = balancer("shop/c", 3, "").replace("10.96.0.3", "'fd00:96::3', 10.96.0.3");
    site.apply(dual);
    assertEquals(List.of(), cluster.faults());
    site.apply(LAN, balancer("shop/b", 2, ""), balancer("shop/a", 1, ""));
    assertEquals("2001:db8:1:: 192.0.2.50", site.addresses("shop/c"));
    assertEquals("192.0.2.51", site.addresses("shop/b"));
    site.assertFault("Service shop/a: no IPv4 address is free in AddressPool lan");

    long revision = site.traced.store.snapshot().revision();
    cluster.restart();
    assertEquals(Set.of(), cluster.reconciler().grants());
    assertEquals(revision, site.traced.store.snapshot().revision());

    site.apply(dual.replace("LoadBalancer", "ClusterIP"));
    assertEquals("", site.addresses("shop/c"));
    assertEquals("192.0.2.50", site.addresses("shop/a"));
    assertEquals(List.of(), cluster.faults());

    cluster.delete(LAN);
    site.apply();
    assertEquals("", site.addresses("shop/a"));
    assertEquals(List.of(), site.floating("n2"));
  }

  @Test
  void takesOverFromMetalLbAndLeavesOtherLoadBalancersAlone() {
    site.apply(
        balancer("shop/a", 1, ""),
        having(balancer("shop/old", 2, ""), "192.0.2.50"),
        having(balancer("shop/cloud", 3, ""), "203.0.113.1"),
        having(balancer("shop/other", 4, "loadBalancerClass: a.example/b"), "192.0.2.51"),
        pool("lan", "addresses: [192.0.2.50-192.0.2.59]"));
    assertEquals(
        List.of("192.0.2.52", "192.0.2.50", "", ""),
        Stream.of("shop/a", "shop/old", "shop/cloud", "shop/other").map(site::addresses).toList());
    assertEquals(2, site.floating("n2").size());
  }

  @Test
  void servicesNameAddressesAndShareThem() {
    var key = "metallb.universe.tf/allow-shared-ip";
    site.apply(
        LAN,
        annotated(balancer("shop/tcp", 1, "loadBalancerIP: 192.0.2.51"), key, "dns"),
        annotated(balancer("shop/udp", 2, ""), key, "dns").replace("80", "80, protocol: UDP"),
        annotated(balancer("shop/clash", 3, "loadBalancerIP: 192.0.2.51"), key, "dns"),
        balancer("bank/keyless", 4, "loadBalancerIP: 192.0.2.51").replace("80", "81"),
        annotated(balancer("bank/far", 5, ""), "metallb.io/loadBalancerIPs", "192.0.2.1, x"));
    assertEquals("192.0.2.51", site.addresses("shop/tcp"));
    assertEquals("192.0.2.51", site.addresses("shop/udp"));
    site.assertFault("shop/clash: it cannot have 192.0.2.51: another service");
    site.assertFault("bank/keyless: it cannot have 192.0.2.51: another service");
    site.assertFault("bank/far: it cannot have 192.0.2.1: no valid AddressPool");
    site.assertFault("which is no IP address");
  }

  @ParameterizedTest
  @CsvSource({"dns, 80", "other, 81"})
  void theServiceThatEndsTheSharingLosesTheAddress(String value, String port) {
    var key = "k8s.heddle.io/allow-shared-ip";
    var guest = balancer("shop/guest", 2, "");
    site.apply(LAN, annotated(balancer("shop/web", 1, ""), key, "dns"));
    site.apply(annotated(guest, key, "dns").replace("80", "81"));
    assertEquals("192.0.2.50", site.addresses("shop/guest"));
    cluster.restart();

    site.apply(annotated(guest, key, value).replace("80", port));
    assertEquals("192.0.2.50", site.addresses("shop/web"));
    assertEquals("192.0.2.51", site.addresses("shop/guest"));
  }

  @Test
  void poolsChooseTheirServicesAndSkipTheAddressesOfNodes() {
    var name = "k8s.heddle.io/address-pool";
    site.apply(
        pool(
            "rare",
            "addresses: [198.51.100.0/24], autoAssign: false, avoidBuggyIPs: true, namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: bank}}"),
        annotated(balancer("bank/a", 1, ""), name, "rare"),
        annotated(balancer("shop/a", 2, ""), name, "rare"),
        balancer("bank/b", 3, ""));
    assertEquals("198.51.100.4", site.addresses("bank/a"));
    site.assertFault("shop/a: no valid AddressPool named");
    site.assertFault("bank/b: no valid AddressPool with autoAssign");
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.59-192.0.2.50, is no network or range",
    "192.0.2.50-2001:db8::1, is no network or range",
    "0.0.0.0/0, is no network or range",
    "10.244.0.0/16, overlaps the cluster",
    "203.0.113.7, overlaps AddressPool other"
  })
  void anInvalidPoolTakesNoAddressAway(String range, String fault) {
    site.apply(
        LAN,
        pool("other", "addresses: [203.0.113.0/24], autoAssign: false"),
        balancer("shop/a", 1, ""));
    site.apply(pool("lan", "addresses: ['" + range + "']"), balancer("shop/b", 2, ""));
    site.assertFault(fault);
    assertEquals("192.0.2.50", site.addresses("shop/a"));
    assertEquals("", site.addresses("shop/b"));
  }

  @Test
  void withThePolicyLocalOnlyNodesWithEndpointsHoldTheAddress() {
    cluster.apply(pod("shop/a", "n1", "") + pod("shop/b", "n3", "") + pod("shop/c", "n2", ""));
    site.apply(
        LAN,
        balancer("shop/web", 1, "externalTrafficPolicy: Local"),
        slice(
            "shop/web",
            "{addresses: [10.244.1.5], nodeName: n1}",
            "{addresses: [10.244.3.5], nodeName: n3}"));
    var note =
        List.of("[{'address':'192.0.2.50','nodes':['10.244.3.2','10.244.1.2'],'layer2':true}]");
    assertEquals(
        List.of(note, List.of(), note), Stream.of("n1", "n2", "n3").map(site::floating).toList());
    site.traced.assertPasses("shop/c shop/web tcp 80", "as 192.0.2.50 at n3 (AddressPool lan)");

    site.misses("n1", 3);
    site.traced.assertPasses("shop/c 192.0.2.50 tcp 80", "as 192.0.2.50 at n1");
    var snapshot = site.traced.store.snapshot();
    assertEquals(
        List.of("shop/web: 192.0.2.50 at n1 (AddressPool lan)"),
        ExternalMarks.services(cluster.port("shop/a").orElseThrow(), snapshot));
    assertEquals(List.of(), ExternalMarks.services(cluster.port("shop/c").orElseThrow(), snapshot));

    site.apply(LAN.replace("spec: {", "spec: {nodeSelector: {matchLabels: {name: n2}}, "));
    site.assertFault("192.0.2.50 is not announced");
  }

  @Test
  void namespacesShareNoAddress() {
    var key = "k8s.heddle.io/allow-shared-ip";
    site.apply(LAN, annotated(balancer("shop/web", 1, ""), key, "dns"));
    site.apply(
        annotated(balancer("bank/guest", 2, "loadBalancerIP: 192.0.2.50"), key, "dns")
            .replace("80", "81"));
    assertEquals("192.0.2.50", site.addresses("shop/web"));
    site.assertFault("bank/guest: it cannot have 192.0.2.50: another service");
  }

  @Test
  void bgpLeavesOutLayer2Pools() {
    site.apply(pool("far", "addresses: [203.0.113.7]"), balancer("shop/a", 1, ""));
    site.startBgp();
    assertNextHops();
    site.apply(pool("far", "addresses: [203.0.113.7], announce: BGP"));
    assertNextHops(1, 2, 3);
    site.apply(pool("far", "addresses: [203.0.113.7]"));
    assertNextHops();
  }

  @Test
  void bgpAvoidsSilentNodes() {
    site.apply(pool("far", "addresses: [203.0.113.7], announce: BGP"), balancer("shop/a", 1, ""));
    site.assertFault("AddressPool far: BGP does not announce");
    site.startBgp();
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), site.floating("n2"));
    assertNextHops(1, 2, 3);

    // n3 is cut off, but still reaches the controller.
    site.misses("n1", 3);
    site.misses("n3", 1, 2);
    assertNextHops(1, 2);
    site.assertFault("pings of Node n3: n1 gets no reply");
    // n3 returns after n1 has died with its report.
    site.misses("n3", 1);
    assertNextHops(2, 3);
    site.misses("n1");
    site.misses("n3");
    assertNextHops(1, 2, 3);
    assertEquals(List.of(), cluster.faults());
  }

  private void assertNextHops(int... nodes) {
    assertEquals(
        IntStream.of(nodes).mapToObj(node -> "203.0.113.7/32 198.51.100." + node).toList(),
        site.traced.announcements());
  }
}
