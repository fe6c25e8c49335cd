package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.vavr.control.Either;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answers of a query for each key of a domain, kept up to date by an engine of their own. Parts
 * follow rows with it, so they need not know which changes affect them. One thread at a time may
 * update it.
 *
 * <p>If the query throws an exception, the key has no answer, and its row has a {@link Problem}
 * until the query succeeds or the key goes.
 */
public final class LiveQuery<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveQuery.class);

  /** An answer that is new, different or gone. */
  public record Changed<K, V>(K key, Optional<V> before, Optional<V> after) {}

  /**
   * Gets the first answers, and is then called after the commits that change the query's domain or
   * what it has read, also if no answer has changed. Other commits seldom cause a call.
   */
  @FunctionalInterface
  public interface Listener<K, V> {
    void answered(Snapshot rows, List<Changed<K, V>> changes);
  }

  /** The answer is a value, nothing, or the problem that a fault causes. */
  private record Root<K, V>(String subject, BiFunction<K, Reads, Optional<V>> query, K key)
      implements Query<Optional<Either<Problem, V>>> {
    @Override
    public Optional<Either<Problem, V>> answer(Reads reads) {
      try {
        return query.apply(key, reads).map(Either::right);
      } catch (RuntimeException fault) {
        LOG.error("the query about {} failed for {}", subject, key, fault);
        return Optional.of(Either.left(problem(subject, row(reads), fault)));
      }
    }

    private Optional<Row> row(Reads reads) {
      return key instanceof UUID uuid
          ? Schema.rows().kinds().stream().flatMap(k -> reads.row(k, uuid).stream()).findFirst()
          : Optional.empty();
    }
  }

  private final String subject;
  private final Supplier<Engine> engines;
  private final Map<K, V> answers = new ConcurrentHashMap<>();
  private final Map<K, Problem> faults = new LinkedHashMap<>();

  // Guarded by this.
  private Optional<Problems> problems = Optional.empty();

  /** Empty before the first update, and after one that has failed. */
  private Optional<Engine> engine = Optional.empty();

  /**
   * @param subject names the answers in problems, such as "BFD sessions"
   * @param query a pure function of what it reads; empty for keys without an answer
   * @param relations those that the query reads
   */
  public LiveQuery(
      String subject,
      Domain<K> keys,
      BiFunction<K, Reads, Optional<V>> query,
      Relation<?, ?>... relations) {
    this.subject = subject;
    var roots =
        new Roots<K, Optional<Either<Problem, V>>>(keys, key -> new Root<>(subject, query, key));
    this.engines = () -> new Engine(List.of(relations), List.of(), List.of(roots), true);
  }

  /** The rows of a kind themselves. */
  public static LiveQuery<UUID, Row> rows(Class<? extends Message> type) {
    return new LiveQuery<>(
        type.getSimpleName() + " rows", Domain.rows(type), (uuid, reads) -> reads.row(type, uuid));
  }

  /** A view that any thread may read. It changes before the listener is called. */
  public Map<K, V> answers() {
    return Collections.unmodifiableMap(answers);
  }

  /**
   * Follows the valid rows of a store, and reports the faults of the query until the subscription
   * is closed. The queries and the listener run on the executor, one batch at a time, and commits
   * are merged while a batch waits. Quick queries that must see each commit use {@code
   * Runnable::run}.
   */
  public Store.Subscription subscribe(
      Store store, Problems problems, Executor executor, Listener<K, V> listener) {
    return subscribe(store, problems, executor, rows -> false, listener);
  }

  /**
   * The same for a listener that also depends on rows that the query does not read.
   *
   * @param everyCommit whether the listener needs a call after any commit; a quick test of the new
   *     rows and the present {@link #answers}
   */
  public Store.Subscription subscribe(
      Store store,
      Problems problems,
      Executor executor,
      Predicate<Snapshot> everyCommit,
      Listener<K, V> listener) {
    reportTo(problems);
    var commits =
        new MergedCommits(
            store.valid(),
            executor,
            (rows, changes) ->
                everyCommit.test(rows) || engine.isEmpty() || engine.get().isAffectedBy(changes),
            (rows, changes) -> listener.answered(rows, update(rows, changes)));
    return new Store.Subscription() {
      @Override
      public Snapshot from() {
        return commits.from();
      }

      @Override
      public void close() {
        commits.close();
        endReports();
      }
    };
  }

  /** Reports the faults of later updates, for a part that calls {@link #update} itself. */
  public synchronized void reportTo(Problems board) {
    problems = Optional.of(board);
  }

  /** Removes the problems of this query, and reports no further ones. */
  public synchronized void endReports() {
    report(List.of());
    problems = Optional.empty();
  }

  /**
   * Moves on to a snapshot.
   *
   * @param changes all differences since the last update; the first one needs none
   */
  public List<Changed<K, V>> update(Snapshot next, List<Change> changes) {
    Map<K, Optional<V>> latest;
    try {
      latest = run(next, changes);
    } catch (RuntimeException fault) {
      // A domain or relation has failed, so all answers are outdated.
      report(List.of(problem(subject, Optional.empty(), fault)));
      throw fault;
    }
    var changed = new ArrayList<Changed<K, V>>();
    latest.forEach(
        (key, after) -> {
          var before =
              Optional.ofNullable(
                  after.isPresent() ? answers.put(key, after.get()) : answers.remove(key));
          if (!before.equals(after)) {
            changed.add(new Changed<>(key, before, after));
          }
        });
    return changed;
  }

  /** Returns the answers that may have changed. */
  @SuppressWarnings("unchecked") // The engine has only these roots.
  private Map<K, Optional<V>> run(Snapshot next, List<Change> changes) {
    var running = engine.orElseGet(engines);
    var latest = new LinkedHashMap<K, Optional<V>>();
    var news = changes;
    boolean otherFaults = engine.isEmpty();
    if (engine.isEmpty()) {
      news = Difference.between(Snapshot.empty(), next, running::hasDomain);
      answers.keySet().forEach(key -> latest.put(key, Optional.empty()));
      faults.clear();
    }
    engine = Optional.empty();
    for (var root : running.update(next, news)) {
      var key = ((Root<K, V>) root.root()).key();
      var after = root.after().flatMap(answer -> (Optional<Either<Problem, V>>) answer);
      latest.put(key, after.filter(Either::isRight).map(Either::get));
      var fault = after.filter(Either::isLeft).map(Either::getLeft);
      otherFaults |= faults.remove(key) != null || fault.isPresent();
      fault.ifPresent(problem -> faults.put(key, problem));
    }
    engine = Optional.of(running);
    if (otherFaults) {
      report(List.copyOf(faults.values()));
    }
    return latest;
  }

  private synchronized void report(List<Problem> found) {
    problems.ifPresent(board -> board.replace("query about " + subject, found));
  }

  private static Problem problem(String subject, Optional<Row> row, RuntimeException fault) {
    return new Problem(
        row.map(found -> found.kind().name()).orElse("query"),
        row.map(found -> found.name().isEmpty() ? found.uuid().toString() : found.name())
            .orElse(subject),
        "internal fault in %s: %s; report it with Heddle's log".formatted(subject, fault),
        Impact.FAILURE,
        row.map(Row::uuid));
  }
}
