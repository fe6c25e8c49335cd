package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.Depth;
import io.heddle.model.SourceTree;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.store.Edit;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Resource;
import io.heddle.v1.StaticRoute;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Slips, owners, everyday changes and large files. {@link RandomFilesTest} combines them. */
class DeclareTest {
  static final String PROD =
      """
      - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.99]}
      - network: {name: prod, subnets: [10.0.1.0/24], uplink: public, dns: [10.0.1.53]}
      - port: {name: db, network: prod}
      - port: {name: app, network: prod, libvirt: true}
      - rule: {name: closed, target: prod, verdict: deny}
      - rule: {name: no-app, target: db, verdict: reject, from: app}
      - floating: {port: db}
      - service: {name: shop, port: 80, backends: [db]}
      """;
  private static final String EXPORT =
      "northbound/resources/src/test/resources/resources-0.4.0.json";
  private static final String TEST = "- network: {name: test, subnets: [10.0.2.0/24]}\n";

  private final TestCluster cluster = new TestCluster();

  private void refuses(String file, String message) {
    var failure = assertThrows(CommandFailure.class, () -> cluster.plan(file), file);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }

  private void refusesEach(String table) {
    assertAll(
        table
            .lines()
            .map(line -> line.split(" \\| ", -1))
            .map(cells -> () -> refuses(cells[0].replace(" ; ", "\n"), cells[1])));
  }

  private List<String> matches(String rule) {
    return cluster.all(Acl.class).stream()
        .filter(acl -> acl.getName().equals(rule) && !Implied.has(acl))
        .map(Acl::getMatch)
        .sorted()
        .toList();
  }

  @Test
  void slipsAreRefusedWithTheirPlace() {
    cluster.declare(PROD + TEST);
    refusesEach(
        """
        - rule: {name: r, target: db, verdict: allow, from: } | f.yaml line 1 (rule r): rule.from: is empty
        - rule: {name: r, target: db, verdict: allow, From: null} | is empty
        - rule: {name: r, target: db, verdict: allow, from: []} | is empty
        - rule: {name: r, target: db, verdict: allow, from: [app, ~]} | is empty
        - rule: {name: r, target: db, verdict: allow, from: "app,"} | from: a value is empty
        - rule: {name: r, target: db, verdict: allow, protocol: ""} | is empty
        - rule: {name: r, target: db, verdict: allow, protocol: tcp, ports: } | is empty
        - rule: {name: r, target: db, verdict: deny, to: " "} | is empty
        - service: {name: new, port: 80, backends: []} | needs backends, or a router
        - service: {name: shop, backends: [db, ""]} | has an empty value
        - group: {name: g, ports: } | is empty
        - owner: o ; - uplink: {name: public, vlan: } | is empty
        - owner: o ; - service: {name: shop, protocol: ""} | is empty
        - owner: o ; - service: {name: shop, ipv6: } | is empty
        - owner: o ; - floating: {port: db, ipv6: } | is empty
        - absent: [port: {name: db, network: ""}] | is empty
        - absent: [rule: {name: closed, target: ""}] | is empty
        - service: {name: inner, port: 80, backends: [db], address: } | is empty
        - network: {name: prod, uplink: ""} | has the uplink public already
        - network: {name: prod, outside: [], uplink: } | has the uplink public already
        - owner: | owner: is empty
        - {owner: o, prune: true} | has no resources
        - prune: true ; - port: {name: db} | needs an owner
        - port: {name: db} ; - port: {name: x, network: prdo} | f.yaml line 2 (port x): there is no network prdo
        - rule: {name: r, target: db, verdict: deny} ; - rule: {name: r, target: app, verdict: deny} | line 2 (rule r): occurs twice; the first is f.yaml line 1
        - port: {name: x, network: prod} ; - port: {name: x, network: test} | occurs twice
        - port: {name: x, network: prod, addresses: [10.0.1.9]} ; - port: {name: y, network: prod, addresses: [10.0.1.9]} | already belongs to port
        - rule: {target: db, verdict: deny} | add "name: db-deny-all"
        - rule: {name: closed, target: test, verdict: deny} | the rule closed exists for prod
        - rule: {name: r, target: db, verdict: allow, from: 10.1.0.5/2} | means all of 0.0.0.0/2
        - owner: o ; - rule: {name: closed, target: test, verdict: deny} | the rule closed exists for prod
        - owner: o ; - port: {name: db, network: test} | exists with network prod
        - absent: [port: {name: db, network: test}] | has the network prod, not test
        - absent: [rule: {name: closed, target: test}] | has the target prod, not test
        - absent: [network: {name: test, subnets: [10.9.0.0/24]}] | has the subnets
        - absent: [uplink: {name: public, physical: other}] | has the physical network public
        - absent: [service: {name: shop, address: 10.0.2.80}] | has the address
        """);
  }

