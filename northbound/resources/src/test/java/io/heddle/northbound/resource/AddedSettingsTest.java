package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Rows of a file add settings to the rows of resources, and to NbGlobal. */
class AddedSettingsTest {
  private static final String SHOP =
      """
      - {owner: shop, prune: true}
      - network: {name: prod, subnets: [10.0.1.0/24]}
      - port: {name: db, network: prod, libvirt: true}
      """;
  private static final String ADDED =
      """
      - {kind: LogicalSwitch, name: prod, other_config: {mcast_snoop: "true", mcast_querier: "false"}}
      - {kind: LogicalRouter, name: prod, options: {dynamic-routing: "true"}}
      - {kind: Mirror, name: capture, type: local, filter: both, sink: mon}
      - {kind: LogicalSwitchPort, name: db, mirror_rules: [capture]}
      """;

  private final TestCluster cluster = new TestCluster();

  private void refuses(String file, String message) {
    var failure = assertThrows(CommandFailure.class, () -> cluster.plan(file), file);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  @Test
  void pruningWithdrawsThem() {
    cluster.declare(SHOP);
    var before = cluster.portable(row -> true);
    assertEquals(4, cluster.plan(SHOP + ADDED).differences().size());
    cluster.declare(SHOP + ADDED);
    assertEquals(
        "true", cluster.named(LogicalRouter.class, "prod").getOptionsOrThrow("dynamic-routing"));
    assertEquals(
        1,
        cluster.all(LogicalSwitchPort.class).stream()
            .mapToInt(LogicalSwitchPort::getMirrorRulesCount)
            .sum());
    cluster.declare(SHOP + ADDED.replace(", mcast_querier: \"false\"", ""));
    assertEquals(
        Set.of("mcast_snoop"),
        cluster.named(LogicalSwitch.class, "prod").getOtherConfigMap().keySet());
    cluster.assertUnchanged(SHOP.replace("true}\n- network", "false}\n- network"));
    cluster.declare(SHOP);
    assertEquals(before, cluster.portable(row -> true));
  }

  @Test
  void theyComeWithTheirResourcesAndLeaveWithThem() {
    var empty = cluster.portable(row -> true);
    cluster.declare(SHOP + ADDED);
    cluster.declare(SHOP.replace("10.0.1.0/24", "10.0.2.0/24") + ADDED);
    assertEquals(2, cluster.named(LogicalSwitch.class, "prod").getOtherConfigCount());
    cluster.declare("{owner: shop, prune: true, resources: []}");
    assertEquals(empty, cluster.portable(row -> true));
  }

  @Test
  void aRepeatedSettingOfTheResourceStays() {
    cluster.declare(SHOP);
    var before = cluster.portable(row -> true);
    cluster.declare(
        SHOP
            + "- {kind: LogicalSwitchPort, name: db, external_ids: {\"neutron:port_name\": db}}\n");
    cluster.declare(SHOP);
    assertEquals(before, cluster.portable(row -> true));
    assertEquals(
        0,
        cluster
            .plan(
                SHOP
                    + "- {kind: LogicalSwitchPort, name: db, external_ids: {\"neutron:port_name\": db}}\n")
            .differences()
            .size());
  }

  @Test
  void eachSettingHasOneOwner() {
    cluster.declare(SHOP + ADDED);
    var other = "- owner: data\n- {kind: ";
    refuses(
        other + "LogicalSwitch, name: prod, other_config: {a: b}}",
        "belongs to the owner \"shop\"");
    refuses(
        other + "LogicalRouter, name: prod, options: {dynamic-routing: \"false\"}}",
        "belongs to the owner \"shop\"");
    var own = "- owner: shop\n- {kind: LogicalSwitchPort, name: ";
    refuses(own + "db, addresses: [unknown]}", "but not addresses");
    refuses(own + "db, mirror_rules: [none]}", "there is no Mirror none");
    refuses(own + "db, external_ids: {heddle-owner: data}}", "sets external_ids:heddle-owner");
    refuses(
        own + "db, external_ids: {\"neutron:port_name\": x}}",
        "sets external_ids:neutron:port_name");
    cluster.declare("{owner: shop, absent: [{kind: LogicalRouter, name: prod}]}");
    assertFalse(cluster.named(LogicalRouter.class, "prod").containsOptions("dynamic-routing"));
  }

  @Test
  void filesShareNbGlobalAndNeverPruneIt() {

    cluster.declare("{owner: security, prune: true, resources: [{kind: NbGlobal, ipsec: true}]}");
    cluster.declare(
        "{owner: fabric, resources: [{kind: NbGlobal, options: {encapsulation: vxlan}}]}");
    cluster.declare("{owner: security, prune: true, resources: []}");
    assertTrue(cluster.all(NbGlobal.class).getFirst().getIpsec());
    assertEquals(
        "vxlan", cluster.all(NbGlobal.class).getFirst().getOptionsOrThrow("encapsulation"));
    cluster.declare("{owner: fabric, resources: [{kind: NbGlobal}]}");
    cluster.declare("{owner: security, resources: [{kind: NbGlobal, ipsec: false}]}");
    assertFalse(cluster.all(NbGlobal.class).getFirst().getIpsec());
    assertEquals(0, cluster.all(NbGlobal.class).getFirst().getOptionsCount());
    cluster.edit(
        NbGlobal.class,
        cluster.rows().rows(NbGlobal.class).values().iterator().next(),
        _ -> NbGlobal.newBuilder().setIpsec(true).build());
    cluster.declare("{owner: security, resources: [{kind: NbGlobal, ipsec: false}]}");
    assertFalse(cluster.all(NbGlobal.class).getFirst().getIpsec());
  }
}
