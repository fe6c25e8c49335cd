package io.heddle.model.ovn.southbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.vavr.collection.HashMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Remote chassis that clients write, with the operations of ovn-kubernetes and ovn-ic. */
class RemoteChassisWritesTest extends SouthboundDatabase {
  private static final UUID CHASSIS = new UUID(1, 1);
  private static final UUID ENCAP = new UUID(1, 2);
  private static final UUID SECOND = new UUID(1, 3);

  @BeforeEach
  void addBoth() {
    host();
    succeeds(encap(ENCAP, "192.0.2.9"), chassis(CHASSIS, "far", ENCAP, "true"));
  }

  @Test
  void aChassisHasTheEncapsThatItRefersTo() {
    var row = snapshot.get(Chassis.class, CHASSIS).orElseThrow();
    assertTrue(RemoteChassis.is(row));
    assertEquals(List.of("far", "far.example"), List.of(row.getName(), row.getHostname()));
    assertEquals(List.of("192.0.2.9"), addresses());

    succeeds(update("Encap", ENCAP, "ip", text("192.0.2.10")));
    assertEquals(List.of("192.0.2.10"), addresses());

    succeeds(encap(SECOND, "192.0.2.11"), update("Chassis", CHASSIS, "encaps", id(SECOND)));
    assertEquals(List.of("192.0.2.11"), addresses());

    succeeds(encap(ENCAP, "192.0.2.12"));
    assertEquals(2, count("Encap"), "an Encap without a chassis is not kept");

    succeeds(new Operation.Delete("Chassis", is(CHASSIS)));
    assertEquals(1, count("Encap"));
  }

  @Test
  void aPortOfTypeRemoteIsOnItsChassisWhileThatIsRemote() {
    observe(
        LogicalSwitch.newBuilder().setName("transit").build(),
        LogicalSwitchPort.newBuilder()
            .setName("p")
            .setLogicalSwitch("transit")
            .setType("remote")
            .putOptions("requested-chassis", "far.example")
            .build());
    assertEquals(id(CHASSIS), only("Port_Binding").get("chassis"));
    succeeds(update("Chassis", CHASSIS, "other_config", pair("is-remote", "false")));
    assertTrue(only("Port_Binding").get("chassis").isEmpty());
  }

  @Test
  void clientsBindAPortOfTypeRemoteToRemoteChassis() {
    var port = port("remote");
    succeeds(bind(port, id(CHASSIS)));
    assertEquals(id(CHASSIS), only("Port_Binding").get("chassis"));
    assertTrue(only("Port_Binding").get("requested_chassis").isEmpty());

    var standby = new UUID(1, 4);
    succeeds(
        bind(port, id(standby)),
        encap(SECOND, "192.0.2.11"),
        chassis(standby, "standby", SECOND, "true"));
    assertEquals(id(standby), only("Port_Binding").get("chassis"));
    succeeds(new Operation.Delete("Chassis", is(standby)));
    assertTrue(only("Port_Binding").get("chassis").isEmpty());

    succeeds(bind(port, id(CHASSIS)));
    refused(bind(port, id(snapshot.index(Chassis.class, "name", "hv1").iterator().next())));
    succeeds(bind(port, Datum.Ids.EMPTY));
    assertTrue(only("Port_Binding").get("chassis").isEmpty());
    assertFalse(Southbound.isOfAgents(bind(port, id(CHASSIS))));
  }

  @Test
  void clientsBindNoOtherPorts() {
    refused(bind(port(""), id(CHASSIS)));
  }

  @Test
  void theRowsOfOtherHostsStayTheirOwn() {
    var host = snapshot.index(Chassis.class, "name", "hv1").iterator().next();
    var encap = snapshot.index(Encap.class, "chassis", host.toString()).iterator().next();
    refused(update("Chassis", host, "hostname", text("other")));
    refused(update("Encap", encap, "ip", text("192.0.2.66")));
    refused(encap(SECOND, "192.0.2.11"), chassis(new UUID(1, 4), "near", SECOND, "false"));

    var before = snapshot.get(Encap.class, encap);
    var marker = new Mutation("other_config", Mutation.Mutator.INSERT, pair("is-remote", "false"));
    succeeds(
        update("Encap", encap, "options", pair("csum", "false")),
        new Operation.Mutate("Chassis", is(host), List.of(marker)));
    assertEquals(before, snapshot.get(Encap.class, encap));
  }

  /** A host's certificate allows what agents write, on any chassis. */
  @Test
  void agentsCannotMakeAChassisRemote() {
    assertTrue(Southbound.isOfAgents(set("Chassis", "external_ids", pair("a", "b"))));
    assertFalse(Southbound.isOfAgents(set("Chassis", "other_config", pair("is-remote", "true"))));
  }

  private UUID port(String type) {
    observe(
        LogicalSwitch.newBuilder().setName("transit").build(),
        LogicalSwitchPort.newBuilder()
            .setName("p")
            .setLogicalSwitch("transit")
            .setType(type)
            .build());
    return only("Port_Binding").uuid();
  }

  private static Operation bind(UUID port, Datum chassis) {
    return update("Port_Binding", port, "chassis", chassis);
  }

  private List<String> addresses() {
    return snapshot.index(Encap.class, "chassis", CHASSIS.toString()).stream()
        .map(uuid -> snapshot.get(Encap.class, uuid).orElseThrow().getIp())
        .toList();
  }

  private void succeeds(Operation... operations) {
    var results = transact(operations);
    assertTrue(results.stream().noneMatch(OperationResult.Failed.class::isInstance), "" + results);
  }

  private void refused(Operation... operations) {
    long revision = snapshot.revision();
    var results = transact(operations);
    var last = results.get(results.size() - 1);
    assertEquals(
        "permission error", assertInstanceOf(OperationResult.Failed.class, last).error().error());
    assertEquals(revision, snapshot.revision());
  }

  private static Operation encap(UUID uuid, String ip) {
    return new Operation.Insert(
        "Encap",
        uuid,
        HashMap.of(
            "type",
            text("geneve"),
            "ip",
            text(ip),
            "chassis_name",
            text("far"),
            "options",
            pair("csum", "true")));
  }

  private static Operation chassis(UUID uuid, String name, UUID encap, String remote) {
    return new Operation.Insert(
        "Chassis",
        uuid,
        HashMap.of(
            "name",
            text(name),
            "hostname",
            text(name + ".example"),
            "encaps",
            id(encap),
            "other_config",
            pair("is-remote", remote)));
  }

  private static Operation update(String table, UUID row, String column, Datum value) {
    return new Operation.Update(table, is(row), HashMap.of(column, value));
  }

  private static List<Clause> is(UUID row) {
    return List.of(new Clause.Comparison("_uuid", Clause.Function.EQUAL, id(row)));
  }

  private static Datum text(String text) {
    return Datum.of(Atom.of(text));
  }

  private static Datum id(UUID row) {
    return Datum.of(Atom.of(row));
  }
}
