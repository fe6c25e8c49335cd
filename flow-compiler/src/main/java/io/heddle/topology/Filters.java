package io.heddle.topology;

import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.flow.Stage;
import io.heddle.model.problem.BooleanOptions;
import io.heddle.plan.Layer;
import io.heddle.topology.ConnectedDatapaths.DomainOf;
import io.heddle.topology.ConnectedDatapaths.Transit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Which switches filter frames, and what for. */
public final class Filters {
  /**
   * Match fields that a reply does not show about its request: connection fields, such as ct.new
   * and ct_label, and header fields that each sender chooses.
   */
  private static final Pattern ONE_SIDED =
      Pattern.compile(
          "(?<![\\w$@])(ct[._]|ip\\.(ttl|dscp|ecn)|tcp\\.flags|vlan\\.(pcp|tci)|pkt\\.mark)");

  private Filters() {}

  /** When rules are evaluated. */
  public enum RuleSet {
    /** For frames that enter a switch by a port. */
    ENTERING,
    /** For the same frames, after load balancers have chosen a destination. */
    BALANCED,
    /** For frames that leave a switch by a port, on the chassis that has the port. */
    LEAVING;

    public static RuleSet of(Acl row) {
      if (row.getDirection().equals("to-lport")) {
        return LEAVING;
      }
      var late = row.getOptionsOrDefault("apply-after-lb", "false");
      return late.equalsIgnoreCase("true") ? BALANCED : ENTERING;
    }
  }

  /** What some rules have, so that their switches need more flows. */
  public enum Trait {
    /** A rule for frames that leave may match the port that they came in by. */
    INPORT,
    /** Such a rule may keep frames out because of that port. */
    REFUSES_SENDERS,
    /** A rule may match something that a reply does not show about its request. */
    ONE_SIDED,
    /** A rule sends packets to network functions. */
    FUNCTIONS
  }

  /**
   * What a rule requires of the switches in which it applies.
   *
   * @param tracks whether they track connections
   * @param rejects whether the rule answers packets
   */
  public record Need(RuleSet set, int tier, boolean tracks, boolean rejects, Set<Trait> traits) {
    static Need of(Acl row) {
      var set = RuleSet.of(row);
      var match = row.getMatch();
      var traits = EnumSet.noneOf(Trait.class);
      if (set == RuleSet.LEAVING && namesSenders(match)) {
        traits.add(Trait.INPORT);
        if (!row.getAction().startsWith("allow")
            || match.contains("!")
            || Templates.isMatch(match)) {
          traits.add(Trait.REFUSES_SENDERS);
        }
      }
      if (ONE_SIDED.matcher(match).find() || Templates.isMatch(match)) {
        traits.add(Trait.ONE_SIDED);
      }
      FunctionGroups.of(row).ifPresent(group -> traits.add(Trait.FUNCTIONS));
      var action = row.getAction();
      return new Need(
          set,
          row.getTier(),
          action.equals("allow-related"),
          action.equals("reject"),
          Sets.immutableEnumSet(traits));
    }

    /**
     * Whether frames that leave must have their ingress port. Answers are limited by this port, and
     * frames from a function must not go there again.
     */
    private boolean senders() {
      return traits.contains(Trait.INPORT)
          || traits.contains(Trait.FUNCTIONS)
          || (rejects && set == RuleSet.LEAVING);
    }
  }

  /**
   * Whether a match may depend on the ports that frames came in by. The value of a variable can be
   * any part of an expression.
   */
  private static boolean namesSenders(String match) {
    return match.contains("inport") || Templates.isMatch(match);
  }

  /** The requirements of a rule, and the switches and port groups that have it. */
  private record Owned(Need need, List<UUID> switches, List<UUID> groups) {}

  private record OwnedOf(UUID acl) implements Query<Owned> {
    @Override
    public Owned answer(Reads network) {
      var row = network.get(Acl.class, acl).orElseThrow();
      return new Owned(Need.of(row), uuids(row.getSwitchesList()), uuids(row.getPortGroupsList()));
    }

    private static List<UUID> uuids(List<String> references) {
      return references.stream().map(UUID::fromString).distinct().toList();
    }
  }

  private static final Facts<UUID, Owned> ACLS = new Facts<>(Domain.rows(Acl.class), OwnedOf::new);

  /** Needs of the rules that a switch has itself. */
  public static final Relation<UUID, Need> OF_SWITCHES =
      owned("FILTERS_OF_SWITCHES", Owned::switches);

  /** Needs of the rules of a port group. */
  private static final Relation<UUID, Need> OF_GROUPS = owned("FILTERS_OF_GROUPS", Owned::groups);

  /**
   * What a Qos row requires of its switches.
   *
   * @param senders whether frames that leave must have their ingress port
   * @param limits whether it limits the frames that leave
   */
  public record Marking(RuleSet set, boolean senders, boolean limits) {}

  /** What the Qos rows of a switch require. */
  public static final Relation<UUID, Marking> MARKINGS =
      new Relation<>(
          "MARKINGS",
          Qos.class,
          (uuid, network) -> {
            var row = network.get(Qos.class, uuid).orElseThrow();
            boolean leaving = row.getDirection().equals("to-lport");
            var marking =
                new Marking(
                    leaving ? RuleSet.LEAVING : RuleSet.ENTERING,
                    leaving && namesSenders(row.getMatch()),
                    leaving && row.containsBandwidth("rate"));
            return row.getSwitchesList().stream()
                .distinct()
                .map(owner -> new Pair<>(UUID.fromString(owner), marking))
                .toList();
          });

  static final List<Relation<?, ?>> RELATIONS = List.of(OF_SWITCHES, OF_GROUPS, MARKINGS);

