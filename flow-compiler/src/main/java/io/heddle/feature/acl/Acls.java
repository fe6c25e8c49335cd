package io.heddle.feature.acl;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.Product;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.flow.EgressTables.StatelessBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Conjunctions;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.GroupFlags;
import io.heddle.framework.rule.PortTerms;
import io.heddle.framework.rule.RulePackets;
import io.heddle.framework.rule.RulePlaces;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.SwitchNames;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.runtime.Recent;
import io.heddle.v1.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Queries about access rules: what they mean, for which ports, and which packets they match. */
public final class Acls {
  /** Priority of a rule with priority 0. */
  static final int LEAST = StatelessBands.RULES.value();

  /** Bits of a conjunction's number for the products of a rule; the rest is for its key. */
  static final int PRODUCT_BITS = 12;

  /** The highest bit of the numbers that follow from a row alone. */
  private static final long PERSISTENT = 0x8000_0000L;

  /** The rules of a group often match the same, such as all its packets in both directions. */
  private static final Recent<Match> MATCHES = new Recent<>();

  private Acls() {}

  /** What happens to the packets of a rule. */
  enum Verdict {
    ALLOW,
    ALLOW_STATELESS,
    DROP,
    /** The next tier decides. */
    PASS;

    static Verdict of(String action) {
      return switch (action) {
        case "allow", "allow-related" -> ALLOW;
        case "allow-stateless" -> ALLOW_STATELESS;
        case "pass" -> PASS;
        default -> DROP;
      };
    }
  }

  /**
   * The columns of a rule besides its match.
   *
   * @param key its acl_key
   * @param label kept with its connections; 0 for none
   * @param persists whether its connections continue although it no longer matches their packets
   * @param function the ID of the group of network functions that gets its packets; 0 for none
   * @param restricts whether packets could pass that should not, if the rule had no effect
   */
  record Meaning(
      RuleSet set,
      int tier,
      int priority,
      Verdict verdict,
      int key,
      int label,
      boolean persists,
      int function,
      boolean restricts) {
    boolean leaving() {
      return set == RuleSet.LEAVING;
    }

    /** The table where the rule decides. */
    Table table() {
      return Tables.tiers(set).get(tier);
    }

    /** Tables in which the rule has flows. */
    List<Table> tables() {
      return verdict == Verdict.ALLOW_STATELESS
          ? List.of(Tables.stateless(leaving()), table())
          : List.of(table());
    }

    int flowPriority() {
      return LEAST + priority;
    }

    /** The same in one of its {@link #tables}. Only that of stateless rules has bands. */
    Priority flowPriority(Table in) {
      return in == table() ? Priority.of(flowPriority()) : StatelessBands.RULES.plus(priority);
    }
  }

  record MeaningOf(UUID acl) implements Query<Meaning> {
    @Override
    public Meaning answer(Reads network) {
      var row = network.get(Acl.class, acl).orElseThrow();
      return new Meaning(
          RuleSet.of(row),
          row.getTier(),
          row.getPriority(),
          Verdict.of(row.getAction()),
          row.getAclKey(),
          row.getLabel(),
          row.getAction().equals("allow-related")
              && row.getOptionsOrDefault("persist-established", "false").equalsIgnoreCase("true"),
          Functions.of(row, network),
          !row.getAction().startsWith("allow") || Functions.mustInspect(row, network));
    }
  }

  /**
   * A rule for the ports of one scope.
   *
   * @param chassis the only chassis where it applies; empty if it is the same on all
   */
  public record Applied(UUID acl, Scope scope, Optional<UUID> chassis) {}

  /** A rule in one scope; empty if it only accepts and its match is not valid. */
  static List<Applied> applied(UUID acl, Scope scope, Reads network) {
    var meaning = network.ask(new MeaningOf(acl));
    var places =
        Budget.places(
            acl, match(acl, network), meaning.restricts(), layer(scope, network), network);
    return Lists.transform(places, chassis -> new Applied(acl, scope, chassis));
  }

  private static String match(UUID acl, Reads network) {
    return network.get(Acl.class, acl).orElseThrow().getMatch();
  }

  /**
   * The packets that a rule matches in one scope.
   *
   * @param rule number that connection tracking stores with the rule's connections: a hash of the
   *     rule's meaning, so equal rules have the same number. If connections persist, it follows
   *     from the row's key instead
   * @param products empty if none has clauses, because the matches then say all
   * @param matches those of the flows that decide about the products
   * @param wide see {@link WideRules}
   * @param drops see {@link RulePackets}
   * @param stores whether connections may be stored with the rule
   */
  record Packets(
      Applied applied,
      Meaning meaning,
      List<Product> products,
      List<Match> matches,
      long rule,
      boolean wide,
      boolean drops,
      boolean stores,
      List<String> faults) {}

