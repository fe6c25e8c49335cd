package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.Acl;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** VLANs, peers, routes, names, shared addresses and rows keep the owners apart. */
class SeveralOwnersTest {
  private static final String SHOP =
      """
      - {owner: shop, prune: true}
      - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.12], vlan: 7}
      - network: {name: prod, subnets: [10.0.1.0/24], uplink: public, domain: shop.internal}
      - port: {name: db, network: prod, virtual_ips: [10.0.1.99]}
      - floating: {address: 198.51.100.11}
      """;
  private static final String SHARING =
      SHOP.replace("name: prod,", "name: prod, shared_with: [data],");
  private static final String DATA = "- {owner: data, prune: true}\n";
  private static final String PEER =
      "- network: {name: far, subnets: [10.0.2.0/24], peers: [prod]}\n";
  private static final String VLAN =
      "- network: {name: v, subnets: [10.0.3.0/24], uplink: public, vlan: 30}\n";
  private static final String BESIDE =
      "- network: {name: near, subnets: [10.0.4.0/24], router: prod}\n- port: {name: vm, network: near}\n";

  private final TestCluster cluster = new TestCluster();

  @BeforeEach
  void declareTheShop() {
    cluster.declare(SHOP);
  }

  private void refuses(String file, String message) {
    var failure = assertThrows(CommandFailure.class, () -> cluster.plan(file), file);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  @Test
  void eachWayToAnotherOwnerNeedsItsConsent() {
    var files =
        Map.of(
            PEER,
            "network prod",
            BESIDE,
            "network prod",
            VLAN,
            "uplink public",
            BESIDE + "- network: {name: near, routes: [{to: 8.8.8.8, via: vm}]}",
            "network prod",
            "- port: {name: thief, network: prod, virtual_ips: [10.0.1.99]}",
            "port db",
            "- guard: {name: g, rule: never-reaches, from: any, to: db}",
            "port db");
    files.forEach(
        (file, subject) -> refuses(DATA + file, subject + " belongs to the owner \"shop\""));
    cluster.declare(SHOP.replaceAll("name: (prod|public),", "$0 shared_with: [data],"));
    files.keySet().forEach(file -> cluster.plan(DATA + file));

    cluster.declare(DATA + PEER);
    cluster.declare(SHOP);
    assertEquals(
        List.of("peering of network far"),
        cluster
            .plan(SHOP)
            .explained(ChangePlan.getDefaultInstance(), cluster.change(SHOP))
            .getAddedAccessList());
    refuses("{owner: shop, prune: true, resources: []}", "networks peer with network prod: far");
  }

  @Test
  void namesStayWithTheirOwnerEvenBehindOneRouter() {
    cluster.declare(SHARING);
    cluster.declare(DATA + BESIDE + "- network: {name: near, records: {bank.example: 192.0.2.66}}");
    cluster.byHand("- port: {name: late, network: prod}");
    assertEquals(
        List.of(
            "near resolves bank.example to 192.0.2.66",
            "prod resolves db.shop.internal to db",
            "prod resolves late.shop.internal to late"),
        StoredFacts.of(cluster.rows()).stream().filter(fact -> fact.contains("resolves")).toList());
  }

  @Test
  void aReservedAddressWaitsForItsOwner() {
    cluster.declare(SHARING);
    refuses(
        DATA + BESIDE + "- floating: {port: vm, address: 198.51.100.11}",
        "a reservation of the owner \"shop\"");
    assertTrue(cluster.declare(DATA + BESIDE + "- floating: {port: vm}").contains("198.51.100.12"));
    refuses(SHOP + "- floating: {address: 198.51.100.12}", "other owners use 198.51.100.12: data");
    refuses(SHOP + "- floating: {port: db}", "no free IPv4 address");
    cluster.declare(SHOP + "- floating: {port: db, address: 198.51.100.11}");
    cluster.declare(SHOP);
    refuses(SHOP + "- floating: {port: \"\", address: 198.51.100.11}", "is empty");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      network: {name: w, subnets: [10.0.5.0/24], uplink: public, vlan: 30}   | VLAN 30 of public is in use: v
      network: {name: w, subnets: [10.0.5.0/24], uplink: public, vlan: 7}    | VLAN 7 of public is in use: public
      uplink: {name: public, vlan: 30}                                       | a network is in VLAN 30
      network: {name: w, subnets: [10.0.5.0/24], vlan: 31}                   | needs an uplink
      network: {name: w, subnets: [10.0.1.0/25], peers: [prod]}              | overlaps: its subnet 10.0.1.0
      network: {name: v, peers: [prod]}                                      | has no router of Heddle
      network: {name: prod, routes: [{to: 0.0.0.0/0, via: db}]}              | default route through uplink public
      network: {name: prod, routes: [{to: 10.0.1.8/29, via: db}]}            | would hide addresses
      network: {name: prod, routes: [{to: 10.9.0.0/16, via: 10.0.3.9}]}      | is no port or IPv4 address
      network: {name: prod, dhcp: false, dns: [192.0.2.53]}                  | by DHCP
      port: {name: x, network: prod, addresses: [10.0.1.99]}                 | already belongs to port vip:prod
      port: {name: x, network: prod, virtual_ips: [10.0.1.2]}                | already belongs to port db
      port: {name: x, network: prod, further_addresses: [10.0.2.9]}          | is not among the addresses
      group: {name: g, ports: [db], addresses: [10.0.0.0/8]}                 | not both
      group: {name: g, addresses: [10.1.0.5/2]}                              | has host bits
      {kind: LogicalSwitch, name: prod}                                      | a resource has this row
      """)
  void mistakesAreRefusedWithTheirCause(String entry, String message) {
    cluster.declare(SHOP + VLAN);
    refuses("- owner: shop\n- " + entry, message);
  }

  @Test
  void aRouteFollowsItsPortAndKeepsIt() {
    cluster.declare(SHOP + "- network: {name: prod, routes: [{to: 10.9.0.0/16, via: db}]}");
    cluster.declare("- owner: shop\n- port: {name: db, addresses: [10.0.1.7]}");
    assertTrue(StoredFacts.of(cluster.rows()).contains("db shares 10.0.1.99"));
    assertEquals(
        List.of("10.0.1.7", "198.51.100.254"),
        cluster.all(StaticRoute.class).stream().map(StaticRoute::getNexthop).sorted().toList());
    refuses("{owner: shop, absent: [port: {name: db}]}", "is the next hop of routes: 10.9.0.0/16");
  }

  @Test
  void rowsHaveTheOwnerOfTheirFileAndArePrunedWithIt() {
    var rows =
        """
        - {kind: LogicalSwitchPort, name: raw, logical_switch: prod, addresses: ["52:54:00:00:00:09 10.0.1.3"]}
        - {kind: Acl, switches: [prod], direction: to-lport, priority: 9, match: udp, action: drop}
        - port: {name: next, network: prod}
        """;
    assertTrue(cluster.declare(SHOP + rows).contains(" 10.0.1.4"));
    refuses(
        DATA + "- {kind: LogicalSwitchPort, name: raw, logical_switch: prod}",
        "belongs to the owner \"shop\"");
    refuses(SHOP + rows + rows.lines().findFirst().orElseThrow(), "is the same row");
    assertTrue(
        cluster.declare(SHOP + rows.replace("udp", "tcp")).matches("removes Acl .* udp drop"));
    cluster.declare("{owner: shop, prune: true, resources: []}");
    assertEquals(
        List.of(),
        cluster.portable(
            row ->
                row.value() instanceof LogicalSwitchPort
                    || row.value() instanceof Acl
                    || row.value() instanceof Dns));
  }

  @Test
  void anExportOfAllRowsCanHaveAnOwner() {
    cluster.declare("{owner: shop, prune: true, resources: []}");
    cluster.declare(SHOP.replace("- {owner: shop, prune: true}", "") + PEER);
    var rows =
        cluster.rows().allRows().values().stream()
            .flatMap(ofKind -> ofKind.values().stream())
            .filter(row -> !row.kind().observed() && row.kind().type() != Chassis.class)
            .map(row -> "- " + RowJson.configuration(row) + "\n")
            .collect(Collectors.joining());
    int resources = cluster.export().size();
    cluster.declare("- {owner: all, prune: true}\n" + rows);
    assertEquals(resources, cluster.export().size());
    refuses("- {owner: all, prune: true}\n" + rows + VLAN, "write these resources instead");
  }

  @Test
  void newFieldsWaitForTheUpgrade() {
    cluster.commit(
        Edit.observation(
            Edit.put(
                FormatVersion.ROW,
                ClusterVersion.newBuilder().setVersion(FormatVersion.OLDEST).build())));
    refuses(
        "- network: {name: alone, subnets: [10.0.9.0/24], with_router: false}",
        "finish the upgrade first");
  }
}
