package io.heddle.model.ovn.southbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.DeltaReplay;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ControllerEvent;
import io.heddle.v1.Encap;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.PortBinding;
import io.vavr.collection.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SouthboundTest extends SouthboundDatabase {
  /** Neutron and its agents exchange data in these columns. */
  @Test
  void clientsExchangeDataInWritableColumns() {
    host();
    for (var table : List.of("SB_Global", "Chassis_Private", "Chassis")) {
      assertEquals(
          List.of(new OperationResult.Counted(1)),
          transact(set(table, "external_ids", pair("a", table))));
      assertTrue(only(table).get("external_ids").keys().contains(Atom.of("a")), table);
      var gone = new Mutation("external_ids", Mutation.Mutator.DELETE, Datum.of(Atom.of("a")));
      assertEquals(
          List.of(new OperationResult.Counted(1)),
          transact(new Operation.Mutate(table, List.of(), List.of(gone))));
      assertTrue(!only(table).get("external_ids").keys().contains(Atom.of("a")), table);
    }
    assertEquals(pair("ovn-bridge-mappings", "a:b"), only("Chassis").get("external_ids"));
    assertEquals(Datum.of(Atom.of(7)), only("Chassis_Private").get("nb_cfg"));
  }

  /** Clients with OVN's schema refuse a type that it does not have. */
  @Test
  void aHostWithOnlyGreHasATypeThatOvnKnows() {
    observe(
        Chassis.newBuilder().setName("hv1").build(),
        Encap.newBuilder().setChassis("hv1").setType("gre").setIp("192.0.2.1").build());
    assertEquals(Datum.of(Atom.of("vxlan")), only("Encap").get("type"));
  }

  @Test
  void deletingAChassisDeletesItsRows() {
    host();
    assertEquals(
        List.of(new OperationResult.Counted(1), new OperationResult.Counted(1)),
        transact(
            new Operation.Delete("Encap", List.of()), new Operation.Delete("Chassis", List.of())));
    assertEquals(0, count("Chassis") + count("Encap") + count("Chassis_Private"));
    assertEquals(Map.of(), snapshot.rows(Chassis.class));
  }

  /** The host does not connect to Heddle by itself, so its target must be kept. */
  @Test
  void aDeletedChassisWithATargetIsConnectedAgain() {
    host();
    var old = snapshot.rows(Chassis.class).keySet().iterator().next();
    var target = "tcp:192.0.2.1:6640";
    var called = snapshot.get(Chassis.class, old).orElseThrow().toBuilder().setTarget(target);
    snapshot =
        DeltaReplay.apply(snapshot, Edit.observation(Edit.put(old, called.build()))).snapshot();
    transact(new Operation.Delete("Chassis", List.of()));
    assertEquals(0, count("Chassis") + count("Encap") + count("Chassis_Private"));
    var anew = snapshot.rows(Chassis.class).values().iterator().next();
    assertNotEquals(old, anew.uuid());
    assertEquals("hv1", anew.as(Chassis.class).getName());
    assertEquals(target, anew.as(Chassis.class).getTarget());
  }

  private HashMap<String, Datum> neighbour() {
    observe(
        LogicalRouter.newBuilder().setName("r").build(),
        LogicalRouterPort.newBuilder()
            .setName("rp")
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:00:01")
            .build());
    return HashMap.of(
        "logical_port", Datum.of(Atom.of("rp")),
        "ip", Datum.of(Atom.of("169.254.169.4")),
        "mac", Datum.of(Atom.of("0a:58:a9:fe:a9:04")),
        "datapath", only("Datapath_Binding").get("_uuid"));
  }

  /** A second row would prevent Heddle from updating the neighbour. */
  @Test
  void refusesASecondRowForANeighbour() {
    var row = neighbour();
    observe(
        MacBinding.newBuilder()
            .setLogicalPort("rp")
            .setIp("169.254.169.4")
            .setMac("0a:58:a9:fe:a9:05")
            .build());
    var results = transact(new Operation.Insert("MAC_Binding", new UUID(1, 2), row));
    var failed = assertInstanceOf(OperationResult.Failed.class, results.get(results.size() - 1));
    assertEquals("constraint violation", failed.error().error());
    assertEquals(1, count("MAC_Binding"));
  }

  @Test
  void clientsCanWriteAndDeleteNeighbours() {
    var row = neighbour();
    var datapath = row.get("datapath").get();
    var uuid = new UUID(1, 2);
    assertEquals(
        List.of(new OperationResult.Inserted(uuid)),
        transact(new Operation.Insert("MAC_Binding", uuid, row)));
    assertEquals(datapath, only("MAC_Binding").get("datapath"));
    assertEquals(
        List.of(new OperationResult.Counted(1)),
        transact(new Operation.Update("MAC_Binding", List.of(), row)));
    assertEquals("0a:58:a9:fe:a9:04", snapshot.get(MacBinding.class, uuid).orElseThrow().getMac());
    var ip = new Clause.Comparison("ip", Clause.Function.EQUAL, Datum.of(Atom.of("169.254.169.4")));
    assertEquals(
        List.of(new OperationResult.Counted(1)),
        transact(new Operation.Delete("MAC_Binding", List.of(ip))));
    assertEquals(0, count("MAC_Binding"));
  }

  @Test
  void clientsDeleteTheEventsThatTheyHaveHandled() {
    observe(
        Chassis.newBuilder().setName("hv1").build(),
        LoadBalancer.newBuilder().setName("web").putVips("192.0.2.1:80", "").build());
    observe(
        ControllerEvent.newBuilder()
            .setLoadBalancer("web")
            .setVip("192.0.2.1:80")
            .setProtocol("tcp")
            .setChassis("hv1")
            .setSeqNum(7)
            .build());
    var event = only("Controller_Event");
    var balancer = snapshot.rows(LoadBalancer.class).keySet().iterator().next();
    assertEquals(
        SouthboundData.pairs(
                Map.of(
                    "vip", "192.0.2.1:80",
                    "protocol", "tcp",
                    "load_balancer", balancer.toString()))
            .get(),
        event.get("event_info"));
    assertEquals(Datum.of(Atom.of("empty_lb_backends")), event.get("event_type"));
    assertEquals(Datum.of(Atom.of(7)), event.get("seq_num"));
    assertEquals(
        List.of(new OperationResult.Counted(1)),
        transact(new Operation.Delete("Controller_Event", List.of())));
    assertEquals(0, count("Controller_Event"));
  }

  /** Each port has a row in Heddle, and the ports of one chassis share a row here. */
  @Test
  void membersOfAGroupShareARow() {
    host();
    observe(LogicalSwitch.newBuilder().setName("s1").build());
    for (var port : List.of("a", "b")) {
      observe(
          LogicalSwitchPort.newBuilder().setName(port).setLogicalSwitch("s1").build(),
          PortBinding.newBuilder()
              .setChassis("hv1")
              .setLogicalPort(port)
              .setInterface(port)
              .setOfport(port.charAt(0))
              .build(),
          IgmpGroup.newBuilder().setPort(port).setAddress("239.1.1.1").build());
    }
    var group = only("IGMP_Group");
    assertEquals(Datum.of(Atom.of("239.1.1.1")), group.get("address"));
    assertEquals(2, group.get("ports").size());
    transact(new Operation.Delete("IGMP_Group", List.of()));
    assertEquals(Map.of(), snapshot.rows(IgmpGroup.class));
  }

  @Test
  void derivedColumnsCannotBeWritten() {
    host();
    var before = snapshot;
    for (var operation :
        List.of(
            set("Chassis", "hostname", Datum.of(Atom.of("a"))),
            set("SB_Global", "nb_cfg", Datum.of(Atom.of(1))),
            new Operation.Insert("Chassis", new UUID(1, 2), HashMap.empty()),
            new Operation.Insert("Logical_Flow", new UUID(1, 2), HashMap.empty()),
            new Operation.Delete("Port_Binding", List.of()))) {
      var result = assertInstanceOf(OperationResult.Failed.class, transact(operation).get(0));
      assertEquals("permission error", result.error().error());
    }
    assertEquals(before.revision(), snapshot.revision());
    // Cleanup scripts delete from all tables, so deleting nothing must succeed.
    assertEquals(
        List.of(new OperationResult.Counted(0)),
        transact(new Operation.Delete("IGMP_Group", List.of())));
  }

  /** As "ovn-sbctl set-connection ptcp:6642" does, which installation guides contain. */
  @Test
  void listenersOfOvsdbServerCanBeReadBack() {
    host();
    var target =
        HashMap.of("target", Datum.of(Atom.of("ptcp:6642")), "other_config", pair("a", "b"));
    for (int i = 0; i < 2; i++) {
      // Clients leave the former row to the server.
      var uuid = new UUID(1, i);
      assertEquals(
          List.of(new OperationResult.Inserted(uuid), new OperationResult.Counted(1)),
          transact(
              new Operation.Insert("Connection", uuid, target),
              set("SB_Global", "connections", Datum.of(Atom.of(uuid)))));
      assertEquals(uuid, only("Connection").uuid());
      assertEquals(Optional.of(Atom.of(uuid)), only("SB_Global").get("connections").only());
    }
    assertEquals(0, only("Connection").get("inactivity_probe").size());
    transact(set("Connection", "inactivity_probe", Datum.of(Atom.of(60_000))));
    assertEquals(Datum.of(Atom.of(60_000)), only("Connection").get("inactivity_probe"));
    target.forEach((column, value) -> assertEquals(value, only("Connection").get(column)));
    var tls = new UUID(2, 0);
    transact(
        new Operation.Insert("SSL", tls, HashMap.of("bootstrap_ca_cert", Datum.of(Atom.of(true)))),
        set("SB_Global", "ssl", Datum.of(Atom.of(tls))));
    assertEquals(Datum.of(Atom.of(true)), only("SSL").get("bootstrap_ca_cert"));
    transact(set("SB_Global", "connections", SouthboundData.rows(List.of()).orElseThrow()));
    assertEquals(List.of(0L, 1L), List.of(count("Connection"), count("SSL")));
  }
}
