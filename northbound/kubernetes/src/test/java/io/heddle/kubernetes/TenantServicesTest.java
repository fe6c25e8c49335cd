package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.network;
import static io.heddle.kubernetes.Manifests.pod;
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
import io.heddle.v1.PortGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each form of service works in a tenant network, or has an event. */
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
        "{addresses: [10.244.2.9]} | does not reach the endpoint 10.244.2.9",
        "{addresses: [198.51.100.2], nodeName: n2} | do not reach the endpoint 198.51.100.2",
        "{addresses: [203.0.113.9]} | do not reach the endpoint 203.0.113.9",
        "{addresses: [10.0.0.2], hints: {forZones: [{name: a}]}} | topology hints"
      })
  void anEndpointThatDoesNotWorkHasAnEvent(String endpoint, String fault) {
    start("Layer2");
    cluster.apply(service("red/web", EXPOSED) + slice("red/web", endpoint));
    cluster.assertFault(fault);
  }

  @Test
  void otherFormsHaveAnEventOnlyInATenantNetwork() {
    cluster.apply(
        twoNodes()
            + namespace("red", "")
            + service("red/headless", "clusterIPs: [None], selector: {app: db}")
            + service("red/manual", "clusterIPs: [None]")
            + service("red/dual", "clusterIPs: [10.96.1.1, 'fd00:96::9'], ports: [{port: 80}]")
            + Manifests.object(
                "Service",
                "red/guarded",
                "",
                """
                spec: {clusterIPs: [10.96.1.2], ports: [{port: 80}], loadBalancerSourceRanges: [10.0.0.0/8]},
                status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}"""));
    assertEquals(List.of(), cluster.faults());
    cluster.apply(
        namespace("red", Namespace.ISOLATED + ": ''")
            + network("red/net", "Layer2", "role: Primary, subnets: [10.0.0.0/16]"));
    cluster.assertFault("red/headless: DNS gives");
    cluster.assertFault("red/dual: fd00:96::9 does not work");
    cluster.assertFault("red/guarded: loadBalancerSourceRanges cannot admit");
    assertEquals(3, cluster.faults().size(), cluster.faults()::toString);
  }
}
