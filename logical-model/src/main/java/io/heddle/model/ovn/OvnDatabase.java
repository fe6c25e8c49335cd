package io.heddle.model.ovn;

import io.heddle.model.ovn.northbound.OvnChanges;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.ovn.northbound.OvnTables;
import io.heddle.model.ovn.northbound.OvnWrites;
import io.heddle.model.ovn.northbound.SnapshotTables;
import io.heddle.model.ovn.southbound.Southbound;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Execution;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.TransactionBudget;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The databases of OVN, each a view of Heddle's rows. */
public enum OvnDatabase {
  /** The requested configuration. All tables are writable and map directly to Heddle's rows. */
  NORTHBOUND("2631744256 45474", OvnSchema.newest().interpreter()) {
    @Override
    public DatabaseSchema schema() {
      return OvnSchema.database();
    }

    @Override
    public SnapshotTables tables(Snapshot snapshot) {
      return new OvnTables(snapshot);
    }

    @Override
    public Set<String> tables(List<Change> changes) {
      return OvnChanges.tables(changes);
    }

    @Override
    public List<RowChange> changes(Snapshot before, Snapshot after, List<Change> changes) {
      return OvnChanges.of(before, after, changes);
    }

    @Override
    Interpreter interpreter(ReplayRules rules) {
      return OvnSchema.of(rules).interpreter();
    }

    @Override
    SnapshotTables tables(Snapshot snapshot, ReplayRules rules) {
      return new OvnTables(snapshot, OvnSchema.of(rules));
    }

    @Override
    public List<OvnWrites.Write> writes(Snapshot before, List<RowChange> changes) {
      return OvnWrites.of(before, changes);
    }
  },

  /**
   * The state of the network. OVN's own components would write it; Heddle derives it for clients.
   */
  SOUTHBOUND("614397313 36713", Southbound.INTERPRETER) {
    @Override
    public DatabaseSchema schema() {
      return Southbound.SCHEMA;
    }

    @Override
    public SnapshotTables tables(Snapshot snapshot) {
      return Southbound.tables(snapshot);
    }

    @Override
    public Set<String> tables(List<Change> changes) {
      return Southbound.tables(changes);
    }

    @Override
    public List<RowChange> changes(Snapshot before, Snapshot after, List<Change> changes) {
      return Southbound.changes(before, after, changes);
    }

    @Override
    public List<Operation> permitted(List<Operation> operations, Snapshot snapshot) {
      return Southbound.permitted(operations, snapshot);
    }

    @Override
    Interpreter interpreter(ReplayRules rules) {
      return Southbound.interpreter(rules);
    }

    @Override
    SnapshotTables tables(Snapshot snapshot, ReplayRules rules) {
      return Southbound.tables(snapshot, rules);
    }

    @Override
    public Optional<OvsdbError> refusal(Snapshot before, List<RowChange> changes) {
      return Southbound.refusal(before, changes);
    }

    @Override
    public List<OvnWrites.Write> writes(Snapshot before, List<RowChange> changes) {
      return Southbound.writes(before, changes);
    }
  };

  private final String checksum;
  private final Interpreter interpreter;

  OvnDatabase(String checksum, Interpreter interpreter) {
    this.checksum = checksum;
    this.interpreter = interpreter;
  }

  public abstract DatabaseSchema schema();

  /** Returns the checksum in OVN's own schema file. */
  public String checksum() {
    return checksum;
  }

  /** Returns the interpreter for transactions on {@link #tables(Snapshot)}. */
  public Interpreter interpreter() {
    return interpreter;
  }

  /** Returns the interpreter for the schema of these rules. */
  abstract Interpreter interpreter(ReplayRules rules);

  abstract SnapshotTables tables(Snapshot snapshot, ReplayRules rules);

  /**
   * Executes a transaction from the log with the schema of the cluster's format version, so that
   * all members get the same result.
   */
  public Execution execute(
      Snapshot before, List<Operation> operations, TransactionBudget transactionBudget) {
    var rules = before.rules();
    return interpreter(rules).execute(tables(before, rules), operations, transactionBudget);
  }

  public abstract SnapshotTables tables(Snapshot snapshot);

  /** Returns the tables in which {@link #changes} may find changes. */
  public abstract Set<String> tables(List<Change> changes);

  /**
   * Translates changes of Heddle's rows into changes of this database.
   *
   * @param changes all differences between the two snapshots, at most one per row
   * @return at most one per row, ordered by table and UUID; rows without a visible change are left
   *     out
   */
  public abstract List<RowChange> changes(Snapshot before, Snapshot after, List<Change> changes);

  /** Replaces operations that clients may not perform in this database by errors. */
  public List<Operation> permitted(List<Operation> operations, Snapshot snapshot) {
    return operations;
  }

  /** Returns the error for changes of a permitted transaction that clients may not make. */
  public Optional<OvsdbError> refusal(Snapshot before, List<RowChange> changes) {
    return Optional.empty();
  }

  /** Translates the changes of a transaction on the snapshot into writes of Heddle's rows. */
  public abstract List<OvnWrites.Write> writes(Snapshot before, List<RowChange> changes);
}
