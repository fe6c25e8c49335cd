package io.heddle.model.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.AuditRecord;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.KindChanges;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The audit log records changes with the client that requested them, within limits. */
class AuditLogTest {
  private static final Origin OPERATOR =
      Origin.newBuilder().setProof(Origin.Proof.CERTIFICATE).setWho("operator").build();

  private Snapshot snapshot = FirstRows.NEW_STORE;
  private AuditLog log = AuditLog.EMPTY;

  private void apply(Transaction transaction) {
    var applied = StateMachine.apply(snapshot, transaction);
    log = log.with(transaction, applied);
    snapshot = applied.snapshot();
  }

  private static Transaction aSwitch(String name) {
    return Edit.transaction(Edit.put(LogicalSwitch.newBuilder().setName(name).build())).toBuilder()
        .setOrigin(OPERATOR)
        .build();
  }

  private static List<AuditRecord> all(AuditLog log) {
    return log.newestFirst(0, Long.MAX_VALUE).toList();
  }

  private static KindChanges changes(String kind, int added, int changed, int removed) {
    return KindChanges.newBuilder()
        .setKind(kind)
        .setAdded(added)
        .setChanged(changed)
        .setRemoved(removed)
        .build();
  }

  @Test
  void recordsOriginAndNumberOfChanges() {
    apply(aSwitch("blue"));
    var port = LogicalSwitchPort.newBuilder().setLogicalSwitch("blue");
    apply(
        Edit.transaction(
                Edit.put(port.setName("p1").build()),
                Edit.put(port.setName("p2").build()),
                Edit.put(
                    LogicalSwitch.newBuilder().setName("blue").putExternalIds("a", "b").build()))
            .toBuilder()
            .setOrigin(OPERATOR)
            .build());
    apply(Edit.transaction(Edit.delete(LogicalSwitchPort.class, "p1")));
    var records = all(log);
    assertEquals(List.of(4L, 3L, 2L), records.stream().map(AuditRecord::getRevision).toList());
    assertEquals(OPERATOR, records.get(2).getOrigin());
    assertEquals(List.of(changes("LogicalSwitch", 1, 0, 0)), records.get(2).getChangesList());
    assertEquals(
        List.of(changes("LogicalSwitch", 0, 1, 0), changes("LogicalSwitchPort", 2, 0, 0)),
        records.get(1).getChangesList());
    assertTrue(!records.get(0).hasOrigin());
    assertEquals(List.of(changes("LogicalSwitchPort", 0, 0, 1)), records.get(0).getChangesList());
    assertEquals(List.of(3L), log.newestFirst(2, 4).map(AuditRecord::getRevision).toList());
  }

  @Test
  void skipsObservationsAndTransactionsWithoutChanges() {
    apply(aSwitch("blue"));
    apply(aSwitch("blue"));
    apply(
        Edit.observation(
            List.of(Edit.put(LogicalSwitch.newBuilder().setName("observed").build()))));
    apply(Edit.transaction(Edit.put(LogicalSwitchPort.newBuilder().setName("lost").build())));
    assertEquals(1, all(log).size());
  }

  /**
   * Agents update these external_ids as a heartbeat whenever a client asks for their state. Only
   * the deletion of such a row is recorded.
   */
  @Test
  void skipsHeartbeats() {
    apply(
        Edit.observation(
            List.of(
                Edit.put(Chassis.newBuilder().setName("hv1").build()),
                Edit.put(ChassisPrivate.newBuilder().setChassis("hv1").build()))));
    var alive = Datum.Pairs.EMPTY.with(Atom.of("neutron:ovn-metadata-sb-cfg"), Atom.of("7"));
    southbound(
        new Operation.Update("Chassis_Private", List.of(), HashMap.of("external_ids", alive)));
    assertEquals(3, snapshot.revision());
    assertEquals(List.of(), all(log));
    southbound(new Operation.Delete("Chassis_Private", List.of()));
    assertEquals(List.of(changes("ChassisPrivate", 0, 0, 1)), all(log).get(0).getChangesList());
  }

  private void southbound(Operation operation) {
    var asked = OperationMessages.write(List.of(operation)).toBuilder().setSouthbound(true);
    apply(Transaction.newBuilder().setOvsdb(asked).setOrigin(OPERATOR).build());
  }

  @Test
  void dropsTheOldestRecordsBeyondTheLimits() throws IOException {
    var transaction = aSwitch("s");
    var changes = StateMachine.apply(snapshot, transaction).changes();
    for (int i = 1; i <= AuditLog.RECORDS + 10; i++) {
      var outcome = new Outcome.Refused(Outcome.Reason.INVALID, List.of());
      log = log.with(transaction, new TransactionResult(Snapshot.empty().at(i), changes, outcome));
    }
    assertEquals(10, log.forgotten());
    assertEquals(AuditLog.RECORDS, all(log).size());
    var read = reread();
    assertEquals(10, read.forgotten());
    assertEquals(all(log), all(read));
    // Records of this size reach the limit in bytes before the limit in number.
    var large =
        transaction.toBuilder()
            .setOrigin(OPERATOR.toBuilder().setWho("x".repeat((int) AuditLog.BYTES / 10)))
            .build();
    long last = AuditLog.RECORDS + 10;
    for (int i = 1; i <= 20; i++) {
      var outcome = new Outcome.Refused(Outcome.Reason.INVALID, List.of());
      log = log.with(large, new TransactionResult(Snapshot.empty().at(last + i), changes, outcome));
    }
    assertTrue(all(log).size() < 10, () -> all(log).size() + " are kept");
    assertEquals(last + 20 - all(log).size(), log.forgotten());
  }

  /** A member keeps its own records when it loads the state of a member without an audit log. */
  @Test
  void reportsMissingRecordsAndKeepsTheOthers() throws IOException {
    apply(aSwitch("blue"));
    log = log.incomplete(7);
    assertEquals(7, log.forgotten());
    snapshot = snapshot.at(7);
    apply(aSwitch("red"));
    assertEquals(List.of(8L, 2L), all(log).stream().map(AuditRecord::getRevision).toList());
    var read = reread();
    assertEquals(7, read.forgotten());
    assertEquals(all(log), all(read));
  }

  private AuditLog reread() throws IOException {
    var bytes = new ByteArrayOutputStream();
    log.write(new DataOutputStream(bytes));
    return AuditLog.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }

  @Test
  void refusesInvalidFiles() {
    apply(aSwitch("blue"));
    var bytes = new ByteArrayOutputStream();
    var to = new DataOutputStream(bytes);
    assertThrows(
        IOException.class,
        () -> {
          to.writeLong(0);
          to.writeInt(1);
          to.writeInt(-1);
          AuditLog.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        });
  }
}
