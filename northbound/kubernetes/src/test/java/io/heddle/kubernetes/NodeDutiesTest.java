package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.node;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeDutiesTest {
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @Test
  void theNetworkIsAvailableWhenTheNodesPortIsUp() {
    cluster.apply(
        node(1, "")
            .replace(
                "status: {",
                "status: {conditions: [{type: NetworkUnavailable, status: 'True'}], "));
    assertEquals("", cluster.patches("Node n1"));
    var port =
        traced.store.snapshot().rowByName(LogicalSwitchPort.class, "k8s.node/n1").orElseThrow();
    traced.observe(
        List.of(
            Edit.update(port.uuid(), LogicalSwitchPort.newBuilder().setUp(true).build(), "up")));
    cluster.settle();
    cluster.assertPatch("Node n1", "'type':'NetworkUnavailable'", "'status':'False'");
    cluster.apply(node(1, ""));
    assertEquals("", cluster.patches("Node n1"));
  }

  @Test
  void nodesGetFreePodCidrs() {
    cluster.apply(twoNodes() + object("Node", "n4", "", "spec: {}"));
    assertEquals("", cluster.patches("Node n4"));
    cluster.configure("pod.networks", "10.244.0.0/22, fd00::/48");
    cluster.apply(object("Node", "n3", "", "spec: {}") + object("Node", "n5", "", "spec: {}"));
    cluster.assertPatch("Node n4", "['10.244.0.0/24','fd00::/64']");
    cluster.assertPatch("Node n3", "['10.244.3.0/24','fd00:0:0:3::/64']");
    assertTrue(cluster.faults().toString().contains("n5: kubernetes.pod.networks has no free"));
  }
}
