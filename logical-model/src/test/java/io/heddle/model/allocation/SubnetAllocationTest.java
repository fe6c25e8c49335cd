package io.heddle.model.allocation;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.Rollbacks;
import io.heddle.model.Seeds;
import io.heddle.model.TestRows;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Subnets that switches get from a pool, and the addresses that follow from them. */
class SubnetAllocationTest {
  private static final String POOL = "10.244.0.0/16";

  private final TestRows rows = new TestRows();

  @BeforeEach
  void support() {}

  private static Operation node(String name) {
    return giving(name, "subnet_pool", POOL);
  }

  private String subnet(String name) {
    return rows.network(name).getOtherConfigOrDefault("subnet", "");
  }

  private List<String> problems() {
    return new RowProblems()
        .follow(rows.snapshot, Difference.between(Snapshot.empty(), rows.snapshot)).stream()
            .flatMap(List::stream)
            .map(problem -> problem.name() + ": " + problem.message())
            .toList();
  }

  @Test
  void givesEachSwitchTheLowestFreeSubnet() throws IOException {
    rows.commit(node("n1"), node("n2"));
    rows.commit(node("n3"));
    assertEquals("10.244.0.0/24", subnet("n1"));
    assertEquals("10.244.1.0/24", subnet("n2"));
    assertEquals("10.244.2.0/24", subnet("n3"));
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.commit(delete(LogicalSwitch.class, "n2"));
    var before = rows.row(LogicalSwitch.class, "n3");
    rows.commit(node("n3"), node("n4"));
    assertEquals("10.244.1.0/24", subnet("n4"));
    assertEquals(before.version(), rows.row(LogicalSwitch.class, "n3").version(), "the same row");
  }

  @Test
  void givesBothIpVersionsAndAddressesFromThem() {
    rows.commit(
        giving("a", "subnet_pool", "10.0.0.0/22, fd00:1:2::/48", "subnet_length", "23"),
        giving("b", "subnet_pool", "10.0.0.0/22 fd00:1:2::/48", "subnet_length", "23"),
        put(TestRows.port("p", "b", "dynamic")));
    assertEquals("10.0.2.0/23", subnet("b"));
    assertEquals("fd00:1:2:1::/64", rows.network("b").getOtherConfigOrThrow("ipv6_prefix"));
    assertEquals("0a:00:00:00:02:02 10.0.2.2 fd00:1:2:1:800:ff:fe00:202", rows.given("p"));
  }

  @Test
  void avoidsWrittenSubnetsAndKeepsRequestedOnes() {
    rows.commit(
        giving("static", "subnet", "10.244.0.128/25"),
        giving("large", "subnet", "10.244.2.0/23"),
        giving("chosen", "subnet_pool", POOL, "subnet", "10.244.5.0/24"),
        node("n1"),
        node("n2"));
    assertEquals("10.244.5.0/24", subnet("chosen"));
    assertEquals("10.244.1.0/24", subnet("n1"));
    assertEquals("10.244.4.0/24", subnet("n2"));
    rows.commit(
        giving("late", "subnet_pool", POOL, "subnet", "10.244.5.0/24"),
        giving("n1", "subnet_pool", POOL, "subnet", "10.244.9.0/24"),
        giving("n2", "subnet_pool", POOL, "subnet", "192.168.0.0/24"));
    assertEquals("10.244.1.0/24", subnet("late"), "the other one belongs to another switch");
    assertEquals("10.244.9.0/24", subnet("n1"));
    assertEquals("10.244.4.0/24", subnet("n2"), "not of the pool");
    rows.commit(giving("n1", "subnet", "10.244.9.0/24"));
    rows.commit(node("n3"), giving("n2", "subnet_pool", "10.99.0.0/16"));
    assertEquals("10.244.4.0/24", subnet("n3"));
    assertEquals("10.99.0.0/24", subnet("n2"));
  }

