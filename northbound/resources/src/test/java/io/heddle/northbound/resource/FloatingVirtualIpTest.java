package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.Acl;
import io.heddle.v1.Nat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The floating IP of a virtual IP belongs to no single port. */
class FloatingVirtualIpTest {
  private static final String SHOP =
      """
      - {owner: shop, prune: true}
      - uplink: {name: public, next_hops: [198.51.100.254/24, "2001:db8::fe/64"], pool: [198.51.100.10-198.51.100.99, "2001:db8::10-2001:db8::99"]}
      - network: {name: prod, subnets: [10.0.1.0/24, "fd00:1::/64"], uplink: public}
      - port: {name: app, network: prod}
      """;
  private static final String PORT =
      "- port: {name: lb%d, network: prod, virtual_ips: [10.0.1.99, \"fd00:1::99\"]}\n";
  private static final String FLOATING =
      "- floating: {port: prod/10.0.1.99}\n- floating: {port: \"prod/FD00:1:0::99\"}\n";

  private final TestCluster cluster = new TestCluster();

  private List<String> translations() {
    return cluster.all(Nat.class).stream()
        .filter(nat -> nat.getType().equals("dnat_and_snat"))
        .map(nat -> nat.getExternalIp() + " " + nat.getLogicalIp())
        .sorted()
        .toList();
  }

  private void refuses(String file, String message) {
    var failure = assertThrows(CommandFailure.class, () -> cluster.plan(file), file);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  @Test
  void itStaysUntilTheLastPortGivesUpTheAddress() {
    cluster.declare(SHOP + PORT.formatted(1) + PORT.formatted(2) + FLOATING);
    var both = List.of("198.51.100.11 10.0.1.99", "2001:db8::11 fd00:1::99");
    assertEquals(both, translations());
    cluster.assertUnchanged(cluster.exportedFile());
    cluster.declare(SHOP + PORT.formatted(3) + FLOATING);
    assertEquals(both, translations());
    refuses(SHOP + FLOATING, "no port of network prod has the virtual IP 10.0.1.99");
    var notes = cluster.declare("- owner: shop\n- port: {name: lb3, virtual_ips: [10.0.1.99]}");
    assertEquals("removes floating prod/fd00:1::99", notes);
    cluster.declare("{owner: shop, absent: [port: {name: lb3}]}");
    assertEquals(List.of(), translations());
  }

  @Test
  void itCountsForTheRulesAndTheConsentOfEachPort() {
    cluster.declare(
        SHOP
            + PORT.formatted(1)
            + PORT.formatted(2)
            + "- rule: {name: no, target: lb2, verdict: deny, from: app}");
    refuses("- owner: data\n" + FLOATING, "port lb1 belongs to the owner \"shop\"");
    refuses(
        "- owner: shop\n- floating: {port: prod/10.0.1.99, ipv6: true}",
        "the IP version of 10.0.1.99");
    refuses("- owner: shop\n- floating: {port: prod/vip}", "no virtual IP such as");
    cluster.declare("- owner: shop\n" + FLOATING);
    var closed = "inport == \"app\" && ip4.dst == 198.51.100.11 && ip";
    assertTrue(cluster.all(Acl.class).stream().anyMatch(acl -> acl.getMatch().equals(closed)));
    cluster.declare("- owner: shop\n- port: {name: lb2, virtual_ips: []}");
    assertFalse(cluster.all(Acl.class).stream().anyMatch(acl -> acl.getMatch().equals(closed)));
  }
}
