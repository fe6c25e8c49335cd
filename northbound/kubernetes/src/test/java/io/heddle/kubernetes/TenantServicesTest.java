package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.tenant;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Pod;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each form of service works in a tenant network, unless its isolation forbids that. */
class TenantServicesTest {
  private static final String INSIDE = "clusterIPs: [10.96.1.1], ports: [{port: 80}]";
  private static final String EXPOSED =
      "clusterIPs: [10.96.1.1], ports: [{port: 80, nodePort: 30080}]";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  private void start(String topology) {
    cluster.apply(twoNodes() + tenant("red", topology) + pod("red/a", "n1", ""));
    cluster.apply(pod("red/b", "n2", "") + pod("red/c", "n1", "") + pod("shop/a", "n1", ""));
  }

  /** Gives pods the status that the kubelet writes. */
  private void run() {
    for (var name : List.of("a", "b", "c")) {
      var ips = cluster.addresses("red/" + name + "/eth0").stream().map("{ip: '%s'}"::formatted);
      cluster.apply(
          pod("red/" + name, name.equals("b") ? "n2" : "n1", "name: " + name)
              .replace("spec:", "status: {podIPs: " + ips.toList() + "}, spec:"));
    }
  }

  private String endpoint(String name, String node) {
    return "{addresses: [%s], nodeName: %s, targetRef: {name: %s}}"
        .formatted(cluster.addresses("red/" + name + "/eth0").get(0), node, name);
  }

  /** Returns the connection into which the nodes translate the node port. */
  private String byNodePort() {
    var note =
        traced
            .store
            .snapshot()
            .get(PortGroup.class, Names.uuid(Names.NODES))
            .orElseThrow()
            .getExternalIdsOrThrow("heddle-host:entry:services/red/web");
    var entry = JsonParser.parseString(note).getAsJsonArray().get(0).getAsJsonObject();
    return "k8s.node/n1 " + entry.get("to").getAsString() + " tcp " + entry.get("toPort");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Layer2", "Layer3"})
  void policiesAffinityAndOwnEndpointsWork(String topology) {
    start(topology);
    cluster.apply(
        service("red/web", EXPOSED + ", internalTrafficPolicy: Local")
            + slice("red/web", endpoint("b", "n2"), endpoint("c", "n1")));
    assertEquals("red/c", traced.receiver("red/a 10.96.1.1 tcp 80"));
    assertEquals("red/b", traced.receiver("red/b 10.96.1.1 tcp 80"));
    assertTrue(traced.receiver(byNodePort()).matches("red/[bc]"));
    assertEquals(List.of(), cluster.faults());

    cluster.apply(
        service("red/web", EXPOSED + ", sessionAffinity: ClientIP, externalIPs: [192.0.2.7]")
            + slice("red/web", "{addresses: [" + cluster.addresses("red/b").get(0) + "]}"));
    for (var question : List.of("red/a 10.96.1.1 tcp 80", "red/a 192.0.2.7 tcp 80", byNodePort())) {
      assertEquals("red/b", traced.receiver(question));
    }
    assertEquals(List.of(), cluster.faults());

    for (var outside :
        List.of("{addresses: [203.0.113.9]}", "{addresses: [198.51.100.2], nodeName: n2}")) {
      cluster.apply(service("red/web", INSIDE) + slice("red/web", outside));
      assertTrue(traced.receiver("red/a 10.96.1.1 tcp 80").startsWith("k8s.node/"));
      assertEquals(List.of(), cluster.faults());
    }
    assertEquals(List.of(), traced.problems());
  }

  @ParameterizedTest
  @ValueSource(strings = {INSIDE, EXPOSED})
  void thePodNetworkReachesOpenedPortsByTheClusterIp(String spec) {
    start("Layer2");
    cluster.apply(tenant("blue", "Layer2") + pod("blue/a", "n1", ""));
    cluster.apply(service("red/web", spec) + slice("red/web", endpoint("b", "n2")));
    for (int port : List.of(80, 8080, 81)) {
      cluster.apply(
          annotated(
              pod("red/b", "n2", ""), Pod.OPEN_PORTS, "[{protocol: tcp, port: " + port + "}]"));
      assertEquals(
          port == 8080,
          traced.trace("shop/a 10.96.1.1 tcp 80").legs().get(0).trace().arrivals().stream()
              .anyMatch(one -> one.to().logicalPort().equals("red/b/eth0")));
      traced.assertFails("blue/a 10.96.1.1 tcp 80", "dropped");
      assertEquals("red/b", traced.receiver("red/a 10.96.1.1 tcp 80"));
      if (spec.equals(EXPOSED)) {
        assertEquals("red/b", traced.receiver(byNodePort()));
      }
    }
    assertEquals(List.of(), cluster.faults());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{addresses: [10.244.1.9], nodeName: n1} | does not reach the endpoint 10.244.1.9",
        "{addresses: [10.244.2.9]} | does not reach the endpoint 10.244.2.9"
      })
  void anEndpointThatDoesNotWorkHasAnEvent(String endpoint, String fault) {
    start("Layer2");
    cluster.apply(service("red/web", EXPOSED) + slice("red/web", endpoint));
    cluster.assertFault(fault);
  }

