package io.heddle.engine;

import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Workers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/**
 * All cells. During {@link #answerAll}, several threads find and add cells. Nothing else changes
 * meanwhile, because queries read only relations that are complete.
 */
final class Graph {
  // RelationKey has its own equals and hashCode: those that Java generates for records took a third
  // of the compile time, because keys are looked up all the time.

  /** The ways to read a relation that have cells of their own. */
  enum Asked {
    FIRST,
    COUNTS
  }

  record RelationKey(Relation<?, ?> relation, Asked asked, Object key) {
    @Override
    public boolean equals(Object other) {
      return other instanceof RelationKey of
          && relation == of.relation
          && asked == of.asked
          && key.equals(of.key);
    }

    @Override
    public int hashCode() {
      return (relation.hashCode() * 31 + asked.ordinal()) * 31 + key.hashCode();
    }
  }

  record PartKey(Partition<?> partition, Object node) {}

  record MembersKey(Partition<?> partition, Object least) {}

  private final StripedCells cells;
  private final Map<Kind, RowCells> rows = new ConcurrentHashMap<>();
  private final Map<Relation<?, ?>, RelationState> related = new HashMap<>();
  private final Map<Partition<?>, PartitionState<?>> partitionState = new HashMap<>();

  /**
   * Names of the indexes that were ever read, by kind. Changes of other indexes affect no query.
   */
  private final Map<Kind, Set<String>> indexesRead = new ConcurrentHashMap<>();

  private final List<Cell> orphans = new ArrayList<>();
  private VisibleRows snapshot = new VisibleRows(Snapshot.empty(), false);

  private Consumer<Query<?>> observer = query -> {};

  private final QueryRunner runner = new QueryRunner(this);
  private long queriesOfWorkers;

  /**
   * @param large whether it may get so many cells that several threads add them
   */
  Graph(boolean large) {
    this.cells = new StripedCells(large);
  }

  long queriesRun() {
    return runner.queriesRun() + queriesOfWorkers;
  }

  int size() {
    return cells.size()
        + rows.values().stream().mapToInt(RowCells::size).sum()
        + related.values().stream().mapToInt(RelationState::size).sum();
  }

  void observe(Consumer<Query<?>> queries) {
    observer = queries;
  }

  void moveTo(VisibleRows next) {
    snapshot = next;
  }

  void add(Relation<?, ?> relation, RelationState values) {
    related.put(relation, values);
  }

  void add(Partition<?> partition, PartitionState<?> parts) {
    partitionState.put(partition, parts);
  }

  /** Makes room for the given number of additional cells. */
  void expect(int more) {
    cells.expect(more);
  }

  void touch(Object key) {
    cells.find(key).ifPresent(Cell::touch);
  }

  /** Passes on the cells of a changed row, and that of its kind if the row is new or gone. */
  void forEachRowCell(Change change, Consumer<Cell> each) {
    var ofKind = rows.get(change.kind());
    if (ofKind != null) {
      ofKind.forEach(change, each);
    }
    if (change.before().isPresent() != change.after().isPresent()) {
      cells.find(change.kind()).ifPresent(each);
    }
  }

  /** Whether a query has read anything that the change touches. */
  boolean hasRead(Change change) {
    var kind = change.kind();
    if (!rows.containsKey(kind) && !indexesRead.containsKey(kind) && cells.find(kind).isEmpty()) {
      return false;
    }
    var touched = new ArrayList<Cell>(0);
    forEachRowCell(change, touched::add);
    change.forEachMove(indexesRead(kind), key -> cells.find(key).ifPresent(touched::add));
    return !touched.isEmpty();
  }

  RowCells cells(Kind kind) {
    var known = rows.get(kind);
    return known == null ? rows.computeIfAbsent(kind, first -> new RowCells()) : known;
  }

  /** Lets the next {@link #sweep} drop a cell if it is not needed then. */
  void orphan(Cell cell) {
    orphans.add(cell);
  }

  Set<String> indexesRead(Kind kind) {
    return indexesRead.getOrDefault(kind, Set.of());
  }

  Memo memo(Query<?> query) {
    return (Memo) cells.get(query, Memo::new);
  }

  /** Ends a root, and drops it unless other queries read it. Empty if the query is no root. */
  Optional<Memo> release(Query<?> query) {
    var root = cells.find(query).map(Memo.class::cast).filter(Memo::root);
    root.ifPresent(Memo::ceaseToBeRoot);
    root.ifPresent(orphans::add);
    return root;
  }

  /** Drops an answer unless it is a root or other queries read it. */
  void abandon(Query<?> query) {
    cells.find(query).ifPresent(orphans::add);
  }

  /** Brings the memo's answer up to date. */
  void validate(Memo memo) {
    runner.validate(memo);
  }

  /**
   * Answers queries that have never run, on several threads. The roots among them do not pass their
   * answers on. Some memos may be left for {@link #validate}.
   */
  void answerAll(List<Memo> memos, Workers workers) {
    workers
        .forEach(memos, () -> new SharingRunner(this), SharingRunner::answer)
        .forEach(one -> queriesOfWorkers += one.queriesRun());
  }

  /** Drops cells without readers. */
  void sweep() {
    while (!orphans.isEmpty()) {
      var cell = orphans.remove(orphans.size() - 1);
      if (!cell.unread() || (cell instanceof Memo memo && memo.root())) {
        continue;
      }
      cell.drop(cells);
      if (cell instanceof Memo memo) {
        memo.forget(orphans);
      }
    }
  }

  /** Records the read of an input, if a query is running. */
  void readInput(Object key) {
    runner.readInput(key);
  }

  VisibleRows rows() {
    return snapshot;
  }

  List<Cell> orphans() {
    return orphans;
  }

  void announce(Query<?> query) {
    observer.accept(query);
  }

  Cell cell(Object key) {
    return cells.get(key, Cell::new);
  }

  void noteRead(IndexKey key) {
    var names = indexesRead.get(key.kind());
    if (names == null) {
      names = indexesRead.computeIfAbsent(key.kind(), _ -> new CopyOnWriteArraySet<>());
    }
    names.add(key.index());
  }

  RelationState settled(Relation<?, ?> relation) {
    var values = related.get(relation);
    if (values == null || !values.settled()) {
      throw new IllegalStateException(relation + " is read before it is settled");
    }
    return values;
  }

  @SuppressWarnings("unchecked")
  <N extends Comparable<N>> PartitionState<N> parted(Partition<N> partition) {
    partition.links().forEach(this::settled);
    return (PartitionState<N>) partitionState.get(partition);
  }
}
