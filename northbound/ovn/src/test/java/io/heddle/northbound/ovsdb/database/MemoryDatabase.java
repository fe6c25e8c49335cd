package io.heddle.northbound.ovsdb.database;

import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.MemoryTables;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.v1.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** A database that runs the interpreter on rows in memory. */
public final class MemoryDatabase implements Database {
  private final DatabaseSchema schema;
  private final Interpreter interpreter;
  private final RecentCommits commits;

  /** All commits, by the revision before each. */
  private final Map<Long, Commit> past = new ConcurrentHashMap<>();

  private final Executor telling;
  private MemoryTables tables;
  private View newest;
  private long revision;

  public MemoryDatabase(DatabaseSchema schema, int remembered) {
    this(schema, remembered, Runnable::run);
  }

  /**
   * @param telling runs the notifications of commits, possibly after clients have their answers
   */
  public MemoryDatabase(DatabaseSchema schema, int remembered, Executor telling) {
    this.schema = schema;
    this.telling = telling;
    this.interpreter = new Interpreter(schema);
    this.tables = MemoryTables.empty(schema);
    this.newest = new View(0, tables);
    this.commits = new RecentCommits(remembered, newest);
  }

  @Override
  public DatabaseSchema schema() {
    return schema;
  }

  @Override
  public RecentCommits commits() {
    return commits;
  }

  @Override
  public Optional<List<RowChange>> between(long revision, View to) {
    var missed = new ArrayList<Commit>();
    long reached = revision;
    while (reached < to.revision()) {
      var next = past.get(reached);
      if (next == null) {
        return Optional.empty();
      }
      missed.add(next);
      reached = next.revision();
    }
    return reached == to.revision() ? Optional.of(MergedChanges.of(missed)) : Optional.empty();
  }

  @Override
  public List<RowChange> between(View from, View to) {
    return between(from.revision(), to).orElseThrow();
  }

  @Override
  public UUID id(long revision) {
    return new UUID(1, revision);
  }

  @Override
  public OptionalLong revision(UUID id) {
    return id.getMostSignificantBits() == 1
        ? OptionalLong.of(id.getLeastSignificantBits())
        : OptionalLong.empty();
  }

  public CompletableFuture<Answer> transact(List<Operation> operations) {
    return transact(operations, Origin.getDefaultInstance(), Runnable::run);
  }

  @Override
  public synchronized CompletableFuture<Answer> transact(
      List<Operation> operations, Origin origin, Executor answering) {
    var execution = interpreter.execute(tables, operations);
    if (!execution.changes().isEmpty()) {
      tables = tables.after(execution.changes());
      var after = tables;
      var changes = execution.changes().stream().map(c -> after(after, c)).toList();
      var changed = changes.stream().map(RowChange::table).collect(Collectors.toSet());
      newest = newest.then(++revision, after, changed);
      var commit = Commit.of(newest, changes.size(), changed, () -> changes);
      past.put(commit.revision() - 1, commit);
      telling.execute(() -> commits.append(commit));
    }
    return CompletableFuture.completedFuture(new Answer(revision, execution.results()));
  }

  /**
   * Returns the change with the stored row, because the interpreter does not know new row versions.
   */
  private static RowChange after(MemoryTables tables, RowChange change) {
    Optional<OvsdbRow> after =
        change.after().flatMap(row -> tables.row(change.table(), row.uuid()));
    return new RowChange(change.table(), change.uuid(), change.before(), after, change.columns());
  }

  @Override
  public List<OperationResult> attempt(List<Operation> operations) {
    return interpreter.execute(view().tables(), operations).results();
  }
}
