package io.heddle.engine;

import io.heddle.engine.Relation.Pair;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.ObjIntConsumer;

/**
 * Pairs of a {@link Relation#derived} relation that follow from single pairs of other relations. A
 * query would read all values of a key again when one is added; a derivation sees only the new one.
 */
public final class Derivation<K, V> {
  private final List<Relation<?, ?>> sources;
  private final BiConsumer<Map<Relation<?, ?>, RelationState>, ObjIntConsumer<Pair<K, V>>> wiring;

  private Derivation(
      List<Relation<?, ?>> sources,
      BiConsumer<Map<Relation<?, ?>, RelationState>, ObjIntConsumer<Pair<K, V>>> wiring) {
    this.sources = sources;
    this.wiring = wiring;
  }

  /** Derives pairs from each key of the source with each of its values. */
  @SuppressWarnings("unchecked") // A state has the pairs of its relation.
  public static <A, B, K, V> Derivation<K, V> each(
      Relation<A, B> source, BiFunction<A, B, List<Pair<K, V>>> pairs) {
    return new Derivation<>(
        List.of(source),
        (states, target) ->
            states
                .get(source)
                .listen(
                    (pair, step) -> {
                      var derived = pairs.apply((A) pair.key(), (B) pair.value());
                      for (int i = 0; i < derived.size(); i++) {
                        target.accept(derived.get(i), step);
                      }
                    }));
  }

  /** The pairs of the source. */
  @SuppressWarnings("unchecked") // A state has the pairs of its relation.
  public static <K, V> Derivation<K, V> all(Relation<K, V> source) {
    return new Derivation<>(
        List.of(source),
        (states, target) ->
            states.get(source).listen((pair, step) -> target.accept((Pair<K, V>) pair, step)));
  }

  /** The pairs of the source, with keys and values exchanged. */
  public static <K, V> Derivation<K, V> inverse(Relation<V, K> source) {
    return each(source, (key, value) -> List.of(new Pair<>(value, key)));
  }

  /**
   * Derives a pair from each two values that the relations have for the same key. One change must
   * not reach both relations through derivations or unions alone, or it would count twice.
   */
  public static <J, A, B, K, V> Derivation<K, V> join(
      Relation<J, A> left, Relation<J, B> right, BiFunction<A, B, Pair<K, V>> pair) {
    return new Derivation<>(
        List.of(left, right),
        (states, target) -> {
          combine(states.get(left), states.get(right), pair, target);
          combine(states.get(right), states.get(left), (B b, A a) -> pair.apply(a, b), target);
        });
  }

  List<Relation<?, ?>> sources() {
    return sources;
  }

  /**
   * @param target gets each added pair with 1, and each removed one with -1
   */
  void connect(Map<Relation<?, ?>, RelationState> states, ObjIntConsumer<Pair<K, V>> target) {
    wiring.accept(states, target);
  }

  @SuppressWarnings("unchecked") // A state has the pairs of its relation.
  private static <A, B, K, V> void combine(
      RelationState changing,
      RelationState other,
      BiFunction<A, B, Pair<K, V>> combined,
      ObjIntConsumer<Pair<K, V>> target) {
    changing.listen(
        (pair, step) -> {
          for (var value : other.of(pair.key())) {
            target.accept(combined.apply((A) pair.value(), (B) value), step);
          }
        });
  }
}
