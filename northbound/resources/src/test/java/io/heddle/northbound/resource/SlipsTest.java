package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A change neither deletes nor opens what its request does not name. */
class SlipsTest {
  private static final String SHOP =
      """
      - {owner: shop, prune: true}
      - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.13]}
      - network: {name: prod, subnets: [10.0.1.0/24], uplink: public}
      - port: {name: db, network: prod}
      - port: {name: app, network: prod}
      """;
  private static final String GROUP = "- group: {name: back, ports: [db]}\n";
  private static final String ALLOW =
      "- rule: {name: sql, target: back, verdict: allow, protocol: tcp, ports: 5432}\n";
  private static final String DENY = "- rule: {name: rest, target: back, verdict: deny}\n";
  private static final String OPENS = "would open ports that rules protect: db;";

  private final TestCluster cluster = new TestCluster();

  private void refuses(String file, String message) {
    var failure = assertThrows(CommandFailure.class, () -> cluster.plan(file), file);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  private List<String> added() {
    return cluster
        .plan(SHOP)
        .explained(ChangePlan.getDefaultInstance(), cluster.change(SHOP))
        .getAddedAccessList();
  }

  private String floating(String port) {
    return cluster.declare("- floating: {port: " + port + "}").replaceFirst(".*\\.", "");
  }

  @Test
  void aPortStaysClosedUnlessItsDenyIsRemovedByName() {
    cluster.declare(SHOP + GROUP + ALLOW);
    refuses(SHOP + GROUP, OPENS);
    refuses(SHOP, OPENS);
    refuses(SHOP + GROUP.replace("db", "app") + ALLOW, OPENS);
    cluster.plan(SHOP + "- rule: {name: rest, target: prod, verdict: deny}");
    cluster.plan(SHOP.replaceAll(".*name: db.*\n", ""));
    cluster.declare(SHOP + GROUP + ALLOW + DENY);
    refuses(SHOP + GROUP.replace("db", "app") + ALLOW + DENY, OPENS);
    refuses("{owner: shop, absent: [group: {name: back}]}", OPENS);
    cluster.plan(SHOP);
    cluster.declare(SHOP + GROUP + DENY.replace("deny", "deny, protocol: udp"));
    refuses("{owner: shop, absent: [group: {name: back}]}", OPENS);
    cluster.forcing().declare("{owner: shop, absent: [group: {name: back}]}");
  }

  @Test
  void aRunningVmThatIsARowIsNotPrunedEither() {
    var rows = "{owner: raw, prune: true, resources: [{kind: LogicalSwitch, name: s}%s]}";
    cluster.declare(rows.formatted(", {kind: LogicalSwitchPort, name: vm, logical_switch: s}"));
    var vm = cluster.rows().rowByName(LogicalSwitchPort.class, "vm").orElseThrow();
    var up = vm.as(LogicalSwitchPort.class).toBuilder().setUp(true).build();
    cluster.commit(Edit.observation(Edit.put(vm.uuid(), up)));
    refuses(rows.formatted(""), "pruning would remove ports that are up: vm;");
    cluster.forcing().declare(rows.formatted(""));
  }

  @Test
  void removalsAreNamedAndRunningVmsAreNotPruned() {
    cluster.declare(SHOP + GROUP + DENY);
    cluster.byHand("[floating: {port: app}, rule: {name: hand, target: app, verdict: deny}]");
    var db = cluster.rows().rowByName(LogicalSwitchPort.class, "db").orElseThrow();
    var up = db.as(LogicalSwitchPort.class).toBuilder().setUp(true).build();
    cluster.commit(Edit.observation(Edit.put(db.uuid(), up)));
    var copy = "{owner: shop, prune: true, resources: []}";
    refuses(copy, "pruning would remove ports that are up: db;");
    cluster.plan(copy.replace("}", ", absent: [port: {name: db}]}"));
    assertEquals(
        Stream.of(
                "floating app",
                "group back",
                "network prod",
                "port app",
                "port db",
                "rule hand",
                "rule rest",
                "uplink public")
            .map("removes "::concat)
            .toList(),
        cluster.forcing().declare(copy).lines().sorted().toList());
  }

  @Test
  void otherOwnersNeedConsent() {
    cluster.declare(SHOP);
    var files =
        List.of(
            "- rule: {name: theirs, target: db, verdict: deny}",
            "- floating: {port: db}",
            "- service: {name: theirs, port: 80, backends: [db]}",
            GROUP + ALLOW);
    for (var file : files) {
      refuses(
          "- owner: data\n" + file,
          "port db belongs to the owner \"shop\"; that owner's file must give it \"shared_with: [data]\"");
      refuses(file, "port db belongs to the owner \"shop\"");
    }
    var wide = "- owner: data\n- rule: {name: wide, target: prod, verdict: allow}";
    refuses(wide, "network prod belongs to the owner \"shop\"");
    cluster.declare(
        "- owner: data\n- port: {name: own, network: prod}\n" + GROUP.replace("db", "own") + ALLOW);
    cluster.declare("- owner: data\n- group: {name: peers, ports: [db]}");
    refuses("- owner: data\n" + GROUP, "port db belongs");
    cluster.declare(SHOP.replace("name: db,", "name: db, shared_with: [data],"));
    files.forEach(file -> cluster.forcing().plan("- owner: data\n" + file));
    refuses(wide, "network prod belongs");
    cluster.declare(SHOP.replace("name: prod,", "name: prod, shared_with: [data],"));
    files.forEach(file -> cluster.plan("- owner: data\n" + file));
    cluster.plan(wide);
  }

  @Test
  void aPlanNamesAccessThatOthersHaveAdded() throws Exception {
    cluster.declare(SHOP);
    cluster.byHand("- rule: {name: stricter, target: db, verdict: deny}");
    cluster.declare(
        "- owner: data\n- port: {name: own, network: prod}\n- floating: {port: own}\n"
            + ALLOW.replace("back", "own").replace("sql", "own"));
    assertEquals(List.of(), added());
    cluster.byHand(
        GROUP + ALLOW + "- floating: {port: app}\n- service: {name: s, port: 80, backends: [db]}");
    var raw =
        "{kind: Acl, name: raw, switches: [prod], direction: to-lport, priority: 9, match: ip, action: allow}";
    cluster.commit(RowFile.parse("rows", raw).transaction());
    assertEquals(
        List.of("Acl raw", "floating IP 198.51.100.12 of port app", "rule sql", "service s"),
        added());
  }

  @Test
  void theAddressThatHasBeenFreeLongestIsNext() {
    cluster.declare(SHOP.replace("- {owner: shop, prune: true}\n", ""));
    assertEquals("11", floating("db"));
    cluster.declare("absent: [floating: {port: db}]");
    assertEquals("12", floating("app"));
    var notes =
        cluster.declare("{absent: [floating: {port: app}], resources: [floating: {port: db}]}");
    assertTrue(notes.contains("db has the floating IP 198.51.100.13"), notes);
    cluster.declare("absent: [floating: {port: db}]");
    assertEquals("11", floating("app"));
    cluster.declare("absent: [floating: {port: app}]");
    assertEquals(List.of("12", "13"), List.of(floating("db"), floating("app")));
  }

  @Test
  void aRollbackLeavesAnAddressWithTheTenantThatHasGotIt() {
    cluster.declare(SHOP);
    cluster.declare(
        "- network: {name: red, subnets: [10.0.9.0/24], uplink: public}\n- port: {name: vm, network: red}");
    var floating = "- floating: {port: %s, address: 198.51.100.13}";
    cluster.byHand(floating.formatted("db"));
    var nat =
        cluster.rows().rows(Nat.class).values().stream()
            .filter(row -> Mark.PORT.in(row.value()).equals("db"))
            .findFirst()
            .orElseThrow();
    cluster.commit(Edit.transaction(Edit.delete(Nat.class, nat.uuid())));
    long removal = cluster.rows().revision();
    cluster.declare(floating.formatted("vm"));
    cluster.commit(Transaction.newBuilder().setRollback(removal).build());
    var rows = cluster.rows();
    var uplink = rows.rowByName(LogicalSwitch.class, "public").orElseThrow().uuid();
    assertEquals(
        List.of("public-red", "public-prod"),
        RouterClaims.of(uplink, Addresses.parse("198.51.100.13"), rows).stream()
            .map(claim -> rows.row(LogicalSwitchPort.class, claim.port()).orElseThrow().name())
            .toList());
  }

  @Test
  void pruningKeepsTheAddressOfAVirtualPort() throws Exception {
    cluster.declare(SHOP);
    var vip =
        "{kind: LogicalSwitchPort, name: vip, logical_switch: prod, type: virtual, options: {virtual-ip: 10.0.1.99, virtual-parents: db}}";
    cluster.commit(RowFile.parse("rows", vip).transaction());
    for (var name : List.of("db", "app")) {
      cluster.edit(
          LogicalSwitchPort.class,
          cluster.rows().rowByName(LogicalSwitchPort.class, name).orElseThrow(),
          port -> port.toBuilder().addPortSecurity("52:54:00:00:00:01 10.0.1.99").build());
    }
    cluster.declare(SHOP);
    assertEquals(2, cluster.named(LogicalSwitchPort.class, "db").getPortSecurityCount());
    assertEquals(1, cluster.named(LogicalSwitchPort.class, "app").getPortSecurityCount());
  }
}
