package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.PacketSpace;
import io.heddle.engine.Engine;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.RelationOrder;
import io.heddle.feature.Features;
import io.heddle.feature.l3.StaticRoutes;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.topology.Relations;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LearnedRoute;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The queries of the analysis with their answers, for one snapshot at a time. Moving to another
 * snapshot, earlier or later, repeats only the queries that its differences affect. Not
 * thread-safe, and unusable after an exception.
 */
public final class AccessModel {
  /** Why answers are kept. Those of a question stay until the next one with the same purpose. */
  public enum Purpose {
    GUARDS,
    PLAN,
    OTHER
  }

  private final Engine engine = new Engine(relations(), Relations.PARTITIONS, List.of());
  private final Map<Purpose, Set<Query<?>>> kept = new EnumMap<>(Purpose.class);
  private final PacketSpace space;
  private final UnaryOperator<Duration> time;
  private Set<Query<?>> asked = new HashSet<>();
  private Snapshot snapshot = Snapshot.empty();

  /** The size of the configuration at the last plan. */
  private long plannedRows;

  public AccessModel() {
    this(UnaryOperator.identity());
  }

  /**
   * @param time turns a time of {@link AnalysisLimits} into the one that applies
   */
  public AccessModel(UnaryOperator<Duration> time) {
    this.time = time;
    engine.update(snapshot, List.of());
    space = engine.ask(new Packets.Shared()).space;
  }

  private static List<Relation<?, ?>> relations() {
    var all =
        Relation.all(
            Relations.ALL,
            Budget.relations(Features.ALL),
            ProviderAddresses.RELATIONS,
            new StaticRoutes().exports(),
            AclRules.RELATIONS,
            PortClass.RELATIONS,
            Neighbours.Learned.RELATIONS,
            List.of(PortEnd.SHARED, PhysicalSegment.PORTS, Party.Pods.IN_NAMESPACE));
    return RelationOrder.of(List.of(all));
  }

  /** Answers a question within the time limit. */
  public <V> V answer(Purpose purpose, Function<AccessModel, V> question) {
    var limit = kept.containsKey(purpose) ? AnalysisLimits.TIME : AnalysisLimits.FIRST_TIME;
    return answer(purpose, limit, question);
  }

  /**
   * Answers the question of a plan. It counts as a first plan if the last one had less than half of
   * its rows, and then gets the time to build the model.
   *
   * @param question gets whether it is a first plan
   */
  public <V> V plan(Snapshot before, Snapshot after, Function<Boolean, V> question) {
    long known = plannedRows;
    plannedRows = Configuration.size(before);
    boolean first = Math.max(plannedRows, Configuration.size(after)) > 2 * known;
    var limit = first ? AnalysisLimits.FIRST_PLAN_TIME : AnalysisLimits.PLAN_TIME;
    return answer(Purpose.PLAN, limit, model -> question.apply(first));
  }

  private <V> V answer(Purpose purpose, Duration limit, Function<AccessModel, V> question) {
    space.allow(time.apply(limit));
    asked = new HashSet<>(Set.of(new Packets.Shared()));
    var answer = question.apply(this);
    var earlier = kept.getOrDefault(purpose, Set.of());
    kept.put(purpose, asked);
    earlier.stream()
        .filter(query -> kept.values().stream().noneMatch(some -> some.contains(query)))
        .forEach(engine::release);
    return answer;
  }

  /** Answers a query, or returns the answer from an earlier snapshot if that is still valid. */
  public <V> V ask(Snapshot at, Query<V> query) {
    moveTo(at);
    asked.add(query);
    return engine.ask(query);
  }

  /** Runs a function that is no query, although it asks some. */
  public <V> V read(Snapshot at, Function<Reads, V> function) {
    return ask(at, new Once<>(function));
  }

  private static final class Once<V> implements Query<V> {
    private final Function<Reads, V> function;

    Once(Function<Reads, V> function) {
      this.function = function;
    }

    @Override
    public V answer(Reads network) {
      return function.apply(network);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Snapshots are compared only to save work.
  private void moveTo(Snapshot next) {
    if (next != snapshot) {
      // The model reads what routers may learn, never the many routes that they have learned.
      var changes = Difference.between(snapshot, next, kind -> kind.type() != LearnedRoute.class);
      engine.update(next.valid(), snapshot.validChanges(next, changes));
      snapshot = next;
    }
  }

  /** Number of queries run so far. */
  public long queriesRun() {
    return engine.queriesRun();
  }
}
