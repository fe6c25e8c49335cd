package io.heddle.model.allocation;

import static io.heddle.model.TestRows.giving;
import static io.heddle.model.store.Edit.delete;
import static io.heddle.model.store.Edit.put;
import static io.heddle.model.store.Edit.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.FirstRows;
import io.heddle.model.TestRows;
import io.heddle.model.Work;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Address allocation for ports whose addresses contain "dynamic". */
class AddressAllocationTest {
  private final TestRows rows = new TestRows();

  private static Operation port(String name, String... addresses) {
    return put(TestRows.port(name, "s", addresses));
  }

  @Test
  void allocatesTheLowestFreeAddressesExceptTheRouters() {
    rows.commit(giving("s", "subnet", "192.168.7.0/24", "ipv6_prefix", "fd00:1::"));
    rows.commit(port("p1", "dynamic"), port("p2", "unknown", "dynamic"));
    assertEquals("0a:00:00:a8:07:02 192.168.7.2 fd00:1::800:ff:fea8:702", rows.given("p1"));
    assertEquals("0a:00:00:a8:07:03 192.168.7.3 fd00:1::800:ff:fea8:703", rows.given("p2"));
    rows.commit(delete(LogicalSwitchPort.class, "p1"));
    rows.commit(port("p3", "dynamic"));
    assertEquals("0a:00:00:a8:07:02 192.168.7.2 fd00:1::800:ff:fea8:702", rows.given("p3"));
  }

