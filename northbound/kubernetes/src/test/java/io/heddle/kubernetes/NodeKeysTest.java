package io.heddle.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes learn each other's WireGuard keys. */
class NodeKeysTest {
  private static final String KEY = "A".repeat(43) + "=";

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void addNodes() {
    cluster.apply(Manifests.twoNodes());
    assertEquals(List.of(), traced.problems());
  }

  @Test
  void aKeyIsPublishedWithTheNodesOwnAddressesWhileTheNodeExists() {
    assertEquals(List.of(), notes());
    report(KEY + ";198.51.100.1;198.51.100.2;junk");
    var note = "{'key':'" + KEY + "','endpoint':'192.0.0.2','addresses':['198.51.100.1']}";
    assertEquals(List.of(note), notes());
    cluster.restart();
    assertEquals(List.of(note), notes());
    var encap =
        traced
            .store
            .snapshot()
            .index(Encap.class, "chassis", chassis().toString())
            .iterator()
            .next();
    traced.observe(
        List.of(Edit.update(encap, Encap.newBuilder().setIp("192.0.0.9").build(), "ip")));
    cluster.settle();
    assertEquals(List.of(note.replace("192.0.0.2", "192.0.0.9")), notes());
    cluster.delete(Manifests.node(1, ""));
    assertEquals(List.of(), notes());
  }

  @Test
  void aNodeWithoutAValidKeyHasAFaultAndItsAddressesStayListed() {
    report("short;198.51.100.1");
    assertEquals(
        List.of("{'key':'','endpoint':'192.0.0.2','addresses':['198.51.100.1']}"), notes());
    assertTrue(cluster.faults().toString().contains("cannot encrypt"), cluster.faults()::toString);
    report(KEY);
    assertEquals(List.of(), cluster.faults());
  }

  private UUID chassis() {
    return traced.store.snapshot().index(Chassis.class, "name", "n1").iterator().next();
  }

  private void report(String value) {
    var row = Chassis.newBuilder().putOtherConfig("ovn-cms-options", "heddle-wireguard=" + value);
    traced.observe(List.of(Edit.update(chassis(), row.build(), "other_config")));
    cluster.settle();
  }

  private List<String> notes() {
    return traced.store.snapshot().rows(PortGroup.class).values().stream()
        .flatMap(row -> row.as(PortGroup.class).getExternalIdsMap().entrySet().stream())
        .filter(note -> note.getKey().startsWith("heddle-host:wireguard:"))
        .map(note -> note.getValue().replace('"', '\''))
        .toList();
  }
}
