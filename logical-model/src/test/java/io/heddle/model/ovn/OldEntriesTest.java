package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpRelay;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Qos;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay refuses the rows and OVSDB operations that the release of an entry has refused. */
class OldEntriesTest {
  private static final String CAUSE = "once all members of the cluster are updated";
  private static final UUID SWITCH = new UUID(1, 1);

  private static Snapshot at(int formatVersion) {

    var blue = LogicalSwitch.newBuilder().setName("blue").build();
    return StateMachine.apply(
            FirstRows.ofFormat(formatVersion), Edit.transaction(Edit.put(SWITCH, blue)))
        .snapshot();
  }

  private static Acl.Builder acl() {
    return Acl.newBuilder()
        .addSwitches("blue")
        .setDirection("to-lport")
        .setMatch("ip4")
        .setAction("drop");
  }

  private static Qos.Builder qos() {
    return Qos.newBuilder().addSwitches("blue").setDirection("to-lport").setMatch("ip4");
  }

  private static Outcome put(int formatVersion, Message row) {
    return StateMachine.apply(at(formatVersion), Edit.transaction(Edit.put(row))).outcome();
  }

  @Test
  void format5RefusesLaterKindsFieldsAndValues() {
    for (var row :
        List.of(
            DhcpRelay.newBuilder().setName("relay").build(),
            acl().setTier(1).build(),
            acl().setAction("pass").build(),
            acl().setMatch("1" + " ".repeat(65_536)).build(),
            qos().putAction("mark", 1).build())) {
      var refused = assertInstanceOf(Outcome.Refused.class, put(5, row));
      var why = refused.violations().get(0).toString();
      assertTrue(why.contains(CAUSE) || why.endsWith("more than 65536"), why);
      assertInstanceOf(Outcome.Committed.class, put(FormatVersion.VERSION, row));
    }
    assertInstanceOf(Outcome.Committed.class, put(5, acl().build()));
    assertInstanceOf(Outcome.Committed.class, put(5, qos().putAction("dscp", 63).build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tier", "action"})
  void format5HasTheSchemaOfOvn2303(String column) {
    var value = column.equals("tier") ? Atom.of(1) : Atom.of("pass");
    var row =
        HashMap.of(
                "direction", Datum.of(Atom.of("to-lport")),
                "match", Datum.of(Atom.of("ip4")),
                "action", Datum.of(Atom.of("drop")))
            .put(column, Datum.of(value));
    var id = new UUID(2, 2);
    List<Operation> operations =
        List.of(
            new Operation.Insert("ACL", id, row),
            new Operation.Update(
                "Logical_Switch", List.of(), HashMap.of("acls", Datum.of(Atom.of(id)))));

    var older = at(5);
    var applied = apply(older, operations);
    assertEquals(List.of(), applied.changes());
    assertInstanceOf(
        OperationResult.Failed.class, ((Outcome.Executed) applied.outcome()).results().get(0));

    var newest = at(FormatVersion.VERSION);

    assertEquals(1, apply(newest, operations).changes().size());
  }

  private static TransactionResult apply(Snapshot snapshot, List<Operation> operations) {
    var ovsdb = OperationMessages.write(operations);
    return StateMachine.apply(snapshot, Transaction.newBuilder().setOvsdb(ovsdb).build());
  }

  /** Release 0.3.0 has refused this commit in its log, and 0.4.0 has accepted it. */
  @Test
  void anOverlongAddressKeepsTheOutcomeOfItsRelease() {
    var port = new UUID(1, 2);
    List<Operation> operations =
        List.of(
            new Operation.Insert(
                "Logical_Switch", new UUID(1, 3), HashMap.of("ports", Datum.of(Atom.of(port)))),
            new Operation.Insert(
                "Logical_Switch_Port",
                port,
                HashMap.of(
                    "name", Datum.of(Atom.of("p")),
                    "addresses", Datum.of(Atom.of("0ccccccccccccccccc:0:0:0:0:1")))));
    var refused = apply(at(8), operations);
    assertInstanceOf(Outcome.Refused.class, refused.outcome());
    assertEquals(List.of(), refused.changes());
    assertEquals(1, apply(at(9), operations).snapshot().rows(LogicalSwitchPort.class).size());
  }
}