  @Test
  void skipsExcludedAndStaticAddresses() {
    rows.commit(
        giving("s", "subnet", "10.0.0.0/24", "exclude_ips", "10.0.0.3 10.0.0.5..10.0.0.9"),
        port("fixed", "0a:00:00:00:00:01 10.0.0.2 10.0.0.6"),
        port("p1", "dynamic"),
        port("p2", "dynamic"));
    assertEquals("0a:00:00:00:00:04 10.0.0.4", rows.given("p1"));
    assertEquals("0a:00:00:00:00:0a 10.0.0.10", rows.given("p2"));
    rows.commit(delete(LogicalSwitchPort.class, "fixed"));
    rows.commit(port("p3", "dynamic"), port("p4", "dynamic"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p3"));
    assertEquals("0a:00:00:00:00:0b 10.0.0.11", rows.given("p4"), "10.0.0.6 stays excluded");
  }

  private static Operation elsewhere(String name, String mac) {
    return put(TestRows.port(name, "other", mac));
  }

  /**
   * Like OVN, Heddle avoids static MAC addresses of other switches. They would conflict if the
   * switches were linked later.
   */
  @Test
  void skipsStaticMacsOfOtherSwitches() throws IOException {

    rows.commit(put(LogicalSwitch.newBuilder().setName("other").build()));
    rows.commit(elsewhere("e1", "0a:00:00:00:00:02 192.168.0.1"));
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), port("p1", "dynamic"));
    assertEquals("0a:00:00:00:00:03 10.0.0.2", rows.given("p1"));
    rows.commit(
        put(LogicalRouter.newBuilder().setName("r").build()),
        routerPort("192.168.0.254/24"),
        put(
            TestRows.port("e2", "other", "router").toBuilder()
                .setType("router")
                .putOptions("router-port", "r-s")
                .build()));
    rows.commit(port("p2", "dynamic"));
    assertEquals("0a:00:00:00:00:05 10.0.0.3", rows.given("p2"), "4 is the router's");
    assertEquals(rows.snapshot.addresses, TestRows.reloaded(rows.snapshot).addresses);
    rows.commit(delete(LogicalSwitchPort.class, "e1"));
    rows.commit(delete(LogicalSwitchPort.class, "p1"), port("p3", "dynamic"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p3"));

    // Addresses with another prefix are never allocated, so they are not tracked.
    var before = rows.snapshot.addresses;
    rows.commit(elsewhere("e3", "06:00:00:00:00:04"));
    assertSame(before, rows.snapshot.addresses);
    var prefix = NbGlobal.newBuilder().putOptions("mac_prefix", "06:00:00").build();
    rows.commit(put(prefix), port("p4", "dynamic"));
    assertEquals("06:00:00:00:00:05 10.0.0.4", rows.given("p4"));
    assertEquals(rows.snapshot.addresses, TestRows.reloaded(rows.snapshot).addresses);
  }

  private static Operation routerPort(String... networks) {
    return put(
        LogicalRouterPort.newBuilder()
            .setName("r-s")
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:00:04")
            .addAllNetworks(List.of(networks))
            .build());
  }

  private static Operation link() {
    var row = TestRows.port("s-r", "s", "router").toBuilder().setType("router");
    return put(row.putOptions("router-port", "r-s").build());
  }

  @Test
  void skipsAddressesOfRouterPortsInAnyOrderOfRows() {
    var router = put(LogicalRouter.newBuilder().setName("r").build());
    var network = giving("s", "subnet", "10.0.0.0/24");
    var end = routerPort("10.0.0.254/24", "10.0.0.2/24");
    for (var first :
        List.of(
            new Operation[] {router, network, end, link()},
            new Operation[] {network, link(), router, end})) {
      rows.snapshot = FirstRows.NEW_STORE;
      for (var operation : first) {
        rows.commit(operation);
      }
      rows.commit(port("p1", "dynamic"), port("p2", "dynamic"));
      assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("p1"));
      assertEquals("0a:00:00:00:00:05 10.0.0.4", rows.given("p2"));
    }
    rows.snapshot = FirstRows.NEW_STORE;
    rows.commit(port("p1", "dynamic"), link(), end, router, network);
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("p1"));

    refused(
        routerPort("10.0.0.3/24"),
        "LogicalSwitchPort s-r options[router-port]: 10.0.0.3 is taken by LogicalSwitchPort p1");
    rows.commit(routerPort("10.0.0.9/24"), port("p2", "dynamic"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p2"));
    rows.commit(port("p3", "dynamic 10.0.0.254"));
    refused(
        port("p4", "dynamic 10.0.0.9"),
        "LogicalSwitchPort p4 addresses[0]: 10.0.0.9 is taken by another port of the switch");
    rows.commit(delete(LogicalRouterPort.class, "r-s"), port("p4", "dynamic 10.0.0.9"));
    assertEquals("0a:00:00:00:00:09 10.0.0.9", rows.given("p4"));
  }

  @Test
  void aPortFromAnotherSwitchTakesNoAllocatedAddress() {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), giving("t", "subnet", "10.0.0.0/24"));
    rows.commit(port("p1", "dynamic"));
    rows.commit(put(TestRows.port("p2", "t", "0a:00:00:00:00:02 dynamic")));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p1"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p2"));
    var before = rows.snapshot;
    rows.apply(
        Edit.transaction(
            port("p2", "0a:00:00:00:00:02 dynamic"), port("p1", "dynamic", "unknown")));
    assertEquals(before.revision(), rows.snapshot.revision(), "p2 asks for what p1 has");
    rows.commit(port("p2", "dynamic"), port("p1", "dynamic", "unknown"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p1"));
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("p2"));
  }

  @Test
  void allocatesRequestedAddresses() {
    rows.commit(
        giving("s", "subnet", "10.0.0.0/24", "ipv6_prefix", "fd00::"),
        port("p0", "dynamic"),
        port("p1", "dynamic 10.0.0.2"),
        port("p2", "dynamic fd00::5"),
        port("p3", "dynamic 10.0.0.9 fd00::9"),
        port("p4", "02:00:00:00:00:aa dynamic"),
        port("p5", "02:00:00:00:00:bb dynamic 10.0.0.44 fd00::44"));
    assertEquals("0a:00:00:00:00:03 10.0.0.3 fd00::800:ff:fe00:3", rows.given("p0"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2 fd00::800:ff:fe00:2", rows.given("p1"));
    assertEquals("0a:00:00:00:00:04 10.0.0.4 fd00::5", rows.given("p2"));
    assertEquals("0a:00:00:00:00:09 10.0.0.9 fd00::9", rows.given("p3"));
    assertEquals("02:00:00:00:00:aa 10.0.0.5 fd00::ff:fe00:aa", rows.given("p4"));
    assertEquals("02:00:00:00:00:bb 10.0.0.44 fd00::44", rows.given("p5"));
    rows.commit(port("p5", "dynamic 10.0.0.45"));
    assertEquals("0a:00:00:00:00:2d 10.0.0.45 fd00::800:ff:fe00:2d", rows.given("p5"));
    rows.commit(port("p5", "dynamic"));
    assertEquals("0a:00:00:00:00:2d 10.0.0.45 fd00::800:ff:fe00:2d", rows.given("p5"));
  }

  @Test
  void aPortKeepsItsAddresses() throws IOException {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), port("p1", "dynamic"));
    rows.commit(port("p2", "dynamic"));
    rows.commit(delete(LogicalSwitchPort.class, "p1"));
    var kept = rows.given("p2");
    assertEquals("0a:00:00:00:00:03 10.0.0.3", kept);
    long version = rows.row(LogicalSwitchPort.class, "p2").version();
    var uuid = rows.uuid(LogicalSwitchPort.class, "p2");

    rows.commit(port("p2", "dynamic"));
    rows.observe(put(TestRows.port("p2", "s", "dynamic").toBuilder().setUp(false).build()));
    var other = LogicalSwitchPort.newBuilder().setDynamicAddresses("0a:00:00:00:00:77 10.0.0.77");
    rows.commit(update(uuid, other.build(), "dynamic_addresses"));
    rows.commit(
        put(TestRows.port("p2", "s", "dynamic").toBuilder().mergeFrom(other.build()).build()));
    assertEquals(version, rows.row(LogicalSwitchPort.class, "p2").version());

    rows.commit(update(uuid, LogicalSwitchPort.newBuilder().setEnabled(false).build(), "enabled"));
    rows.commit(port("p2", "unknown", "dynamic"));
    rows.commit(giving("s", "subnet", "10.0.0.0/16", "exclude_ips", "10.0.0.2"));
    rows.commit(port("p2", "dynamic 10.0.0.3"));
    assertEquals(kept, rows.given("p2"));
    rows.snapshot = TestRows.reloaded(rows.snapshot);
    rows.commit(port("p2", "dynamic"), port("p3", "dynamic"));
    assertEquals(kept, rows.given("p2"));
    assertEquals("0a:00:00:00:00:04 10.0.0.4", rows.given("p3"));
  }

  @Test
  void replacesAddressesThatNoLongerFit() {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), port("p1", "dynamic"), port("p2", "dynamic"));
    rows.commit(giving("s", "subnet", "10.0.0.0/24", "exclude_ips", "10.0.0.2"));
    assertEquals("0a:00:00:00:00:02 10.0.0.4", rows.given("p1"), "10.0.0.3 is p2's");
    assertEquals("0a:00:00:00:00:03 10.0.0.3", rows.given("p2"));
    rows.commit(giving("s", "subnet", "10.1.0.0/24", "mac_prefix", "02:00:00"));
    assertEquals("02:00:00:01:00:02 10.1.0.2", rows.given("p1"));
    assertEquals("02:00:00:01:00:03 10.1.0.3", rows.given("p2"));
    assertTrue(
        rows.changes.stream()
            .map(c -> c.kind().name())
            .toList()
            .containsAll(List.of("LogicalSwitch", "LogicalSwitchPort")));
  }

  @Test
  void releasesAddressesOfPortsThatAreNoLongerDynamic() {
    rows.commit(giving("s", "subnet", "10.0.0.0/29"), port("p1", "dynamic"));
    rows.commit(port("p1", "0a:00:00:00:00:02 10.0.0.2"));
    assertEquals("", rows.given("p1"));
    rows.commit(port("p1", "unknown"), port("p2", "dynamic"));
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("p2"));
    rows.commit(delete(LogicalSwitch.class, "s"));
    assertEquals(FirstRows.NEW_STORE.addresses, rows.snapshot.addresses);
  }

  @Test
  void aPortThatMovesGetsAddressesOfItsNewSwitch() {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), giving("t", "subnet", "10.0.1.0/24"));
    rows.commit(port("p1", "dynamic"));
    rows.commit(put(TestRows.port("p1", "t", "dynamic")));
    assertEquals("0a:00:00:00:00:02 10.0.1.2", rows.given("p1"));
    rows.commit(port("p2", "dynamic"));
    assertEquals("0a:00:00:00:00:03 10.0.0.2", rows.given("p2"));
  }

  /** This happens when exported rows are imported again. */
  @Test
  void aNewRowKeepsItsDynamicAddressesIfTheyFit() {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"));
    rows.commit(port("fixed", "02:00:00:00:00:01 10.0.0.9"));
    var brought =
        List.of(
            "0a:00:00:00:00:07 10.0.0.7",
            "0a:00:00:00:00:07 10.0.0.8",
            "02:00:00:00:00:08 10.0.0.9",
            "0a:00:00:00:00:0b 10.0.1.2 fd00::1",
            "nonsense",
            "0a:00:00:00:00:0c 10.0.0.255",
            "0a:00:00:00:00:0d 10.0.0.1");
    var operations = new ArrayList<Operation>();
    operations.add(port("first", "dynamic"));
    for (int i = 0; i < brought.size(); i++) {
      var row =
          TestRows.port("p" + i, "s", "dynamic").toBuilder().setDynamicAddresses(brought.get(i));
      operations.add(put(row.build()));
    }
    var unasked =
        TestRows.port("u", "s", "unknown").toBuilder().setDynamicAddresses(brought.get(0));
    operations.add(put(unasked.build()));
    rows.commit(operations);
    assertEquals("0a:00:00:00:00:02 10.0.0.2", rows.given("first"));
    assertEquals(
        List.of(
            "0a:00:00:00:00:07 10.0.0.7",
            "0a:00:00:00:00:08 10.0.0.8",
            "0a:00:00:00:00:03 10.0.0.3",
            "0a:00:00:00:00:0b 10.0.0.4",
            "0a:00:00:00:00:05 10.0.0.5",
            "0a:00:00:00:00:0c 10.0.0.6",
            "0a:00:00:00:00:0d 10.0.0.10"),
        IntStream.range(0, brought.size()).mapToObj(i -> rows.given("p" + i)).toList());
    assertEquals("", rows.given("u"));
  }

  @Test
  void conflictsNameTheRowAndTheField() {
    rows.commit(
        giving("s", "subnet", "10.0.0.0/24", "ipv6_prefix", "fd00::", "exclude_ips", "10.0.0.50"),
        port("p1", "dynamic"),
        port("fixed", "02:00:00:00:00:01 10.0.0.9 fd00::9"));
    refused(
        port("p2", "unknown", "02:00:00:00:00:02 10.0.0.3 10.0.0.2"),
        "LogicalSwitchPort p2 addresses[1]: 10.0.0.2 is taken by LogicalSwitchPort p1");
    refused(
        port("p2", "0a:00:00:00:00:02"),
        "LogicalSwitchPort p2 addresses[0]: 0a:00:00:00:00:02 is taken by LogicalSwitchPort p1");
    refused(
        port("p2", "02:00:00:00:00:02 fd00::800:ff:fe00:2"),
        "LogicalSwitchPort p2 addresses[0]: fd00::800:ff:fe00:2 is taken by LogicalSwitchPort p1");
    refused(
        port("p2", "unknown", "dynamic 10.0.0.2"),
        "LogicalSwitchPort p2 addresses[1]: 10.0.0.2 is taken by LogicalSwitchPort p1");
    refused(
        port("p2", "02:00:00:00:00:01 dynamic"),
        "LogicalSwitchPort p2 addresses[0]: 02:00:00:00:00:01 is taken by another port of the"
            + " switch");
    refused(
        port("p2", "dynamic fd00::9"),
        "LogicalSwitchPort p2 addresses[0]: fd00::9 is taken by another port of the switch");
    for (var ip : List.of("10.0.0.0", "10.0.0.1", "10.0.0.50", "10.0.0.255", "10.0.1.2")) {
      refused(
          port("p2", "dynamic " + ip),
          "LogicalSwitchPort p2 addresses[0]: "
              + ip
              + " cannot be allocated from subnet 10.0.0.0/24");
    }
    refused(
        port("p2", "dynamic fd01::1"),
        "LogicalSwitchPort p2 addresses[0]: fd01::1 cannot be allocated from ipv6_prefix");
    refused(
        port("p2", "dynamic", "dynamic"),
        "LogicalSwitchPort p2 addresses[1]: only one address may be dynamic");
  }

  private void refused(Operation operation, String why) {
    assertEquals(why, rows.refuseOnce(operation).toString());
  }

  @Test
  void aFullSubnetRefusesPorts() {
    rows.commit(giving("s", "subnet", "10.0.0.0/29"));
    rows.commit(IntStream.range(0, 5).mapToObj(i -> port("p" + i, "dynamic")).toList());
    refused(
        port("p5", "dynamic"),
        "LogicalSwitchPort p5 addresses[0]: all addresses of subnet 10.0.0.0/29 are taken");
    refused(
        giving("s", "subnet", "10.0.0.0/29", "exclude_ips", "10.0.0.6"),
        "LogicalSwitchPort p4 addresses[0]: all addresses of subnet 10.0.0.0/29 are taken");
    rows.commit(delete(LogicalSwitchPort.class, "p2"), port("p5", "dynamic"));
    assertEquals("0a:00:00:00:00:04 10.0.0.4", rows.given("p5"));
  }

  @Test
  void refusesASubnetWithoutRequestedAddresses() {
    rows.commit(giving("s", "subnet", "10.0.0.0/24"), port("p1", "dynamic 10.0.0.7"));
    refused(
        giving("s", "subnet", "10.1.0.0/24"),
        "LogicalSwitchPort p1 addresses[0]: 10.0.0.7 cannot be allocated from subnet 10.1.0.0/24");
  }

  @Test
  void allocationWorkDoesNotGrowWithTheNumberOfPorts() {
    int ports = Depth.choose(4_000, 25_000);
    rows.commit(giving("s", "subnet", "10.0.0.0/16", "ipv6_prefix", "fd00::"));
    for (int i = 0; i < ports; i += 1_000) {
      int first = i;
      rows.commit(
          IntStream.range(0, 1_000).mapToObj(j -> port("p" + (first + j), "dynamic")).toList());
    }
    assertEquals(
        Depth.choose(
            "0a:00:00:00:0f:a1 10.0.15.161 fd00::800:ff:fe00:fa1",
            "0a:00:00:00:61:a9 10.0.97.169 fd00::800:ff:fe00:61a9"),
        rows.given("p" + (ports - 1)));
    var given = new HashSet<String>();
    rows.snapshot
        .rows(LogicalSwitchPort.class)
        .values()
        .forEach(row -> given.add(row.as(LogicalSwitchPort.class).getDynamicAddresses()));
    assertEquals(ports, given.size());
    int fewPorts = Depth.choose(200, 500);
    var few = new TestRows();
    few.commit(giving("s", "subnet", "10.0.0.0/16", "ipv6_prefix", "fd00::"));
    few.commit(IntStream.range(0, fewPorts).mapToObj(i -> port("p" + i, "dynamic")).toList());
    Work.assertLocal("a port", n -> replace(few, fewPorts - n), n -> replace(rows, ports - n));
  }

  private static long replace(TestRows rows, int port) {
    var work = new Work();
    work.run(() -> rows.commit(delete(LogicalSwitchPort.class, "p" + port)));
    work.run(() -> rows.commit(port("q" + port, "dynamic")));
    return work.take();
  }
}
