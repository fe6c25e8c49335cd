package io.heddle.northbound.raft.state;

import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other transactions beside a record stand for a release that gives them other outcomes. */
class RecordedOutcomeTest {
  private static final UUID SOURCE = new UUID(1, 1);
  private static final int VERSION = FormatVersion.VERSION;
  private static final ExecutionRules LATER = new ExecutionRules(VERSION + 1, false);
  private static final Transaction REFUSED =
      Edit.transaction(Edit.delete(LogicalSwitch.class, "none"));

  private Snapshot rows = FirstRows.NEW_STORE;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusedTransactionStaysRefused(boolean clustered) {
    var batch = recorded(clustered, put("a"), REFUSED, put("c"));
    replay(batch, LATER, put("a"), put("b"), put("c"));
    assertEquals(List.of("a", "c"), names());
  }

  @Test
  void aLaterReleaseStopsBeforeItChangesTheOutcomeOfASingleController() {
    var batch = recorded(false, put("a"));
    for (var other : List.of(put("b"), REFUSED)) {
      var stop = assertThrows(IllegalStateException.class, () -> replay(batch, LATER, other));
      assertTrue(stop.getMessage().contains("Start that release, stop it normally"));
    }
    replay(batch, new ExecutionRules(VERSION, false), put("b"));
    assertEquals(List.of("b"), names(), "its own release has no other to go back to");
  }

  @Test
  void aRecordCountsOnlyInItsState() {
    var batch = recorded(false, REFUSED);
    rows = StateMachine.apply(rows, put("a")).snapshot();
    replay(batch, LATER, put("b"));
    assertEquals(List.of("a", "b"), names());
  }

  /** The first attempt has made no revision, so the rows differ from the recorded ones. */
  @Test
  void aRepeatedRequestEndsTheRecords() {
    var batch = recorded(true, put("a").toBuilder().setRequestId("once").build(), REFUSED);
    rows =
        StateMachine.apply(rows, Transaction.newBuilder().setRequestId("once").build()).snapshot();
    replay(batch, LATER, put("a").toBuilder().setRequestId("once").build(), put("b"));
    assertEquals(List.of("b"), names());
  }

  @Test
  void theOrderOfAListCountsButNotThatOfAMap() {
    assertNotEquals(
        digest(AddressSet.newBuilder().addAddresses("::1").addAddresses("::2")),
        digest(AddressSet.newBuilder().addAddresses("::2").addAddresses("::1")));
    assertEquals(
        digest(AddressSet.newBuilder().putExternalIds("a", "1").putExternalIds("b", "2")),
        digest(AddressSet.newBuilder().putExternalIds("b", "2").putExternalIds("a", "1")));
  }

  private long digest(AddressSet.Builder set) {
    var applied = StateMachine.apply(rows, Edit.transaction(Edit.put(set.setName("s").build())));
    return RowDigest.of(applied.changes());
  }

  private static Batch batch(Transaction... transactions) {
    return new Batch(SOURCE, 1, Arrays.stream(transactions).map(Transaction::toByteArray).toList());
  }

  private Batch recorded(boolean clustered, Transaction... transactions) {
    var speculated =
        new SpeculativeExecution(SOURCE, () -> rows, () -> clustered)
            .execute(
                batch(transactions), Collections.nCopies(transactions.length, Optional.empty()));
    return Batch.decode(speculated.encode());
  }

  private void replay(Batch recorded, ExecutionRules rules, Transaction... others) {
    var batch = batch(others).withEffects(recorded.revision(), recorded.effects());
    var replay = new BatchReplay(batch, rows, rules);
    for (int i = 0; i < others.length; i++) {
      rows = replay.step(i, rows).applied().snapshot();
    }
  }

  private List<String> names() {
    return rows.rows(LogicalSwitch.class).values().stream().map(Row::name).sorted().toList();
  }
}
