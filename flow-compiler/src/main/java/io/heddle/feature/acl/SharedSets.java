package io.heddle.feature.acl;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.feature.acl.Acls.Packets;
import io.heddle.feature.acl.Acls.PacketsOf;
import io.heddle.framework.expression.Product;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Conjunctions.Clause;
import io.heddle.framework.plan.Conjunctions.Place;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.runtime.Threshold;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Keeps the flows of a large address set once for the rules of many groups and switches. These
 * rules have one conjunction in common, whose ID follows from the set. So a further rule changes no
 * flow of the set, and adds only two flows for each of its other matches: a clause and a result.
 * The flows of the set are in a {@link Layer.Sets}, on the chassis that have one of the rules.
 */
final class SharedSets {
  /**
   * The most scopes that have their own flows of a set. Shared flows cost a switch one more lookup
   * for the packets of all other scopes.
   */
  static final int SCOPES = 4;

  /** Set in the ID of each shared conjunction. Only a rule with more products has such IDs too. */
  private static final int SHARED = 1 << (Acls.PRODUCT_BITS - 1);

  private SharedSets() {}

  /** The clauses of a product without its shortest list. A conjunction has one priority. */
  private record Sets(Table table, Priority priority, List<Product.Clause> clauses) {
    static Sets of(Product product, Place place) {
      return new Sets(place.table(), place.priority(), common(product));
    }

    int id() {
      var text = new StringBuilder().append(table.number()).append(' ').append(priority.value());
      for (var clause : clauses) {
        text.append(' ')
            .append(
                switch (clause) {
                  case Product.Members set -> set.base() + "," + set.field() + "=$" + set.set();
                  case Product.Listed listed -> listed.matches();
                });
      }
      return (int) Hashing.farmHashFingerprint64().hashUnencodedChars(text).asLong() | SHARED;
    }
  }

  /** A product of one rule in one place, with a shared conjunction. */
  static final class Share {
    private final Product product;
    private final Place place;
    private final Sets sets;
    private final int id;

    private Share(Product product, Place place) {
      this.product = product;
      this.place = place;
      this.sets = Sets.of(product, place);
      this.id = sets.id();
    }

    /** The matches of the results for which this rule decides. */
    List<Match> results(UUID acl, Reads network) {
      var results = new ArrayList<Match>();
      for (var one : cases()) {
        var rivals = network.related(CASES, one);
        if (rivals.contains(acl) && Acls.decider(rivals, network).equals(acl)) {
          results.add(
              place.here().and(one.match()).and(Field.CONJUNCTION, Integer.toUnsignedLong(id)));
        }
      }
      return results;
    }

    /**
     * Each match of the rule is a clause of its own, so that no flow names the conjunction twice.
     */
    List<Pair<Clause, Action.Conjunction>> clauses(Function<String, AddressSource> sources) {
      int count = product.clauses().size();
      var shared = Conjunctions.placed(sets.clauses(), sharedPlace(), sources);
      var pairs = new ArrayList<Pair<Clause, Action.Conjunction>>();
      for (int i = 0; i < shared.size(); i++) {
        pairs.add(new Pair<>(shared.get(i), new Action.Conjunction(id, i, count)));
      }
      for (var one : cases()) {
        var own = new Clause(place, new Product.Listed(List.of(one.match())), Optional.empty());
        pairs.add(new Pair<>(own, new Action.Conjunction(id, count - 1, count)));
      }
      return pairs;
    }

    /**
     * Two sets may have the same member, and a switch keeps only one flow for a match. So the ID is
     * also a mask for the bits of the datapath that are always 0.
     */
    private Place sharedPlace() {
      var mask = Bits.of((long) Integer.rotateRight(id, Acls.PRODUCT_BITS - 1) << Integer.SIZE);
      var all = Match.ALL.and(Field.DATAPATH, Bits.ZERO, mask);
      return new Place(new Layer.Sets(id), place.table(), place.priority(), all);
    }

    private List<Case> cases() {
      return Lists.transform(
          shortest(product).matches(),
          match -> new Case(place, id, product.common().intersection(match).orElseThrow()));
    }
  }

  /** A result of a shared conjunction, which only one rule can decide. */
  private record Case(Place place, int id, Match match) {}

