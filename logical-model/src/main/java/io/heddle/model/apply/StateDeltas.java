package io.heddle.model.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.allocation.NumberAllocation;
import io.heddle.model.allocation.NumberPool;
import io.heddle.model.relation.UuidBytes;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SharedTexts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Draft;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.TransactionResult;
import io.heddle.v1.AllocationCursor;
import io.heddle.v1.ChangedRow;
import io.heddle.v1.Effect;
import io.heddle.v1.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * State deltas of transactions. A member with the same previous revision that applies a delta gets
 * the same snapshot as from {@link StateMachine#apply}, at a third of the cost.
 */
public final class StateDeltas {
  private StateDeltas() {}

  /**
   * Returns the state delta of a transaction. Empty if the transaction changed nothing, or more
   * than rows, numbers and addresses: then members apply the transaction itself.
   */
  @SuppressWarnings("ReferenceEquality") // Unchanged parts of snapshots are the same objects.
  public static Optional<Effect> of(
      Snapshot before, Transaction transaction, TransactionResult applied) {
    var after = applied.snapshot();
    boolean more =
        !transaction.getBackup().isEmpty()
            || transaction.getRollback() != 0
            || FormatVersion.of(after) != FormatVersion.of(before)
            || after.invalid != before.invalid;
    if (more || applied.changes().isEmpty()) {
      return Optional.empty();
    }
    var effect = Effect.newBuilder().setAsked(asked(transaction));
    for (var change : applied.changes()) {
      effect.addRows(changed(change));
    }
    cursors(before, after, applied.changes())
        .forEach(
            (pool, last) ->
                effect.addCursors(AllocationCursor.newBuilder().setPool(pool).setLast(last)));
    if (!transaction.getRequestId().isEmpty()
        && applied.outcome() instanceof Outcome.Committed committed) {
      effect.setReceipt(committed.receipt());
    }
    return Optional.of(effect.build());
  }

  private static Transaction asked(Transaction transaction) {
    var asked =
        Transaction.newBuilder()
            .setRequestId(transaction.getRequestId())
            .setObservation(transaction.getObservation());
    if (transaction.hasOrigin()) {
      asked.setOrigin(transaction.getOrigin());
    }
    return asked.build();
  }

  private static ChangedRow changed(Change change) {
    var row =
        ChangedRow.newBuilder().setKind(change.kind().name()).setUuid(UuidBytes.of(change.uuid()));
    change.after().ifPresent(after -> row.setValue(after.value().toByteString()));
    return row.build();
  }

  private static Map<String, Integer> cursors(
      Snapshot before, Snapshot after, List<Change> changes) {
    var cursors = new LinkedHashMap<String, Integer>();
    for (var change : changes) {
      for (var column : change.kind().allocated()) {
        if (change.after().isPresent()) {
          var allocation = column.allocated().orElseThrow();
          var pool = NumberAllocation.pool(change.kind(), allocation, change.after().get().value());
          int last = after.pools.getOrDefault(pool, NumberPool.EMPTY).last();
          if (last != before.pools.getOrDefault(pool, NumberPool.EMPTY).last()) {
            cursors.put(pool, last);
          }
        }
      }
    }
    return cursors;
  }

  /**
   * Applies a state delta to a snapshot with the same rows as the one before the transaction.
   *
   * @return the new snapshot, without the outcome for the client; empty if the request ID is
   *     already known, in which case the transaction itself must be applied, which detects the
   *     repetition
   * @throws InvalidProtocolBufferException if the delta is invalid
   * @throws IllegalArgumentException if the delta is invalid
   */
  public static Optional<TransactionResult> apply(Snapshot before, Effect effect)
      throws InvalidProtocolBufferException {
    var request = effect.getAsked().getRequestId();
    if (before.receipts.of(request).isPresent()) {
      return Optional.empty();
    }
    var draft = new Draft(before, Draft.Writer.OBSERVER);
    for (var row : effect.getRowsList()) {
      var kind =
          Schema.rows()
              .kind(row.getKind())
              .orElseThrow(
                  () -> new InvalidProtocolBufferException("no kind of row " + row.getKind()));
      var uuid = UuidBytes.uuid(row.getUuid());
      if (row.hasValue()) {
        var value = kind.prototype().getParserForType().parseFrom(row.getValue());
        draft.replay(kind, uuid, SharedTexts.in(kind, value));
      } else {
        draft.delete(0, kind, uuid);
      }
    }
    var cursors = new LinkedHashMap<String, Integer>();
    effect.getCursorsList().forEach(cursor -> cursors.put(cursor.getPool(), cursor.getLast()));
    var replayed = draft.replayed(cursors, request, effect.getReceipt());
    return Optional.of(HistoryUpdate.follow(before, effect.getAsked(), replayed));
  }
}
