package io.heddle.engine;

import io.heddle.model.schema.Kind;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Workers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  private final boolean ofPart;
  private final Graph graph;
  private final Map<Relation<?, ?>, RelationState> relations = new LinkedHashMap<>();
  private final Map<Facts<?, ?>, RelationUpdater> updaters = new HashMap<>();
  private final List<Partition<?>> partitions;
  private final Agenda<RelationUpdater> feeds = new Agenda<>();
  private final Agenda<Roots<?, ?>> families = new Agenda<>();
  private final List<Domain<?>> domains = new ArrayList<>();

  /** Ends the update of the relations and facts that it has changed; all relations in the first. */
  private final List<Runnable> endings = new ArrayList<>();

  private final OutdatedRoots outdatedRoots = new OutdatedRoots();

  /** The changes of this update. */
  private List<Changed<?>> changed = new ArrayList<>();

  /**
   * @param relations in the order of their updates; see {@link RelationOrder}. A relation that only
   *     domains and derivations use need not be listed, and is updated just before the first of
   *     them
   */
  public Engine(
      List<Relation<?, ?>> relations, List<Partition<?>> partitions, List<Roots<?, ?>> families) {
    this(relations, partitions, families, false);
  }

  /**
   * @param ofPart whether it serves a {@link LiveQuery}, which sees status columns and may need few
   *     cells
   */
  Engine(
      List<Relation<?, ?>> relations,
      List<Partition<?>> partitions,
      List<Roots<?, ?>> families,
      boolean ofPart) {
    this.ofPart = ofPart;
    this.graph = new Graph(!ofPart);
    this.partitions = partitions;
    var listed = Set.copyOf(relations);
    relations.forEach(relation -> addRelation(relation, listed));
    for (var family : families) {
      addSources(DomainChanges.sources(family.domain()), listed);
      this.families.add(family.domain(), family);
      domains.add(family.domain());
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
                partition.links().forEach(link -> feeds.watch(link, last.position()));
              });
      graph.add(partition, parted);
    }

    this.relations.forEach(
        (relation, values) -> {
          if (!feeds.watches(relation) && !this.families.watches(relation)) {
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

  /** Calls the observer with each query that runs from now on, on the thread that runs it. */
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
    return update(next, changes, Workers.NONE);
  }

  /**
   * The same with more threads for the queries of the first update, in which no answer can become
   * outdated. Later updates use only the caller's thread.
   */
  public List<Changed<?>> update(Snapshot next, Collection<Change> changes, Workers offered) {
    var workers = graph.queriesRun() == 0 ? offered : Workers.NONE;
    var rows = new VisibleRows(next, ofPart);
    graph.moveTo(rows);
    if (graph.queriesRun() == 0 && !ofPart) {
      graph.expect(CELLS_PER_ROW * changes.size());
    }
    var arrivals = new DomainChanges(rows, relations, updaters);
    for (var change : changes) {
      change.forEachMove(graph.indexesRead(change.kind()), graph::touch);
      if (rows.shows(change)) {
        graph.forEachRowCell(change, Cell::touch);
        if (hasDomain(change.kind())) {
          arrivals.add(change);
        }
      }
    }
    arrivals.kinds().forEach(this::schedule);
    feeds.run(feed -> feed.settle(arrivals, workers));
    families.run(
        family -> arrivals.in(family.domain(), (key, exists) -> follow(family, key, exists)));
    outdatedRoots.answerNew(graph, workers);
    outdatedRoots.drain(this::refresh);
    var result = changed;
    changed = new ArrayList<>();
    endings.forEach(Runnable::run);
    endings.clear();
    graph.sweep();
    // Drops the copies of rows.
    graph.moveTo(new VisibleRows(next, ofPart));
    return result;
  }

  /**
   * Whether an update with these changes might run a query or change a domain. If not, the next
   * update need not include them. Only for use after the first update.
   */
  boolean isAffectedBy(List<Change> changes) {
    for (var change : changes) {
      if (graph.hasRead(change) || (hasDomain(change.kind()) && isInDomain(change))) {
        return true;
      }
    }
    return false;
  }

  private boolean isInDomain(Change change) {
    for (var domain : domains) {
      if (DomainChanges.includes(domain, change.before(), relations)
          || DomainChanges.includes(domain, change.after(), relations)) {
        return true;
      }
    }
    return false;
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

  /** Whether rows of a kind are the keys of a domain. */
  boolean hasDomain(Kind kind) {
    return feeds.watches(kind) || families.watches(kind);
  }

  private void addRelation(Relation<?, ?> relation, Set<Relation<?, ?>> listed) {
    relation.derivations().forEach(derivation -> addSources(derivation.sources(), listed));
    boolean links = partitions.stream().anyMatch(p -> p.links().contains(relation));
    var updater = updater(relation.facts(), listed);
    var values = new RelationState(relation, graph, links, updater::settled, this::moved);
    relations.put(relation, values);
    updater.add(values);
    endings.add(values::endUpdate);
    graph.add(relation, values);
    values.derive(relations);
  }

  private void addSources(List<?> sources, Set<Relation<?, ?>> listed) {
    for (var source : sources) {
      if (source instanceof Facts<?, ?> facts) {
        updater(facts, listed).keepChanges();
      } else if (source instanceof Relation<?, ?> relation && !relations.containsKey(relation)) {
        if (listed.contains(relation)) {
          throw new IllegalArgumentException(
              relation + " is listed after a relation that follows it");
        }
        addRelation(relation, listed);
      }
    }
  }

  private RelationUpdater updater(Facts<?, ?> facts, Set<Relation<?, ?>> listed) {
    if (!updaters.containsKey(facts)) {
      addSources(DomainChanges.sources(facts.of()), listed);
      updaters.put(facts, new RelationUpdater(facts, graph, feeds, feeds.size(), this::answered));
      feeds.add(facts.of(), updaters.get(facts));
      domains.add(facts.of());
    }
    return updaters.get(facts);
  }

  private void moved(Relation<?, ?> relation) {
    endings.add(relations.get(relation)::endUpdate);
    schedule(relation);
  }

  private void answered(Facts<?, ?> facts) {
    endings.add(updaters.get(facts)::endUpdate);
    schedule(facts);
  }

  private void schedule(Object source) {
    feeds.changed(source);
    families.changed(source);
  }

  private void refresh(Memo root) {
    var before = root.markNew(false) ? Optional.empty() : root.answer();
    graph.validate(root);
    // A memo keeps its answer if the new one is equal.
    if (before.isEmpty() ? !root.isEmpty() : before.get() != root.held()) {
      changed.add(changed(root.query(), before, root.answer()));
    }
  }

  @SuppressWarnings("unchecked")
  private static <V> Changed<V> changed(Query<V> root, Optional<?> before, Optional<?> after) {
    return new Changed<>(root, (Optional<V>) before, (Optional<V>) after);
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
    graph
        .release(query(family, key))
        .filter(root -> !root.markNew(false))
        .ifPresent(root -> changed.add(changed(root.query(), root.answer(), Optional.empty())));
  }

  @SuppressWarnings("unchecked")
  private static <K> Query<?> query(Roots<K, ?> family, Object key) {
    return family.query().apply((K) key);
  }
}
