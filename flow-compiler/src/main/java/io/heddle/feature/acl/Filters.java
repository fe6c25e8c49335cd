package io.heddle.feature.acl;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.RuleScopes.Owners;
import io.heddle.feature.function.FunctionGroups;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.WideGroup;
import io.heddle.model.problem.BooleanOptions;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** The switches in which ACLs apply, and what the ACLs require of them. */
public final class Filters {
  private static final Set<Need> BOTH_WAYS = Set.of(Need.ENTERING, Need.LEAVING);

  private Filters() {}

  /** What some rules have, so that their switches need more flows. */
  public enum Trait {
    /** A rule for frames that leave may match the port that they came in by. */
    INPORT,
    /** Such a rule may keep frames out because of that port. */
    REFUSES_SENDERS,
    /** A rule for frames that leave may match either of their ports. */
    PORTS,
    /** A rule {@link OneSidedFields#mayNeedTracking}. */
    ONE_SIDED,
    /** A rule has the action allow-related. */
    STATEFUL,
    /** A rule sends packets to network functions. */
    FUNCTIONS
  }

  /**
   * What a rule requires of the switches in which it applies.
   *
   * @param tracks whether they track connections
   * @param rejects whether the rule answers packets
   */
  public record Demand(RuleSet set, int tier, boolean tracks, boolean rejects, Set<Trait> traits) {
    static Demand of(Acl row) {
      var set = RuleSet.of(row);
      var match = row.getMatch();
      var traits = EnumSet.noneOf(Trait.class);
      if (set == RuleSet.LEAVING && WrittenMatch.namesSenders(match)) {
        traits.add(Trait.INPORT);
        if (!row.getAction().startsWith("allow")
            || match.contains("!")
            || Templates.isMatch(match)) {
          traits.add(Trait.REFUSES_SENDERS);
        }
      }
      if (set == RuleSet.LEAVING && WrittenMatch.namesPorts(match)) {
        traits.add(Trait.PORTS);
      }
      if (OneSidedFields.mayNeedTracking(row)) {
        traits.add(Trait.ONE_SIDED);
      }
      FunctionGroups.of(row).ifPresent(group -> traits.add(Trait.FUNCTIONS));
      var action = row.getAction();
      if (action.equals("allow-related")) {
        traits.add(Trait.STATEFUL);
      }
      return new Demand(
          set,
          row.getTier(),
          traits.contains(Trait.STATEFUL),
          action.equals("reject"),
          Sets.immutableEnumSet(traits));
    }

    private void addNeeds(Set<Need> needs) {
      boolean functions = traits.contains(Trait.FUNCTIONS);
      needs.add(set == RuleSet.LEAVING ? Need.LEAVING : Need.ENTERING);
      if (tracks || functions) {
        needs.addAll(BOTH_WAYS);
      }
      if (tracks) {
        needs.add(Need.TRACKING);
      }
      if (rejects) {
        needs.add(Need.REJECTIONS);
      }
      // Rejections are limited by the ingress port, and frames from a function must not go there
      // again.
      if (functions || traits.contains(Trait.INPORT) || (rejects && set == RuleSet.LEAVING)) {
        needs.add(Need.SENDERS);
      }
      if (traits.contains(Trait.PORTS)) {
        needs.add(Need.NAMED_PORTS);
      }
      if (traits.contains(Trait.REFUSES_SENDERS)) {
        needs.add(Need.REFUSED_SENDERS);
      }
    }
  }

  /** Demands of the rules that a switch has itself. */
  public static final Relation<UUID, Demand> OF_SWITCHES =
      owned("FILTERS_OF_SWITCHES", Owners::switches);

