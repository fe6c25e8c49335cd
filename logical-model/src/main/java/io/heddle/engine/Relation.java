package io.heddle.engine;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An index over derived facts. Each subject, such as each row of a kind, contributes pairs; a key's
 * values are those of all subjects together. A change of one subject affects only the keys of its
 * own pairs, however many subjects share a key. A relation may read relations that are updated
 * before it ({@link RelationOrder}), and its subjects may be the keys of one.
 */
public final class Relation<K, V> {
  /** Joins lists of relations, in their order. */
  @SafeVarargs
  public static List<Relation<?, ?>> all(List<? extends Relation<?, ?>>... lists) {
    var all = new ArrayList<Relation<?, ?>>();
    for (var list : lists) {
      all.addAll(list);
    }
    return List.copyOf(all);
  }

  /** One value under one key. */
  public record Pair<K, V>(K key, V value) {}

  /** The pairs that one subject contributes; a pure function of what it reads. */
  @FunctionalInterface
  public interface Contribution<S, K, V> {
    Collection<Pair<K, V>> pairs(S subject, Reads reads);
  }

  /** The contribution of one subject as a query. */
  private record Contributed<S, K, V>(Relation<K, V> relation, Contribution<S, K, V> of, S subject)
      implements Query<Collection<Pair<K, V>>> {
    @Override
    public Collection<Pair<K, V>> answer(Reads reads) {
      var pairs = of.pairs(subject, reads);
      return pairs.isEmpty() ? List.of() : List.copyOf(pairs);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Contributed<?, ?, ?> that
          && relation == that.relation
          && subject.equals(that.subject);
    }

    @Override
    public int hashCode() {
      return 31 * relation.hashCode() + subject.hashCode();
    }
  }

  private final String name;
  private final Facts<?, ?> facts;
  private final Function<Object, Collection<Pair<K, V>>> pairs;
  private final Optional<Comparator<? super V>> order;
  private final Optional<Relation<K, V>> union;
  private final List<Derivation<K, V>> derivations;

  /** Derives the relation from a query about each row that only this relation uses. */
  public Relation(String name, Class<? extends Message> of, Contribution<UUID, K, V> contribution) {
    this(name, Domain.rows(of), contribution);
  }

  /** Derives the relation from a query about each key of a domain that only this relation uses. */
  @SuppressWarnings("unchecked")
  public <S> Relation(String name, Domain<S> of, Contribution<S, K, V> contribution) {
    this.name = name;
    this.facts = new Facts<>(of, subject -> new Contributed<>(this, contribution, subject));
    this.pairs = answer -> (Collection<Pair<K, V>>) answer;
    this.order = Optional.empty();
    this.union = Optional.empty();
    this.derivations = List.of();
  }

  /**
   * Derives the relation from facts that are computed anyway.
   *
   * @param pairs the pairs that follow from the answer about a subject, and from nothing else
   */
  @SuppressWarnings("unchecked")
  public <A> Relation(String name, Facts<?, A> facts, Function<A, Collection<Pair<K, V>>> pairs) {
    this.name = name;
    this.facts = facts;
    this.pairs = answer -> pairs.apply((A) answer);
    this.order = Optional.empty();
    this.union = Optional.empty();
    this.derivations = List.of();
  }

  private Relation(
      Relation<K, V> like,
      Optional<Comparator<? super V>> order,
      Optional<Relation<K, V>> union,
      List<Derivation<K, V>> derivations) {
    this.name = like.name;
    this.facts = like.facts;
    this.pairs = like.pairs;
    this.order = order;
    this.union = union;
    this.derivations = derivations;
  }

  /**
   * Creates a relation that has the pairs of all its {@link #part parts}. So code can read what
   * other code contributes without depending on it.
   */
  public static <K, V> Relation<K, V> union(String name) {
    return new Relation<>(name, new Domain.Once(), (once, reads) -> List.of());
  }

  /**
   * Creates a relation with the pairs of all derivations. It must be listed after their sources.
   */
  public static <K, V> Relation<K, V> derived(String name, List<Derivation<K, V>> derivations) {
    return new Relation<>(
        Relation.<K, V>union(name), Optional.empty(), Optional.empty(), List.copyOf(derivations));
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // The list copies the array.
  public static <K, V> Relation<K, V> derived(String name, Derivation<K, V>... derivations) {
    return derived(name, List.of(derivations));
  }

  /** Creates a relation that maps each subject to its values. */
  public static <S, V> Relation<S, V> ofSubjects(
      String name, Domain<S> of, BiFunction<S, Reads, Stream<V>> values) {
    return new Relation<>(
        name, of, (one, reads) -> values.apply(one, reads).map(v -> new Pair<>(one, v)).toList());
  }

  /** Creates a relation that finds each subject by its keys. */
  public static <K, S> Relation<K, S> toSubjects(
      String name, Domain<S> of, BiFunction<S, Reads, Stream<K>> keys) {
    return new Relation<>(
        name, of, (one, reads) -> keys.apply(one, reads).map(k -> new Pair<>(k, one)).toList());
  }

  /** Creates a relation that has all subjects under a single key. */
  public static <S> Relation<Domain.Once, S> listing(String name, Domain<S> of) {
    return new Relation<>(name, of, (one, reads) -> List.of(new Pair<>(new Domain.Once(), one)));
  }

  /** Creates a relation that maps each key of a domain to itself. */
  public static <K> Relation<K, K> of(String name, Domain<K> keys) {
    return new Relation<>(name, keys, (key, reads) -> List.of(new Pair<>(key, key)));
  }

  /** Returns the given relation as a part of this {@link #union}. It can also be read alone. */
  public Relation<K, V> part(Relation<K, V> relation) {
    return new Relation<>(relation, relation.order, Optional.of(this), relation.derivations);
  }

  /** Returns the relation with each key's values in order, for {@link Reads#first}. */
  public static <K, V extends Comparable<V>> Relation<K, V> inOrder(Relation<K, V> relation) {
    return new Relation<>(
        relation, Optional.of(Comparator.<V>naturalOrder()), relation.union, relation.derivations);
  }

  /** Order of each key's values, if they have one. */
  Optional<Comparator<? super V>> order() {
    return order;
  }

  /** The union that this relation is a part of. */
  Optional<Relation<K, V>> partOf() {
    return union;
  }

  List<Derivation<K, V>> derivations() {
    return derivations;
  }

  Facts<?, ?> facts() {
    return facts;
  }

  /** The pairs that follow from one answer of the facts' query. */
  Collection<Pair<K, V>> pairs(Object answer) {
    return pairs.apply(answer);
  }

  @Override
  public String toString() {
    return name;
  }
}
