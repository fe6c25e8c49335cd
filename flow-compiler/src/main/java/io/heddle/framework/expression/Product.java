package io.heddle.framework.expression;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import java.util.List;
import java.util.Objects;

/**
 * Packets that match {@code common} and at least one match of each clause. The number of flows is
 * the sum of the clauses' sizes, not their product ({@link
 * io.heddle.framework.flow.Action.Conjunction}).
 *
 * @param common match that all packets must fulfil; one of the clauses contains it, too
 * @param clauses none, or at least two; no match is in two of them
 */
public record Product(Match common, List<Clause> clauses) {
  public Product {
    clauses = List.copyOf(clauses);
  }

  /** Several matches, of which a packet must fulfil at least one. */
  public sealed interface Clause {}

  /** A constant list of matches. */
  public static final class Listed implements Clause {
    private final List<Match> matches;

    /** Kept because lists may be long and are compared often. */
    private final int hash;

    public Listed(List<Match> matches) {
      this.matches = List.copyOf(matches);
      this.hash = this.matches.hashCode();
    }

    public List<Match> matches() {
      return matches;
    }

    @Override
    public boolean equals(Object other) {
      return this == other
          || (other instanceof Listed listed
              && hash == listed.hash
              && Objects.equals(matches, listed.matches));
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public String toString() {
      return matches.toString();
    }
  }

  /**
   * Packets whose field has a value from an address set ({@link Names#open}).
   *
   * @param base the prerequisites of the field
   */
  public record Members(Match base, Field field, String set) implements Clause {}
}
