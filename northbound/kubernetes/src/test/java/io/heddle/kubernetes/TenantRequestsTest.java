package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.tenant;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Pod;
import io.heddle.v1.DhcpOptions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the users of ovn-kubernetes, Multus and KubeVirt ask of tenant networks. */
class TenantRequestsTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private static String asking(String name, String ips) {
    return annotated(
        pod("shop/" + name, "n1", ""), Pod.NETWORKS, "[{'name': 'own', 'ips': [" + ips + "]}]");
  }

  private static String definition(String path, String fields) {
    var config =
        "{'type': 'heddle-cni', 'name': '%s', 'network': '%s'%s}"
            .formatted(path.replace('/', '_'), path, fields);
    return object(
        "NetworkAttachmentDefinition",
        path,
        "",
        "spec: {config: '" + config.replace('\'', '"') + "'}");
  }

  private static String divided(String subnets) {
    return network(
        "red/net", "Layer3", "role: Primary, subnets: [{cidr: 10.0.0.0/24}" + subnets + "]");
  }

  @Test
  void aWaitingPodThatLosesItsPortHasNotStartedInThePodNetwork() {
    cluster.apply(twoNodes() + namespace("red", "") + pod("red/a", "n1", ""));
    cluster.apply(tenant("red", "Layer2"));
    cluster.assertFault("has started in the pod network");
    cluster.apply(annotated(pod("red/a", "n1", ""), Pod.ADDRESSES, "10.250.0.1"));
    assertEquals(List.of("10.0.0.2", "fd10::2"), cluster.addresses("red/a"));
    traced.assertRestartChangesNothing();
  }

  @Test
  void podsChooseTheirAddressesWithoutIpam() {
    cluster.apply(
        twoNodes()
            + network("shop/own", "Layer2", "role: Secondary, ipam: {mode: Disabled}")
            + asking("a", "'10.9.0.10/24', 'fd09::a/64'")
            + asking("b", "'fd09::b/64', '10.9.0.11/24'")
            + asking("free", ""));
    assertEquals(List.of(), cluster.faults());
    cluster.assertPatch("Pod shop/a", "10.9.0.10/24", "fd09::a/64");
    assertEquals("shop/b/net1", traced.receiver("shop/a/net1 10.9.0.11 tcp 80"));
    assertEquals("shop/b/net1", traced.receiver("shop/a/net1 fd09::b tcp 80"));
    cluster.apply(
        asking("twin", "'10.9.0.10/24'")
            + asking("bare", "'10.9.0.12'")
            + asking("group", "'224.0.0.5/24'"));
    cluster.assertFault("cannot have [10.9.0.10]: that is in use");
    cluster.assertFault("cannot have 10.9.0.12; without IPAM");
    cluster.assertFault("cannot have 224.0.0.5; without IPAM");
    traced.assertRestartChangesNothing();
    cluster.delete(asking("a", ""));
    assertEquals(List.of("10.9.0.10"), cluster.addresses("shop/twin/net1"));
  }

  @Test
  void aFullNetworkGetsAFurtherSubnet() {
    cluster.apply(
        twoNodes()
            + namespace("red", Namespace.ISOLATED + ": ''")
            + divided("")
            + pod("red/a", "n1", ""));
    var first = cluster.port("red/a");
    cluster.apply(pod("red/b", "n2", ""));
    cluster.assertFault("finds no free address");
    cluster.apply(divided(", {cidr: 10.7.0.0/23}"));
    assertEquals(List.of(), cluster.faults());
    assertEquals(first, cluster.port("red/a"));
    assertEquals("red/b", traced.receiver("red/a 10.7.0.2 tcp 80"));
    assertTrue(traced.receiver("red/b 203.0.113.9 tcp 80").startsWith("k8s.node/"));
    traced.assertRestartChangesNothing();
  }

  @ParameterizedTest
  @CsvSource({
    "10.244.0.0/16, overlaps the cluster",
    "10.0.0.0/16, overlaps another",
    "10.7.0.0/33, no network"
  })
  void aNetworkOutlastsAFurtherSubnetThatCannotWork(String subnet, String fault) {
    cluster.apply(
        twoNodes()
            + namespace("red", Namespace.ISOLATED + ": ''")
            + divided("")
            + pod("red/a", "n1", ""));
    var first = cluster.port("red/a");
    cluster.apply(divided(", {cidr: " + subnet + "}") + pod("red/b", "n2", ""));
    cluster.assertFault(fault);
    traced.assertRestartChangesNothing();
    assertEquals(first, cluster.port("red/a"));
    assertEquals(Optional.empty(), cluster.port("red/b"));
  }

  @ParameterizedTest
  @CsvSource({"10.244.0.0/16", "100.65.0.0/16", "10.0.0.0/16"})
  void aFurtherSubnetThatCannotWorkStaysUnusedAfterALostStore(String subnet) {
    var api = new SimulatedApi();
    var usable = ", {cidr: 10.1.0.0/24}";
    api.apply(
        twoNodes()
            + Manifests.node(3, "")
            + namespace("red", Namespace.ISOLATED + ": ''")
            + divided(usable)
            + pod("red/a", "n1", "")
            + pod("red/b", "n2", ""));
    api.settle();
    var before = Stream.of("red/a", "red/b").map(api.traced.cluster::addresses).toList();
    api.apply(divided(usable + ", {cidr: " + subnet + "}") + pod("red/c", "n3", ""));
    api.settle();
    api.loseStore();
    assertEquals(before, Stream.of("red/a", "red/b").map(api.traced.cluster::addresses).toList());
    assertEquals(Optional.empty(), api.traced.cluster.port("red/c"));
    api.traced.cluster.assertFault("further subnets are not used");
    api.traced.assertRestartChangesNothing();
  }

  @Test
  void definitionsNameTheirSubnets() {
    var target = "NetworkAttachmentDefinition red/net";
    cluster.apply(twoNodes() + tenant("red", "Layer2"));
    cluster.assertPatch(target, "CREATE", "10.0.0.0/16,fd10::/60");
    cluster.apply(definition("red/net", ""));
    cluster.assertPatch(target, "PATCH", "10.0.0.0/16,fd10::/60");
    cluster.apply(definition("red/net", ", 'subnets': '10.0.0.0/16,fd10::/60'"));
    assertEquals("", cluster.patches(target));
  }

  @Test
  void aNetworkOfTheClusterListsItsNamespaces() {
    cluster.apply(
        twoNodes()
            + namespace("red", "team: ''")
            + network("team", "Layer2", "role: Secondary, subnets: [10.1.0.0/24]"));
    cluster.apply(namespace("blue", "team: ''"));
    cluster.assertPatch("ClusterUserDefinedNetwork team", "namespaces: [blue, red]");
    cluster.delete(namespace("red", ""));
    cluster.assertPatch("ClusterUserDefinedNetwork team", "namespaces: [blue]");
  }

  @Test
  void aSecondaryNetworkCannotBeTheFirstInterface() {
    cluster.apply(
        twoNodes()
            + annotated(pod("shop/a", "n1", ""), "v1.multus-cni.io/default-network", "shop/more"));
    cluster.apply(definition("shop/more", ""));
    cluster.assertFault("shop/more cannot be its first interface");
  }

  @Test
  void aGuestHasOneDhcpServerOnEachInterface() {
    cluster.apply(
        twoNodes()
            + network("shop/more", "Layer2", "role: Secondary, subnets: [10.1.0.0/24, 'fd11::/64']")
            + annotated(MachinesTest.launcher("shop", 1, "n1"), Pod.NETWORKS, "more"));
    assertEquals(List.of(), traced.problems());
    var first = cluster.port("shop/vm:db").orElseThrow();
    assertTrue(first.getExternalIdsOrThrow("heddle-host:pod").contains("\"guest\":true"));
    var options =
        traced
            .store
            .snapshot()
            .get(DhcpOptions.class, UUID.fromString(first.getDhcpv4Options()))
            .orElseThrow();
    // Geneve with one option over IPv4 takes 58 of 1500 bytes.
    assertEquals("1442", options.getOptionsOrThrow("mtu"));
    assertEquals(
        "\"shop.svc.cluster.local,svc.cluster.local,cluster.local\"",
        options.getOptionsOrThrow("domain_search_list"));
    assertFalse(cluster.port("shop/vm:db/net1").orElseThrow().hasDhcpv4Options());
    assertTrue(cluster.port("shop/vm:db/net1").orElseThrow().hasDhcpv6Options());
  }
}
