package io.heddle.framework.expression;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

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
  public record Members(Match base, Field field, String set) implements Clause {
    /**
     * The matches for some of the set's members. Members that do not fit the field have none.
     *
     * @param here match that all of them contain
     */
    public List<Match> matches(Match here, Collection<Member> members) {
      var all = here.and(base);
      return members.stream()
          .filter(member -> member.fits(field.width()))
          .flatMap(member -> matches(all, member))
          .toList();
    }

    private Stream<Match> matches(Match all, Member member) {
      var mask = member.mask().orElse(field.all());
      if (!mask.isZero()) {
        return Stream.of(all.and(field, member.bits(), mask));
      }
      // Two halves, because another clause may have the match for all packets.
      var half = Bits.of(1).shiftLeft(field.width() - 1);
      return Stream.of(all.and(field, Bits.ZERO, half), all.and(field, half, half));
    }
  }
}
