package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.tenant;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.Pod;
import io.heddle.v1.LogicalRouter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The access of a node to the pods of tenants. */
class ProbePortTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @Test
  void aNodeReachesOnlyProbesHooksAndOpenedPorts() {
    var probed =
        object(
            "Pod",
            "red/a",
            "",
            """
            spec: {nodeName: n1,
            initContainers: [{restartPolicy: Always, startupProbe: {grpc: {port: 1}}}],
            containers: [{ports: [{name: web, containerPort: 9}]},
              {ports: [{name: web, containerPort: 2}, {containerPort: 8}],
               livenessProbe: {httpGet: {port: web}}, readinessProbe: {tcpSocket: {port: 3}},
               lifecycle: {postStart: {httpGet: {port: 4}}, preStop: {httpGet: {port: 5}}}}]}""");
    cluster.apply(
        twoNodes()
            + tenant("red", "Layer2")
            + annotated(probed, Pod.OPEN_PORTS, "[{protocol: tcp, port: 6}]")
            + policy("red/closed", "podSelector: {}"));
    for (var ip : cluster.addresses("red/a/eth0")) {
      for (int port = 1; port <= 6; port++) {
        traced.assertPasses("k8s.node/n1 " + ip + " tcp " + port, "reaches");
      }
      for (var closed : List.of(" tcp 8", " tcp 9", " udp 3")) {
        traced.assertFails("k8s.node/n1 " + ip + closed, "only for probes");
      }
      traced.assertFails("k8s.node/n2 " + ip + " tcp 3", "only for probes");
    }
    assertEquals(List.of(), traced.problems());
  }

  @Test
  void theRouterKeepsTheMarkByWhichThePreviousReleaseClosesPods() {
    cluster.apply(twoNodes());
    var router = traced.store.snapshot().get(LogicalRouter.class, Names.uuid(Names.ROUTER));
    assertEquals("true", router.orElseThrow().getExternalIdsOrThrow("k8s.heddle.io/strict"));
  }

  @Test
  void aClosedHostPortHasAnEvent() {
    var pod = pod("red/a", "n1", "", "{containerPort: 80, hostPort: 8080}");
    cluster.apply(twoNodes() + tenant("red", "Layer2") + pod);
    cluster.assertFault("hostPort 8080 is closed");
    cluster.apply(annotated(pod, Pod.OPEN_PORTS, "[{protocol: tcp, port: 80}]"));
    assertEquals(List.of(), cluster.faults());
  }
}
