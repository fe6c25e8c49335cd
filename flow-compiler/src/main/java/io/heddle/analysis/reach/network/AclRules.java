package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Expression.Compare;
import io.heddle.framework.expression.Symbol;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Field;
import io.heddle.framework.rule.AddressSets;
import io.heddle.framework.rule.PortTerms;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.v1.Acl;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** ACLs by their owners, and the frames that they match. */
public final class AclRules {
  private AclRules() {}

  /**
   * What ACLs can know about a port.
   *
   * @param name empty if no ACL names the port
   */
  public record Identity(String name, List<UUID> groups) {
    /** Stands for all ports where no ACL looks at them. */
    public static final Identity ANY = new Identity("", List.of());
  }

  /**
   * Some ACLs of a switch or port group.
   *
   * @param confined whether they match only ports of the group. Otherwise they are for all ports of
   *     the switches where they apply
   */
  public record Owned(UUID owner, boolean confined) {}

  /**
   * An ACL without the columns that do not affect access.
   *
   * @param expression empty if the match has variables, or is invalid and only accepts
   * @param exact whether the match is valid and the same on all hosts
   * @param namesPorts whether it is for frames that leave, and may match one of their ports
   * @param ports its comparisons of ports
   */
  public record Rule(
      UUID uuid,
      List<Owned> owners,
      RuleSet set,
      int tier,
      int priority,
      String action,
      Optional<Expression> expression,
      boolean exact,
      boolean function,
      boolean namesPorts,
      List<Compare> ports) {
    boolean restricts() {
      return function || !action.startsWith("allow");
    }

    boolean drops() {
      return action.equals("drop") || action.equals("reject");
    }

    boolean namesSenders() {
      return set == RuleSet.LEAVING
          && ports.stream().anyMatch(compare -> field(compare) == Field.INPORT);
    }
  }

  public record RuleOf(UUID acl) implements Query<Rule> {
    @Override
    public Rule answer(Reads network) {
      var row = network.get(Acl.class, acl).orElseThrow();
      var set = RuleSet.of(row);
      var written = Budget.match(acl, row.getMatch(), Optional.empty(), network);
      var expression = written.packets(!row.getAction().startsWith("allow"));
      var owners = new ArrayList<Owned>();
      row.getSwitchesList().forEach(uuid -> owners.add(new Owned(UUID.fromString(uuid), false)));
      for (var group : row.getPortGroupsList()) {
        var name = network.require(PortGroup.class, group).getName();
        boolean confined = expression.filter(e -> requires(e, set, name)).isPresent();
        owners.add(new Owned(UUID.fromString(group), confined));
      }
      return new Rule(
          acl,
          List.copyOf(new LinkedHashSet<>(owners)),
          set,
          row.getTier(),
          row.getPriority(),
          row.getAction(),
          expression,
          written.expression().filter(e -> e.residents().isEmpty()).isPresent(),
          row.hasNetworkFunctionGroup(),
          set == RuleSet.LEAVING && WrittenMatch.namesPorts(row.getMatch()),
          expression.stream()
              .flatMap(Expression::comparisons)
              .filter(compare -> compare.symbol() instanceof Symbol.Port)
              .distinct()
              .toList());
    }
  }

  /** Whether only the ports of a group can match. */
  private static boolean requires(Expression expression, RuleSet set, String group) {
    var parts = expression instanceof Expression.All all ? all.parts() : List.of(expression);
    return parts.stream().anyMatch(part -> PortTerms.confined(part, set, group));
  }

  private static final Facts<UUID, Rule> RULES = new Facts<>(Domain.rows(Acl.class), RuleOf::new);

  static final Relation<Owned, UUID> OWNED =
      new Relation<>(
          "OWNED_ACLS",
          RULES,
          (Rule rule) -> rule.owners().stream().map(by -> new Pair<>(by, rule.uuid())).toList());

  /** The ACLs that name a port. */
  private static final Relation<String, UUID> NAMING =
      new Relation<>(
          "NAMING_ACLS",
          RULES,
          (Rule rule) ->
              rule.ports().stream()
                  .flatMap(compare -> compare.values().stream())
                  .filter(Value.Text.class::isInstance)
                  .map(name -> new Pair<>(((Value.Text) name).text(), rule.uuid()))
                  .distinct()
                  .toList());

  static final List<Relation<?, ?>> RELATIONS = List.of(OWNED, NAMING);

  static boolean names(String port, Reads network) {
    return !network.related(NAMING, port).isEmpty();
  }

  /** The rules of an owner, in a fixed order. */
  public record RulesOf(Owned owned) implements Query<List<Rule>> {
    @Override
    public List<Rule> answer(Reads network) {
      return network.related(OWNED, owned).stream()
          .sorted()
          .map(acl -> network.ask(new RuleOf(acl)))
          .toList();
    }
  }

  /**
   * Whether flows do exactly what an ACL says. If not, the ACL has a problem or depends on hosts.
   */
  public record IsExact(UUID acl) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.ask(new RuleOf(acl)).exact() && Acls.isFaultless(acl, network);
    }
  }

  /**
   * The frames that an ACL matches at a port.
   *
   * @param sender the port that the frames came in by, for ACLs of frames that leave
   */
  static Estimate frames(
      Rule rule, Identity own, Identity sender, Direction direction, Reads network) {
    var among = new ArrayList<Boolean>(rule.ports().size());
    for (var compare : rule.ports()) {
      boolean in = field(compare) == Field.INPORT;
      // A frame that enters has no output port yet.
      among.add(
          rule.set() == RuleSet.LEAVING
              ? isAmong(in ? sender : own, compare, network)
              : in && isAmong(own, compare, network));
    }
    return network.ask(new Matched(rule.uuid(), among, direction));
  }

  private static Field field(Compare compare) {
    return ((Symbol.Port) compare.symbol()).field();
  }

  private static boolean isAmong(Identity port, Compare compare, Reads network) {
    for (var value : compare.values()) {
      if (value instanceof Value.Text name
          && !port.name().isEmpty()
          && name.text().equals(port.name())) {
        return true;
      }
      if (value instanceof Value.PortGroup group
          && !Collections.disjoint(
              network.index(PortGroup.class, "name", group.name()), port.groups())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Ports with the same results share the answer.
   *
   * @param among the result of each of the rule's comparisons of ports
   */
  private record Matched(UUID acl, List<Boolean> among, Direction direction)
      implements Query<Estimate> {
    @Override
    public Estimate answer(Reads network) {
      var rule = network.ask(new RuleOf(acl));
      var sets =
          new MatchSets(
              network, direction, compare -> Optional.of(among.get(rule.ports().indexOf(compare))));
      var frames =
          rule.expression()
              .map(match -> rule.drops() ? AddressSets.dropped(match, network) : match)
              .map(sets::of)
              .orElseGet(() -> Estimate.atMost(Packets.space(network).all()));
      return network.ask(new IsExact(acl)) ? frames : frames.doubted();
    }
  }
}
