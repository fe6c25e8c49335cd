package io.heddle.framework.rule;

import io.heddle.engine.Reads;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.expression.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * The packets of a rule in one place. If flows cannot match them exactly, a rule that restricts
 * packets drops all that it could apply to ({@link Superset}), and any other rule has none.
 *
 * @param drops whether these are such a superset, which is dropped whatever the rule's action is
 * @param faults the causes, except those of {@link WrittenMatch#faults}
 */
public record RulePackets(List<Product> products, boolean drops, List<String> faults) {
  /** The end of the problem of a rule that drops a superset of its packets. */
  public static final String DROPS = "; until then it drops all packets that it could apply to";

  /**
   * @param restricts whether packets could pass that should not, if the rule had no effect
   */
  public static RulePackets of(
      WrittenMatch written, boolean restricts, Superset.Conversion conversion, Reads network) {
    var expression = written.packets(restricts);
    if (expression.isEmpty()) {
      return new RulePackets(List.of(), false, List.of());
    }
    var causes = new LinkedHashSet<String>();
    var known = withoutIncompleteSets(expression.get(), restricts, network, causes);
    if (!restricts && !causes.isEmpty()) {
      return new RulePackets(List.of(), false, problems("; until then it has no effect", causes));
    }
    List<Product> products;
    try {
      products = conversion.products(known);
    } catch (BadExpression e) {
      causes.add(e.getMessage());
      products = restricts ? Superset.products(known, conversion) : List.of();
    }
    boolean exact = written.expression().isPresent() && causes.isEmpty();
    return new RulePackets(products, restricts && !exact, problems(restricts ? DROPS : "", causes));
  }

  /**
   * @throws BadExpression if packets could pass that should not, because a set lacks members
   */
  public static void checkSets(Expression expression, boolean restricts, Reads network)
      throws BadExpression {
    var causes = new ArrayList<String>();
    withoutIncompleteSets(expression, restricts, network, causes);
    if (!causes.isEmpty()) {
      throw new BadExpression(causes.get(0));
    }
  }

  /** The missing members of a set matter where a rule restricts them, or permits all others. */
  private static Expression withoutIncompleteSets(
      Expression expression, boolean restricts, Reads network, Collection<String> causes) {
    if (!expression.hasValue(Value.AddressSet.class::isInstance)) {
      return expression;
    }
    return Superset.without(
        expression,
        (compare, equal) -> {
          var found = new ArrayList<String>();
          for (var value : compare.values()) {
            if (equal == restricts
                && value instanceof Value.AddressSet set
                && AddressSets.incomplete(set.name(), network)) {
              found.add(set + " has invalid or too many addresses; change the set");
            }
          }
          causes.addAll(found);
          return !found.isEmpty();
        });
  }

  private static List<String> problems(String effect, Collection<String> causes) {
    return causes.isEmpty()
        ? List.of()
        : causes.stream().map(cause -> "match: " + cause + effect).toList();
  }
}
