package io.heddle.framework.plan;

import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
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
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The conjunctive flows of one feature, for rules over several sets, such as addresses and ports.
 * Rules with a common clause share its flows, and clauses with a common match share one flow. The
 * members of an address set are read in buckets, so a rule does not depend on them, and are kept
 * once for all places ({@link SetFlows}).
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

  /** Flows that are part of one or more clauses. */
  private sealed interface Part {}

  /** The flow of a listed match. */
  private record Single(Layer layer, Table table, Priority priority, Match match) implements Part {}

  /** The flows for one bucket of all sets that a field is compared with in a place. */
  private record Bucket(Place place, Match base, Field field, int number) implements Part {}

  /** The values in a bucket of a set, each once and in order. All places of the set share them. */
  private record ValuesOf(AddressSource set, int bucket, int width)
      implements Query<List<Match.Masked>> {
    @Override
    public List<Match.Masked> answer(Reads network) {
      var values = new TreeSet<>(VALUES);
      set.members(bucket, network).forEach(member -> values.addAll(member.values(width)));
      return List.copyOf(values);
    }
  }

  private static final Comparator<Bits> BITS =
      Comparator.comparingLong(Bits::high).thenComparingLong(Bits::low);

  private static final Comparator<Match.Masked> VALUES =
      Comparator.comparing(Match.Masked::value, BITS).thenComparing(Match.Masked::mask, BITS);

  private static final Comparator<Action.Conjunction> ORDER =
      Comparator.comparingInt(Action.Conjunction::id).thenComparingInt(Action.Conjunction::clause);

  /** The most conjunctions in one flow. They fill half of the longest OpenFlow message. */
  private static final int IN_FLOW = 2_048;

  /** From this bit on, {@link Field#DATAPATH} is always 0, and no place has a mask of its own. */
  private static final int SPARE_BIT = Integer.SIZE + 1;

  /** The variant for members of sets, so that a listed match has a flow of its own. */
  private static final long OF_SETS = 1L << (Long.SIZE - 1 - SPARE_BIT);

  private static final Product.Clause ALL_PACKETS = new Product.Listed(List.of(Match.ALL));

  private final Relation<Clause, Action.Conjunction> clauses;

  private final Relation<Part, Clause> parts;

  /**
   * @param name prefix for the names of the relations
   * @param rules the subjects that have rules
   * @param contribution the clauses of one subject, from {@link #clauses}
   */
  public <S> Conjunctions(
      String name, Domain<S> rules, Contribution<S, Clause, Action.Conjunction> contribution) {
    this.clauses = new Relation<>(name + "_CLAUSES", rules, contribution);

    this.parts = new Relation<>(name + "_PARTS", Domain.keys(clauses), Conjunctions::partsOf);
  }

  public List<Relation<?, ?>> relations() {
    return List.of(clauses, parts);
  }

  /** Creates the flow of each match that is part of any clause; several if it is part of many. */
  public Rule<?> rule() {
    return Rule.forEach(
        Domain.keys(parts),
        (part, network, out) -> {
          switch (part) {
            case Single one ->
                flows(one, 0, network.related(parts, part), network)
                    .forEach(flow -> out.flow(one.layer(), flow));
            case Bucket bucket -> out.flows(bucket.place().layer(), flows(bucket, network));
          }
        });
  }

  /** The flows of a match that is part of these clauses. */
  private List<Flow> flows(Single part, long variant, Collection<Clause> of, Reads network) {
    var conjunctions = new ArrayList<Action.Conjunction>();
    of.forEach(clause -> conjunctions.addAll(network.related(clauses, clause)));
    conjunctions.sort(ORDER);
    var flows = new ArrayList<Flow>(1);
    for (var portion : Lists.partition(conjunctions, IN_FLOW)) {
      long number = variant + flows.size();
      var match = number == 0 ? part.match() : variant(part.match(), number);
      flows.add(Flow.of(part.table(), part.priority(), match, List.copyOf(portion)));
    }
    return flows;
  }

  private SetFlows flows(Bucket bucket, Reads network) {
    var place = bucket.place();
    var match = unnumbered(place).and(bucket.base());
    var part = new Single(place.layer(), place.table(), place.priority(), match);
    // Shared sets have one conjunction, and their ID in the mask.
    long variant = place.layer() instanceof Layer.Sets ? 0 : OF_SETS;
    var sets = List.copyOf(network.related(parts, bucket));
    var runs = new ArrayList<SetFlows.Run>();
    bySets(sets, bucket, network)
        .forEach(
            (some, values) ->
                flows(part, variant, some.stream().mapToObj(sets::get).toList(), network)
                    .forEach(flow -> runs.add(new SetFlows.Run(flow, bucket.field(), values))));
    return new SetFlows(runs);
  }

  /** Groups the values of a bucket by the positions of the sets that have them. */
  private static Map<BitSet, List<Match.Masked>> bySets(
      List<Clause> sets, Bucket bucket, Reads network) {
    var values = new ArrayList<List<Match.Masked>>();
    for (var clause : sets) {
      var set = clause.members().orElseThrow();
      values.add(network.ask(new ValuesOf(set, bucket.number(), bucket.field().width())));
    }
    if (values.size() == 1) {
      return values.getFirst().isEmpty()
          ? Map.of()
          : Map.of(BitSet.valueOf(new long[] {1}), values.getFirst());
    }
    var owners = new TreeMap<Match.Masked, BitSet>(VALUES);
    for (int i = 0; i < values.size(); i++) {
      for (var value : values.get(i)) {
        owners.computeIfAbsent(value, _ -> new BitSet()).set(i);
      }
    }
    var groups = new LinkedHashMap<BitSet, List<Match.Masked>>();
    owners.forEach(
        (value, some) -> groups.computeIfAbsent(some, _ -> new ArrayList<>()).add(value));
    return groups;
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

  private static List<Pair<Part, Clause>> partsOf(Clause clause, Reads network) {
    var place = clause.place();
    var here = unnumbered(place);
    Stream<Part> parts =
        switch (clause.matches()) {
          case Product.Members set ->
              clause.members().orElseThrow().buckets(network).stream()
                  .map(number -> new Bucket(place, set.base(), set.field(), number));
          case Product.Listed listed ->
              listed.matches().stream()
                  .map(here::and)
                  .map(match -> new Single(place.layer(), place.table(), place.priority(), match));
        };
    return parts.map(part -> new Pair<>(part, clause)).toList();
  }

  /**
   * No packet has an ID yet when it meets a clause. Matching 0 distinguishes this flow from another
   * rule's flow with the same match.
   */
  private static Match unnumbered(Place place) {
    return place.here().and(Field.CONJUNCTION, 0);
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
