package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Field;
import io.heddle.model.analysis.ExternalMarks;
import io.heddle.model.net.Address;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The way of selected pods' packets to the node that has their EgressAddress. */
class EgressTest {
  private static final String OUT = " 203.0.113.9 tcp 443";
  private static final String OUT6 = " 2001:db8:9::9 tcp 443";
  private static final String WEB = egress("web", "192.0.2.60, '2001:db8::60'", "n1, n3");

  private final PoolCluster site = new PoolCluster();
  private final TracedCluster traced = site.traced;
  private final TestCluster cluster = site.cluster;

  private static String egress(String name, String addresses, String nodes) {
    return object(
        "EgressAddress",
        name,
        "",
        """
        spec: {addresses: [%s], podSelector: {matchLabels: {app: web}},
          namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}},
          nodeSelector: {matchExpressions: [{key: name, operator: In, values: [%s]}]}}
        """
            .formatted(addresses, nodes));
  }

  @BeforeEach
  void start() {
    cluster.apply(
        WEB
            + pod("shop/a", "n2", "app: web")
            + pod("shop/b", "n3", "app: web")
            + pod("shop/db", "n1", "")
            + pod("bank/a", "n2", "app: web"));
  }

  /** Returns the node that gets a packet, and whether its notes have the frame's MAC address. */
  private String exit(String question) {
    var answer = traced.trace(question);
    assertTrue(answer.works(), answer.verdict());
    var at = answer.legs().get(0).trace().arrivals().get(0);
    var mac = Address.mac(at.packet().get(Field.ETH_SRC).orElseThrow().low());
    boolean known = site.floating(at.host().name()).toString().contains("'egressMac':'" + mac);
    return at.host().name() + (known ? " translates" : "");
  }

  @Test
  void onlyConnectionsOfSelectedPodsToTheOutsideGoToTheHolder() {
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    for (var target : List.of(OUT, OUT6)) {
      assertEquals("n3 translates", exit("shop/a" + target));
      assertEquals("n3 translates", exit("shop/b" + target));
      assertEquals("n2", exit("bank/a" + target));
      assertEquals("n1", exit("shop/db" + target));
    }
    assertEquals("n2", exit("shop/a 198.51.100.1 tcp 6443"));
    assertEquals("n2", exit("shop/a 10.96.0.9 tcp 80"));
    assertEquals("n1", exit("shop/a shop/db tcp 80"));
    traced.assertPasses(
        "shop/a" + OUT, "the egress address is 192.0.2.60 at n3 (EgressAddress web)");

    cluster.apply(policy("shop/closed", "podSelector: {}, policyTypes: [Egress]"));
    traced.assertFails("shop/a" + OUT, "shop/closed");
  }

  @Test
  void directRoutingKeepsTheMacAddress() {
    assertEquals(List.of(), traced.problems());
    for (var row : traced.store.snapshot().rows(Chassis.class).values()) {
      var chassis =
          row.as(Chassis.class).toBuilder()
              .putOtherConfig("ovn-bridge-mappings", "k8s-lan:br-phys");
      traced.observe(List.of(Edit.update(row.uuid(), chassis.build(), "other_config")));
    }
    cluster.settle();
    assertEquals("n3 translates", exit("shop/a" + OUT));
    assertTrue(traced.problems().toString().contains("packets to 10.244.3.0/24 take tunnels"));
  }

  @Test
  void theRouteFollowsTheHolder() {
    site.startBgp();
    cluster.apply(WEB.replace("spec: {", "spec: {announce: BGP, "));
    assertEquals(List.of("192.0.2.60/32 198.51.100.3"), traced.announcements());
    site.assertFault("2001:db8::60, because node n3 has no address");
    site.misses("n1", 3);
    assertEquals("n1 translates", exit("shop/a" + OUT6));
    assertEquals(List.of("192.0.2.60/32 198.51.100.1"), traced.announcements());

    long revision = traced.store.snapshot().revision();
    cluster.restart();
    assertEquals(revision, traced.store.snapshot().revision());

    cluster.delete(Manifests.node(1, ""));
    assertEquals("n3 translates", exit("shop/a" + OUT));
    cluster.delete(WEB);
    assertEquals("n2", exit("shop/a" + OUT));
    assertEquals(List.of(), site.floating("n3"));
    assertEquals(List.of(), cluster.faults());
    assertEquals(0, traced.store.snapshot().rows(LogicalRouterPolicy.class).size());
  }