  @Test
  void switchesWaitForSubnetsOfAUsedUpPool() {
    rows.commit(
        giving("a", "subnet_pool", "10.0.0.0/29", "subnet_length", "30"),
        giving("b", "subnet_pool", "10.0.0.0/29", "subnet_length", "30"),
        giving("c", "subnet_pool", "10.0.0.0/29", "subnet_length", "30"));
    rows.commit(giving("d", "subnet_pool", "10.0.0.0/29", "subnet_length", "30"));
    assertEquals("", subnet("c"));
    var why =
        ": subnet_pool: all 2 subnets of 10.0.0.0/29 with /30 are in use; delete a switch or use"
            + " another pool";
    assertEquals(List.of("c" + why, "d" + why), problems().stream().sorted().toList());
    rows.commit(delete(LogicalSwitch.class, "a"));
    assertEquals("10.0.0.0/30", subnet("c"));
    assertEquals(List.of("d" + why), problems());
  }

  @Test
  void refusesInvalidPools() {
    for (var pool :
        List.of("10.0.0.0", "x", "10.0.0.0/25", "fd00::/65", "10.0.0.0/8 10.1.0.0/16")) {
      var violation = rows.refuseOnce(giving("a", "subnet_pool", pool));
      assertTrue(violation.field().startsWith("other_config[subnet_"), violation.toString());
    }
    rows.refuseOnce(giving("a", "subnet_pool", POOL, "subnet_length", "31"));
    rows.commit(giving("a", "subnet_length", "x"));
  }

  private static Operation routerPort(String name, String... networks) {
    return put(
        LogicalRouterPort.newBuilder()
            .setName(name)
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:01:01")
            .addAllNetworks(List.of(networks))
            .build());
  }

  private static Operation link(String on, String routerPort) {
    var port = TestRows.port(on + "-" + routerPort, on, "router").toBuilder().setType("router");
    return put(port.putOptions("router-port", routerPort).build());
  }

  private List<String> networks(String routerPort) {
    return rows.row(LogicalRouterPort.class, routerPort)
        .as(LogicalRouterPort.class)
        .getNetworksList();
  }

  @Test
  void routerPortsFollowTheSubnetOfTheirSwitch() {
    rows.commit(
        put(LogicalRouter.newBuilder().setName("r").build()),
        routerPort("r1"),
        routerPort("r2", "10.244.0.9/24"),
        link("n1", "r1"),
        link("n1", "r2"),
        giving("n1", "subnet_pool", POOL + " fd00::/48"));
    assertEquals(List.of("10.244.0.1/24", "fd00::1/64"), networks("r1"));
    assertEquals(List.of("10.244.0.9/24"), networks("r2"));
    rows.commit(routerPort("r1"), routerPort("r3"), link("n1", "r3"));
    assertEquals(List.of("10.244.0.1/24", "fd00::1/64"), networks("r1"), "the same row again");
    assertEquals(List.of(), networks("r3"), "the addresses are taken");
    rows.commit(giving("n1", "subnet_pool", "10.99.0.0/16"));
    assertEquals(List.of("10.99.0.1/24"), networks("r1"));
    assertEquals(List.of("10.244.0.9/24"), networks("r2"), "chosen by a client");
    rows.commit(delete(LogicalSwitch.class, "n1"));
    assertEquals(List.of(), networks("r1"));
  }

  private void twoRouterPorts() {
    rows.commit(
        put(LogicalRouter.newBuilder().setName("r").build()),
        routerPort("r1"),
        routerPort("r2"),
        link("n1", "r1"),
        link("n1", "r2"),
        node("n1"));
  }

  @Test
  void waitingRouterPortGetsTheAddressThatAnotherReleases() {
    twoRouterPorts();
    rows.commit(routerPort("r2"));
    rows.commit(routerPort("r2"), routerPort("r1"));
    assertEquals(List.of("10.244.0.1/24"), networks("r1"), "the same rows again");
    assertEquals(List.of(), networks("r2"), "the same rows again");

    var before = rows.snapshot;
    rows.commit(routerPort("r1", "10.244.0.9/24"));
    assertEquals(List.of("10.244.0.1/24"), networks("r2"));
    Rollbacks.assertRestores(before, rows.snapshot);
  }

