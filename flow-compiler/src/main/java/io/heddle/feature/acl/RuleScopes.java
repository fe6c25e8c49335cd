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
import io.heddle.rule.PortTerms;
import io.heddle.rule.WrittenMatch;
import io.heddle.topology.PortGroups;
import io.heddle.topology.PortGroups.Scope;
import io.heddle.topology.Presence;
import io.heddle.v1.Acl;
import io.heddle.v1.PortGroup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * The scopes of rules. Variables may stand for ports, so rules with them are for all ports. If any
 * scope of a rule is a switch, all are, because two flows of one rule must not match the same
 * packet.
 */
final class RuleScopes {
  /** A rule in one of its scopes. */
  record Scoped(UUID acl, Scope scope) {}

  /**
   * The rows that have a rule.
   *
   * @param confined groups whose own ports are the only ones that the rule can match
   * @param unconfined groups in whose switches the rule applies to all ports
   */
  private record Owners(
      UUID acl, List<UUID> switches, List<UUID> confined, List<UUID> unconfined) {}

  private record OwnersOf(UUID acl) implements Query<Owners> {
    @Override
    public Owners answer(Reads network) {
      var row = network.get(Acl.class, acl).orElseThrow();
      var meaning = network.ask(new Acls.MeaningOf(acl));
      var expression =
          WrittenMatch.of(row.getMatch(), Optional.empty(), network).packets(meaning.restricts());
      var switches = List.copyOf(Lists.transform(row.getSwitchesList(), UUID::fromString));
      var groups = List.copyOf(Lists.transform(row.getPortGroupsList(), UUID::fromString));
      boolean confined =
          switches.isEmpty()
              && expression.isPresent()
              && Iterables.all(
                  groups,
                  group ->
                      PortTerms.confined(
                          expression.get(),
                          meaning.set(),
                          network.get(PortGroup.class, group).orElseThrow().getName()));
      return new Owners(
          acl, switches, confined ? groups : List.of(), confined ? List.of() : groups);
    }
  }

  private static final Facts<UUID, Owners> OWNERS =
      new Facts<>(Domain.rows(Acl.class), OwnersOf::new);
  private static final Relation<UUID, UUID> OF_SWITCHES = by("ACLS_OF_SWITCHES", Owners::switches);
  private static final Relation<UUID, UUID> CONFINED = by("CONFINED_ACLS", Owners::confined);
  private static final Relation<UUID, UUID> UNCONFINED = by("UNCONFINED_ACLS", Owners::unconfined);

  /** Each rule in each of its scopes. A group of all VMs has a scope for each tenant. */
  static final Relation<Scoped, UUID> ALL =
      Relation.derived(
          "SCOPED_ACLS",
          List.of(
              Derivation.each(OF_SWITCHES, (owner, acl) -> List.of(inSwitch(acl, owner))),
              Derivation.join(CONFINED, PortGroups.SCOPES_OF, RuleScopes::in),
              Derivation.join(UNCONFINED, PortGroups.SWITCHES_WITH, RuleScopes::inSwitch)));

  /** Rules for other ports than those of VMs can tell a router from the physical network. */
  private static final Relation<UUID, UUID> BEYOND_VMS =
      Presence.KNOWING_ROUTERS.part(
          Relation.derived(
              "SWITCHES_WITH_WIDE_ACLS",
              List.of(Derivation.each(ALL, (rule, acl) -> logicalSwitch(rule.scope())))));

  static final List<Relation<?, ?>> RELATIONS =
      List.of(OF_SWITCHES, CONFINED, UNCONFINED, ALL, BEYOND_VMS);

  private RuleScopes() {}

  /** The scopes of one rule, also in engines without {@link #ALL}. */
  static Set<Scope> of(UUID acl, Reads network) {
    var owners = network.ask(new OwnersOf(acl));
    var scopes = new LinkedHashSet<Scope>();
    owners.switches().forEach(owner -> scopes.add(new Scope.Switch(owner)));
    owners.confined().forEach(group -> scopes.addAll(network.related(PortGroups.SCOPES_OF, group)));
    owners.unconfined().stream()
        .flatMap(group -> network.related(PortGroups.SWITCHES_WITH, group).stream())
        .forEach(member -> scopes.add(new Scope.Switch(member)));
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

  private static Relation<UUID, UUID> by(String name, Function<Owners, List<UUID>> keys) {
    return new Relation<>(
        name,
        OWNERS,
        (Owners owners) ->
            Lists.transform(keys.apply(owners), key -> new Pair<>(key, owners.acl())));
  }

  private static Pair<Scoped, UUID> inSwitch(UUID acl, UUID logicalSwitch) {
    return in(acl, new Scope.Switch(logicalSwitch));
  }

  private static Pair<Scoped, UUID> in(UUID acl, Scope scope) {
    return new Pair<>(new Scoped(acl, scope), acl);
  }
}
