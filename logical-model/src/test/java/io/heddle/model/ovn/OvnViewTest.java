package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.Message;
import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.net.SwitchPeer;
import io.heddle.model.ovn.northbound.OvnChanges;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.TreeMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Fields that OVN's schema lacks or represents differently. */
class OvnViewTest {
  private static final Datum NO_TEXT = Datum.of(Atom.of(""));
  private static final Datum NO_FLAG = Datum.Atoms.EMPTY;

  private Snapshot snapshot = FirstRows.NEW_STORE;

  private void commit(Transaction transaction) {
    var applied = DeltaReplay.apply(snapshot, transaction);
    assertFalse(applied.outcome() instanceof Outcome.Refused, () -> "" + applied.outcome());
    snapshot = applied.snapshot();
  }

  /** Sets columns of the only row of a table. */
  private void update(String table, HashMap<String, Datum> columns) {
    run(new Operation.Update(table, List.of(), columns));
  }

  private void run(Operation... operations) {
    var ovsdb = OperationMessages.write(List.of(operations));
    var applied = DeltaReplay.apply(snapshot, Transaction.newBuilder().setOvsdb(ovsdb).build());
    assertInstanceOf(Outcome.Executed.class, applied.outcome());
    snapshot = applied.snapshot();
  }

  private OvsdbRow seen(String table) {
    return new OvnTables(snapshot).rows(table).iterator().next();
  }

  private <T extends Message> T row(Class<T> type) {
    Row row = snapshot.rows(type).values().iterator().next();
    return row.as(type);
  }

  private static Datum pairs(String... texts) {
    TreeMap<Atom, Atom> pairs = TreeMap.empty();
    for (int i = 0; i < texts.length; i += 2) {
      pairs = pairs.put(Atom.of(texts[i]), Atom.of(texts[i + 1]));
    }
    return new Datum.Pairs(pairs);
  }

  @Test
  void fieldsWithoutAColumnAreKeysOfAnother() {
    var port =
        LogicalSwitchPort.newBuilder()
            .setName("one")
            .setLogicalSwitch("s")
            .setType("switch")
            .setPeer("two")
            .putOptions("colour", "blue");
    commit(
        Edit.transaction(
            Edit.put(LogicalSwitch.newBuilder().setName("s").build()), Edit.put(port.build())));
    assertEquals(
        pairs("colour", "blue", "peer", "two"), seen("Logical_Switch_Port").get("options"));

    update("Logical_Switch_Port", HashMap.of("options", pairs("peer", "three")));
    assertEquals("three", row(LogicalSwitchPort.class).getPeer());
    assertEquals(0, row(LogicalSwitchPort.class).getOptionsCount());

    var before = snapshot;
    update("Logical_Switch_Port", HashMap.of("options", pairs("colour", "red")));
    assertFalse(row(LogicalSwitchPort.class).hasPeer());
    assertEquals(pairs("colour", "red"), seen("Logical_Switch_Port").get("options"));

    // A change of the field through Heddle's own API also changes the column.
    snapshot = before;
    var uuid = snapshot.rows(LogicalSwitchPort.class).values().iterator().next().uuid();
    var four = LogicalSwitchPort.newBuilder().setPeer("four").build();
    var applied = DeltaReplay.apply(snapshot, Edit.transaction(Edit.update(uuid, four, "peer")));
    var told = OvnChanges.of(snapshot, applied.snapshot(), applied.changes());
    assertEquals("options", told.get(0).columns().get(0).column());
  }

  @Test
  void toolsOfEachVersionFindThePeerInTheColumnTheyWrote() {

    var port =
        LogicalSwitchPort.newBuilder().setName("one").setLogicalSwitch("s").setType("switch");
    commit(
        Edit.transaction(
            Edit.put(LogicalSwitch.newBuilder().setName("s").build()), Edit.put(port.build())));
    update("Logical_Switch_Port", HashMap.of("options", pairs("peer", "two")));
    assertEquals("two", SwitchPeer.of(row(LogicalSwitchPort.class)));
    assertEquals(NO_FLAG, seen("Logical_Switch_Port").get("peer"));

    update("Logical_Switch_Port", HashMap.of("peer", Datum.of(Atom.of("three"))));
    assertEquals("three", SwitchPeer.of(row(LogicalSwitchPort.class)));
    assertEquals(Datum.of(Atom.of("three")), seen("Logical_Switch_Port").get("peer"));
    assertEquals(pairs("peer", "two"), seen("Logical_Switch_Port").get("options"));
  }