  private static final Domain<Applied> RULES =
      Acls.rules(packets -> packets.products().stream().anyMatch(one -> mayShare(packets, one)));

  private static final Relation<Sets, Place> PLACES =
      new Relation<>("PLACES_OF_SETS", RULES, SharedSets::places);

  /** The sets of many scopes. A relation, so that one more scope does not make rules suspect. */
  private static final Relation<Integer, Sets> BY_ID =
      new Relation<>(
          "SHARED_SETS",
          Domain.keys(PLACES),
          (sets, network) ->
              network.related(PLACES, sets).size() > Threshold.SCOPES_OF_SET.of(SCOPES)
                  ? List.of(new Pair<>(sets.id(), sets))
                  : List.of());

  /** The rules whose own IDs can equal shared ones, by their keys. */
  private static final Relation<Integer, UUID> LONG_RULES =
      new Relation<>(
          "LONG_ACLS",
          Acls.PACKETS,
          (Packets packets) ->
              packets.products().size() > SHARED
                  ? List.of(new Pair<>(packets.meaning().key(), packets.applied().acl()))
                  : List.of());

  private static final Relation<Case, UUID> CASES =
      new Relation<>("SHARED_ACL_CASES", RULES, SharedSets::cases);

  /** The layers of sets that the rules in each layer need. */
  private static final Relation<Layer, Layer> LAYERS =
      Relation.derived(
          "LAYERS_OF_SETS",
          Derivation.each(
              CASES,
              (one, acl) -> List.of(new Pair<>(one.place().layer(), new Layer.Sets(one.id())))));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          PLACES,
          BY_ID,
          LONG_RULES,
          CASES,
          LAYERS,
          Presence.WITH_SETS.part(
              Relation.derived(
                  "CHASSIS_WITH_SETS_OF_ACLS",
                  Derivation.join(LAYERS, Presence.CHASSIS, Pair::new))));

  /** Empty if the product has a conjunction of its own, as it does if the ID is ambiguous. */
  static Optional<Share> of(Packets packets, Product product, Place place, Reads network) {
    if (!mayShare(packets, product)) {
      return Optional.empty();
    }
    var share = new Share(product, place);
    var owners = network.related(BY_ID, share.id);
    return owners.size() == 1
            && owners.contains(share.sets)
            && network.related(LONG_RULES, share.id >>> Acls.PRODUCT_BITS).isEmpty()
        ? Optional.of(share)
        : Optional.empty();
  }

  private static boolean mayShare(Packets packets, Product product) {
    return !packets.wide()
        && packets.applied().chassis().isEmpty()
        && product.clauses().stream().anyMatch(Product.Members.class::isInstance);
  }

  /** The clauses that the rules with one shared conjunction have in common. */
  static List<Product.Clause> common(Product product) {
    var clauses = new ArrayList<>(product.clauses());
    clauses.remove(shortest(product));
    return List.copyOf(clauses);
  }

  /** Each product with clauses has a list, which contains its common match. */
  private static Product.Listed shortest(Product product) {
    return product.clauses().stream()
        .filter(Product.Listed.class::isInstance)
        .map(Product.Listed.class::cast)
        .min(Comparator.comparingInt(listed -> listed.matches().size()))
        .orElseThrow();
  }

  private static List<Pair<Sets, Place>> places(Applied applied, Reads network) {
    var packets = network.ask(new PacketsOf(applied));
    var pairs = new ArrayList<Pair<Sets, Place>>();
    for (var place : RuleClauses.places(applied, network)) {
      for (var product : packets.products()) {
        if (mayShare(packets, product)) {
          pairs.add(new Pair<>(Sets.of(product, place), place));
        }
      }
    }
    return pairs;
  }

  private static List<Pair<Case, UUID>> cases(Applied applied, Reads network) {
    var packets = network.ask(new PacketsOf(applied));
    var pairs = new ArrayList<Pair<Case, UUID>>();
    for (var place : RuleClauses.places(applied, network)) {
      for (var product : packets.products()) {
        of(packets, product, place, network)
            .filter(share -> RuleClauses.decides(applied, place, product, network))
            .ifPresent(
                share -> share.cases().forEach(one -> pairs.add(new Pair<>(one, applied.acl()))));
      }
    }
    return pairs;
  }
}
