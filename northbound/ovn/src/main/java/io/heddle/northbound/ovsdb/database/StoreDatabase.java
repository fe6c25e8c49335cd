package io.heddle.northbound.ovsdb.database;

import com.google.common.base.Throwables;
import io.heddle.model.analysis.GuardText;
import io.heddle.model.cluster.Membership;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.ovn.northbound.SnapshotTables;
import io.heddle.model.ovn.southbound.Southbound;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.TransactionBudget;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The store, served as one of OVN's databases. */
public final class StoreDatabase implements Database, AutoCloseable {
  /**
   * Limits for transactions that contain writing operations, the same as when the store applies
   * them. They hold even if the transaction is known to change nothing.
   */
  private static final TransactionBudget WRITING =
      new TransactionBudget(
          ModelLimits.OVSDB_SELECTED_ROWS_PER_TRANSACTION,
          ModelLimits.OVSDB_COMPARISONS_PER_TRANSACTION);

  private final OvnDatabase database;
  private final Store store;
  private final Membership membership;

  /** Limits for transactions with reading operations only. */
  private final TransactionBudget transactionBudget;

  private final Store.Subscription subscription;
  private final RecentCommits commits;
  private Snapshot newest;

  public StoreDatabase(
      OvnDatabase database, Store store, Membership membership, OvsdbLimits limits) {
    this.database = database;
    this.store = store;
    this.membership = membership;
    this.transactionBudget =
        new TransactionBudget(limits.selectedRows(), ModelLimits.OVSDB_COMPARISONS_PER_TRANSACTION);
    synchronized (this) {
      // committed() waits for this lock, so the list of commits exists before the first one.
      this.subscription = store.subscribe(this::committed);
      this.newest = subscription.from();
      this.commits = new RecentCommits(limits.commits(), view(newest));
    }
  }

  private View view(Snapshot snapshot) {
    return new View(snapshot.revision(), database.tables(snapshot));
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    var before = newest;
    newest = after;
    var changed = database.tables(changes);
    commits.append(
        Commit.of(
            commits.newest().then(after.revision(), database.tables(after), changed),
            changes.size(),
            changed,
            () -> database.changes(before, after, changes)));
  }

  @Override
  public DatabaseSchema schema() {
    return database.schema();
  }

  @Override
  public Optional<String> checksum() {
    return Optional.of(database.checksum());
  }

  @Override
  public List<Operation> permitted(List<Operation> operations) {
    return database.permitted(operations, store.snapshot());
  }

  @Override
  public boolean isOfAgents(Operation operation) {
    return database == OvnDatabase.SOUTHBOUND && Southbound.isOfAgents(operation);
  }

  @Override
  public RecentCommits commits() {
    return commits;
  }

  @Override
  public Optional<List<RowChange>> between(long revision, View to) {
    var after = snapshot(to);
    return store
        .lastCommits()
        .between(revision, to.revision())
        .map(changes -> database.changes(after.undo(revision, changes), after, changes));
  }

  @Override
  public List<RowChange> between(View from, View to) {
    var before = snapshot(from);
    var after = snapshot(to);
    var changes =
        store
            .lastCommits()
            .between(from.revision(), to.revision())
            .orElseGet(() -> Difference.between(before, after));
    return database.changes(before, after, changes);
  }

  private static Snapshot snapshot(View view) {
    return ((SnapshotTables) view.tables()).snapshot();
  }

  /** The upper half of the cluster ID, followed by the revision, which is never negative. */
  @Override
  public UUID id(long revision) {
    return new UUID(membership.cluster().getMostSignificantBits(), revision);
  }

  @Override
  public OptionalLong revision(UUID id) {
    return id.getMostSignificantBits() == membership.cluster().getMostSignificantBits()
            && id.getLeastSignificantBits() >= 0
        ? OptionalLong.of(id.getLeastSignificantBits())
        : OptionalLong.empty();
  }

  @Override
  public CompletableFuture<Answer> transact(
      List<Operation> operations, Origin origin, Executor answering) {
    var asked =
        OperationMessages.write(operations).toBuilder()
            .setSouthbound(database == OvnDatabase.SOUTHBOUND);
    var transaction = Transaction.newBuilder().setOvsdb(asked).setOrigin(origin);
    var commit = store.commit(transaction.build(), answering);
    var answer =
        commit
            .thenApply(outcome -> answer(outcome, operations))
            .exceptionally(failure -> busy(failure, operations));
    return BackgroundTasks.cancelling(answer, commit);
  }

  @Override
  public CompletableFuture<Answer> query(Supplier<List<Operation>> operations, Executor executor) {
    return store.fresh().thenApplyAsync(rows -> query(view(rows), operations.get()), executor);
  }

  private Answer query(View view, List<Operation> operations) {
    int most = ModelLimits.OVSDB_OPERATIONS_PER_TRANSACTION;
    if (operations.size() > most) {
      return refused("more than " + most + " operations", operations);
    }
    boolean writes = operations.stream().anyMatch(Operation.Writing.class::isInstance);
    var execution =
        database
            .interpreter()
            .execute(view.tables(), operations, writes ? WRITING : transactionBudget);
    return new Answer(view.revision(), execution.results());
  }

  /**
   * A transaction that the store did not begin gets a normal error answer. Without a leader the
   * future fails instead, which closes the connection, so that the client tries another member.
   */
  private Answer busy(Throwable failure, List<Operation> operations) {
    if (Throwables.getRootCause(failure) instanceof Store.UnavailableException busy
        && busy.untouched()
        && membership.view().leader().isPresent()) {
      return refused(busy.getMessage(), operations);
    }
    throw new CompletionException(failure);
  }

  private Answer answer(Outcome outcome, List<Operation> operations) {
    if (outcome instanceof Outcome.Executed executed) {
      return new Answer(executed.revision(), executed.results());
    } else if (outcome instanceof Outcome.Refused refused) {
      var guards = refused.guards().stream().map(GuardText::sentence).toList();
      return guards.isEmpty()
          ? refused(refused.violations().get(0).message(), operations)
          : failed(
              OvsdbError.of(OvsdbError.CONSTRAINT_VIOLATION, String.join(". ", guards)),
              operations);
    }
    throw new IllegalStateException("unexpected outcome of an OVSDB transaction: " + outcome);
  }

  private Answer refused(String why, List<Operation> operations) {
    return failed(OvsdbError.of(OvsdbError.RESOURCES_EXHAUSTED, why), operations);
  }

  private Answer failed(OvsdbError error, List<Operation> operations) {
    var results = new ArrayList<OperationResult>();
    results.add(new OperationResult.Failed(error));
    while (results.size() < operations.size()) {
      results.add(new OperationResult.Skipped());
    }
    return new Answer(view().revision(), results);
  }

  @Override
  public List<OperationResult> attempt(List<Operation> operations) {
    return query(view(), operations).results();
  }

  @Override
  public void close() {
    subscription.close();
  }
}