  @Test
  void aClusterIpOfAnotherVersionHasAnEvent() {
    cluster.apply(
        twoNodes()
            + namespace("red", "")
            + service("red/dual", "clusterIPs: [10.96.1.1, 'fd00:96::9'], ports: [{port: 80}]"));
    assertEquals(List.of(), cluster.faults());
    cluster.apply(
        namespace("red", Namespace.ISOLATED + ": ''")
            + network("red/net", "Layer2", "role: Primary, subnets: [10.0.0.0/16]"));
    cluster.assertFault("red/dual: fd00:96::9 does not work");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Layer2", "Layer3"})
  void theAddressesOfAHeadlessServiceLeadToItsPods(String topology) {
    start(topology);
    run();
    cluster.apply(tenant("blue", topology) + pod("blue/a", "n1", ""));
    var unready = endpoint("c", "n1").replace("nodeName", "conditions: {ready: false}, nodeName");
    var slice =
        slice("red/db", endpoint("b", "n2"), unready)
            .replace("labels: {", "labels: {service.kubernetes.io/headless: '', ");
    cluster.apply(service("red/db", "clusterIPs: [None], selector: {app: db}") + slice);
    cluster.apply(slice.replace("db", "same"));

    for (int version : List.of(0, 1)) {
      var source = cluster.addresses("red/a").get(version);
      for (var name : List.of("red/b", "red/c")) {
        var known = " " + cluster.addresses(name + "/eth0").get(version) + " tcp 5432";
        assertEquals(
            Optional.of(name + " from " + source),
            traced.arrival("red/a" + known, Optional.empty()));
        traced.assertFails("blue/a" + known, "dropped");
        traced.assertFails("shop/a" + known, "only for probes");
      }
    }
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    traced.assertRestartChangesNothing();
    cluster.apply(policy("red/closed", "podSelector: {}"));
    traced.assertFails("red/a " + cluster.addresses("red/b/eth0").get(0) + " udp 53", "red/closed");
  }

  @Test
  void thePolicyLocalKeepsTheClientAndItsNode() {
    start("Layer2");
    run();
    var client = Optional.of("203.0.113.7");
    cluster.apply(
        service("red/web", EXPOSED + ", externalTrafficPolicy: Local")
            + slice("red/web", endpoint("b", "n2"), endpoint("c", "n1")));
    var atSecond = byNodePort().replace("n1", "n2");
    assertEquals(Optional.of("red/c/eth0 from 203.0.113.7"), traced.arrival(byNodePort(), client));
    assertEquals(Optional.of("red/b/eth0 from 203.0.113.7"), traced.arrival(atSecond, client));
    traced.assertFails(byNodePort().replace("k8s.node/n1", "shop/a"), "only for probes");
    assertEquals("red/b", traced.receiver("red/a 198.51.100.2 tcp 30080"));
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
    traced.assertRestartChangesNothing();

    var peers = "podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 203.0.113.7/32}}]}]";
    cluster.apply(policy("red/few", peers));
    assertTrue(traced.arrival(byNodePort(), client).isPresent());
    assertEquals(Optional.empty(), traced.arrival(byNodePort(), Optional.of("203.0.113.8")));

    // A slice must not open the way to a pod of another network.
    var foreign = cluster.addresses("shop/a").get(0);
    var forged = "{addresses: [%s], nodeName: n1, targetRef: {name: c}}".formatted(foreign);
    cluster.apply(slice("red/web", forged, endpoint("b", "n2")));
    assertEquals(Optional.empty(), traced.arrival(byNodePort(), client));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{addresses: [203.0.113.9]}", "{addresses: [198.51.100.2], nodeName: n2}"})
  void nodePortsReachEndpointsOutsideTheNetwork(String endpoint) {
    start("Layer2");
    var objects = service("red/web", EXPOSED) + slice("red/web", endpoint);
    cluster.apply(
        objects + objects.replace("web", "same").replace("1.1", "1.2").replace("30080", "30081"));

    var arrival = traced.arrival(byNodePort(), Optional.of("10.244.1.4")).orElse("dropped");
    assertTrue(arrival.matches("k8s.node/n. from 100.65.0.[0-9]+"), arrival);
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
  }

  @ParameterizedTest
  @ValueSource(strings = {"Layer2", "Layer3"})
  void clientsPreferTheBackEndsForTheirZoneOrNode(String topology) {
    start(topology);
    cluster.apply(pod("red/d", "n2", "") + service("red/web", EXPOSED));
    for (var hint :
        List.of(
            "forZones: [{name: a}]|forZones: [{name: b}]",
            "forNodes: [{name: n1}]|forNodes: [{name: n2}]")) {
      var both = hint.split("\\|", -1);
      cluster.apply(
          slice(
              "red/web",
              endpoint("c", "n1").replace("nodeName", "hints: {" + both[0] + "}, nodeName"),
              endpoint("b", "n2").replace("nodeName", "hints: {" + both[1] + "}, nodeName")));
      for (var target : List.of(" 10.96.1.1 tcp 80", " 198.51.100.1 tcp 30080")) {
        assertEquals("red/c", traced.receiver("red/a" + target));
        assertEquals("red/b", traced.receiver("red/d" + target));
      }
      assertTrue(traced.receiver(byNodePort()).matches("red/[bc]"));
      assertEquals(List.of(), cluster.faults());
      assertEquals(List.of(), traced.problems());
    }
    traced.assertRestartChangesNothing();
    cluster.delete(service("red/web", EXPOSED));
    assertEquals(0, traced.store.snapshot().rows(ChassisTemplateVar.class).size());
  }

  @Test
  void podsKeepTheirAddressAtTheExternalAddressesOfTheirOwnNetwork() {
    start("Layer2");
    cluster.apply(
        annotated(
            pod("red/b", "n2", "", "{containerPort: 8080, hostPort: 4317}"),
            Pod.OPEN_PORTS,
            "[{protocol: tcp, port: 8080}]"));
    var ranges =
        ", loadBalancerSourceRanges: [10.0.0.0/16]}, status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}";
    cluster.apply(service("red/web", EXPOSED + ranges) + slice("red/web", endpoint("b", "n2")));

    for (var way : List.of("192.0.2.7 tcp 80", "198.51.100.1 tcp 30080", "198.51.100.2 tcp 4317")) {
      assertEquals(
          Optional.of("red/b from " + cluster.addresses("red/a").get(0)),
          traced.arrival("red/a " + way, Optional.empty()));
    }
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
  }
}
