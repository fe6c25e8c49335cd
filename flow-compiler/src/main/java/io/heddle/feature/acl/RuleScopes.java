package io.heddle.feature.acl;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.Applied;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Value;
import io.heddle.framework.rule.PortTerms;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.WideGroup;
import io.heddle.runtime.Recent;
import io.heddle.v1.Acl;
import io.heddle.v1.PortGroup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The scopes of rules. Variables may stand for ports, so rules with them are for all ports. If any
 * scope of a rule is a switch, all are, because two flows of one rule must not match the same
 * packet.
 */
final class RuleScopes {
  /**
   * The rows that have a rule.
   *
   * @param confined whether the rule can match only the own ports of its groups. Otherwise it
   *     applies to all ports of their switches, as does a wide group's rule that names other groups
   * @param ordinary whether it has flows, and the same on all chassis
   * @param valid whether its match is
   */
  record Owners(
      UUID acl,
      Filters.Demand demand,
      List<UUID> switches,
      List<UUID> groups,
      boolean confined,
      boolean ordinary,
      boolean valid) {}

  private record OwnersOf(UUID acl) implements Query<Owners> {
    @Override
    public Owners answer(Reads network) {
      var row = network.get(Acl.class, acl).orElseThrow();
      var meaning = network.ask(new Acls.MeaningOf(acl));
      var written = Budget.match(acl, row.getMatch(), Optional.empty(), network);
      var expression = written.packets(meaning.restricts());
      var switches = uuids(row.getSwitchesList());
      var groups = uuids(row.getPortGroupsList());
      boolean confined = expression.filter(match -> isConfined(row, match, network)).isPresent();
      boolean ordinary = expression.filter(match -> match.residents().isEmpty()).isPresent();
      var demand = DEMANDS.shared(Filters.Demand.of(row));
      return new Owners(
          acl, demand, switches, groups, confined, ordinary, written.expression().isPresent());
    }

    /** The scope of a wide group does not show which other groups a port is in. */
    private static boolean needsSets(List<UUID> groups, Expression match, Reads network) {
      var present = WideGroup.Present.in(network);
      return Iterables.any(groups, group -> present.used(group).isPresent())
          && match
                  .comparisons()
                  .flatMap(compare -> compare.values().stream())
                  .filter(Value.PortGroup.class::isInstance)
                  .distinct()
                  .count()
              > 1;
    }

    private static List<UUID> uuids(List<String> references) {
      var uuids = List.copyOf(Lists.transform(references, UUID::fromString));
      return uuids.size() == 1 ? SINGLE_OWNERS.shared(uuids) : uuids;
    }
  }

  private static final Recent<Filters.Demand> DEMANDS = new Recent<>();
  private static final Recent<List<UUID>> SINGLE_OWNERS = new Recent<>();

  static final Facts<UUID, Owners> OWNERS = new Facts<>(Domain.rows(Acl.class), OwnersOf::new);

  /** The rules whose match is not valid, or may have variables or name single ports. */
  static final Domain<UUID> DOUBTFUL_MATCHES =
      Domain.of(
          OWNERS,
          (Owners rule) ->
              rule.valid() && rule.confined() && rule.ordinary()
                  ? Optional.empty()
                  : Optional.of(rule.acl()));

  /** The rules that are not ordinary, in each of their scopes, still without a chassis. */
  private static final Relation<Applied, UUID> SPECIAL =
      Relation.derived("SPECIAL_ACLS", scopes(owners -> !owners.ordinary()).toList());

  private static final Relation<Applied, UUID> ON_CHASSIS =
      new Relation<>(
          "ACLS_ON_CHASSIS",
          Domain.keys(SPECIAL),
          (rule, network) ->
              Lists.transform(
                  Acls.applied(rule.acl(), rule.scope(), network),
                  applied -> new Pair<>(applied, rule.acl())));

  /** Each rule in each of its scopes. A group of all VMs has a scope for each tenant. */
  static final Relation<Applied, UUID> APPLIED =
      Relation.derived(
          "APPLIED_ACLS",
          Stream.concat(scopes(Owners::ordinary), Stream.of(Derivation.all(ON_CHASSIS))).toList());

  /** Rules for other ports than those of VMs can tell a router from the physical network. */
  static final Relation<UUID, UUID> BEYOND_VMS =
      Presence.KNOWING_ROUTERS.part(
          Relation.derived(
              "SWITCHES_WITH_WIDE_ACLS",
              Stream.of(SPECIAL, APPLIED)
                  .map(rules -> Derivation.each(rules, (rule, acl) -> logicalSwitch(rule.scope())))
                  .toList()));

  private RuleScopes() {}

  /** See {@link Owners#confined}. */
  static boolean isConfined(Acl row, Expression match, Reads network) {
    return row.getSwitchesCount() == 0
        && Iterables.all(
            row.getPortGroupsList(),
            group ->
                PortTerms.confined(
                    match, RuleSet.of(row), network.require(PortGroup.class, group).getName()))
        && !OwnersOf.needsSets(
            Lists.transform(row.getPortGroupsList(), UUID::fromString), match, network);
  }

  /** The scopes of one rule, also in engines without {@link #APPLIED}. */
  static Set<Scope> of(UUID acl, Reads network) {
    var owners = network.ask(new OwnersOf(acl));
    var scopes = new LinkedHashSet<Scope>();
    owners.switches().forEach(owner -> scopes.add(new Scope.Switch(owner)));
    for (var group : owners.groups()) {
      if (owners.confined()) {
        scopes.addAll(network.related(PortGroups.SCOPES_OF, group));
      } else {
        network
            .related(PortGroups.SWITCHES_WITH, group)
            .forEach(in -> scopes.add(new Scope.Switch(in)));
      }
    }
    return scopes;
  }

  private static List<Pair<UUID, UUID>> logicalSwitch(Scope scope) {
    if (scope instanceof Scope.Groups) {
      return List.of();
    }
    var uuid =
        scope instanceof Scope.Links links
            ? links.logicalSwitch()
            : ((Scope.Switch) scope).logicalSwitch();
    return List.of(new Pair<>(uuid, uuid));
  }

  private static Stream<Derivation<Applied, UUID>> scopes(Predicate<Owners> rules) {
    var ofSwitches = by("ACLS_OF_SWITCHES", rules, Owners::switches);
    var confined = by("CONFINED_ACLS", rules.and(Owners::confined), Owners::groups);
    var unconfined = by("UNCONFINED_ACLS", rules.and(rule -> !rule.confined()), Owners::groups);
    return Stream.of(
        Derivation.each(ofSwitches, (owner, acl) -> List.of(inSwitch(acl, owner))),
        Derivation.join(confined, PortGroups.SCOPES_OF, RuleScopes::in),
        Derivation.join(unconfined, PortGroups.SWITCHES_WITH, RuleScopes::inSwitch));
  }

  private static Relation<UUID, UUID> by(
      String name, Predicate<Owners> rules, Function<Owners, List<UUID>> keys) {
    return new Relation<>(
        name,
        OWNERS,
        (Owners owners) ->
            rules.test(owners)
                ? Lists.transform(keys.apply(owners), key -> new Pair<>(key, owners.acl()))
                : List.of());
  }

  private static Pair<Applied, UUID> inSwitch(UUID acl, UUID logicalSwitch) {
    return in(acl, new Scope.Switch(logicalSwitch));
  }

  private static Pair<Applied, UUID> in(UUID acl, Scope scope) {
    return new Pair<>(new Applied(acl, scope, Optional.empty()), acl);
  }
}