  private static Relation<UUID, Need> owned(String name, Function<Owned, List<UUID>> owners) {
    Function<Owned, Collection<Pair<UUID, Need>>> pairs =
        owned ->
            owners.apply(owned).stream().map(owner -> new Pair<>(owner, owned.need())).toList();
    return new Relation<>(name, ACLS, pairs);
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
   * How a switch filters frames.
   *
   * @param tiers the number of tiers of rules that frames pass, by rule set
   * @param entering whether it filters, tracks or marks frames that enter by a port
   * @param leaving whether it filters, tracks or marks frames that leave by a port
   * @param tracks whether it tracks connections
   * @param tracksAll whether it does so for the packets of stateless rules, too
   * @param balances whether load balancers have services in it
   * @param drops whether it drops frames that no rule is about
   * @param senders whether its rules for leaving frames need the ports that frames came in by
   * @param rejects whether any rule or service answers packets that it rejects
   * @param traits those of all its rules
   * @param markings what its Qos rows require
   */
  public record Filter(
      List<Integer> tiers,
      boolean entering,
      boolean leaving,
      boolean tracks,
      boolean tracksAll,
      boolean balances,
      boolean drops,
      boolean senders,
      boolean rejects,
      Set<Trait> traits,
      Set<Marking> markings) {
    private static final Filter NONE =
        new Filter(
            List.of(0, 0, 0),
            false,
            false,
            false,
            false,
            false,
            false,
            false,
            false,
            Set.of(),
            Set.of());

    public int tiers(RuleSet set) {
      return tiers.get(set.ordinal());
    }

    /** Whether Qos rows mark or limit frames that enter. */
    public boolean marksEntering() {
      return markings.stream().anyMatch(marking -> marking.set() == RuleSet.ENTERING);
    }

    /** Whether Qos rows limit the rate of frames that leave by a port. */
    public boolean limitsLeaving() {
      return markings.stream().anyMatch(Marking::limits);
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
   * Filters only if rules of the switch, or of port groups with ports in it, apply. Frames take the
   * same way if Qos rows apply. Tracks connections if any of them is stateful, and for services.
   */
  public record FilterOf(UUID logicalSwitch) implements Query<Filter> {
    @Override
    public Filter answer(Reads network) {
      var needs = new HashSet<Need>();
      needs.addAll(network.related(OF_SWITCHES, logicalSwitch));
      for (var group : network.related(PortGroups.GROUPS_IN, logicalSwitch)) {
        needs.addAll(network.related(OF_GROUPS, group));
      }
      var services = network.related(Services.SOURCES_IN, logicalSwitch);
      boolean balances = !services.isEmpty();
      boolean rejects =
          services.stream()
              .anyMatch(source -> !network.related(Services.REJECTING, source).isEmpty());
      var markings = network.related(MARKINGS, logicalSwitch);
      if (needs.isEmpty()) {
        return balances || !markings.isEmpty()
            ? filter(needs, markings, balances, false, rejects, false)
            : Filter.NONE;
      }
      boolean all = balances && network.ask(new BalancesStateless(logicalSwitch));
      return filter(needs, markings, balances, all, rejects, network.ask(new DropsOthers()));
    }

    private static Filter filter(
        Set<Need> needs,
        Set<Marking> markings,
        boolean balances,
        boolean all,
        boolean rejects,
        boolean drops) {
      var tiers = new ArrayList<Integer>();
      for (var set : RuleSet.values()) {
        tiers.add(
            needs.stream().filter(n -> n.set() == set).mapToInt(n -> n.tier() + 1).max().orElse(0));
      }
      boolean tracks = balances || needs.stream().anyMatch(Need::tracks);
      var traits =
          needs.stream().flatMap(need -> need.traits().stream()).collect(Sets.toImmutableEnumSet());
      boolean always = tracks || drops || traits.contains(Trait.FUNCTIONS);
      return new Filter(
          List.copyOf(tiers),
          always || tiers.get(0) + tiers.get(1) > 0 || marks(markings, RuleSet.ENTERING),
          always || tiers.get(2) > 0 || marks(markings, RuleSet.LEAVING),
          tracks,
          all,
          balances,
          drops,
          needs.stream().anyMatch(Need::senders) || markings.stream().anyMatch(Marking::senders),
          rejects || needs.stream().anyMatch(Need::rejects),
          traits,
          Set.copyOf(markings));
    }

    private static boolean marks(Set<Marking> markings, RuleSet set) {
      return markings.stream().anyMatch(marking -> marking.set() == set);
    }
  }

  /** Where packets from routers enter a switch, after they were copied for mirrors. */
  public static Stage afterRouters(UUID logicalSwitch, Reads network) {
    return Mirroring.ofRouters(logicalSwitch, network).isEmpty()
        ? entrance(logicalSwitch, network)
        : Stage.FROM_ROUTERS;
  }

  /** Where packets from routers enter a switch. */
  public static Stage entrance(UUID logicalSwitch, Reads network) {
    if (network.ask(new FilterOf(logicalSwitch)).entering()) {
      return Stage.FILTER;
    }
    return network.ask(new HasNames(logicalSwitch)) ? Stage.QUESTIONS : Stage.LOOKUP;
  }

  /**
   * The layer of flows that all frames of a switch pass. Frames between routers pass on any chassis
   * of the routers' domain.
   */
  public static Layer layer(UUID logicalSwitch, Reads network) {
    return network.ask(new Transit(logicalSwitch))
        ? network.ask(new DomainOf(logicalSwitch))
        : new Layer.Datapath(logicalSwitch);
  }
}
