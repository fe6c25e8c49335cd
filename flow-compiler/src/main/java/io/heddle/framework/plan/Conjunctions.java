package io.heddle.framework.plan;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Contribution;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Feature.Rule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The conjunctive flows of one feature, for rules over several sets, such as addresses and ports.
 * Rules with a common clause share its flows, and clauses with a common match share one flow. The
 * members of an address set are read in buckets, so a rule does not depend on them.
 *
 * <p>The feature lists the {@link #relations} and the {@link #rule}, and emits the {@link #result}
 * of each product itself.
 */
public final class Conjunctions {
  /**
   * Numbers for the conjunctions of one rule. They are unique among the rules that can match the
   * same packet in one table.
   *
   * @param rule key of the rule's row
   * @param bits the number of bits for the index of a product within the rule
   */
  public record Numbers(int rule, int bits) {
    /** The usual numbers, for up to 65,535 rules. */
    public static Numbers of(int rule) {
      return new Numbers(rule, 16);
    }

    int of(Product product, int index) {
      // A rule without a key has no conjunctions.
      if (rule <= 0 || rule >>> (Integer.SIZE - bits) != 0 || index >>> bits != 0) {
        throw new IllegalArgumentException("no conjunction " + rule + "/" + index + " " + product);
      }
      return (rule << bits) | index;
    }
  }

  /** Where the flows of a rule are. */
  public record Place(Layer layer, Table table, Priority priority, Match here) {}

  /**
   * One clause of one or more conjunctions.
   *
   * @param members the address set that it refers to, if any
   */
  public record Clause(Place place, Product.Clause matches, Optional<AddressSource> members) {}

  /** Part of a clause, which is read at once. */
  private record Share(Clause clause, int bucket) {}

  /** A flow that is part of one or more clauses. */
  private record Part(Layer layer, Table table, Priority priority, Match match) {}

  private static final Comparator<Action.Conjunction> ORDER =
      Comparator.comparingInt(Action.Conjunction::id).thenComparingInt(Action.Conjunction::clause);

  /** The most conjunctions in one flow. They fill half of the longest OpenFlow message. */
  private static final int IN_FLOW = 2_048;

  /** From this bit on, {@link Field#DATAPATH} is always 0, and no place has a mask of its own. */
  private static final int SPARE_BIT = Integer.SIZE + 1;

  private static final Product.Clause ALL_PACKETS = new Product.Listed(List.of(Match.ALL));

  private final Relation<Clause, Action.Conjunction> clauses;
  private final Relation<Share, Clause> shares;
  private final Relation<Part, Clause> parts;

  /**
   * @param name prefix for the names of the relations
   * @param rules the subjects that have rules
   * @param contribution the clauses of one subject, from {@link #clauses}
   */
  public <S> Conjunctions(
      String name, Domain<S> rules, Contribution<S, Clause, Action.Conjunction> contribution) {
    this.clauses = new Relation<>(name + "_CLAUSES", rules, contribution);
    this.shares = new Relation<>(name + "_SHARES", Domain.keys(clauses), Conjunctions::sharesOf);
    this.parts = new Relation<>(name + "_PARTS", Domain.keys(shares), Conjunctions::partsOf);
  }

  public List<Relation<?, ?>> relations() {
    return List.of(clauses, shares, parts);
  }

  /** Creates the flow of each match that is part of any clause; several if it is part of many. */
  public Rule<?> rule() {
    return Rule.forEach(
        Domain.keys(parts),
        (part, network, out) -> {
          var conjunctions = new ArrayList<Action.Conjunction>();
          network
              .related(parts, part)
              .forEach(clause -> conjunctions.addAll(network.related(clauses, clause)));
          conjunctions.sort(ORDER);
          var portions = Lists.partition(conjunctions, IN_FLOW);
          for (int i = 0; i < portions.size(); i++) {
            var match = i == 0 ? part.match() : variant(part.match(), i);
            out.flow(
                part.layer(),
                Flow.of(part.table(), part.priority(), match, List.copyOf(portions.get(i))));
          }
        });
  }

  /** Matches the same packets with another mask, so that a switch keeps both flows. */
  private static Match variant(Match match, long number) {
    var fields = match.fields();
    var own = match.get(Field.DATAPATH).orElse(new Match.Masked(Bits.ZERO, Bits.ZERO));
    var mask = Bits.of(own.mask().low() ^ (number << SPARE_BIT));
    fields.put(Field.DATAPATH, new Match.Masked(own.value(), mask));
    var variant = Match.ALL;
    for (var field : fields.entrySet()) {
      variant = variant.and(field.getKey(), field.getValue().value(), field.getValue().mask());
    }
    return variant;
  }

  private static List<Pair<Share, Clause>> sharesOf(Clause clause, Reads network) {
    var buckets = clause.members().map(members -> members.buckets(network)).orElse(List.of(0));
    return buckets.stream().map(bucket -> new Pair<>(new Share(clause, bucket), clause)).toList();
  }

  private static List<Pair<Part, Clause>> partsOf(Share share, Reads network) {
    var clause = share.clause();
    var place = clause.place();
    // At this point no packet has an ID. Matching 0 distinguishes this flow from another rule's
    // flow with the same match.
    var here = place.here().and(Field.CONJUNCTION, 0);
    return matches(here, share, network)
        .map(match -> new Part(place.layer(), place.table(), place.priority(), match))
        .map(part -> new Pair<>(part, clause))
        .toList();
  }

  private static Stream<Match> matches(Match here, Share share, Reads network) {
    if (share.clause().matches() instanceof Product.Members set) {
      var members = share.clause().members().orElseThrow().members(share.bucket(), network);
      return set.matches(here, members).stream();
    }
    return ((Product.Listed) share.clause().matches()).matches().stream().map(here::and);
  }

  /**
   * Returns the match of the flow that decides about a product's packets.
   *
   * @param here match that all products of the rule share
   */
  public static Match result(Product product, Numbers numbers, int number, Match here) {
    var common = here.and(product.common());
    return product.clauses().isEmpty()
        ? common
        : common.and(Field.CONJUNCTION, Integer.toUnsignedLong(numbers.of(product, number)));
  }

  /**
   * Returns the clauses of a product.
   *
   * @param sets finds address sets by name
   */
  public static List<Pair<Clause, Action.Conjunction>> clauses(
      Product product,
      Numbers numbers,
      int number,
      Place place,
      Function<String, AddressSource> sets) {
    return numbered(placed(product.clauses(), place, sets), numbers.of(product, number));
  }

  /**
   * The same for a product that has this number in all places of its rule. Its clauses have their
   * flows once, on all chassis. One more clause has a flow for each place.
   */
  public static List<Pair<Clause, Action.Conjunction>> sharedClauses(
      Product product,
      Numbers numbers,
      int number,
      Place place,
      Function<String, AddressSource> sets) {
    var everywhere = new Place(new Layer.Pipeline(), place.table(), place.priority(), Match.ALL);
    var all = new ArrayList<>(placed(product.clauses(), everywhere, sets));
    all.add(new Clause(place, ALL_PACKETS, Optional.empty()));
    return numbered(all, numbers.of(product, number));
  }

  /** Returns the clauses in a place, for a caller that numbers its conjunctions itself. */
  public static List<Clause> placed(
      List<Product.Clause> clauses, Place place, Function<String, AddressSource> sets) {
    var all = new ArrayList<Clause>();
    for (var clause : clauses) {
      var source =
          clause instanceof Product.Members members
              ? Optional.of(sets.apply(members.set()))
              : Optional.<AddressSource>empty();
      all.add(new Clause(place, clause, source));
    }
    return all;
  }

  private static List<Pair<Clause, Action.Conjunction>> numbered(List<Clause> all, int id) {
    return IntStream.range(0, all.size())
        .mapToObj(i -> new Pair<>(all.get(i), new Action.Conjunction(id, i, all.size())))
        .toList();
  }
}
