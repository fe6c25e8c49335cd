package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.TestRows;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LearnedNextHops;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A restore takes the configuration from the backup, and the facts from the running cluster. */
class RestoredFactsTest {
  private final TestRows rows = new TestRows();

  private static Snapshot network(TestRows rows) {
    rows.observe(Edit.put(TestRows.chassis("hv1")), Edit.put(TestRows.chassis("hv2")));
    rows.commit(
        Edit.put(TestRows.sw("s")),
        Edit.put(TestRows.port("vm", "s")),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()));
    rows.observe(binding("hv2"), neighbour("00:00:5e:00:53:01"));
    return rows.snapshot;
  }

  private static Operation binding(String host) {
    return Edit.put(
        PortBinding.newBuilder()
            .setLogicalPort("vm")
            .setChassis(host)
            .setInterface("tap")
            .setOfport(1)
            .build());
  }

  private static Operation neighbour(String mac) {
    return Edit.put(
        new UUID(1, 1),
        MacBinding.newBuilder().setLogicalPort("out").setIp("2001:db8::1").setMac(mac).build());
  }

  private void up() {
    rows.observe(
        Edit.update(
            rows.uuid(LogicalSwitchPort.class, "vm"),
            LogicalSwitchPort.newBuilder().setUp(true).build(),
            "up"));
  }

  /** A member that has restarted before or after the restore must have the same state. */
  private static void restore(TestRows rows, Snapshot backup) throws IOException {
    var file = new ByteArrayOutputStream();
    SnapshotFile.write(backup, file);
    var transaction = Restoration.of(file.toByteArray());
    var other =
        StateMachine.apply(
            TestRows.reloaded(rows.snapshot).with(rows.snapshot.history), transaction);
    rows.commit(transaction);
    for (var same : List.of(other.snapshot(), TestRows.reloaded(rows.snapshot))) {
      assertEquals(List.of(), Difference.between(same, rows.snapshot));
      assertEquals(same.allIndexes(), rows.snapshot.allIndexes());
      assertEquals(same.pools, rows.snapshot.pools);
    }
  }

  @Test
  void theSameConfigurationChangesNoHostBindingOrAddress() throws IOException {
    var backup = network(rows);
    rows.commit(Edit.delete(Chassis.class, rows.uuid(Chassis.class, "hv2")));
    rows.observe(Edit.put(TestRows.chassis("hv3")), binding("hv3"), neighbour("00:00:5e:00:53:02"));
    up();
    restore(rows, backup);
    assertEquals(
        List.of("ClusterVersion"),
        rows.changes.stream().map(change -> change.kind().name()).toList());
  }

  @Test
  void aChangedPortStaysUpAndADeletedOneReturnsDown() throws IOException {
    var backup = network(rows);
    up();
    rows.commit(Edit.put(TestRows.port("vm", "s", "unknown")));
    restore(rows, backup);
    assertEquals(List.of(), rows.port("vm").getAddressesList());
    assertTrue(rows.port("vm").getUp());

    backup = rows.snapshot;
    rows.commit(Edit.delete(LogicalSwitch.class, rows.uuid(LogicalSwitch.class, "s")));
    restore(rows, backup);
    assertFalse(rows.port("vm").getUp());
  }

  @Test
  void learnedRoutesStayOnlyWithTheirRouter() throws IOException {
    var backup = network(rows);
    rows.commit(Edit.put(LogicalRouter.newBuilder().setName("later").build()));
    for (var router : List.of("r", "later")) {
      var hops = new UUID(2, router.length());
      rows.observe(
          Edit.put(hops, LearnedNextHops.newBuilder().setLogicalRouter(router).build()),
          Edit.put(
              LearnedRoute.newBuilder()
                  .setLogicalRouter(router)
                  .setIpPrefix("192.0.2.0/24")
                  .setNexthops(hops.toString())
                  .build()));
    }
    restore(rows, backup);
    assertEquals(Set.of(new UUID(2, 1)), rows.snapshot.rows(LearnedNextHops.class).keySet());
    assertEquals(1, rows.snapshot.rows(LearnedRoute.class).size());
  }

  @Test
  void aDelegatedPrefixStays() throws IOException {
    network(rows);
    var port =
        LogicalRouterPort.newBuilder()
            .setName("p")
            .setLogicalRouter("r")
            .setMac("00:00:5e:00:53:03")
            .addNetworks("192.0.2.1/24")
            .putOptions("prefix", "true");
    rows.commit(Edit.put(port.addIpv6Prefix("2001:db8:1::/64").build()));
    var backup = rows.snapshot;
    rows.observe(Edit.put(port.setIpv6Prefix(0, "2001:db8:2::/64").build()));
    restore(rows, backup);
    assertEquals(
        List.of("2001:db8:2::/64"),
        rows.row(LogicalRouterPort.class, "p").as(LogicalRouterPort.class).getIpv6PrefixList());
  }

  @Test
  void aHostThatAClientHasAddedReturns() throws IOException {
    network(rows);
    rows.commit(
        Edit.put(TestRows.chassis("far").toBuilder().setTarget("tcp:192.0.2.9:6640").build()));
    var backup = rows.snapshot;
    var host = rows.host("far");
    rows.commit(Edit.delete(Chassis.class, rows.uuid(Chassis.class, "far")));
    restore(rows, backup);
    assertEquals(host, rows.host("far"));
  }

  @Test
  void aNewClusterTakesAllFacts() throws IOException {
    var backup = network(new TestRows());
    restore(rows, backup);
    assertEquals(
        List.of(),
        Difference.between(backup, rows.snapshot, kind -> !kind.options().getOfTheCluster()));
  }

  @Test
  void aHostOfANewClusterKeepsItsUuidAndKey() throws IOException {
    var backup = network(new TestRows());
    rows.observe(Edit.put(TestRows.chassis("early")));
    var early = rows.row(Chassis.class, "early");
    assertEquals("hv1", backup.row(Chassis.class, early.uuid()).orElseThrow().name());
    restore(rows, backup);
    assertEquals(early, rows.row(Chassis.class, "early"));
    assertEquals(
        List.of(1, 2, 3),
        Stream.of("early", "hv2", "hv1").map(name -> rows.host(name).getChassisKey()).toList());
    assertEquals(backup.rows(PortBinding.class), rows.snapshot.rows(PortBinding.class));
  }

  @Test
  void anEntryOfFormat8RestoresTheOldFacts() throws IOException {
    var old = TestRows.ofFormat(8);
    var backup = network(old);
    old.observe(neighbour("00:00:5e:00:53:02"));
    restore(old, backup);
    assertEquals(backup.rows(MacBinding.class), old.snapshot.rows(MacBinding.class));
  }
}
