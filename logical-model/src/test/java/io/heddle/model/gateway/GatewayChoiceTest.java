package io.heddle.model.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.engine.Domain;
import io.heddle.engine.LiveQuery;
import io.heddle.model.TestRows;
import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LostGateway;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GatewayChoiceTest {
  private final TestRows rows = new TestRows();

  @BeforeEach
  void network() {
    rows.commit(
        Edit.put(LogicalRouter.newBuilder().setName("r").build()), Edit.put(port().build()));
  }

  private static LogicalRouterPort.Builder port() {
    return LogicalRouterPort.newBuilder()
        .setName("p")
        .setLogicalRouter("r")
        .setMac("0a:00:00:00:00:01");
  }

  private void gateway(String chassis, int priority) {
    rows.commit(
        Edit.put(
            GatewayChassis.newBuilder()
                .setName("p_" + chassis)
                .addRouterPorts("p")
                .setChassisName(chassis)
                .setPriority(priority)
                .build()));
  }

  private void hosts(String... names) {
    for (var name : names) {
      rows.observe(Edit.put(TestRows.chassis(name)));
    }
  }

  private void lost(String reporter, String... gateways) {
    for (var gateway : gateways) {
      rows.observe(
          Edit.put(LostGateway.newBuilder().setChassis(reporter).setGateway(gateway).build()));
    }
  }

  private void found(String reporter, String gateway) {
    var key = rows.uuid(Chassis.class, reporter) + "," + rows.uuid(Chassis.class, gateway);
    var row = rows.snapshot.index(LostGateway.class, "chassis,gateway", key).iterator().next();
    rows.observe(Edit.delete(LostGateway.class, row));
  }

  private GatewayChoice choice() {
    var row = rows.row(LogicalRouterPort.class, "p");
    return GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), rows.snapshot);
  }

  private String active() {
    return choice()
        .active(rows.snapshot)
        .flatMap(uuid -> rows.snapshot.get(Chassis.class, uuid))
        .map(Chassis::getName)
        .orElse("none");
  }

  @Test
  void thePreferredExistingChassisIsTheGateway() {
    assertEquals(new GatewayChoice(Origin.NONE, List.of()), choice());
    gateway("a", 10);
    gateway("b", 20);
    gateway("c", 20);
    assertEquals(new GatewayChoice(Origin.PORT, List.of("c", "b", "a")), choice());
    assertEquals("none", active());
    hosts("a", "b");
    assertEquals("b", active());
    hosts("c");
    assertEquals("c", active());
    rows.observe(Edit.delete(Chassis.class, "c"));
    assertEquals("b", active());
  }

  @Test
  void aNewChassisAffectsPortsOnlyIfItIsAGateway() {
    gateway("a", 10);
    assertEquals(Set.of(), affectedByNew("b"));
    var port = Set.of(rows.uuid(LogicalRouterPort.class, "p"));
    assertEquals(port, affectedByNew("a"));
    rows.commit(
        Edit.put(LogicalRouter.newBuilder().setName("r").putOptions("chassis", "c").build()));
    assertEquals(port, affectedByNew("c"));
  }

  private Set<UUID> affectedByNew(String chassis) {
    hosts(chassis);
    return GatewayChoice.affected(rows.snapshot, rows.changes.get(0));
  }

  @Test
  void aGroupReplacesTheChassisOfThePort() {
    hosts("a", "b");
    gateway("a", 10);
    rows.commit(Edit.put(HaChassisGroup.newBuilder().setName("g").build()));
    rows.commit(Edit.put(port().setHaChassisGroup("g").build()));
    assertTrue(choice().isOfPort());
    assertEquals("none", active());
    rows.commit(
        Edit.put(HaChassis.newBuilder().addGroups("g").setChassisName("b").setPriority(1).build()));
    assertEquals("b", active());
  }

  @Test
  void theChassisOfTheRouterHasAllPorts() {
    hosts("a", "b");
    gateway("a", 10);
    rows.commit(
        Edit.put(LogicalRouter.newBuilder().setName("r").putOptions("chassis", "b").build()));
    assertFalse(choice().isOfPort());
    assertEquals("b", active());
  }

  @Test
  void anotherGatewayTakesOverWhenItMissesThePreferredOne() {
    hosts("a", "b", "c", "vm1", "vm2");
    gateway("a", 30);
    gateway("b", 20);
    gateway("c", 10);
    // Only one host has lost the gateway, which is its own problem.
    lost("vm1", "a");
    assertEquals("a", active());
    lost("b", "a");
    assertEquals("b", active());
    lost("c", "a");
    lost("vm2", "a");
    assertEquals("b", active());
    // The second one fails, too. Its last report stays.
    lost("c", "b");
    lost("vm1", "b");
    assertEquals("c", active());
    // The first one returns, and has lost the second as well.
    found("vm1", "a");
    found("vm2", "a");
    found("c", "a");
    lost("a", "b");
    assertEquals("a", active());
  }

  @Test
  void onlyTheReportsThatDecideAffectPorts() {
    hosts("a", "b", "vm1", "vm2");
    gateway("a", 30);
    gateway("b", 20);
    var moved = new ArrayList<Boolean>();
    var affected = new ArrayList<Boolean>();
    List<Runnable> reports =
        List.of(
            () -> lost("vm1", "a"),
            () -> lost("b", "a"),
            () -> lost("vm2", "a"),
            () -> lost("vm1", "b"),
            () -> found("vm2", "a"),
            () -> found("vm1", "a"));
    var runs = new AtomicInteger();
    var ports =
        new LiveQuery<>(
            "gateways",
            Domain.rows(LogicalRouterPort.class),
            (uuid, reads) -> {
              runs.incrementAndGet();
              return GatewayChoice.of(
                      uuid, reads.get(LogicalRouterPort.class, uuid).orElseThrow(), reads)
                  .sharedActive(reads);
            });
    ports.update(rows.snapshot, List.of());
    for (var report : reports) {
      runs.set(0);
      var active = active();
      report.run();
      moved.add(!active.equals(active()));
      ports.update(rows.snapshot, rows.changes);
      affected.add(runs.get() > 0);
    }
    assertEquals(List.of(false, true, false, false, false, true), moved);
    assertEquals(moved, affected);
  }

  @Test
  void aStandbyThatIsCutOffCondemnsNoOtherInAnyOrderOfReports() {
    hosts("a", "b", "vm1");
    gateway("a", 30);
    gateway("b", 20);
    var reports =
        List.of(List.of("b", "a"), List.of("b", "vm1"), List.of("a", "b"), List.of("vm1", "b"));
    for (var order : orders(reports)) {
      for (var report : order) {
        lost(report.get(0), report.get(1));
        assertFalse(hasFailed("a"), order::toString);
        assertEquals("a", active(), order::toString);
      }
      assertTrue(hasFailed("b"));
      for (var report : order) {
        found(report.get(0), report.get(1));
        assertFalse(hasFailed("a"), order::toString);
        assertEquals("a", active(), order::toString);
      }
    }
  }

  @Test
  void oneReportSufficesIfNoWorkingHostCanConfirmIt() {
    hosts("a", "b", "vm1");
    gateway("a", 30);
    gateway("b", 20);
    lost("a", "vm1");
    lost("b", "vm1", "a");
    assertEquals("b", active());
    assertTrue(hasFailed("a"));
    rows.observe(Edit.delete(Chassis.class, "vm1"));
    assertEquals("b", active());
    assertEquals(Set.of(rows.uuid(LogicalRouterPort.class, "p")), affectedByNew("vm2"));
    assertEquals("a", active());
  }

  private static <T> List<List<T>> orders(List<T> items) {
    if (items.isEmpty()) {
      return List.of(List.of());
    }
    var all = new ArrayList<List<T>>();
    for (var rest : orders(items.subList(1, items.size()))) {
      for (int place = 0; place <= rest.size(); place++) {
        var order = new ArrayList<>(rest);
        order.add(place, items.get(0));
        all.add(order);
      }
    }
    return all;
  }

  private boolean hasFailed(String gateway) {
    var gateways = Set.of(rows.uuid(Chassis.class, "a"), rows.uuid(Chassis.class, "b"));
    return GatewayChoice.hasFailed(
        rows.uuid(Chassis.class, gateway), gateways::contains, rows.snapshot);
  }

  @Test
  void aFailureBetweenTwoGatewaysMovesNothing() {
    hosts("a", "b");
    gateway("a", 30);
    gateway("b", 20);
    lost("b", "a");
    assertEquals("b", active());
    lost("a", "b");
    assertEquals("a", active());
  }
}
