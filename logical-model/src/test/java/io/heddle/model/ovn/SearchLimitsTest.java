package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The cost of a transaction is limited, because every member repeats it when it replays the log.
 */
class SearchLimitsTest {
  private static final int SWITCHES = 1_000;

  private final Snapshot old = filled();

  private static Snapshot filled() {
    var puts = new ArrayList<io.heddle.v1.Operation>();
    for (int i = 0; i < SWITCHES; i++) {
      puts.add(Edit.put(LogicalSwitch.newBuilder().setName("s" + i).build()));
    }
    return DeltaReplay.apply(Snapshot.empty(), Edit.transaction(puts)).snapshot();
  }

  private Snapshot upgraded() {

    return DeltaReplay.apply(old, Edit.observation(FirstRows.format(FormatVersion.VERSION)))
        .snapshot();
  }

  /** The first error of a transaction that repeats an operation and then inserts a row. */
  private static String error(Snapshot snapshot, int times, Operation operation) {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < times; i++) {
      operations.add(operation);
    }
    HashMap<String, Datum> row = HashMap.of("name", Datum.of(Atom.of("r")));
    operations.add(new Operation.Insert("Logical_Router", UUID.randomUUID(), row));
    var ovsdb = OperationMessages.write(operations);
    var applied = DeltaReplay.apply(snapshot, Transaction.newBuilder().setOvsdb(ovsdb).build());
    var results = ((Outcome.Executed) applied.outcome()).results();
    var error =
        results.stream()
            .filter(OperationResult.Failed.class::isInstance)
            .map(failed -> ((OperationResult.Failed) failed).error().error())
            .findFirst();
    assertEquals(error.isPresent(), applied.changes().isEmpty());
    return error.orElse("none");
  }

  @Test
  void writersCanSelectALimitedNumberOfRows() {
    var select = new Operation.Select("Logical_Switch", List.of(), Optional.empty());
    int most = ModelLimits.OVSDB_SELECTED_ROWS_PER_TRANSACTION / SWITCHES;
    var now = upgraded();
    assertEquals("none", error(now, most, select));
    assertEquals("resources exhausted", error(now, most + 1, select));
    assertEquals("none", error(old, most + 1, select));
  }

  @Test
  void writersCanCompareALimitedNumberOfRows() {
    var clause =
        new Clause.Comparison("name", Clause.Function.NOT_EQUAL, Datum.of(Atom.of("nobody")));
    var clauses = new ArrayList<Clause>();
    for (int i = 0; i < 200; i++) {
      clauses.add(i == 0 ? new Clause.Constant(false) : clause);
    }
    var wait =
        new Operation.Wait(
            "Logical_Switch", OptionalLong.of(0), clauses, Optional.empty(), true, List.of());
    int most = ModelLimits.OVSDB_COMPARISONS_PER_TRANSACTION / SWITCHES / clauses.size();
    var now = upgraded();
    assertEquals("none", error(now, most, wait));
    assertEquals("resources exhausted", error(now, most + 1, wait));
    assertEquals("none", error(old, most + 1, wait));
  }
}
