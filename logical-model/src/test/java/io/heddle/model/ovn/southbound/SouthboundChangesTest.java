package io.heddle.model.ovn.southbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.DeltaReplay;
import io.heddle.model.Depth;
import io.heddle.model.FirstRows;
import io.heddle.model.Seeds;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LostGateway;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortBinding;
import io.heddle.v1.SbGlobal;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Random changes of rows, and what clients that monitor the database receive for them. */
class SouthboundChangesTest extends SouthboundDatabase {
  private static final int NETWORKS = Depth.choose(5, 20);
  private static final int COMMITS = 15;

  /** Reported changes. A seed with fewer continues with further networks. */
  private static final int ENOUGH = NETWORKS * COMMITS / 4;

  private Random random = new Random(0);

  /**
   * The changes that are reported for a commit are exactly the differences, even in tables that
   * derive from other rows.
   */
  @ParameterizedTest
  @Seeds(3)
  void reportedChangesEqualTheDifference(long seed) {
    random = new Random(seed);
    int told = 0;
    for (int i = 0; i < NETWORKS || (i < 100 && told <= ENOUGH); i++) {
      snapshot = FirstRows.NEW_STORE;

      routers();
      told += changeAtRandom();
    }
    assertTrue(told > ENOUGH, "few changes: " + told);
  }

  @Test
  void portsThatFollowAVmAreReportedWhenItsChassisAppears() {
    var port = LogicalSwitchPort.newBuilder().setLogicalSwitch("sw");
    observe(
        LogicalSwitch.newBuilder().setName("sw").build(),
        Chassis.newBuilder().setName("hv").build(),
        port.clone().setName("vm").build(),
        port.clone().setName("container").setParentName("vm").setTagRequest(5).build(),
        port.clone()
            .setName("shared")
            .setType("virtual")
            .putOptions("virtual-parents", "vm")
            .setVirtualParent("vm")
            .build(),
        PortBinding.newBuilder()
            .setChassis("hv")
            .setLogicalPort("vm")
            .setInterface("tap")
            .setOfport(1)
            .build());
    var encap = Encap.newBuilder().setChassis("hv").setType("geneve").setIp("192.0.2.1").build();
    var applied = DeltaReplay.apply(snapshot, Edit.observation(Edit.put(encap)));

    // The chassis, its encapsulation and the three ports.
    assertEquals(5, follow(contents(snapshot), snapshot, applied.snapshot(), applied.changes()));
  }

  /** Returns the number of reported changes. */
  private int changeAtRandom() {
    var first = snapshot;
    var seen = contents(snapshot);
    int told = 0;
    for (int i = 0; i < COMMITS; i++) {
      var before = snapshot;
      var applied = DeltaReplay.apply(before, Edit.observation(any()));
      snapshot = applied.snapshot();
      told += follow(seen, before, snapshot, applied.changes());
    }
    // A client that is several commits behind gets one update, made without the earlier snapshot.
    var changes = Difference.between(first, snapshot);
    follow(contents(first), snapshot.undo(first.revision(), changes), snapshot, changes);
    return told;
  }

  private static int follow(
      Map<String, String> seen, Snapshot before, Snapshot after, List<Change> changes) {
    var tables = OvnDatabase.SOUTHBOUND.tables(changes);
    var reported = OvnDatabase.SOUTHBOUND.changes(before, after, changes);
    for (var change : reported) {
      assertTrue(tables.contains(change.table()), change::toString);
      var key = change.table() + " " + change.uuid();
      assertEquals(
          seen.get(key), change.before().map(row -> text(change.table(), row)).orElse(null));
      change
          .after()
          .ifPresentOrElse(row -> seen.put(key, text(change.table(), row)), () -> seen.remove(key));
    }
    assertEquals(contents(after), seen);
    return reported.size();
  }

  /** Routers with gateway ports, to which the random rows belong. */
  private void routers() {
    for (int i = 0; i < 3; i++) {
      var name = "n" + i;
      var ip = "192.0.2." + i;
      observe(
          LogicalSwitch.newBuilder().setName(name).build(),
          LogicalRouter.newBuilder().setName(name).build(),
          Chassis.newBuilder().setName(name).build(),
          Encap.newBuilder().setChassis(name).setType("geneve").setIp(ip).build(),
          LogicalRouterPort.newBuilder()
              .setName(name)
              .setLogicalRouter(i == 2 ? "n2" : "n0")
              .setMac("0a:00:00:00:00:01")
              .addNetworks(ip + "/24")
              .build(),
          LogicalSwitchPort.newBuilder()
              .setName("link" + i)
              .setLogicalSwitch(name)
              .setType("router")
              .putOptions("router-port", name)
              .putOptions("nat-addresses", "router")
              .build());
    }
    for (var port : List.of("n0", "n2")) {
      for (int i = 0; i < 3; i++) {
        observe(
            GatewayChassis.newBuilder()
                .setName(port + "_" + i)
                .addRouterPorts(port)
                .setChassisName("n" + i)
                .setPriority(i)
                .build());
      }
    }
  }

  private static Map<String, String> contents(Snapshot snapshot) {
    var contents = new TreeMap<String, String>();
    var tables = OvnDatabase.SOUTHBOUND.tables(snapshot);
    for (var table : OvnDatabase.SOUTHBOUND.schema().tables().keySet()) {
      tables.rows(table).forEach(row -> contents.put(table + " " + row.uuid(), text(table, row)));
    }
    return contents;
  }

