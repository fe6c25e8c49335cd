package io.heddle.northbound.ovsdb.comparison;

import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Execution;
import io.heddle.model.relation.MemoryTables;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.Tables;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Transaction;
import java.util.List;

/** Heddle's side of the comparison with ovsdb-server. */
interface HeddleSide {
  Tables tables();

  /**
   * Executes the transaction.
   *
   * @param expected the result of the interpreter alone
   */
  List<OperationResult> execute(List<Operation> operations, Execution expected);

  /** Rows in memory, for any schema. */
  static HeddleSide inMemory(DatabaseSchema schema) {
    return new HeddleSide() {
      private MemoryTables tables = MemoryTables.empty(schema);

      @Override
      public Tables tables() {
        return tables;
      }

      @Override
      public List<OperationResult> execute(List<Operation> operations, Execution expected) {
        if (expected.committed()) {
          tables = tables.after(expected.changes());
        }
        return expected.results();
      }
    };
  }

  /** OVN's rows as a view of Heddle's, changed by the state machine as entries of the log are. */
  static HeddleSide inSnapshots(int format) {

    return new HeddleSide() {
      private Snapshot snapshot = FirstRows.ofFormat(format);

      @Override
      public Tables tables() {
        return new OvnTables(snapshot);
      }

      @Override
      public List<OperationResult> execute(List<Operation> operations, Execution expected) {
        var transaction =
            Transaction.newBuilder().setOvsdb(OperationMessages.write(operations)).build();
        var applied = StateMachine.apply(snapshot, transaction);
        snapshot = applied.snapshot();
        return ((Outcome.Executed) applied.outcome()).results();
      }
    };
  }
}