  @Test
  void theFirstNameDecidesAboutBothIpVersions() {
    cluster.apply(egress("first", "192.0.2.61", "n1"));
    assertEquals(List.of(), traced.problems());
    assertEquals("n1 translates", exit("shop/a" + OUT));
    assertEquals("n2", exit("shop/a" + OUT6));
    assertEquals(
        List.of("192.0.2.61 at n1 (EgressAddress first)"),
        ExternalMarks.egress(cluster.port("shop/a").orElseThrow(), traced.store.snapshot()));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.60, n9, no node matches",
    "'192.0.2.60, 192.0.2.61, 2001:db8::6', n1, equally many of both",
    "198.51.100.2, n1, has 198.51.100.2",
    "10.244.1.77, n1, is in a network of pods"
  })
  void podsWithAnUnusableAddressDoNotReachTheOutside(String addresses, String nodes, String fault) {
    cluster.apply(egress("web", addresses, nodes));
    site.assertFault(fault);
    traced.assertFails("shop/a" + OUT, "EgressAddress web has a problem");
    assertEquals("n1", exit("shop/a shop/db tcp 80"));
    assertEquals(List.of(), site.floating("n1"));
  }

  @Test
  void poolsSkipTheAddressButServicesKeepTheirs() {
    site.apply(
        PoolCluster.pool("lan", "addresses: [192.0.2.60/30]"),
        PoolCluster.balancer("shop/s", 1, ""));
    site.apply(egress("web", "192.0.2.61", "n1"));
    assertEquals("192.0.2.61", site.addresses("shop/s"));
    site.assertFault("EgressAddress web: a node, a service or another EgressAddress has");
  }

  @Test
  void fixedNetworksBelongToTheCluster() {
    var bank = Manifests.namespace("bank", "");
    site.apply(PoolCluster.pool("lan", "addresses: [192.0.2.50]"));
    site.apply(
        Manifests.annotated(bank, "k8s.heddle.io/fixed-networks", "192.0.2.0/24"),
        PoolCluster.balancer("shop/s", 1, ""));
    site.assertFault("192.0.2.60 is in a network of pods");
    site.assertFault("192.0.2.50 overlaps the cluster's network 192.0.2.0/24");
    assertEquals("", site.addresses("shop/s"));

    site.apply(bank);
    assertEquals(List.of(), cluster.faults());
    assertEquals("192.0.2.50", site.addresses("shop/s"));
    assertEquals("n3 translates", exit("shop/a" + OUT));
  }

  @Test
  void aDnsCacheWithALinkLocalAddressIsThatOfThePodsNode() {
    assertEquals("n2", exit("shop/a 169.254.20.10 udp 53"));
  }

  @Test
  void aPodCostsNoWorkForTheAddress() {
    var notes = site.floating("n3");
    long before = cluster.reconciler().work();
    cluster.apply(pod("shop/c", "n1", "app: web"));
    assertTrue(cluster.reconciler().work() - before < 10);
    assertEquals("n3 translates", exit("shop/c" + OUT));
    assertEquals(notes, site.floating("n3"));
  }

  @Test
  void severalAddressesDivideThePods() {
    cluster.apply(egress("web", "192.0.2.60, 192.0.2.61", "n1"));
    var used = new TreeSet<String>();
    for (int i = 0; i < 12; i++) {
      cluster.apply(pod("shop/p" + i, "n2", "app: web"));
      assertEquals("n1 translates", exit("shop/p" + i + OUT));
      used.add(traced.trace("shop/p" + i + OUT).verdict().replaceAll(".* is (\\S+) at .*", "$1"));
    }
    assertEquals(Set.of("192.0.2.60", "192.0.2.61"), used);
    cluster.assertPatch("EgressAddress web", "192.0.2.60 at n1, 192.0.2.61 at n1");
    cluster.apply(egress("web", "192.0.2.60", "n1"));
    assertEquals(1, site.floating("n1").size());
  }

  @Test
  void objectsShareAnAddressIfTheyHaveTheSameNodes() {
    var other = egress("zoo", "192.0.2.60, '2001:db8::60'", "n1, n3").replace("shop", "bank");
    cluster.apply(other);
    assertEquals("n3 translates", exit("bank/a" + OUT));
    cluster.apply(other.replace("n1, n3", "n1"));
    traced.assertFails("bank/a" + OUT, "EgressAddress zoo has a problem");
  }

  @Test
  void otherDestinationsAreLeftToTheNextObject() {
    cluster.apply(
        egress("first", "192.0.2.61", "n1")
            .replace("spec: {", "spec: {destinations: [203.0.113.0/25], "));
    assertEquals("n1 translates", exit("shop/a" + OUT));
    assertEquals("n3 translates", exit("shop/a 203.0.113.200 tcp 443"));
    assertEquals("n3 translates", exit("shop/a" + OUT6));
  }

  @Test
  void theStatusOfAPoolCountsItsAddresses() {
    site.apply(
        PoolCluster.pool(
            "lan", "avoidBuggyIPs: true, addresses: [192.0.2.0/24, '2001:db8::50/124']"),
        PoolCluster.balancer("shop/s", 1, ""));
    cluster.assertPatch(
        "AddressPool lan", "'assignedIPv4':1", "'availableIPv4':252", "'availableIPv6':16");
  }
}
