package io.heddle.northbound.ovsdb.database;

import com.google.common.base.Suppliers;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.Tables;
import io.heddle.v1.Origin;
import io.vavr.collection.HashMap;
import io.vavr.collection.Map;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A database as the OVSDB server uses it. Any thread may call any method. */
public interface Database {
  /**
   * All rows at one revision.
   *
   * @param since the revision of each table's last change; tables that never changed are missing
   */
  record View(long revision, Tables tables, Map<String, Long> since) {
    /** A first view, without knowledge of earlier changes. */
    View(long revision, Tables tables) {
      this(revision, tables, HashMap.empty());
    }

    /** The view after this one, given the tables that may have changed. */
    public View then(long next, Tables rows, Set<String> changed) {
      var last = since;
      for (var table : changed) {
        last = last.put(table, next);
      }
      return new View(next, rows, last);
    }

    /**
     * The revision of the table's last change. Views of a database with the same value here have
     * the same rows in the table.
     */
    public long since(String table) {
      return since.getOrElse(table, 0L);
    }
  }

  /**
   * The changes of one revision.
   *
   * @param rows approximate number of changed rows
   * @param changed the tables that may have changed; all others did not
   * @param difference to the previous revision; computed only if a client needs it
   */
  record Commit(View after, int rows, Set<String> changed, Supplier<ChangedRows> difference) {
    /** Creates a commit that computes the difference at most once. */
    public static Commit of(
        View after, int rows, Set<String> changed, Supplier<List<RowChange>> difference) {
      return new Commit(
          after, rows, changed, Suppliers.memoize(() -> new ChangedRows(difference.get())));
    }

    public long revision() {
      return after.revision();
    }

    public ChangedRows changes() {
      return difference.get();
    }
  }

  /**
   * The outcome of a transaction.
   *
   * @param revision the first revision that contains the outcome
   */
  record Answer(long revision, List<OperationResult> results) {}

  DatabaseSchema schema();

  /** The "cksum" of the schema file. It cannot be computed from the schema. */
  default Optional<String> checksum() {
    return Optional.empty();
  }

  /**
   * Returns the operations with those that this database forbids to everyone replaced by operations
   * that fail.
   */
  default List<Operation> permitted(List<Operation> operations) {
    return operations;
  }

  /** Whether agents on hosts may do this operation without general write permission. */
  default boolean isOfAgents(Operation operation) {
    return false;
  }

  RecentCommits commits();

  /** The newest view. */
  default View view() {
    return commits().newest();
  }

  /** Returns a reader for all commits from now on. */
  default RecentCommits.Reader follow() {
    return commits().follow();
  }

  /**
   * The changes since a revision, at most one for each row; empty if that revision is no longer
   * remembered. Works also for revisions from before this member started.
   *
   * @param to a view from {@link #view} or from a commit
   */
  Optional<List<RowChange>> between(long revision, View to);

  /** The changes between two views, at most one for each row. */
  List<RowChange> between(View from, View to);

  /**
   * The transaction ID of the revision for clients. It is the same on every member and after
   * restarts.
   */
  UUID id(long revision);

  /** The revision with this transaction ID; empty if the ID belongs to another database. */
  OptionalLong revision(UUID id);

  /**
   * Carries out all operations or none. An unmet "wait" is a normal answer. The future fails only
   * if the outcome of the transaction is unknown.
   *
   * @param origin the client, for the audit log
   * @param answering completes the future if it is not complete at once
   */
  CompletableFuture<Answer> transact(List<Operation> operations, Origin origin, Executor answering);

  /**
   * Carries out read-only operations on rows that include every commit that any client has seen.
   * The future fails only if the member cannot find out whether its rows are that recent.
   *
   * @param executor runs the query, which may take long
   */
  default CompletableFuture<Answer> query(Supplier<List<Operation>> operations, Executor executor) {
    return transact(operations.get(), Origin.getDefaultInstance(), executor);
  }

  /** The results that the transaction would have now. Changes nothing. */
  List<OperationResult> attempt(List<Operation> operations);

  /**
   * Calls the listener after each commit until the returned handle is closed. The listener must not
   * block.
   */
  default Listening listen(Consumer<Commit> listener) {
    return commits().listen(listener);
  }

  /** Closing it ends the calls of a listener. */
  @FunctionalInterface
  interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
