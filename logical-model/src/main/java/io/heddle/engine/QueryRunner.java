package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.engine.Graph.Asked;
import io.heddle.engine.Graph.MembersKey;
import io.heddle.engine.Graph.PartKey;
import io.heddle.engine.Graph.RelationKey;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.vavr.control.Try;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;

/** Runs queries on one thread, and records the cells that they read. */
sealed class QueryRunner implements Reads permits SharingRunner {
  /** A fault is an answer too, so that the readers run again when its cause ends. */
  private record Shared<K, V>(BiFunction<K, AllRows, V> function, K key) implements Query<Try<V>> {
    @Override
    public Try<V> answer(Reads reads) {
      try {
        return Try.success(function.apply(key, reads));
      } catch (RuntimeException fault) {
        // An Error is about this thread or the heap, and must end the run.
        return Try.failure(fault);
      }
    }
  }

  private final Graph graph;

  /**
   * Reads of the queries that are running, those of the innermost query last. May contain a cell
   * several times.
   */
  private Cell[] reading = new Cell[64];

  private int readSoFar;
  private int running;

  private long queriesRun;

  QueryRunner(Graph graph) {
    this.graph = graph;
  }

  long queriesRun() {
    return queriesRun;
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
      memo.running();
      run(memo);
    }
  }

  /** Runs the query of a memo that is marked as running. */
  final void run(Memo memo) {
    queriesRun++;

    int first = readSoFar;
    boolean answered = false;
    running++;
    try {
      graph.announce(memo.query());
      Object answer = memo.ask(this);
      store(memo, answer, reading, first, readSoFar);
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

  /**
   * @param reads has the cells that the query has read in the given range, which may be reordered
   */
  void store(Memo memo, Object answer, Cell[] reads, int from, int to) {
    int end = from;
    for (int i = from; i < to; i++) {
      if (!reads[i].mark(true)) {
        reads[end++] = reads[i];
      }
    }
    for (int i = from; i < end; i++) {
      reads[i].mark(false);
    }
    memo.answered(answer, reads, from, end, graph.orphans());
  }

  /** Records the read of an input, if a query is running. */
  void readInput(Object key) {
    if (running > 0) {
      read(key);
    }
  }

  private void read(Object key) {
    read(graph.cell(key));
  }

  private void read(Cell cell) {
    if (readSoFar == reading.length) {
      reading = Arrays.copyOf(reading, 2 * readSoFar);
    }
    reading[readSoFar++] = cell;
  }

  @Override
  public Optional<Row> row(Kind kind, UUID uuid) {
    read(graph.cells(kind).of(uuid));
    return graph.rows().row(kind, uuid);
  }

  @Override
  public Set<UUID> index(IndexKey key) {
    graph.noteRead(key);
    read(key);
    return graph.rows().index(key);
  }

  @Override
  public List<Row> rows(Class<? extends Message> type, String index, String value) {
    var key = new IndexKey(Schema.rows().kind(type), index, value);
    read(graph.cells(key.kind()).of(key));
    var found = new ArrayList<Row>(1);
    graph
        .rows()
        .index(key)
        .forEach(uuid -> graph.rows().row(key.kind(), uuid).ifPresent(found::add));
    return found;
  }

  @Override
  public Set<UUID> all(Kind kind) {
    read(kind);
    return graph.rows().all(kind);
  }

  @Override
  public <V> V ask(Query<V> query) {
    if (query instanceof Query.Inline) {
      return query.answer(this);
    }
    var memo = graph.memo(query);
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
    var cell = graph.settled(relation).cell(key);
    read(cell);
    @SuppressWarnings("unchecked")
    var found = (Set<V>) cell.values();
    return found;
  }

  @Override
  public <K, V> Optional<V> first(Relation<K, V> relation, K key) {
    var values = graph.settled(relation);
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
    var found = (Map<V, Integer>) graph.settled(relation).counts(key);
    return found;
  }

  @Override
  public <N extends Comparable<N>> N part(Partition<N> partition, N node) {
    read(new PartKey(partition, node));
    return graph.parted(partition).of(node);
  }

  @Override
  public <N extends Comparable<N>> Set<N> members(Partition<N> partition, N node) {
    read(new MembersKey(partition, graph.parted(partition).of(node)));
    return graph.parted(partition).members(node);
  }
}
