package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.schema.Index;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A set of keys that each have one root, or one fact. A key outside it costs no query and no cell,
 * so a feature's domain should have only the rows that use the feature.
 */
public sealed interface Domain<K> {
  /**
   * Rows of a kind, by UUID.
   *
   * @param gate a relation without whose key there are none
   */
  record Rows(Kind kind, Predicate<Message> test, Optional<Relation<Once, ?>> gate)
      implements Domain<UUID> {}

  /** The rows with a value in an index that is a key of a relation. */
  record Indexed(Index index, Relation<String, ?> values) implements Domain<UUID> {}

  /** Each key for which a relation has values. */
  record Keys<K>(Relation<K, ?> relation) implements Domain<K> {}

  /** The keys that follow from the answers of facts. */
  record Answers<A, K>(Facts<?, A> facts, Function<A, Optional<K>> key) implements Domain<K> {}

  /** A single key that always exists. */
  record Once() implements Domain<Once> {}

  static Domain<UUID> rows(Class<? extends Message> type) {
    return rows(type, row -> true);
  }

  /** The rows that pass a test, which must be a quick and pure function. */
  static <T extends Message> Domain<UUID> rows(Class<T> type, Predicate<T> test) {
    return new Rows(Schema.rows().kind(type), row -> test.test(type.cast(row)), Optional.empty());
  }

  /** All rows of a kind while a relation has values, and otherwise none. */
  static Domain<UUID> rowsWhile(Relation<Once, ?> gate, Class<? extends Message> type) {
    return new Rows(Schema.rows().kind(type), row -> true, Optional.of(gate));
  }

  /** The ports of the switches that are keys of a relation. Other ports cost no cell. */
  static Domain<UUID> portsOf(Relation<String, ?> switches) {
    return new Indexed(
        Schema.rows().kind(LogicalSwitchPort.class).index("logical_switch"), switches);
  }

  static <K> Domain<K> keys(Relation<K, ?> relation) {
    return new Keys<>(relation);
  }

  /** The keys that follow from single pairs of a relation. */
  static <A, B, K> Domain<K> pairs(Relation<A, B> relation, BiFunction<A, B, Optional<K>> key) {
    var keys =
        Derivation.each(
            relation,
            (A a, B b) ->
                key.apply(a, b).map(one -> List.of(new Pair<>(one, one))).orElse(List.of()));
    return keys(Relation.derived("PAIRS_OF_" + relation, List.of(keys)));
  }

  /**
   * Some subjects of facts.
   *
   * @param key returns the subject that an answer is about, if it belongs to the domain
   */
  static <A, K> Domain<K> of(Facts<?, A> facts, Function<A, Optional<K>> key) {
    return new Answers<>(facts, key);
  }

  /** The values that a relation has for some keys, such as the ports of some switches. */
  static <K, V> Domain<V> under(Domain<K> keys, Relation<K, V> relation) {
    var chosen = Relation.of("CHOSEN_IN_" + relation, keys);
    var values = Derivation.join(chosen, relation, (key, value) -> new Pair<>(value, key));
    return keys(Relation.derived("VALUES_OF_" + relation, List.of(values)));
  }
}
