package io.heddle.model.ovn.southbound;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.state.Change;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The chassis and addresses of ports in the table Port_Binding and those for gateways. */
class PortBindingsTest extends SouthboundDatabase {
  /** Neutron finds a router's gateway by the row of type chassisredirect. */
  @Test
  void gatewayPortsShowTheirChassis() {
    gateways();
    assertEquals("", list("HA_Chassis_Group", "name"));
    observe(
        GatewayChassis.newBuilder()
            .setName("g1")
            .addRouterPorts("r-pub")
            .setChassisName("hv1")
            .setPriority(20)
            .build(),
        GatewayChassis.newBuilder()
            .setName("g2")
            .addRouterPorts("r-pub")
            .setChassisName("hv2")
            .setPriority(10)
            .build());
    assertEquals(
        """
        [cr-r-pub], [chassisredirect], [distributed-port=r-pub]
        [pub-r], [patch], [peer=r-pub]
        [r-pub], [patch], [chassis-redirect-port=cr-r-pub, peer=pub-r]\
        """,
        list("Port_Binding", "logical_port", "type", "options"));
    assertEquals("[r-pub]", list("HA_Chassis_Group", "name"));
    assertEquals("[chassis-name=hv1]\n[chassis-name=hv2]", list("HA_Chassis", "external_ids"));
    assertEquals(
        """
        [0a:00:00:00:00:01 198.51.100.1 is_chassis_resident("cr-r-pub"), \
        0a:00:00:00:00:01 198.51.100.7 is_chassis_resident("cr-r-pub"), \
        0a:00:00:00:00:08 198.51.100.8 is_chassis_resident("vm")]
        []\
        """,
        list("Port_Binding", "nat_addresses"));
    assertEquals("none", gatewayOf("cr-r-pub"));
    for (var chassis : List.of("hv1", "hv2")) {
      var port = snapshot.rows(LogicalRouterPort.class).keySet().iterator().next();
      var status = LogicalRouterPort.newBuilder().putStatus("hosting-chassis", chassis).build();
      var edit = Edit.observation(Edit.update(port, status, "status"));
      snapshot = DeltaReplay.apply(snapshot, edit).snapshot();
      assertEquals(chassis, gatewayOf("cr-r-pub"));
    }
  }

  /** Neutron's port of a virtual address follows the row's chassis and virtual_parent. */
  @Test
  void virtualPortsAreWhereTheirParentIs() {
    host();
    observe(
        LogicalSwitch.newBuilder().setName("s").build(),
        port("a").build(),
        port("b").build(),
        port("v")
            .setType("virtual")
            .putOptions("virtual-ip", "10.0.0.9")
            .putOptions("virtual-parents", "a, b")
            .build(),
        PortBinding.newBuilder()
            .setChassis("hv1")
            .setLogicalPort("b")
            .setInterface("tap")
            .setOfport(1)
            .build());
    var seen = new ArrayList<String>();
    for (var parent : List.of("", "a", "b", "c")) {
      var row = LogicalSwitchPort.newBuilder().setVirtualParent(parent).build();
      var uuid = snapshot.index(LogicalSwitchPort.class, "name", "v").iterator().next();
      var edit = Edit.observation(Edit.update(uuid, row, "virtual_parent"));
      snapshot = DeltaReplay.apply(snapshot, edit).snapshot();
      seen.add(gatewayOf("v") + list("Port_Binding", "virtual_parent").replace("\n", ""));
    }
    assertEquals(List.of("none[]", "none[]", "hv1[][b]", "none[]"), seen);
  }

  /** See ovn-sb(5). Neutron's agent keeps a network's proxy while its host has one of the ports. */
  @Test
  void portsThatAreOnEachHostHaveNoChassis() {
    host();
    observe(
        LogicalSwitch.newBuilder().setName("s").build(), port("vm").build(), claim("hv1").build());
    assertEquals("hv1", gatewayOf("vm"));
    for (var type : List.of("localport", "localnet")) {
      observe(port("vm").setType(type).build());
      assertEquals("none", gatewayOf("vm"), type);
    }
  }

  /** Release 0.3.0 shows the chassis, and a transaction can select rows by it. */
  @Test
  void aLocalPortKeepsItsChassisUntilTheUpgrade() {
    host();
    observe(
        LogicalSwitch.newBuilder().setName("s").build(),
        port("vm").setType("localport").build(),
        claim("hv1").build());

    for (int version : List.of(8, 9)) {
      var before = snapshot;
      var raise = FirstRows.format(version);
      var applied = StateMachine.apply(before, Edit.observation(raise));
      snapshot = applied.snapshot();
      assertEquals(version == 8 ? "hv1" : "none", gatewayOf("vm"));
      assertEquals(1, OvnDatabase.SOUTHBOUND.changes(before, snapshot, applied.changes()).size());
    }
  }