  static final Facts<Applied, Packets> PACKETS =
      new Facts<>(Domain.keys(RuleScopes.APPLIED), PacketsOf::new);

  /** Some rules, each in one scope. */
  static Domain<Applied> rules(Predicate<Packets> are) {
    return Domain.of(PACKETS, packets -> Optional.of(packets).filter(are).map(Packets::applied));
  }

  record PacketsOf(Applied applied) implements Query<Packets> {
    @Override
    public Packets answer(Reads network) {
      var meaning = network.ask(new MeaningOf(applied.acl()));
      var written = written(network);
      boolean wide =
          written
              .expression()
              .filter(match -> WideRules.include(applied, match, network))
              .isPresent();
      var packets = expand(written, meaning, wide, network);
      if (wide && !packets.faults().isEmpty()) {
        // Each named set is an alternative of its own, whereas the members of small sets merge.
        var merged = expand(written, meaning, false, network);
        wide = merged.faults().size() >= packets.faults().size();
        packets = wide ? packets : merged;
      }
      var here = here(applied.scope(), network);
      var matches = new ArrayList<Match>();
      boolean conjunctive = false;
      for (var product : packets.products()) {
        var match = Conjunctions.result(product, numbers(meaning), matches.size(), here);
        matches.add(MATCHES.shared(match));
        conjunctive |= !product.clauses().isEmpty();
      }
      var all = written.superset().orElseThrow();
      var own =
          applied.scope() instanceof Scope.Switch
              ? all
              : new PortTerms(meaning.set(), applied.scope(), network).of(all);
      return new Packets(
          applied,
          meaning,
          conjunctive ? packets.products() : List.of(),
          List.copyOf(matches),
          rule(meaning, own.toString()),
          wide,
          packets.drops(),
          !packets.drops() && isTracked(applied, meaning.verdict(), network),
          packets.faults());
    }

    private WrittenMatch written(Reads network) {
      return Budget.match(applied.acl(), match(applied.acl(), network), applied.chassis(), network);
    }

    private RulePackets expand(WrittenMatch written, Meaning meaning, boolean wide, Reads network) {
      var terms = new PortTerms(meaning.set(), applied.scope(), network);
      var names = new SwitchNames(applied.scope(), meaning.set(), applied.chassis(), network);
      boolean refuses =
          meaning.verdict() == Verdict.DROP
              || meaning.verdict() == Verdict.PASS
              || written.expression().isEmpty();
      Superset.Conversion conversion =
          some -> {
            var own = ValidPackets.of(terms.checked(some), meaning.verdict(), network);
            return wide ? WideRules.products(own, network) : names.products(own);
          };
      return RulePackets.of(
          written.dropping(meaning.verdict() == Verdict.DROP, network),
          meaning.restricts(),
          some -> OneSidedFields.products(some, refuses, conversion),
          network);
    }

    /** Does not include the rule's owner, tier, priority or label, which matter to no reply. */
    private static long rule(Meaning meaning, String text) {
      if (meaning.persists()) {
        return PERSISTENT | meaning.key();
      }
      var all = meaning.set() + " " + text;
      long hash = Hashing.farmHashFingerprint64().hashUnencodedChars(all).asLong();
      // Small numbers and the largest one have meanings of their own.
      return (hash & 0x7fff_ffffL) | 0x100;
    }
  }

  /** Matches the frames of a scope. */
  static Match here(Scope scope, Reads network) {
    if (scope instanceof Scope.Switch in) {
      return Match.of(Field.DATAPATH, network.ask(new DatapathKey(in.logicalSwitch())));
    }
    if (scope instanceof Scope.Groups groups && groups.wide().isPresent()) {
      return Match.ALL.and(GroupFlags.of(groups.wide().get()), true);
    }
    return Match.of(
        Field.CLASS,
        scope instanceof Scope.Links links ? links.set() : ((Scope.Groups) scope).set());
  }

  static Layer layer(Scope scope, Reads network) {
    if (scope instanceof Scope.Groups groups) {
      return new Layer.Groups(groups.set());
    }
    return ConnectedDatapaths.ofFrames(
        scope instanceof Scope.Links links
            ? links.logicalSwitch()
            : ((Scope.Switch) scope).logicalSwitch(),
        network);
  }

  static Conjunctions.Numbers numbers(Meaning meaning) {
    return new Conjunctions.Numbers(meaning.key(), PRODUCT_BITS);
  }