  private static String text(String table, OvsdbRow row) {
    var text = new StringBuilder();
    for (var column :
        OvnDatabase.SOUTHBOUND.schema().table(table).orElseThrow().columns().keySet()) {
      text.append(column).append('=').append(row.get(column)).append(' ');
    }
    return text.toString();
  }

  private io.heddle.v1.Operation any() {
    var name = "n" + random.nextInt(3);
    var other = "n" + random.nextInt(3);
    Message row =
        switch (random.nextInt(25)) {
          case 0 ->
              LogicalSwitch.newBuilder()
                  .setName(name)
                  .putExternalIds("neutron:network_name", other)
                  .build();
          case 1 -> {
            var router = LogicalRouter.newBuilder().setName(name);
            yield (random.nextInt(3) == 0 ? router.putOptions("chassis", other) : router).build();
          }
          case 2 ->
              LogicalRouterPort.newBuilder()
                  .setName(name)
                  .setLogicalRouter(other)
                  .setMac("0a:00:00:00:00:0" + random.nextInt(3))
                  .addNetworks("192.0.2." + random.nextInt(3) + "/24")
                  .putOptions("reside-on-redirect-chassis", random.nextBoolean() ? "true" : "")
                  .build();
          case 3 -> Chassis.newBuilder().setName(name).setHostname(other).build();
          case 4 ->
              Encap.newBuilder()
                  .setChassis(name)
                  .setType("geneve")
                  .setIp("192.0.2." + other.charAt(1))
                  .build();
          case 5 ->
              PortBinding.newBuilder()
                  .setChassis(name)
                  .setLogicalPort(other)
                  .setInterface(name)
                  .setOfport(random.nextInt(4))
                  .build();
          case 6 ->
              ChassisPrivate.newBuilder().setChassis(name).setNbCfg(random.nextInt(5)).build();
          case 7 ->
              MacBinding.newBuilder()
                  .setLogicalPort(name)
                  .setIp("192.0.2.1")
                  .setMac("0a:00:00:00:00:0" + random.nextInt(3))
                  .build();
          case 8 -> NbGlobal.newBuilder().setSbCfg(random.nextInt(4)).build();
          case 9 -> SbGlobal.newBuilder().putExternalIds("a", name).build();
          case 10 ->
              GatewayChassis.newBuilder()
                  .setName(name)
                  .addRouterPorts(other)
                  .setChassisName("n" + random.nextInt(3))
                  .setPriority(random.nextInt(3))
                  .build();
          case 11 -> HaChassisGroup.newBuilder().setName(name).build();
          case 12 ->
              HaChassis.newBuilder()
                  .addGroups(name)
                  .setChassisName(other)
                  .setPriority(random.nextInt(3))
                  .build();
          case 13 ->
              LogicalRouterPort.newBuilder()
                  .setName(name)
                  .setLogicalRouter(other)
                  .setMac("0a:00:00:00:00:01")
                  .setHaChassisGroup("n" + random.nextInt(3))
                  .build();
          case 14 -> LostGateway.newBuilder().setChassis(name).setGateway(other).build();
          case 15 ->
              Nat.newBuilder()
                  .addRouters(name)
                  .setType("dnat_and_snat")
                  .setExternalIp("192.0.2." + random.nextInt(4))
                  .setLogicalIp("10.0.0.1")
                  .build();
          case 16 ->
              LogicalSwitchPort.newBuilder()
                  .setName("link" + random.nextInt(3))
                  .setLogicalSwitch(name)
                  .setType(random.nextInt(3) == 0 ? "localnet" : "router")
                  .putOptions("router-port", other)
                  .putOptions("nat-addresses", random.nextBoolean() ? "router" : "")
                  .build();
          case 17, 18 ->
              IgmpGroup.newBuilder()
                  .setPort(name)
                  .setAddress("239.0.0." + random.nextInt(2))
                  .setProtocol("IGMPv" + random.nextInt(3))
                  .build();
          case 19, 20 -> {
            var shared =
                LogicalSwitchPort.newBuilder()
                    .setName("v" + random.nextInt(2))
                    .setLogicalSwitch(name);
            yield (random.nextBoolean()
                    ? shared.setType("external").setHaChassisGroup(other)
                    : shared
                        .setType("virtual")
                        .putOptions("virtual-parents", "n0,n1")
                        .setVirtualParent(other))
                .build();
          }
          default ->
              LogicalSwitchPort.newBuilder()
                  .setName(name)
                  .setLogicalSwitch(other)
                  .setUp(random.nextBoolean())
                  .putOptions(
                      "requested-chassis",
                      random.nextBoolean()
                          ? ""
                          : "n"
                              + random.nextInt(3)
                              + (random.nextBoolean() ? "" : ",n" + random.nextInt(3)))
                  .build();
        };
    var there = List.copyOf(snapshot.rows(row.getClass()).keySet());
    if (there.isEmpty() || random.nextInt(3) == 0) {
      return Edit.put(row);
    }
    var one = there.get(random.nextInt(there.size()));
    return random.nextInt(3) == 0 ? Edit.delete(row.getClass(), one) : Edit.put(one, row);
  }
}