  @Test
  void aNetworkFunctionKeepsItsPortsWhenTheirSwitchIsDeleted() {

    var port = new UUID(1, 1);
    var id = Datum.of(Atom.of(port));
    var function =
        HashMap.of(
            "name",
            Datum.of(Atom.of("f")),
            "id",
            Datum.of(Atom.of(1)),
            "inport",
            id,
            "outport",
            id);
    run(
        new Operation.Insert(
            "Logical_Switch_Port", port, HashMap.of("name", Datum.of(Atom.of("p")))),
        new Operation.Insert("Logical_Switch", new UUID(1, 2), HashMap.of("ports", id)),
        new Operation.Insert("Network_Function", new UUID(1, 3), function));
    assertEquals(1, OvnDatabase.SOUTHBOUND.tables(snapshot).count("Port_Binding"));
    run(new Operation.Delete("Logical_Switch", List.of()));
    assertEquals("p", row(LogicalSwitchPort.class).getName());
    assertEquals(Map.of(), snapshot.valid().rows(LogicalSwitchPort.class));
    assertEquals(0, OvnDatabase.SOUTHBOUND.tables(snapshot).count("Port_Binding"));
    run(new Operation.Delete("Network_Function", List.of()));
    assertEquals(Map.of(), snapshot.rows(LogicalSwitchPort.class));
  }

  @Test
  void newPortsAreDownUnlessTheClientSetsUp() {

    for (var up : List.of(NO_FLAG, Datum.of(Atom.of(true)), Datum.of(Atom.of(false)))) {
      var port = HashMap.of("name", Datum.of(Atom.of("p")), "up", up);
      var id = new UUID(1, 1);
      var of = HashMap.of("name", Datum.of(Atom.of("s")), "ports", Datum.of(Atom.of(id)));
      run(
          new Operation.Insert("Logical_Switch_Port", id, port),
          new Operation.Insert("Logical_Switch", new UUID(1, 2), of));
      var expected = up == NO_FLAG ? Datum.of(Atom.of(false)) : up;
      assertEquals(expected, seen("Logical_Switch_Port").get("up"));
      update("Logical_Switch_Port", HashMap.of("up", NO_FLAG));
      assertEquals(NO_FLAG, seen("Logical_Switch_Port").get("up"));
      run(new Operation.Delete("Logical_Switch", List.of()));
    }
  }

  @Test
  void anAbsentTextIsEmptyWhereOvnRequiresOne() {
    snapshot = FirstRows.ofFormat(5);
    var port =
        LogicalRouterPort.newBuilder()
            .setName("one")
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:00:01")
            .setPeer("two");
    commit(
        Edit.transaction(
            Edit.put(LogicalRouter.newBuilder().setName("r").build()), Edit.put(port.build())));
    assertEquals(NO_TEXT, seen("Logical_Router_Port").get("networks"));

    update("Logical_Router_Port", HashMap.of("networks", Datum.of(Atom.of("10.0.0.1/24"))));
    assertEquals(List.of("10.0.0.1/24"), row(LogicalRouterPort.class).getNetworksList());
    update("Logical_Router_Port", HashMap.of("networks", NO_TEXT));
    assertEquals(List.of(), row(LogicalRouterPort.class).getNetworksList());

    // Since OVN 26.03, the column may be an empty set.
    commit(Edit.observation(FirstRows.format(FormatVersion.VERSION)));

    assertEquals(NO_FLAG, seen("Logical_Router_Port").get("networks"));
    update("Logical_Router_Port", HashMap.of("networks", Datum.of(Atom.of("10.0.0.1/24"))));
    update("Logical_Router_Port", HashMap.of("networks", NO_FLAG));
    assertEquals(List.of(), row(LogicalRouterPort.class).getNetworksList());
  }
}