  @Test
  void aHugeRuleIsRefusedBeforeItsAclsAreBuilt() {
    cluster.declare(PROD);
    var sources =
        IntStream.range(0, 2_000)
            .mapToObj(i -> "10.9." + i / 250 + "." + i % 250)
            .collect(Collectors.joining(","));
    var ports =
        IntStream.rangeClosed(1, 30_000)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(","));
    refuses(
        "- rule: {name: r, target: db, verdict: allow, protocol: tcp, ports: [%s], from: [%s]}"
            .formatted(ports, sources),
        "has 2000 pairs of a target and another end, and 30000 port ranges");
  }

  @Test
  void otherOwnersAreRefused() {
    cluster.declare(
        "- owner: a\n" + PROD.replace("libvirt: true", "libvirt: true, shared_with: [b]"));
    cluster.assertUnchanged(PROD);
    cluster.declare("- owner: b\n- rule: {name: theirs, target: app, verdict: deny}");
    refusesEach(
        """
        - owner: b ; - port: {name: db} | port db belongs to the owner "a"
        - rule: {name: closed, target: prod, verdict: allow} | belongs to the owner "a"
        - absent: [rule: {name: closed}] | belongs to the owner "a"
        - owner: b ; - floating: {port: app, address: 198.51.100.11} | belongs to the owner "a"
        - {owner: a, prune: true, resources: []} | rule theirs belongs to the owner "b"
        """);
    cluster.declare("{owner: b, prune: true, resources: []}");
    cluster.declare("{owner: a, prune: true, resources: []}");
    assertEquals(List.of(), cluster.portable(row -> !(row.value() instanceof Chassis)));
  }

  @Test
  void driftIsRepairedWithoutAnOwnerToo() {
    cluster.declare(PROD);
    var clean = cluster.portable(row -> true);
    cluster.edit(
        LogicalSwitchPort.class,
        cluster.rows().rowByName(LogicalSwitchPort.class, "db").orElseThrow(),
        port ->
            port.toBuilder().clearPortGroups().clearPortSecurity().clearDhcpv4Options().build());
    Stream.<Class<? extends Message>>of(
            StaticRoute.class, Nat.class, LogicalRouterPort.class, Acl.class)
        .forEach(
            type ->
                cluster
                    .rows()
                    .rows(type)
                    .keySet()
                    .forEach(uuid -> cluster.commit(Edit.transaction(Edit.delete(type, uuid)))));
    cluster.declare(PROD);
    assertEquals(clean, cluster.portable(row -> true));
  }

  @Test
  void rowsOfAnEarlierReleasePlanNoChanges() {
    var file =
        PROD
            + "- network: {name: b, subnets: [10.0.2.0/24], router: prod, routed: [ipv4]}\n- port: {name: fw, network: b, port_security: false}";
    cluster.declare(file);
    var keys =
        List.of(
            "heddle-subnets",
            "heddle-routed",
            "heddle-addresses",
            "heddle-port-security",
            "heddle-vip");
    for (var type :
        List.<Class<? extends Message>>of(
            LogicalSwitch.class, LogicalSwitchPort.class, LoadBalancer.class)) {
      for (var row : cluster.rows().rows(type).values()) {
        Message older =
            row.value().toBuilder().clearField(row.kind().column("external_ids").field()).build();
        for (var id : ExternalIds.of(row.value()).entrySet()) {
          older =
              keys.contains(id.getKey())
                  ? older
                  : ExternalIds.with(older, id.getKey(), id.getValue());
        }
        cluster.commit(Edit.transaction(Edit.put(row.uuid(), older)));
      }
    }
    cluster.assertUnchanged(file);
    cluster.assertUnchanged("[network: {name: b}, port: {name: fw}]");
  }

  @Test
  void whatOtherClientsAddStays() {
    var file = "- {owner: a, prune: true}\n" + PROD;
    cluster.declare(file);
    cluster.commit(
        Edit.transaction(
            Edit.put(
                LogicalSwitchPort.newBuilder()
                    .setName("foreign")
                    .setLogicalSwitch("prod")
                    .addPortGroups("network_prod")
                    .build()),
            Edit.put(
                LoadBalancerHealthCheck.newBuilder()
                    .addLoadBalancers("shop")
                    .setVip("198.51.100.12:80")
                    .build()),
            Edit.put(
                cluster.named(LoadBalancer.class, "shop").toBuilder()
                    .putIpPortMappings("10.0.1.2", "db:10.0.1.9")
                    .build()),
            Edit.put(
                Nat.newBuilder()
                    .addRouters("prod")
                    .setType("dnat")
                    .setExternalIp("198.51.100.200")
                    .setLogicalIp("10.0.1.3")
                    .build())));
    cluster.assertUnchanged(file);
    refuses(file.replaceAll(".*app.*\n", ""), "translate addresses to port app: 198.51.100.200");
  }

  @Test
  void dependentsFollowALargerSubnetAndIpv6() {
    cluster.declare(PROD + "- rule: {name: inner, target: db, verdict: deny, from: prod}");
    cluster.declare("- network: {name: prod, subnets: [10.0.0.0/23, \"fd00:1::/64\"], dns: ['']}");
    assertEquals(
        List.of("10.0.1.1/23", "fd00:1::1/64"),
        cluster.named(LogicalRouterPort.class, "prod-gateway").getNetworksList());
    assertTrue(
        cluster
            .named(LogicalSwitchPort.class, "db")
            .getPortSecurity(0)
            .contains(" 10.0.1.2 fd00:1::"));
    assertEquals(
        List.of(
            "outport == \"db\" && ip4.src == 10.0.0.0/23 && ip",
            "outport == \"db\" && ip6.src == fd00:1::/64 && ip"),
        matches("inner"));
    assertEquals(2, matches("no-app").size());
    assertFalse(cluster.all(DhcpOptions.class).toString().contains("dns_server"));
  }

  @Test
  void aFloatingIpMovesAndAPortInBothListsKeepsItsDependents() {
    cluster.declare(PROD);
    cluster.declare("- floating: {port: app, address: 198.51.100.11}");
    cluster.declare(
        "{absent: [port: {name: app}], resources: [port: {name: app, network: prod, addresses: [10.0.1.9]}]}");
    assertEquals(
        List.of("198.51.100.11 10.0.1.9"),
        cluster.all(Nat.class).stream()
            .filter(nat -> !nat.getType().equals("snat"))
            .map(nat -> nat.getExternalIp() + " " + nat.getLogicalIp())
            .toList());
    assertEquals(List.of("outport == \"db\" && ip4.src == 10.0.1.9/32 && ip"), matches("no-app"));
  }

  @Test
  void theExportRebuildsARouterWithoutItsFirstNetwork() {
    cluster.declare(PROD + TEST + "- network: {name: b, subnets: [10.0.3.0/24], router: test}");
    cluster.declare("absent: [network: {name: test}]");
    var rebuilt = new TestCluster();
    rebuilt.declare(cluster.exportedFile());
    assertEquals(cluster.portable(row -> true), rebuilt.portable(row -> true));
  }

  @Test
  void aChoiceAvoidsTheAddressesOfLaterLines() {
    cluster.declare(
        TEST
            + "- port: {name: a, network: test}\n- port: {name: b, network: test, addresses: [10.0.2.2]}");
    assertTrue(cluster.named(LogicalSwitchPort.class, "a").getAddresses(0).endsWith(" 10.0.2.3"));
  }

  @Test
  void onlyTheRouteThroughTheUplinkFollowsIt() {
    var file = "- {owner: a, prune: true}\n" + PROD;
    cluster.declare(file);
    cluster.declare(file.replace("100.254", "100.253"));
    assertEquals("198.51.100.253", cluster.all(StaticRoute.class).get(0).getNexthop());
    for (var hop : List.of("10.0.1.2", "198.51.100.200")) {
      cluster.edit(
          StaticRoute.class,
          cluster.rows().rows(StaticRoute.class).values().iterator().next(),
          route -> route.toBuilder().setNexthop(hop).build());
      var routes = cluster.all(StaticRoute.class);
      var notes = cluster.declare(file);
      assertEquals(routes, cluster.all(StaticRoute.class));
      assertTrue(notes.contains("router prod keeps its default route via " + hop), notes);
      cluster.assertUnchanged(PROD);
      cluster.declare("- owner: a\n- network: {name: prod, dns: [10.0.1.54]}");
      cluster.declare(file.replace("100.254", "100.252"));
      cluster.declare(file.replace(" uplink: public,", "").replaceAll("- (flo|ser).*\n", ""));
      assertEquals(routes, cluster.all(StaticRoute.class));
    }
  }

  @Test
  void renamingDoesNotDropTheRulesOfOthers() {
    var file =
        """
        - {owner: a, prune: true}
        - network: {name: web, subnets: [10.0.1.0/24]}
        - port: {name: vm, network: web}
        - group: {name: front, ports: [vm]}
        - rule: {name: own, target: [front, web], verdict: deny, protocol: udp}
        """;
    cluster.declare(file);
    for (var target : List.of("front", "web")) {
      var renamed = file.replace(target, "other");
      var rule = "- rule: {name: admin, target: %s, verdict: deny}";
      cluster.byHand(rule.formatted(target));
      var failure = assertThrows(CommandFailure.class, () -> cluster.plan(renamed));
      assertTrue(failure.getMessage().contains("would lose: rule admin"), failure.getMessage());
      cluster.plan(renamed + "- absent: [rule: {name: admin}]");
      cluster.plan("{owner: a, prune: true, resources: []}");
      cluster.declare(renamed + rule.formatted("other"));
      cluster.declare(file);
    }
    var foreign =
        Acl.newBuilder()
            .setName("foreign")
            .setDirection("to-lport")
            .setMatch("tcp")
            .setAction("drop")
            .build();
    cluster.declare(TEST);
    for (var acl :
        List.of(
            foreign.toBuilder().addSwitches("web"),
            foreign.toBuilder().addPortGroups("network_web"),
            foreign.toBuilder().addPortGroups("group_front"),
            foreign.toBuilder().addPortGroups("group_front").addSwitches("test"))) {
      var uuid = UUID.randomUUID();
      cluster.commit(Edit.transaction(Edit.put(uuid, acl.build())));
      refuses(file.replace("front", "back").replace("web", "www"), "would lose: the ACL " + uuid);
      cluster.commit(Edit.transaction(Edit.delete(Acl.class, uuid)));
    }
    var shared =
        foreign.toBuilder()
            .addPortGroups("group_front")
            .addPortGroups("network_web")
            .addSwitches("web")
            .addSwitches("test");
    cluster.commit(Edit.transaction(Edit.put(shared.build())));
    cluster.declare(file.replace("front", "back"));
    assertEquals(List.of("tcp"), matches("foreign"));
    cluster.declare("{owner: a, prune: true, resources: []}");
    assertEquals(List.of("tcp"), matches("foreign"));
  }

  @Test
  void anEditedAclIsNotWidenedByFollowing() {
    var rule = "- rule: {name: sql, target: db, verdict: allow, from: prod}\n";
    var larger = "- network: {name: prod, subnets: [10.0.0.0/23]}\n";
    var usual = "outport == \"db\" && ip4.src == 10.0.1.0/24 && ip";
    cluster.declare(PROD + rule);
    int mac = 0;
    for (var narrow :
        List.of(
            usual.replace("/24", "/28"),
            usual + " && tcp.dst == 5432",
            usual + " && ip.ttl == 64")) {
      cluster.edit(
          Acl.class,
          cluster.rows().rows(Acl.class).values().stream()
              .filter(row -> row.as(Acl.class).getName().equals("sql"))
              .filter(row -> !Implied.has(row.value()))
              .findFirst()
              .orElseThrow(),
          acl -> acl.toBuilder().setMatch(narrow).build());
      cluster.declare("- port: {name: db, mac: \"52:54:00:00:07:0%d\"}".formatted(mac++));
      assertEquals(List.of(narrow), matches("sql"));
      refuses(larger, "it affects rule sql: another client has changed its ACLs");
    }
    cluster.declare(larger + rule);
    assertEquals(List.of(usual.replace("1.0/24", "0.0/23")), matches("sql"));
  }

  @Test
  void aRuleFollowsAPortThatWasLost() {
    cluster.declare(PROD + "- rule: {name: no-db, target: app, verdict: deny, from: db}");
    var lost = cluster.rows().rowByName(LogicalSwitchPort.class, "db").orElseThrow();
    cluster.commit(Edit.transaction(Edit.delete(LogicalSwitchPort.class, lost.uuid())));
    cluster.declare("- port: {name: db, network: prod, addresses: [10.0.1.9]}");
    assertTrue(matches("no-db").get(0).contains("10.0.1.9/32"));
  }

  @Test
  void anExportOfTheLastReleaseRebuildsItsResources() throws Exception {
    var file = Files.readString(SourceTree.path(EXPORT));
    cluster.declare(file);
    var exported = ResourceFile.parse("", file, ResourceFile.Options.NONE).getResourcesList();
    assertEquals(comparable(exported), comparable(cluster.export()));
  }

  /** Leaves out the ACLs, because they refer to UUIDs. */
  private static Set<Resource> comparable(List<Resource> resources) {
    return resources.stream()
        .map(one -> one.toBuilder().clearSource())
        .map(one -> one.hasRule() ? one.setRule(one.getRule().toBuilder().clearAcls()) : one)
        .map(Resource.Builder::build)
        .collect(Collectors.toSet());
  }

  private static String largeFile(int networks) {
    var file = new StringBuilder("- {owner: a, prune: true}\n");
    file.append(
        "- uplink: {name: public, next_hops: [198.18.0.1/16], pool: [198.18.0.2-198.18.200.0]}\n");
    for (int n = 0; n < networks; n++) {
      file.append(
          "- network: {name: n%d, subnets: [10.%d.%d.0/24], uplink: public}\n"
              .formatted(n, n / 256, n % 256));
      for (int p = 0; p < 10; p++) {
        file.append("- port: {name: p%d-%d, network: n%d}\n".formatted(n, p, n));
      }
    }
    return file.toString();
  }

  @Test
  void aLargeFileCommitsBesideAnotherWriter() {
    int networks = Depth.choose(40, 1_000, 1_000);
    var file = largeFile(networks);
    var commit = cluster.plan(file);
    assertTrue(commit.transaction().getLarge());
    cluster.declare(TEST);
    cluster.commit(commit.transaction());
    cluster.assertUnchanged(file);
    assertEquals(12 * networks + 2, cluster.all(LogicalSwitchPort.class).size());
  }
}
