package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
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
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answers of a query for each key of a domain, kept up to date by an engine of their own. Parts
 * follow rows with it, so they need not know which changes affect them. One thread at a time may
 * update it.
 */
public final class LiveQuery<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveQuery.class);

  /** An answer that is new, different or gone. */
  public record Changed<K, V>(K key, Optional<V> before, Optional<V> after) {}

  /** Gets the first answers, and is then called after commits, also if no answer has changed. */
  @FunctionalInterface
  public interface Listener<K, V> {
    void answered(Snapshot rows, List<Changed<K, V>> changes);
  }

  private record Root<K, V>(BiFunction<K, Reads, Optional<V>> query, K key)
      implements Query<Optional<V>> {
    /** A fault costs the answer of one key. */
    @Override
    public Optional<V> answer(Reads reads) {
      try {
        return query.apply(key, reads);
      } catch (RuntimeException fault) {
        LOG.error("a query about {} failed", key, fault);
        return Optional.empty();
      }
    }
  }

  private final Supplier<Engine> engines;
  private final Map<K, V> answers = new ConcurrentHashMap<>();

  /** Empty before the first update, and after one that has failed. */
  private Optional<Engine> engine = Optional.empty();

  /**
   * @param query a pure function of what it reads; empty for keys without an answer
   * @param relations those that the query reads
   */
  public LiveQuery(
      Domain<K> keys, BiFunction<K, Reads, Optional<V>> query, Relation<?, ?>... relations) {
    var roots = new Roots<K, Optional<V>>(keys, key -> new Root<>(query, key));
    this.engines = () -> new Engine(List.of(relations), List.of(), List.of(roots), true);
  }

  /** The rows of a kind themselves. */
  public static LiveQuery<UUID, Row> rows(Class<? extends Message> type) {
    return new LiveQuery<>(Domain.rows(type), (uuid, reads) -> reads.row(type, uuid));
  }

  /** A view that any thread may read. It changes before the listener is called. */
  public Map<K, V> answers() {
    return Collections.unmodifiableMap(answers);
  }

  /**
   * Follows the valid rows of a store. The queries and the listener run on the executor, one batch
   * at a time, and commits are merged while a batch waits. Quick queries that must see each commit
   * use {@code Runnable::run}.
   */
  public Store.Subscription subscribe(Store store, Executor executor, Listener<K, V> listener) {
    return new MergedCommits(
        store.valid(), executor, (rows, changes) -> listener.answered(rows, update(rows, changes)));
  }

  /**
   * Moves on to a snapshot.
   *
   * @param changes all differences since the last update; the first one needs none
   */
  @SuppressWarnings("unchecked") // The engine has only these roots.
  public List<Changed<K, V>> update(Snapshot next, List<Change> changes) {
    var running = engine.orElseGet(engines);
    var latest = new LinkedHashMap<K, Optional<V>>();
    var news = changes;
    if (engine.isEmpty()) {
      news = Difference.between(Snapshot.empty(), next, running::hasDomain);
      answers.keySet().forEach(key -> latest.put(key, Optional.empty()));
    }
    engine = Optional.empty();
    for (var root : running.update(next, news)) {
      latest.put(
          ((Root<K, V>) root.root()).key(), root.after().flatMap(answer -> (Optional<V>) answer));
    }
    engine = Optional.of(running);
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
}