  @Test
  void waitingRouterPortGetsTheAddressOfDeletedVm() {
    var vm = put(TestRows.port("vm", "n1", "02:00:00:00:00:01 10.244.0.1"));
    rows.commit(put(LogicalRouter.newBuilder().setName("r").build()), node("n1"), vm);
    rows.commit(routerPort("r1"), link("n1", "r1"));
    assertEquals(List.of(), networks("r1"));

    var before = rows.snapshot;
    rows.commit(delete(LogicalSwitchPort.class, "vm"));
    assertEquals(List.of("10.244.0.1/24"), networks("r1"));
    Rollbacks.assertRestores(before, rows.snapshot);

    rows.commit(routerPort("r1"), vm);
    assertEquals(List.of("10.244.0.1/24"), networks("r1"), "a VM cannot take it away");
  }

  @Test
  void switchesOfFormat5GetTheirSubnetsWithTheRaise() {
    var old = TestRows.ofFormat(5);
    old.commit(node("n1"));
    old.commit(node("n2"));
    assertEquals(Map.of("subnet_pool", POOL), old.network("n1").getOtherConfigMap());
    old.observe(FirstRows.format(FormatVersion.VERSION));
    assertEquals("10.244.1.0/24", old.network("n2").getOtherConfigOrThrow("subnet"));
  }

  private static Operation operation(Random random, String name) {
    var subnet = "10.0.0." + 4 * random.nextInt(5) + "/30";
    return switch (random.nextInt(6)) {
      case 0 -> delete(LogicalSwitch.class, name);
      case 1 -> giving(name, "subnet", subnet);
      case 2 -> giving(name, "subnet_pool", "10.0.0.0/28", "subnet_length", "30", "subnet", subnet);
      case 3 -> giving(name, "subnet_pool", "10.0.0.8/29 fd00::/63", "subnet_length", "30");
      default -> giving(name, "subnet_pool", "10.0.0.0/28 fd00::/62", "subnet_length", "30");
    };
  }

  /** The subnets of switches with a pool, of which no two may be equal. */
  private static Map<String, UUID> given(Snapshot snapshot) {
    var given = new HashMap<String, UUID>();
    for (var row : snapshot.rows(LogicalSwitch.class).values()) {
      var config = row.as(LogicalSwitch.class).getOtherConfigMap();
      for (var pool : SubnetPool.of(config, (key, why) -> {})) {
        var text = config.get(pool.family().key);
        if (text != null) {
          assertTrue(pool.block(config).isPresent(), config::toString);
          assertEquals(null, given.put(text, row.uuid()), text + " is given twice");
        }
      }
    }
    return given;
  }

  @ParameterizedTest
  @Seeds(3)
  void subnetsAreUniqueAndStableAfterAnyHistory(long seed) throws IOException {
    var random = new Random(seed);
    int most = 0;
    // A few seeds need a longer history to use many subnets at once.
    for (int i = 0; i < 200 || (i < 5_000 && most <= 6); i++) {
      var operations = new LinkedHashMap<String, Operation>();
      for (int j = random.nextInt(3); j >= 0; j--) {
        var name = "n" + random.nextInt(8);
        operations.put(name, operation(random, name));
      }
      var before = rows.snapshot;
      rows.apply(Edit.transaction(List.copyOf(operations.values())));
      most = Math.max(most, given(rows.snapshot).size());
      for (var row : before.rows(LogicalSwitch.class).values()) {
        var old = row.as(LogicalSwitch.class);
        if (!operations.containsKey(old.getName()) && old.containsOtherConfig("subnet")) {
          assertEquals(old.getOtherConfigOrThrow("subnet"), subnet(old.getName()));
        }
      }
      var loaded = TestRows.reloaded(rows.snapshot);
      assertEquals(loaded.addresses, rows.snapshot.addresses);
      if (random.nextInt(5) == 0) {
        rows.snapshot = loaded;
      }
    }
    assertTrue(most > 6, "few subnets were given: " + most);
  }
}
