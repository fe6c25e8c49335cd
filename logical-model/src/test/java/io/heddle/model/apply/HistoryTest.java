package io.heddle.model.apply;

import static io.heddle.model.TestRows.sw;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Timestamp;
import io.heddle.model.FirstRows;
import io.heddle.model.Rollbacks;
import io.heddle.model.TestRows;
import io.heddle.model.Thorough;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.History;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.PastCommit;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import io.heddle.v1.Origin;
import io.heddle.v1.Precondition;
import io.heddle.v1.Transaction;
import io.heddle.v1.UnconfirmedCommit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The history's limits, stale plans, and commits that wait for a confirmation. */
class HistoryTest {
  private final TestRows rows = Rollbacks.current();

  private static Operation numbered(int number) {
    return Edit.put(sw("blue").toBuilder().putExternalIds("n", "" + number).build());
  }

  private static Operation megabyte(int number) {
    return Edit.put(
        sw("large" + number).toBuilder().putExternalIds("n", "x".repeat(1 << 20)).build());
  }

  private static Transaction unconfirmed(Operation operation) {
    var origin = Origin.newBuilder().setTime(Timestamp.newBuilder().setSeconds(1_000));
    return Edit.transaction(operation).toBuilder()
        .setOrigin(origin)
        .setConfirmWithinSeconds(120)
        .build();
  }

  private static Transaction confirm(long revision) {
    return Transaction.newBuilder().setConfirm(revision).build();
  }

  private String refusal(Transaction transaction) {
    return rows.refuse(transaction).violations().get(0).message();
  }

  @Test
  void factsAndHeartbeatsNeitherUseItUpNorMakePlansStale() {
    long first = rows.commit(numbered(0), Edit.put(NbGlobal.getDefaultInstance())).getRevision();
    var saved =
        Edit.transaction(numbered(1)).toBuilder()
            .addPreconditions(Precondition.newBuilder().setConfigurationRevision(first))
            .build();
    for (int i = 1; i <= History.COMMITS + 1; i++) {
      rows.observe(Edit.put(TestRows.chassis("hv1").toBuilder().setHostname("h" + i).build()));
    }
    var heartbeat =
        NbGlobal.newBuilder().setNbCfg(7).putExternalIds("neutron:liveness_check_at", "now");
    rows.commit(Edit.put(rows.global().uuid(), heartbeat.build()));
    assertEquals(
        List.of(first), rows.snapshot.history.newestFirst().map(PastCommit::revision).toList());

    rows.commit(saved);
    assertTrue(refusal(saved).startsWith("the plan is stale"));
  }

  @Test
  @Thorough
  void oldestCommitsAreForgotten() {
    long first = rows.commit(numbered(0)).getRevision();
    for (int i = 1; i < History.COMMITS; i++) {
      rows.commit(numbered(i));
    }
    assertTrue(rows.snapshot.history.commit(first).isPresent());
    rows.commit(numbered(-1));
    assertEquals(first, rows.snapshot.history.completeAfter());
    assertEquals(History.COMMITS, rows.snapshot.history.newestFirst().count());
  }

  @Test
  void sizeIsLimitedButUnconfirmedCommitsStay() throws IOException {
    long forgotten = rows.commit(Edit.put(sw("green"))).getRevision();
    long waiting = rows.commit(unconfirmed(numbered(0))).getRevision();
    for (int i = 0; i < 20; i++) {
      rows.commit(megabyte(i));
      rows.snapshot = i == 10 ? Rollbacks.restarted(rows.snapshot) : rows.snapshot;
    }
    rows.snapshot = Rollbacks.restarted(rows.snapshot);
    assertEquals(15, rows.snapshot.history.since(0).size(), "16 MiB with the overhead of rows");
    assertTrue(refusal(Rollbacks.of(forgotten)).startsWith("the history begins after"));

    rows.commit(Rollbacks.of(waiting));
    assertEquals(Set.of(), rows.snapshot.index(LogicalSwitch.class, "name", "blue"));
    assertEquals(List.of(), rows.snapshot.history.held());
  }

  @Test
  void commitIsEitherConfirmedOrRolledBack() {
    var receipt = rows.commit(unconfirmed(numbered(0)));
    assertEquals(1_120, receipt.getConfirmBy().getSeconds());
    long kept = receipt.getRevision();
    var timer =
        Rollbacks.of(kept).toBuilder()
            .addPreconditions(Confirmations.stillWaits(rows.snapshot, kept));
    rows.commit(confirm(kept));
    assertEquals(Outcome.Reason.CONFLICT, rows.refuse(timer.build()).reason());
    assertEquals("revision " + kept + " does not wait for a confirmation", refusal(confirm(kept)));

    long lost = rows.commit(unconfirmed(numbered(1))).getRevision();
    rows.commit(Rollbacks.of(lost));
    assertEquals(
        "revision " + lost + " was rolled back by revision " + (lost + 1), refusal(confirm(lost)));
    assertEquals(Map.of(), rows.snapshot.rows(UnconfirmedCommit.class));
    assertFalse(rows.commit(unconfirmed(numbered(0))).hasConfirmBy(), "it changes nothing");
  }

  @Test
  void fewCommitsCanWait() {
    for (int i = 0; i < ModelLimits.UNCONFIRMED_COMMITS; i++) {
      rows.commit(unconfirmed(numbered(i)));
    }
    assertEquals(Outcome.Reason.LIMIT, rows.refuse(unconfirmed(numbered(-1))).reason());
  }

  @Test
  void restoredBackupCanBeRolledBack() throws IOException {
    rows.commit(numbered(0));
    var backup = new ByteArrayOutputStream();
    SnapshotFile.write(rows.snapshot, backup);
    rows.commit(numbered(1), Edit.put(sw("green")));
    var before = rows.snapshot;
    rows.commit(Restoration.of(backup.toByteArray()));
    Rollbacks.assertRestores(before, rows.snapshot);
  }

  /** Release 0.2.0 has skipped the fields that it did not know. */
  @Test
  void entriesOfFormat6IgnoreTheNewFields() {
    var old = TestRows.ofFormat(6);
    var transaction =
        unconfirmed(Edit.put(sw("blue"))).toBuilder().setOwner("file").setRollback(1).build();
    assertFalse(old.commit(transaction).hasConfirmBy());
    assertEquals(Map.of(), old.network("blue").getExternalIdsMap());

    long raised = old.observe(FirstRows.format(7)).getRevision();
    assertEquals(raised, old.snapshot.history.completeAfter());
  }
}