  /** Demands of the rules of a port group. */
  private static final Relation<UUID, Demand> OF_GROUPS =
      owned("FILTERS_OF_GROUPS", Owners::groups);

  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          OF_SWITCHES,
          OF_GROUPS,
          SwitchNeeds.of("NEEDS_OF_ACLS", Domain.keys(OF_SWITCHES), Filters::needs),
          SwitchNeeds.of("NEEDS_OF_GROUPS", Domain.keys(PortGroups.GROUPS_IN), Filters::needs));

  /** The demands of the rules of a switch, and of port groups with ports in it. */
  private record DemandsIn(UUID logicalSwitch) implements Query<Set<Demand>> {
    @Override
    public Set<Demand> answer(Reads network) {
      var demands = new HashSet<>(network.related(OF_SWITCHES, logicalSwitch));
      for (var group : network.related(PortGroups.GROUPS_IN, logicalSwitch)) {
        demands.addAll(network.related(OF_GROUPS, group));
      }
      return Set.copyOf(demands);
    }
  }

  private static Set<Need> needs(UUID logicalSwitch, Reads network) {
    var needs = EnumSet.noneOf(Need.class);
    network.ask(new DemandsIn(logicalSwitch)).forEach(demand -> demand.addNeeds(needs));
    if (!needs.isEmpty() && network.ask(new DropsOthers())) {
      needs.addAll(BOTH_WAYS);
    }
    return needs;
  }

  private static boolean flagsGroups(Reads network) {
    return !WideGroup.Present.in(network).groups().isEmpty();
  }

  private static Relation<UUID, Demand> owned(String name, Function<Owners, List<UUID>> owners) {
    Function<Owners, Collection<Pair<UUID, Demand>>> pairs =
        owned -> Lists.transform(owners.apply(owned), owner -> new Pair<>(owner, owned.demand()));
    return new Relation<>(name, RuleScopes.OWNERS, pairs);
  }

  /** Whether stateful rules store the TCP and UDP connections of a port in its zone. */
  public static boolean storeConnections(Topology.Port port, Reads network) {
    var filter = network.ask(new FilterOf(port.logicalSwitch()));
    return filter.traits().contains(Trait.STATEFUL)
        && !UntrackedPorts.include(port, filter, network);
  }

  /** Whether frames that no rule is about are dropped, in switches that have rules. */
  public record DropsOthers() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.related(GlobalOptions.OPTIONS, BooleanOptions.DEFAULT_DROP).stream()
          .anyMatch(BooleanOptions::drops);
    }
  }

  /** Whether packets that belong to no connection and cannot begin one are dropped. */
  public record DropsInvalid() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GlobalOptions.isTrue("use_ct_inv_match", true, network);
    }
  }

  /**
   * Whether the packets of stateless rules reach the services of a switch (ovn-nb(5),
   * Logical_Switch, {@code enable-stateless-acl-with-lb}).
   */
  private record BalancesStateless(UUID logicalSwitch) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network
          .get(LogicalSwitch.class, logicalSwitch)
          .orElseThrow()
          .getOtherConfigOrDefault("enable-stateless-acl-with-lb", "false")
          .equalsIgnoreCase("true");
    }
  }

  /**
   * How a switch filters frames.
   *
   * @param needs the steps that ACLs and other topics need
   * @param tiers the number of tiers of rules that frames pass, by rule set
   * @param tracksAll whether it tracks the packets of stateless rules, too
   * @param drops whether it drops frames that no rule is about
   * @param traits those of all its rules
   * @param usual whether it has the flows of {@link Usual} instead of its own
   * @param flagsGroups whether the network has wide groups. Each port must then write their flags
   */
  public record Filter(
      Set<Need> needs,
      List<Integer> tiers,
      boolean tracksAll,
      boolean drops,
      Set<Trait> traits,
      boolean usual,
      boolean flagsGroups) {
    public int tiers(RuleSet set) {
      return tiers.get(set.ordinal());
    }

    public boolean has(Need need) {
      return needs.contains(need);
    }
  }

  /**
   * The filter of switches with stateful rules of tier 0 in both directions, as security groups
   * have them. All these switches share its flows.
   */
  record Usual() implements Query<Filter> {
    private static final Set<Need> NEEDS = Set.of(Need.ENTERING, Need.LEAVING, Need.TRACKING);
    private static final List<Integer> TIERS =
        Stream.of(RuleSet.values()).map(set -> set == RuleSet.BALANCED ? 0 : 1).toList();

    @Override
    public Filter answer(Reads network) {
      return new Filter(
          NEEDS,
          TIERS,
          false,
          network.ask(new DropsOthers()),
          Set.of(),
          true,
          flagsGroups(network));
    }

    /** Samples of dropped packets contain the key of their switch, so their flows differ. */
    private static boolean suits(Set<Need> needs, List<Integer> tiers, Reads network) {
      return needs.containsAll(NEEDS)
          && !needs.contains(Need.SERVICES)
          && !needs.contains(Need.MARKED_ENTERING)
          && tiers.equals(TIERS)
          && DropSamples.of(0, network).equals(DropSamples.NONE);
    }
  }

  public record FilterOf(UUID logicalSwitch) implements Query<Filter> {
    private static final Filter NONE =
        new Filter(Set.of(), List.of(0, 0, 0), false, false, Set.of(), false, false);

    @Override
    public Filter answer(Reads network) {
      var needs = network.related(SwitchNeeds.NEEDS, logicalSwitch);
      if (Collections.disjoint(needs, BOTH_WAYS)) {
        return NONE;
      }
      var demands = network.ask(new DemandsIn(logicalSwitch));
      boolean rules = !demands.isEmpty();
      var tiers = Stream.of(RuleSet.values()).map(set -> tiers(set, demands)).toList();
      return new Filter(
          Sets.immutableEnumSet(needs),
          tiers,
          rules
              && needs.contains(Need.SERVICES)
              && network.ask(new BalancesStateless(logicalSwitch)),
          rules && network.ask(new DropsOthers()),
          demands.stream()
              .flatMap(demand -> demand.traits().stream())
              .collect(Sets.toImmutableEnumSet()),
          Usual.suits(needs, tiers, network),
          flagsGroups(network));
    }

    private static int tiers(RuleSet set, Set<Demand> demands) {
      return demands.stream()
          .filter(d -> d.set() == set)
          .mapToInt(d -> d.tier() + 1)
          .max()
          .orElse(0);
    }
  }
}