  /** Neutron lets a live migration go on when the new host is in additional_chassis. */
  @Test
  void aMigratingPortHasAnAdditionalChassis() {
    host();
    var migrating =
        port("vm")
            .putOptions("requested-chassis", "hv1,rack2")
            .putOptions("activation-strategy", "rarp");
    observe(
        LogicalSwitch.newBuilder().setName("s").build(), migrating.build(), claim("hv1").build());
    assertEquals("hv1 + , requested hv1 + ", locations("vm"));
    observe(
        Chassis.newBuilder().setName("hv2").setHostname("rack2").build(),
        Encap.newBuilder().setChassis("hv2").setType("geneve").setIp("192.0.2.2").build());
    assertEquals("hv1 + , requested hv1 + hv2", locations("vm"));
    observe(claim("hv2").build());
    assertEquals("hv1 + hv2, requested hv1 + hv2", locations("vm"));
    assertEquals(
        "[activation-strategy=rarp, requested-chassis=hv1,rack2]", list("Port_Binding", "options"));

    var hv2 = snapshot.index(Chassis.class, "name", "hv2").iterator().next().toString();
    var arrived = snapshot.index(PortBinding.class, "chassis", hv2).iterator().next();
    var edit =
        Edit.observation(Edit.update(arrived, claim("hv2").setArrival(1).build(), "arrival"));
    snapshot = DeltaReplay.apply(snapshot, edit).snapshot();
    assertEquals("hv1 + hv2, requested hv1 + hv2", locations("vm"));
    assertEquals(
        "[activation-strategy=rarp, additional-chassis-activated=hv2, requested-chassis=hv1,rack2]",
        list("Port_Binding", "options"));
    observe(migrating.clone().setName("sub").setParentName("vm").setTag(5).build());
    assertEquals("hv1 + hv2, requested hv1 + hv2", locations("sub"));

    observe(port("vm").putOptions("requested-chassis", "rack2").build());
    assertEquals("hv2 + , requested hv2 + ", locations("vm"));
  }

  @Test
  void aJoiningHostTouchesOnlyThePortsThatRequestItNow() {
    host();
    observe(
        LogicalSwitch.newBuilder().setName("s").build(),
        port("name").putOptions("requested-chassis", "hv2").build(),
        port("hostname").putOptions("requested-chassis", "hv1, rack2").build(),
        port("arrives").putOptions("requested-chassis", "hv1").build(),
        port("leaves").putOptions("requested-chassis", "hv2").build(),
        port("anywhere").build());
    observe(
        port("arrives").putOptions("requested-chassis", "hv2").build(),
        port("leaves").putOptions("requested-chassis", "hv1").build());
    var before = snapshot;
    observe(Chassis.newBuilder().setName("hv2").setHostname("rack2").build());
    var uuid = snapshot.index(Chassis.class, "name", "hv2").iterator().next();
    var row = snapshot.row(Chassis.class, uuid);
    var joined = new Change(row.orElseThrow().kind(), uuid, Optional.empty(), row);
    assertEquals(
        List.of("arrives", "hostname", "name"),
        PortLocations.touched(joined, before, snapshot)
            .map(port -> snapshot.row(LogicalSwitchPort.class, port).orElseThrow().name())
            .sorted()
            .toList());
  }

  private static PortBinding.Builder claim(String chassis) {
    return PortBinding.newBuilder()
        .setChassis(chassis)
        .setLogicalPort("vm")
        .setInterface("tap")
        .setOfport(1);
  }

  private String locations(String port) {
    var uuid = snapshot.index(LogicalSwitchPort.class, "name", port).iterator().next();
    var row = OvnDatabase.SOUTHBOUND.tables(snapshot).row("Port_Binding", uuid).orElseThrow();
    return "%s + %s, requested %s + %s"
        .formatted(
            Stream.of(
                    "chassis",
                    "additional_chassis",
                    "requested_chassis",
                    "requested_additional_chassis")
                .map(column -> names(row.get(column)))
                .toArray());
  }

  private String names(Datum chassis) {
    var names = new TreeSet<String>();
    for (var key : chassis.keys()) {
      names.add(snapshot.get(Chassis.class, ((Atom.Id) key).value()).orElseThrow().getName());
    }
    return String.join(" ", names);
  }

