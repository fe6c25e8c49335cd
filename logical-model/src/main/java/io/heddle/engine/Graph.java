package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.vavr.control.Try;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** All cells; runs the queries over them. */
final class Graph implements Reads {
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

  /** A fault is an answer too, so that the readers run again when its cause ends. */
  private record Shared<K, V>(BiFunction<K, AllRows, V> function, K key) implements Query<Try<V>> {
    @Override
    public Try<V> answer(Reads reads) {
      return Try.of(() -> function.apply(key, reads));
    }
  }

  record PartKey(Partition<?> partition, Object node) {}

  record MembersKey(Partition<?> partition, Object least) {}

  private final Cells cells = new Cells();
  private final Map<Kind, RowCells> rows = new HashMap<>();
  private final Map<Relation<?, ?>, RelationState> related = new HashMap<>();
  private final Map<Partition<?>, PartitionState<?>> partitionState = new HashMap<>();

  /**
   * Names of the indexes that were ever read, by kind. Changes of other indexes affect no query.
   */
  private final Map<Kind, Set<String>> indexesRead = new HashMap<>();

  private final List<Cell> orphans = new ArrayList<>();
  private VisibleRows snapshot = new VisibleRows(Snapshot.empty(), false);

  /**
   * Reads of the queries that are running, those of the innermost query last. May contain a cell
   * several times.
   */
  private Cell[] reading = new Cell[64];

  private int readSoFar;
  private int running;

  private long queriesRun;
  private Consumer<Query<?>> observer = query -> {};

  long queriesRun() {
    return queriesRun;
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

  private RowCells cells(Kind kind) {
    return rows.computeIfAbsent(kind, first -> new RowCells());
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
    if (memo.state() == Memo.State.SUSPECT) {
      for (var read : memo.reads()) {
        if (read instanceof Memo below && below.state() != Memo.State.CLEAN) {
          validate(below);
          if (memo.state() == Memo.State.DIRTY) {
            break;
          }
        }
      }
      if (memo.state() == Memo.State.SUSPECT) {
        memo.clean();
      }
    }
    if (memo.state() != Memo.State.CLEAN) {
      run(memo);
    }
  }

  private void run(Memo memo) {
    memo.running();
    queriesRun++;
    observer.accept(memo.query());
    int first = readSoFar;
    boolean answered = false;
    running++;
    try {
      Object answer = memo.ask(this);
      memo.answered(answer, reading, first, distinct(first), orphans);
      answered = true;
    } finally {
      running--;
      Arrays.fill(reading, first, readSoFar, null);
      readSoFar = first;
      if (!answered) {
        memo.failed();
      }
    }
  }

  /** Removes duplicates from the innermost query's reads, and returns their end. */
  private int distinct(int first) {
    int end = first;
    for (int i = first; i < readSoFar; i++) {
      if (!reading[i].mark(true)) {
        reading[end++] = reading[i];
      }
    }
    for (int i = first; i < end; i++) {
      reading[i].mark(false);
    }
    return end;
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
    if (running > 0) {
      read(key);
    }
  }

  private void read(Object key) {
    read(cells.get(key, Cell::new));
  }

  private void read(Cell cell) {
    if (readSoFar == reading.length) {
      reading = Arrays.copyOf(reading, 2 * readSoFar);
    }
    reading[readSoFar++] = cell;
  }

  @Override
  public Optional<Row> row(Kind kind, UUID uuid) {
    read(cells(kind).of(uuid));
    return snapshot.row(kind, uuid);
  }

  @Override
  public Set<UUID> index(IndexKey key) {
    indexesRead.computeIfAbsent(key.kind(), k -> new HashSet<>(4)).add(key.index());
    read(key);
    return snapshot.index(key);
  }

  @Override
  public List<Row> rows(Class<? extends Message> type, String index, String value) {
    var key = new IndexKey(Schema.rows().kind(type), index, value);
    read(cells(key.kind()).of(key));
    var found = new ArrayList<Row>(1);
    snapshot.index(key).forEach(uuid -> snapshot.row(key.kind(), uuid).ifPresent(found::add));
    return found;
  }

  @Override
  public Set<UUID> all(Kind kind) {
    read(kind);
    return snapshot.all(kind);
  }

  @Override
  public <V> V ask(Query<V> query) {
    if (query instanceof Query.Inline) {
      return query.answer(this);
    }
    var memo = memo(query);
    read(memo);
    validate(memo);
    @SuppressWarnings("unchecked")
    var answer = (V) memo.held();
    return answer;
  }

  @Override
  public <K, V> V shared(BiFunction<K, AllRows, V> function, K key) {
    return ask(new Shared<>(function, key)).get();
  }

  @Override
  public <K, V> Set<V> related(Relation<K, V> relation, K key) {
    var cell = settled(relation).cell(key);
    read(cell);
    @SuppressWarnings("unchecked")
    var found = (Set<V>) cell.values();
    return found;
  }

  @Override
  public <K, V> Optional<V> first(Relation<K, V> relation, K key) {
    var values = settled(relation);
    if (values.of(key).size() > 1) {
      read(new RelationKey(relation, Asked.FIRST, key));
    } else {
      // Most keys stay so, and need no second cell.
      read(values.cell(key));
    }
    @SuppressWarnings("unchecked")
    var found = (Optional<V>) values.first(key);
    return found;
  }

  @Override
  public <K, V> Map<V, Integer> counts(Relation<K, V> relation, K key) {
    read(new RelationKey(relation, Asked.COUNTS, key));
    @SuppressWarnings("unchecked")
    var found = (Map<V, Integer>) settled(relation).counts(key);
    return found;
  }

  private RelationState settled(Relation<?, ?> relation) {
    var values = related.get(relation);
    if (values == null || !values.settled()) {
      throw new IllegalStateException(relation + " is read before it is settled");
    }
    return values;
  }

  @Override
  public <N extends Comparable<N>> N part(Partition<N> partition, N node) {
    read(new PartKey(partition, node));
    return parted(partition).of(node);
  }

  @Override
  public <N extends Comparable<N>> Set<N> members(Partition<N> partition, N node) {
    read(new MembersKey(partition, parted(partition).of(node)));
    return parted(partition).members(node);
  }

  @SuppressWarnings("unchecked")
  private <N extends Comparable<N>> PartitionState<N> parted(Partition<N> partition) {
    partition.links().forEach(this::settled);
    return (PartitionState<N>) partitionState.get(partition);
  }
}