  /** The layer of a rule's flows. */
  static Layer layer(Applied applied, Reads network) {
    return RulePlaces.layer(applied.chassis(), layer(applied.scope(), network));
  }

  /**
   * The rule that decides if several have the same match and priority: the oldest of the strictest.
   */
  static UUID decider(Set<UUID> rivals, Reads network) {
    if (rivals.size() == 1) {
      return rivals.iterator().next();
    }
    int most = rivals.stream().mapToInt(acl -> strictness(acl, network)).max().orElseThrow();
    var strictest = rivals.stream().filter(acl -> strictness(acl, network) == most).toList();
    return Routing.oldest(Acl.class, strictest, network).orElseThrow();
  }

  /** A rule that passes is stricter than one that allows, because a later tier may drop. */
  private static int strictness(UUID acl, Reads network) {
    return switch (network.ask(new MeaningOf(acl)).verdict()) {
      case DROP -> 2;
      case PASS -> 1;
      case ALLOW, ALLOW_STATELESS -> 0;
    };
  }

  /**
   * A rule that connections are stored with. Several rows may say the same.
   *
   * @param chassis the only chassis where it applies, if there is one
   * @param number its number in {@link Packets#rule}
   * @param persists whether all packets of its connections pass, not only replies
   */
  public record Stored(
      Scope scope, Optional<UUID> chassis, boolean leaving, long number, boolean persists) {}

  static final Relation<Stored, UUID> STORED =
      new Relation<>(
          "STORED_ACLS",
          PACKETS,
          (Packets packets) -> {
            var applied = packets.applied();
            var meaning = packets.meaning();
            var stored =
                new Stored(
                    applied.scope(),
                    applied.chassis(),
                    meaning.leaving(),
                    packets.rule(),
                    meaning.persists());
            return packets.stores() ? List.of(new Pair<>(stored, applied.acl())) : List.of();
          });

  /**
   * Whether connections may be stored with a rule in any switch. A stateless rule has those from
   * when it was stateful: the side that did not begin them is still tracked.
   */
  private static boolean isTracked(Applied applied, Verdict verdict, Reads network) {
    return verdict == Verdict.ALLOW
        || (verdict == Verdict.ALLOW_STATELESS
            && Samples.switches(applied.scope(), network).stream()
                .anyMatch(in -> Need.TRACKING.in(in, network)));
  }

  /**
   * Describes a port in the rule's match that no packet comes from or goes to, which is probably a
   * mistake.
   */
  static Optional<String> unlikely(UUID acl, Reads network) {
    var set = network.ask(new MeaningOf(acl)).set();
    return WrittenMatch.of(match(acl, network), Optional.empty(), network)
        .expression()
        .flatMap(match -> NamedPorts.fault(match, set, () -> switches(acl, network), network));
  }

  /** The switches where a rule applies. */
  private static Set<UUID> switches(UUID acl, Reads network) {
    var row = network.get(Acl.class, acl).orElseThrow();
    return PortGroups.switches(row, network).collect(Collectors.toSet());
  }

  /** What is wrong with each rule in any of its scopes. */
  static final Relation<UUID, String> FAULTS =
      new Relation<>(
          "ACL_FAULTS",
          PACKETS,
          (Packets packets) ->
              Lists.transform(
                  packets.faults(), fault -> new Pair<>(packets.applied().acl(), fault)));

  /** Whether a rule without variables has no faults, for engines without {@link #FAULTS}. */
  public static boolean isFaultless(UUID acl, Reads network) {
    return Budget.admits(acl, network)
        && WrittenMatch.faults(match(acl, network), false, List.of(), network).isEmpty()
        && RuleScopes.of(acl, network).stream()
            .flatMap(scope -> applied(acl, scope, network).stream())
            .allMatch(applied -> network.ask(new IsFaultless(applied)));
  }

  private record IsFaultless(Applied applied) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var packets = new PacketsOf(applied);
      var meaning = network.ask(new MeaningOf(applied.acl()));
      return packets.expand(packets.written(network), meaning, false, network).faults().isEmpty();
    }
  }

  /** What is wrong with a rule's match as it is written. */
  static List<String> faults(UUID acl, Reads network) {
    var match = match(acl, network);
    // Only variables make the faults of a match depend on where it applies.
    var layers =
        Templates.isMatch(match)
            ? RuleScopes.of(acl, network).stream().map(scope -> layer(scope, network)).toList()
            : List.<Layer>of();
    boolean restricts = network.ask(new MeaningOf(acl)).restricts();
    return WrittenMatch.faults(match, restricts, layers, network);
  }
}
