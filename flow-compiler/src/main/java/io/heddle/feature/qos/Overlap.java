package io.heddle.feature.qos;

import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Match;
import java.util.List;

/**
 * Finds out whether two rules can match the same packet. Large address sets count as if they
 * contained every address, and so do all sets once the comparison has taken too long.
 */
final class Overlap {
  /** Limit on compared pairs of matches, so that long lists cannot delay the compiler. */
  private static final int PAIRS = 1 << 14;

  private int left = PAIRS;

  private Overlap() {}

  static boolean of(List<Product> some, List<Product> others) {
    var overlap = new Overlap();
    return some.stream().anyMatch(one -> others.stream().anyMatch(two -> overlap.of(one, two)));
  }

  private boolean of(Product one, Product two) {
    return of(one.common(), two.common()) && agrees(one, two) && agrees(two, one);
  }

  private boolean of(Match one, Match two) {
    return left-- <= 0 || one.overlaps(two);
  }

  /** Whether each clause has a match that the other product allows. */
  private boolean agrees(Product one, Product two) {
    return one.clauses().stream()
        .allMatch(
            clause ->
                matches(clause).stream()
                    .anyMatch(match -> of(match, two.common()) && agrees(match, two)));
  }

  private boolean agrees(Match match, Product other) {
    return other.clauses().stream()
        .allMatch(clause -> matches(clause).stream().anyMatch(theirs -> of(match, theirs)));
  }

  private static List<Match> matches(Product.Clause clause) {
    return clause instanceof Product.Members members
        ? List.of(members.base())
        : ((Product.Listed) clause).matches();
  }
}
