package io.heddle.engine;

import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the answers of root queries up to date while rows change, and runs only the queries that a
 * change affects. Every read is recorded. A change marks its direct readers as dirty and all memos
 * above them as suspect. Then the roots among them are evaluated; an unchanged answer ends the
 * propagation. Memos without readers are dropped.
 *
 * <p>Not thread-safe. The work of {@link #update} is proportional to what the changes affect. If a
 * query throws an exception, the engine is unusable and must be replaced by a new one.
 */
public final class Engine {
  /** A root whose answer has changed. Before is absent for a new root, after for a removed one. */
  public record Changed<V>(Query<V> root, Optional<V> before, Optional<V> after) {}

  /** Approximate number of cells per row. */
  private static final int CELLS_PER_ROW = 12;

  private final Graph graph = new Graph();
  private final Map<Relation<?, ?>, RelationState> relations = new LinkedHashMap<>();
  private final Agenda<RelationUpdater> feeds = new Agenda<>();
  private final Agenda<Roots<?, ?>> families = new Agenda<>();

  /** The relations that have changed in this update; all in the first one. */
  private final List<RelationState> moved = new ArrayList<>();

  private final OutdatedRoots outdatedRoots = new OutdatedRoots();

  /** The changes of this update. */
  private List<Changed<?>> changed = new ArrayList<>();

  /**
   * @param relations in the order of their updates; see {@link RelationOrder}
   */
  public Engine(
      List<Relation<?, ?>> relations, List<Partition<?>> partitions, List<Roots<?, ?>> families) {
    var updaters = new HashMap<Facts<?, ?>, RelationUpdater>();
    for (var relation : relations) {
      boolean links = partitions.stream().anyMatch(p -> p.links().contains(relation));
      var updater = updaters.computeIfAbsent(relation.facts(), this::addFeed);
      var values = new RelationState(relation, graph, links, updater::settled, this::moved);
      this.relations.put(relation, values);
      updater.add(values);
      moved.add(values);
      graph.add(relation, values);
      values.derive(this.relations);
    }
    this.relations.forEach(
        (relation, values) ->
            relation.partOf().map(this.relations::get).ifPresent(values::contributeTo));
    for (var partition : partitions) {
      var parted = new PartitionState<>(partition, graph);
      partition.links().stream()
          .map(link -> updaters.get(link.facts()))
          .max(Comparator.comparingInt(RelationUpdater::position))
          .ifPresent(
              last -> {
                // Later relations may read the parts.
                last.conclude(() -> parted.settle(this.relations));
                partition.links().forEach(link -> feeds.watch(Domain.keys(link), last.position()));
              });
      graph.add(partition, parted);
    }
    families.forEach(family -> this.families.add(family.domain(), family));
    this.relations.forEach(
        (relation, values) -> {
          var keys = Domain.keys(relation);
          if (!feeds.watches(keys) && !this.families.watches(keys)) {
            values.ignoreKeyChanges();
          }
        });
  }

  /** Number of queries run since the engine was created. */
  public long queriesRun() {
    return graph.queriesRun();
  }

  /** Number of cells: answers and what was read for them. */
  public int size() {
    return graph.size();
  }

  /** Calls the observer with each query that runs from now on. */
  public void observe(Consumer<Query<?>> queries) {
    graph.observe(queries);
  }

  /**
   * Moves on to a new snapshot.
   *
   * @param changes all differences between the last snapshot and this one, in any number of steps
   * @return the roots whose answers have changed
   */
  public List<Changed<?>> update(Snapshot next, Collection<Change> changes) {
    graph.moveTo(next);
    if (graph.queriesRun() > 0) {
      changes.forEach(this::touch);
    } else {
      // Nothing was read yet.
      graph.expect(CELLS_PER_ROW * changes.size());
    }
    var arrivals = new DomainChanges(next, changes, relations);
    arrivals.kinds().forEach(kind -> schedule(new Domain.Rows(kind)));
    feeds.run(feed -> feed.settle(arrivals));
    families.run(
        family -> arrivals.in(family.domain(), (key, exists) -> follow(family, key, exists)));
    outdatedRoots.drain(this::refresh);
    var result = changed;
    changed = new ArrayList<>();
    moved.forEach(RelationState::endUpdate);
    moved.clear();
    graph.sweep();
    return result;
  }

  /**
   * Answers a query that is no root. Its answer is kept until {@link #release}, but is brought up
   * to date only when it is asked for again.
   */
  @SuppressWarnings("unchecked")
  public <V> V ask(Query<V> query) {
    var memo = graph.memo(query);
    graph.validate(memo);
    return (V) memo.held();
  }

  /** Lets the next update drop the answer of {@link #ask}, and all that only this query read. */
  public void release(Query<?> query) {
    graph.abandon(query);
  }

  private RelationUpdater addFeed(Facts<?, ?> facts) {
    var updater = new RelationUpdater(facts, graph, feeds, feeds.size());
    feeds.add(facts.of(), updater);
    return updater;
  }

  private void moved(Relation<?, ?> relation) {
    moved.add(relations.get(relation));
    schedule(Domain.keys(relation));
  }

  private void schedule(Domain<?> domain) {
    feeds.schedule(domain);
    families.schedule(domain);
  }

  private void refresh(Memo root) {
    var before = root.markNew(false) ? Optional.empty() : root.answer();
    graph.validate(root);
    if (before.isEmpty() ? !root.isEmpty() : !before.get().equals(root.held())) {
      changed.add(changed(root.query(), before, root.answer()));
    }
  }

  @SuppressWarnings("unchecked")
  private static <V> Changed<V> changed(Query<V> root, Optional<?> before, Optional<?> after) {
    return new Changed<>(root, (Optional<V>) before, (Optional<V>) after);
  }

  private void touch(Change change) {
    graph.rows(change.kind()).touch(change.uuid());
    if (change.before().isPresent() != change.after().isPresent()) {
      graph.touch(change.kind());
    }
    change.forEachMove(graph.indexesRead(change.kind()), graph::touch);
  }

  private void follow(Roots<?, ?> family, Object key, boolean exists) {
    if (exists) {
      add(family, key);
    } else {
      remove(family, key);
    }
  }

  private void add(Roots<?, ?> family, Object key) {
    var memo = graph.memo(query(family, key));
    if (!memo.root()) {
      memo.markNew(true);
      memo.becomeRoot(outdatedRoots);
    }
  }

  private void remove(Roots<?, ?> family, Object key) {
    var memo = graph.memo(query(family, key));
    if (memo.root()) {
      changed.add(changed(memo.query(), memo.answer(), Optional.empty()));
    }
    graph.release(memo);
  }

  @SuppressWarnings("unchecked")
  private static <K> Query<?> query(Roots<K, ?> family, Object key) {
    return family.query().apply((K) key);
  }
}
