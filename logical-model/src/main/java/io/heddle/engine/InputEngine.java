package io.heddle.engine;

import java.util.HashMap;
import java.util.Map;

/**
 * Runs queries over data that is not in the store, such as the objects of another system. The owner
 * writes that data into {@link Input}s and {@link PairInput}s. The queries see no rows and no
 * relations. Not thread-safe.
 */
public final class InputEngine {
  /** A root query with an effect. An {@link Query#isEmpty} answer is its last one. */
  public interface Rule<V> extends Query<V> {
    /** Acts on a new answer. It may change inputs, as long as the answers settle. */
    void apply(V answer);
  }

  private final Graph graph = new Graph(false);
  private final OutdatedRoots outdated = new OutdatedRoots();
  private final Map<Rule<?>, Object> applied = new HashMap<>();

  public <K, V> Input<K, V> input() {
    return new Input<>(graph);
  }

  public <A, B> PairInput<A, B> pairs() {
    return new PairInput<>(graph);
  }

  /** Applies a rule in the next {@link #settle}, and again whenever its answer changes. */
  public void follow(Rule<?> rule) {
    var memo = graph.memo(rule);
    if (!memo.root()) {
      memo.markNew(true);
      memo.becomeRoot(outdated);
    }
  }

  /** Runs the queries that changed inputs affect, and applies the rules with other answers. */
  public void settle() {
    while (!outdated.isEmpty()) {
      outdated.drain(memo -> refresh(memo, (Rule<?>) memo.query()));
    }
    graph.sweep();
  }

  /** Number of queries run since the engine was created. */
  public long queriesRun() {
    return graph.queriesRun();
  }

  /** Number of cells: answers and what was read for them. */
  public int size() {
    return graph.size();
  }

  private <V> void refresh(Memo memo, Rule<V> rule) {
    memo.markNew(false);
    graph.validate(memo);
    @SuppressWarnings("unchecked")
    var answer = (V) memo.held();
    var before = applied.put(rule, answer);
    if (rule.isEmpty(answer)) {
      applied.remove(rule);
      graph.release(rule);
    }
    if (!answer.equals(before)) {
      rule.apply(answer);
    }
  }
}
