package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.feature.acl.Acls.MeaningOf;
import io.heddle.feature.acl.Acls.PacketsOf;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Conjunctions.Clause;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Topology.DatapathKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** The clauses of rules that match several addresses and ports at once. */
final class RuleClauses {
  /** The bits of {@link Field#DATAPATH} that keys can have. */
  private static final Bits KEY = Bits.ones(Integer.SIZE);

  /** One of the others. */
  private static final Bits UNUSED = Bits.of(1L << Integer.SIZE);

  private RuleClauses() {}

  /** Rules that match several addresses and ports at once, in one place. */
  private record Same(Conjunctions.Place place, Product product) {}

  private static final Domain<Applied> RULES = Acls.rules(packets -> !packets.products().isEmpty());

  /** The rules for each product. */
  static final Relation<Same, UUID> SAME =
      new Relation<>(
          "SAME_ACLS",
          RULES,
          (applied, network) -> {
            var places = places(applied, network);
            return network.ask(new PacketsOf(applied)).products().stream()
                .filter(product -> !product.clauses().isEmpty())
                .flatMap(product -> places.stream().map(place -> new Same(place, product)))
                .map(same -> new Pair<>(same, applied.acl()))
                .toList();
          });

  /** The rules that match the same product of clauses with the same priority in the same tier. */
  static Set<UUID> same(Applied applied, Product product, Reads network) {
    var places = places(applied, network);
    return network.related(SAME, new Same(places.get(places.size() - 1), product));
  }

  /** Clauses of rules that match several addresses and ports at once. */
  static final Conjunctions CLAUSES = new Conjunctions("ACL", RULES, RuleClauses::clauses);

  /** The places of a rule, one for each of its tables. */
  static List<Conjunctions.Place> places(Applied applied, Reads network) {
    var meaning = network.ask(new MeaningOf(applied.acl()));
    var layer = Acls.layer(applied, network);
    var here = ofClauses(applied, network);
    return meaning.tables().stream()
        .map(table -> new Conjunctions.Place(layer, table, meaning.flowPriority(table), here))
        .toList();
  }

  /**
   * Matches the frames of a rule's clauses. Those of a rule for one chassis leave out bits of the
   * datapath that are always 0, or ask for one of them. Otherwise a switch could not tell these
   * clauses from the same ones of other rules.
   */
  private static Match ofClauses(Applied applied, Reads network) {
    if (applied.chassis().isEmpty()) {
      return Acls.here(applied.scope(), network);
    } else if (applied.scope() instanceof Scope.Switch in) {
      int key = network.ask(new DatapathKey(in.logicalSwitch()));
      return Match.ALL.and(Field.DATAPATH, Bits.of(key), KEY);
    }
    return Acls.here(applied.scope(), network).and(Field.DATAPATH, Bits.ZERO, UNUSED);
  }

  /** Whether a rule for one chassis has no effect, because a rule for all has the same match. */
  private static boolean isDecidedEverywhere(
      Applied applied, Conjunctions.Place place, Product product, Reads network) {
    var everywhere =
        new Conjunctions.Place(
            Acls.layer(applied.scope(), network),
            place.table(),
            place.priority(),
            Acls.here(applied.scope(), network));
    return applied.chassis().isPresent()
        && !network.related(SAME, new Same(everywhere, product)).isEmpty();
  }

  /** Whether this rule has the clauses of a product, which several rules may have in common. */
  static boolean decides(
      Applied applied, Conjunctions.Place place, Product product, Reads network) {
    return !isDecidedEverywhere(applied, place, product, network)
        && Acls.decider(network.related(SAME, new Same(place, product)), network)
            .equals(applied.acl());
  }

  private static List<Pair<Clause, Action.Conjunction>> clauses(Applied applied, Reads network) {
    var numbers = Acls.numbers(network.ask(new MeaningOf(applied.acl())));
    var packets = network.ask(new PacketsOf(applied));
    var products = packets.products();
    Function<String, AddressSource> sets = name -> AddressSets.named(name, network).orElseThrow();
    var pairs = new ArrayList<Pair<Clause, Action.Conjunction>>();
    for (var place : places(applied, network)) {
      for (int i = 0; i < products.size(); i++) {
        var product = products.get(i);
        if (product.clauses().isEmpty() || !decides(applied, place, product, network)) {
          continue;
        }
        var share = SharedSets.of(packets, product, place, network);
        if (share.isPresent()) {
          pairs.addAll(share.get().clauses(sets));
        } else if (packets.wide()) {
          pairs.addAll(Conjunctions.sharedClauses(product, numbers, i, place, sets));
        } else {
          pairs.addAll(Conjunctions.clauses(product, numbers, i, place, sets));
        }
      }
    }
    return pairs;
  }
}
