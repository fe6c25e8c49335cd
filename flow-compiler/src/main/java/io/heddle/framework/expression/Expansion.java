package io.heddle.framework.expression;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Prerequisites;
import io.heddle.runtime.Threshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Converts clauses, of which a packet must fulfil at least one, to matches. */
final class Expansion {
  /** Number of matches from which a single set becomes a clause of its own. */
  private static final int LONG = 1024;

  /**
   * Fields that are prerequisites of other fields and have one value; each after its own
   * prerequisites.
   */
  private static final List<Field> NEEDED =
      List.of(Field.ETH_TYPE, Field.IP_PROTO, Field.ICMPV6_TYPE, Field.ICMPV6_CODE);

  /**
   * Fields that are no clause of a conjunction. The state of a connection belongs to its result, as
   * the prerequisites do.
   */
  private static final Set<Field> COMMON =
      Stream.concat(NEEDED.stream(), Stream.of(Field.CT_STATE)).collect(Sets.toImmutableEnumSet());

  private final ValueSets values;

  Expansion(ValueSets values) {
    this.values = values;
  }

  /** Converts each clause to matches, one per combination of its fields' masks. */
  List<Match> matches(List<Clause> clauses) throws BadExpression {
    long total = 0;
    for (var clause : clauses) {
      total = ValueSets.plus(total, size(clause));
    }
    check(total, Normalizer.MATCHES, clauses);
    var result = new LinkedHashSet<Match>();
    clauses.forEach(c -> result.addAll(matches(c)));
    return List.copyOf(result);
  }

  /**
   * Converts each clause to as few flows as possible: either all combinations of its sets, or a
   * conjunction if that is smaller.
   */
  List<Product> products(List<Clause> clauses) throws BadExpression {
    var result = new LinkedHashSet<Product>();
    long products = 0;
    long total = 0;
    for (var clause : clauses) {
      var sets = sets(clause);
      long sum = 1;
      for (var set : sets.sets().entrySet()) {
        sum = ValueSets.plus(sum, size(set));
      }
      long all = size(sets);
      boolean conjunction =
          open(sets)
              || all > Threshold.SHORT_VALUE_SET.of(LONG)
              || (sets.sets().size() > 1 && sum < all);
      var common = without(clause, sets);
      long commons = size(common);
      products = ValueSets.plus(products, ValueSets.times(commons, conjunction ? 1 : all));
      check(products, Normalizer.MATCHES, clauses);
      total = ValueSets.plus(total, ValueSets.times(commons, conjunction ? sum : all));
      check(total, Normalizer.FLOWS, clauses);
      if (conjunction) {
        matches(common).forEach(match -> result.add(product(match, sets)));
      } else {
        matches(clause).forEach(match -> result.add(new Product(match, List.of())));
      }
    }
    return List.copyOf(result);
  }

  private static boolean open(Clause clause) {
    return clause.sets().values().stream().anyMatch(ValueSets::open);
  }

  /**
   * Only the smallest clause contains the common match. The others contain just the prerequisites
   * of their field, so that rules with the same set have the same matches and share their flows.
   */
  private Product product(Match common, Clause sets) {
    var smallest =
        sets.sets().entrySet().stream()
            .filter(
                set ->
                    !ValueSets.open(set.getValue())
                        && size(set) <= Threshold.SHORT_VALUE_SET.of(LONG))
            .min(Comparator.comparingLong(this::size));
    var clauses = new ArrayList<Product.Clause>();
    if (smallest.isEmpty()) {
      clauses.add(new Product.Listed(List.of(common)));
    }
    for (var set : sets.sets().entrySet()) {
      var base = Optional.of(set).equals(smallest) ? common : needed(set.getKey(), common);
      clauses.add(
          ValueSets.open(set.getValue())
              ? new Product.Members(base, set.getKey(), values.name(set.getValue()))
              : new Product.Listed(extended(List.of(base), set)));
    }
    return new Product(common, clauses);
  }

  private static Match needed(Field field, Match common) {
    var match = Match.ALL;
    for (var needed : NEEDED) {
      var value = common.get(needed);
      if (!Prerequisites.met(field, match) && value.isPresent()) {
        match = match.and(needed, value.get().value());
      }
    }
    return match;
  }

  /** Fields with several values that can be clauses. */
  private Clause sets(Clause clause) {
    var sets = clause;
    for (var entry : clause.sets().entrySet()) {
      boolean single = !ValueSets.open(entry.getValue()) && size(entry) == 1;
      if (single || COMMON.contains(entry.getKey())) {
        sets = sets.without(entry.getKey());
      }
    }
    return sets;
  }

  private static Clause without(Clause clause, Clause sets) {
    var rest = clause;
    for (var field : sets.sets().keySet()) {
      rest = rest.without(field);
    }
    return rest;
  }

  private long size(Clause clause) {
    long size = 1;
    for (var entry : clause.sets().entrySet()) {
      size = ValueSets.times(size, size(entry));
    }
    return size;
  }

  /** Number of matches for a set; open ones do not count. */
  private long size(Map.Entry<Field, Integer> entry) {
    var field = entry.getKey();
    if (ValueSets.open(entry.getValue())) {
      return 1;
    }
    return field.maskable()
        ? values.masks(entry.getValue())
        : values.values(entry.getValue(), field.width());
  }

  private void check(long total, int limit, List<Clause> clauses) throws BadExpression {
    if (total > limit) {
      throw new BadExpression(tooMany(total, limit, clauses));
    }
  }

  private String tooMany(long total, int limit, List<Clause> clauses) {
    var why = new StringBuilder("it expands to ");
    why.append(total == Long.MAX_VALUE ? "far too many" : total).append(" matches, but ");
    why.append(limit).append(" is the limit");
    clauses.stream()
        .flatMap(c -> c.sets().entrySet().stream())
        .filter(e -> !e.getKey().maskable() && size(e) > limit)
        .map(Map.Entry::getKey)
        .findFirst()
        .ifPresentOrElse(
            f -> why.append("; it needs one for each value of ").append(f).append(remedy(f)),
            () -> why.append("; split the rule"));
    return why.toString();
  }

  /** Negated names such as {@code !ip.is_frag} match all other types of frames, too. */
  private static String remedy(Field field) {
    return field == Field.ETH_TYPE ? ", so add the types that you mean: ip && (…)" : ", so use ==";
  }

  private List<Match> matches(Clause clause) {
    var result = List.of(Match.ALL);
    for (var entry : clause.sets().entrySet()) {
      result = extended(result, entry);
    }
    return result;
  }

  /** Combines each match with each value of a field. */
  private List<Match> extended(List<Match> matches, Map.Entry<Field, Integer> entry) {
    var field = entry.getKey();
    var longer = new ArrayList<Match>();
    for (var match : matches) {
      if (field.maskable()) {
        values.eachMask(entry.getValue(), (b, m) -> longer.add(match.and(field, b, m)));
      } else {
        values.eachValue(
            entry.getValue(), field.width(), (b, m) -> longer.add(match.and(field, b, m)));
      }
    }
    return longer;
  }
}