  @Test
  void machinesAreOnTheChassisThatServesThem() {
    host();
    observe(
        LogicalSwitch.newBuilder().setName("s").build(),
        HaChassisGroup.newBuilder().setName("g").build(),
        port("m").setType("external").setHaChassisGroup("g").build());
    assertEquals("none", gatewayOf("m"));
    observe(HaChassis.newBuilder().addGroups("g").setChassisName("hv1").setPriority(1).build());
    assertEquals("hv1", gatewayOf("m"));
    assertEquals("[g]", list("HA_Chassis_Group", "name"));
    assertEquals("[chassis-name=hv1]", list("HA_Chassis", "external_ids"));
    var group = snapshot.rows(HaChassisGroup.class).keySet().iterator().next();
    assertEquals(Datum.of(Atom.of(group)), only("Port_Binding").get("ha_chassis_group"));
  }

  @Test
  void portsOfAGatewayRouterAreOnItsChassis() {
    gateways();
    observe(
        LogicalRouter.newBuilder().setName("r").putOptions("chassis", "hv2").build(),
        LogicalSwitchPort.newBuilder()
            .setName("phys")
            .setLogicalSwitch("pub")
            .setType("localnet")
            .build());
    assertEquals(
        """
        [phys], [localnet], []
        [pub-r], [l3gateway], [l3gateway-chassis=hv2, peer=r-pub]
        [r-pub], [l3gateway], [l3gateway-chassis=hv2, peer=pub-r]\
        """,
        list("Port_Binding", "logical_port", "type", "options"));
    assertEquals(
        """
        [0a:00:00:00:00:01 198.51.100.1, 0a:00:00:00:00:01 198.51.100.7 198.51.100.8]
        []\
        """,
        list("Port_Binding", "nat_addresses"));
    assertEquals("hv2", gatewayOf("r-pub"));
    assertEquals("hv2", gatewayOf("pub-r"));
  }

  private void gateways() {
    host();
    observe(
        Chassis.newBuilder().setName("hv2").build(),
        Encap.newBuilder().setChassis("hv2").setType("geneve").setIp("192.0.2.2").build(),
        LogicalSwitch.newBuilder().setName("pub").build(),
        LogicalRouter.newBuilder().setName("r").build(),
        LogicalRouterPort.newBuilder()
            .setName("r-pub")
            .setLogicalRouter("r")
            .setMac("0A:00:00:00:00:01")
            .addNetworks("198.51.100.1/24")
            .addNetworks("2001:db8::1/64")
            .build(),
        LogicalSwitchPort.newBuilder()
            .setName("pub-r")
            .setLogicalSwitch("pub")
            .setType("router")
            .putOptions("router-port", "r-pub")
            .putOptions("nat-addresses", "router")
            .build(),
        nat("snat", "198.51.100.1").build(),
        nat("dnat_and_snat", "198.51.100.7").build(),
        nat("dnat_and_snat", "2001:db8::7").build(),
        nat("dnat_and_snat", "198.51.100.8")
            .setLogicalPort("vm")
            .setExternalMac("0a:00:00:00:00:08")
            .build());
  }

  private static Nat.Builder nat(String type, String external) {
    return Nat.newBuilder()
        .addRouters("r")
        .setType(type)
        .setExternalIp(external)
        .setLogicalIp(external.contains(":") ? "fd00::1" : "10.0.0.1");
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  private String gatewayOf(String port) {
    for (var row : OvnDatabase.SOUTHBOUND.tables(snapshot).rows("Port_Binding")) {
      if (row.get("logical_port").equals(Datum.of(Atom.of(port)))) {
        return row.get("chassis")
            .only()
            .flatMap(chassis -> snapshot.get(Chassis.class, ((Atom.Id) chassis).value()))
            .map(Chassis::getName)
            .orElse("none");
      }
    }
    return "no row";
  }

  private String list(String table, String... columns) {
    var rows = new TreeSet<String>();
    for (var row : OvnDatabase.SOUTHBOUND.tables(snapshot).rows(table)) {
      rows.add(
          Stream.of(columns)
              .map(column -> PortBindingsTest.words(row.get(column)))
              .collect(Collectors.joining(", ")));
    }
    return String.join("\n", rows);
  }

  private static String words(Datum datum) {
    var words = new ArrayList<String>();
    for (var key : datum.keys()) {
      var word = key instanceof Atom.Text text ? text.value() : key.toString();
      words.add(word + datum.value(key).map(v -> "=" + ((Atom.Text) v).value()).orElse(""));
    }
    return words.toString();
  }
}
