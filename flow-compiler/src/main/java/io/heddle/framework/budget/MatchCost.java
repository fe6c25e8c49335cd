package io.heddle.framework.budget;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.heddle.engine.Reads;
import io.heddle.framework.budget.Bill.Charge;
import io.heddle.framework.expression.CheapSuperset;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Names;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.PortGroups;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Estimates the flows of a rule. It expands the match at most once, for all places of the rule
 * together, and keeps only numbers.
 *
 * @param match see {@link #meant}
 * @param restricts see {@link RulePackets}
 */
public record MatchCost(UUID rule, Expression match, boolean restricts, Reads network) {
  /** The answers about a rule in one place take as much memory as so many flows. */
  private static final int PLACE = 2;

  /** A match with more alternatives, or with other comparisons than {@code ==}, is expanded. */
  private static final int PLAIN = 4;

  /** A rule with more shared sets pays for them alone, so that its bill stays short. */
  private static final int SHARED = 16;

  /** A port with a gateway counts as resident on its standby gateways too. */
  private static final int GATEWAYS = 3;

  /** The packets of a match, and more where it is not valid or has variables. */
  public static Expression meant(String text, Reads network) {
    return WrittenMatch.of(text, Optional.empty(), network)
        .superset()
        .orElseGet(() -> Superset.ofText(text));
  }

  /**
   * The number of chassis for which a rule has flows of their own; empty if all have the same.
   *
   * @param present counts the chassis that have the rule's switches or router
   */
  public OptionalLong chassis(String text, LongSupplier present) {
    if (Templates.isMatch(text)) {
      return OptionalLong.of(present.getAsLong());
    } else if (!match.has(Expression.Resident.class::isInstance)) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(
        match.possibleElsewhere()
            ? present.getAsLong()
            : (long) GATEWAYS * match.residents().size());
  }

  /** Counts the chassis with ports in some switches; a chassis may count more than once. */
  public static long chassisOf(Stream<UUID> switches, Reads network) {
    long sum = switches.mapToLong(in -> network.related(BoundPorts.CHASSIS_OF, in).size()).sum();
    return sum <= Bill.FREE ? sum : Math.min(sum, network.all(Chassis.class).size());
  }

  /** For a rule with a flow for each combination of its values, in each place. */
  public List<Charge> combined(long places) {
    long flows =
        isPositive(match)
            ? combinations(match, this::values)
            : flows(converted(some -> singles(some.matches(new Estimated(network, _ -> false)))));
    return own(places * (PLACE + flows), Map.of());
  }

  /** For a rule that lists the members of all its sets, in each place. */
  public List<Charge> listed(long places) {
    return own(places * (PLACE + flows(products(_ -> false))), Map.of());
  }

  /** For a rule with its own flows of large sets, in each place. */
  public List<Charge> inEach(long places) {
    if (isPlain()) {
      return plain(places);
    }
    var products = products(this::isLarge);
    return own(places * (PLACE + flows(products)), copies(clauses(products), places));
  }

  /** For a rule whose places have all lists and sets in common. */
  public List<Charge> once(long places) {
    var products = products(name -> AddressSets.named(name, network).isPresent());
    return own(
        places * (PLACE + 2L * products.size()) + flows(products), copies(clauses(products), 1));
  }

  /**
   * For a rule that shares the flows of large sets with other rules.
   *
   * @param table is equal for the rules that can share flows
   * @param shared returns the clauses of a product that these rules must have in common
   */
  public List<Charge> sharing(
      long places, Object table, Function<Product, List<Product.Clause>> shared) {
    if (isPlain()) {
      return plain(places);
    }
    var products = products(this::isLarge);
    var sets = new LinkedHashSet<Charge>();
    for (var product : products) {
      var copies = copies(product.clauses().stream(), 1);
      if (!copies.isEmpty()) {
        sets.add(new Charge(List.of(table, fingerprint(shared.apply(product))), 0, copies));
      }
    }
    long flows = places * (PLACE + flows(products));
    if (sets.size() <= SHARED) {
      return Stream.concat(own(flows, Map.of()).stream(), sets.stream()).toList();
    }
    var all = new HashMap<AddressSource, Long>();
    sets.forEach(one -> one.copies().forEach((set, count) -> all.merge(set, count, Long::sum)));
    return own(flows, all);
  }

  /**
   * Adds the flows for port groups in a rule of whole switches: one for each scope, or for each
   * port at the other end of a frame.
   */
  public List<Charge> withGroups(List<Charge> charges, RuleSet set) {
    long flows = 0;
    for (var compare : match.comparisons().toList()) {
      boolean senders =
          set == RuleSet.LEAVING
              && compare.symbol() instanceof Symbol.Port port
              && port.field() == Field.INPORT;
      for (var value : compare.values()) {
        if (value instanceof Value.PortGroup named) {
          for (var group : network.index(PortGroup.class, "name", named.name())) {
            flows +=
                senders
                    ? network.index(LogicalSwitchPort.class, "port_groups", "" + group).size()
                    : network.related(PortGroups.SCOPES_OF, group).size();
          }
        }
      }
    }
    var all = new ArrayList<>(charges);
    all.add(new Charge(List.of(rule), flows, Map.of()));
    return all;
  }

  /** Unlike their hash codes, it is the same on all members. */
  private static long fingerprint(List<Product.Clause> clauses) {
    return Hashing.farmHashFingerprint64().hashUnencodedChars(clauses.toString()).asLong();
  }

  private List<Charge> own(long flows, Map<AddressSource, Long> copies) {
    return List.of(new Charge(rule, flows, copies));
  }

  private boolean isLarge(String set) {
    return AddressSets.large(set, network);
  }

  private boolean isPlain() {
    return isPositive(match)
        && combinations(match, _ -> 1) <= PLAIN
        && !match.hasValue(value -> value instanceof Value.AddressSet set && isLarge(set.name()));
  }

  private List<Charge> plain(long places) {
    long further = match.comparisons().mapToLong(one -> Math.max(0, values(one) - 1)).sum();
    return own(places * (PLACE + combinations(match, _ -> 1) + further), Map.of());
  }

  private static boolean isPositive(Expression match) {
    return !match.has(
        part ->
            part instanceof Expression.Not
                || (part instanceof Compare compare && !CheapSuperset.isPositive(compare)));
  }

  /** Stops at the most that a valid match can have. */
  private static long combinations(Expression match, ToLongFunction<Compare> values) {
    long count =
        switch (match) {
          case Expression.All all -> {
            long product = 1;
            for (var part : all.parts()) {
              product = Math.min(Expression.MATCHES, product * combinations(part, values));
            }
            yield product;
          }
          case Expression.Any any ->
              any.parts().stream().mapToLong(part -> combinations(part, values)).sum();
          case Compare compare -> values.applyAsLong(compare);
          default -> 1;
        };
    return Math.min(Expression.MATCHES, count);
  }

  private long values(Compare compare) {
    long count = 0;
    for (var value : compare.values()) {
      count +=
          value instanceof Value.AddressSet set
              ? AddressSets.named(set.name(), network).map(one -> one.size(network)).orElse(0)
              : 1;
    }
    return count;
  }

  private List<Product> products(Predicate<String> open) {
    var names = new Estimated(network, open);
    return converted(some -> some.products(names));
  }

  private List<Product> converted(Superset.Conversion conversion) {

    var everywhere = Optional.of(Superset.anywhere(match));
    var written = new WrittenMatch(everywhere, everywhere, List.of());
    return RulePackets.of(written, restricts, conversion, network).products();
  }

  private static List<Product> singles(List<Match> matches) {
    return Lists.transform(matches, one -> new Product(one, List.of()));
  }

  private static Stream<Product.Clause> clauses(List<Product> products) {
    return products.stream().flatMap(product -> product.clauses().stream()).distinct();
  }

  private static long flows(List<Product> products) {
    return products.size()
        + clauses(products)
            .mapToLong(one -> one instanceof Product.Listed listed ? listed.matches().size() : 0)
            .sum();
  }

  private Map<AddressSource, Long> copies(Stream<Product.Clause> clauses, long places) {
    var copies = new HashMap<AddressSource, Long>();
    clauses.forEach(
        clause -> {
          if (places > 0 && clause instanceof Product.Members members) {
            copies.merge(
                AddressSets.named(members.set(), network).orElseThrow(), places, Long::sum);
          }
        });
    return Map.copyOf(copies);
  }

  /** Each port exists. */
  private record Estimated(Reads network, Predicate<String> isOpen) implements Names {
    @Override
    public OptionalInt port(String name) {
      return OptionalInt.of(name.hashCode());
    }

    @Override
    public Optional<List<Member>> addressSet(String name) {
      return AddressSets.members(name, network);
    }

    @Override
    public boolean open(String addressSet) {
      return isOpen.test(addressSet);
    }

    @Override
    public Optional<String> outside(String addressSet, int width) {
      return open(addressSet) ? AddressSets.outside(addressSet, width, network) : Optional.empty();
    }
  }
}
