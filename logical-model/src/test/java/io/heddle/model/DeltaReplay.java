package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.apply.StateDeltas;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.model.store.AuditLog;
import io.heddle.v1.Effect;
import io.heddle.v1.Transaction;
import java.util.Set;

/** Applies transactions, and checks that their state deltas lead to the same result. */
public final class DeltaReplay {
  private DeltaReplay() {}

  /** Same as {@link StateMachine#apply}. */
  public static TransactionResult apply(Snapshot before, Transaction transaction) {
    var applied = StateMachine.apply(before, transaction);
    StateDeltas.of(before, transaction, applied)
        .ifPresentOrElse(
            effect -> assertSameEffect(before, transaction, applied, effect),
            () -> assertCompleteChanges(before, applied));
    return applied;
  }

  /** Members update the hash of their rows from the changes. */
  private static void assertCompleteChanges(Snapshot before, TransactionResult applied) {
    assertEquals(
        Set.copyOf(Difference.between(before, applied.snapshot())), Set.copyOf(applied.changes()));
  }

  private static void assertSameEffect(
      Snapshot before, Transaction transaction, TransactionResult applied, Effect effect) {
    var after = applied.snapshot();
    try {
      var replayed =
          StateDeltas.apply(before, Effect.parseFrom(effect.toByteArray())).orElseThrow();
      var found = replayed.snapshot();
      assertEquals(applied.changes(), replayed.changes());
      assertEquals(after.revision(), found.revision());
      assertEquals(after.allRows(), found.allRows());
      assertEquals(after.allIndexes(), found.allIndexes());
      assertEquals(after.pools, found.pools);
      assertEquals(after.receipts, found.receipts);
      assertEquals(after.history.newest(), found.history.newest());
      assertEquals(after.history.completeAfter(), found.history.completeAfter());
      assertEquals(after.history.held().size(), found.history.held().size());
      assertEquals(after.addresses, found.addresses);
      assertSame(after.invalid, found.invalid);
      assertEquals(
          AuditLog.EMPTY.with(transaction, applied).newestFirst(0, Long.MAX_VALUE).toList(),
          AuditLog.EMPTY.with(effect.getAsked(), replayed).newestFirst(0, Long.MAX_VALUE).toList());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
