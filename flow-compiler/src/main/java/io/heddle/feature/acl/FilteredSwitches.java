package io.heddle.feature.acl;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.acl.Filters.DropsInvalid;
import io.heddle.feature.acl.Filters.Filter;
import io.heddle.feature.acl.Filters.FilterOf;
import io.heddle.framework.expression.BadExpression;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Names;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.EgressTables.StatelessBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.DropSamples;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.v1.KeptNumbers;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends frames that enter or leave a switch through its rules, if it has any. Neighbour discovery
 * (RFC 4861) and the messages of multicast listeners (RFC 2710, RFC 3810) are always accepted,
 * because IPv6 does not work without them. Frames that no rule is about are accepted, or dropped if
 * the option default_acl_drop says so.
 *
 * <p>If any rule is stateful, or load balancers have services in the switch, it tracks the
 * connections of all its VMs' ports, each port in its own zone. If it has services, it does so for
 * hosts in its physical network as well. Frames from and to routers and linked switches are not
 * tracked, because replies may pass on another chassis; see {@link Answers} and {@link
 * RouterPortZones}.
 */
public final class FilteredSwitches implements Feature {
  /** Priority above all rules. */
  private static final int PASSED = 65_200;

  private static final String ALWAYS = "accepted, as all neighbour discovery and MLD";

  private static final List<Match> NEIGHBOURS = matches("nd || nd_rs || nd_ra || mldv1 || mldv2");

  static List<Match> matches(String expression) {
    try {
      return Expression.parse(expression).matches(Names.NONE);
    } catch (BadExpression e) {
      throw new IllegalStateException(expression, e);
    }
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return Filters.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(FilteredSwitches::emitPassed),
        Rule.forEach(Domain.keys(SwitchNeeds.NEEDS), FilteredSwitches::emit),
        Rule.forEach(Domain.keys(BoundPorts.PORTS_AT), FilteredPorts::emitPorts),
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), FilteredPorts::emitUplink),
        Rule.forEach(Topology.ROUTER_ENDS, FilteredPorts::emitRouter),
        Rule.forEach(Domain.keys(Segments.ENDS), FilteredPorts::emitLink),
        Rule.forEach(Topology.NETWORK_ENDS, FilteredPorts::emitLink),
        Rule.forEach(Domain.rows(KeptNumbers.class), KeptConnections::emit),
        Rule.forEach(Domain.keys(Topology.LOCAL_PORTS), FilteredPorts::emitLocal),
        Rule.forEach(
            new Domain.Once(), (once, network, out) -> UntrackedPorts.report(network, out)),
        Rule.forEach(new Domain.Once(), (once, network, out) -> emitUsual(network, out)));
  }

  private static void emitPassed(Emission.Sink out) {
    var passed = Match.ALL.and(Flag.PASSED, true);
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.SWITCH_IN_AFTER_LB, PASSED, passed, Action.clear(Flag.PASSED))
            .then(Stage.HAIRPINS));
    Answers.emit(out);
    Sessions.emit(out);
    Fragments.emit(out);
    MissedPackets.emit(out);
    ReversedReplies.emit(out);
    MovedConnections.emit(out);
  }

  private static void emitUsual(Reads network, Emission.Sink out) {
    var usual = Match.ALL.and(Flag.USUAL_FILTER, true);
    var filter = network.ask(new Filters.Usual());
    emitFilter(filter, usual, DropSamples.NONE, new Layer.Pipeline(), network, out);
  }

  private static void emit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var layer = ConnectedDatapaths.ofFrames(logicalSwitch, network);
    var filter = network.ask(new FilterOf(logicalSwitch));
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var here = Match.of(Field.DATAPATH, datapath);
    if (filter.has(Need.ENTERING)) {
      // Frames of ports that are in no group and have no zone.
      out.flow(layer, FilteredPorts.others(filter, false, here));
    }
    if (filter.has(Need.LEAVING)) {
      out.flow(layer, FilteredPorts.others(filter, true, here));
      if (filter.has(Need.TRACKING)) {
        Answers.emitSwitch(logicalSwitch, here, layer, network, out);
        boolean physical = !network.related(Uplinks.NETWORK_PORTS, logicalSwitch).isEmpty();
        ReversedReplies.emitSwitch(filter, physical, here, layer, out);
      }
    }
    if (!filter.usual()) {
      emitFilter(filter, here, DropSamples.of(datapath, network), layer, network, out);
    }
  }

  /** Emits the flows that follow from a filter alone. */
  private static void emitFilter(
      Filter filter, Match here, DropSamples drops, Layer layer, Reads network, Emission.Sink out) {
    if (filter.has(Need.ENTERING)) {
      emitRules(RuleSet.ENTERING, filter, here, layer, out);
      emitRules(RuleSet.BALANCED, filter, here, layer, out);
      emitDirection(filter, false, here, drops, layer, network, out);
    }
    if (filter.has(Need.LEAVING)) {
      emitRules(RuleSet.LEAVING, filter, here, layer, out);
      emitDirection(filter, true, here, drops, layer, network, out);
      if (filter.has(Need.TRACKING) && Answers.areAccepted(filter)) {
        Answers.emitAccepted(here, layer, out);
      }
    }
  }

  /** Emits what happens to frames that no rule of a set is about. */
  private static void emitRules(
      RuleSet set, Filter filter, Match here, Layer layer, Emission.Sink out) {
    var tables = Tables.tiers(set);
    boolean drops = filter.drops();
    boolean without = set == RuleSet.BALANCED && filter.tiers(set) == 0 && !drops;
    // A rule of the last tier may pass frames to the table after it.
    int last = Math.max(0, filter.tiers(set) - 1);
    for (var table : tables.subList(last, Math.min(last + 2, tables.size()))) {
      var flow = Tables.otherwise(table, 1, here, set, drops);
      if (without) {
        out.flow(layer, flow);
      } else {
        out.flow(layer, flow, unmatched(set, drops));
      }
    }
  }

  private static Decision unmatched(RuleSet set, boolean drops) {
    var rule =
        switch (set) {
          case ENTERING -> "from-lport access rule";
          case BALANCED -> "from-lport access rule with apply-after-lb";
          case LEAVING -> "to-lport access rule";
        };
    var because = "no " + rule + " matches";
    return drops
        ? Decision.dropped(because, "default_acl_drop")
        : Decision.without("accepted, because " + because);
  }

  private static void emitDirection(
      Filter filter,
      boolean leaving,
      Match here,
      DropSamples drops,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    for (var match : NEIGHBOURS) {
      var flow = Flow.of(Tables.first(leaving), Sessions.NEIGHBOURS, here.and(match));
      out.flow(layer, Tables.passed(flow, leaving), Decision.without(ALWAYS));
    }

    Sessions.emitDrops(here, leaving, drops, layer, out);
    if (filter.has(Need.TRACKING)) {
      Sessions.emitTracking(here, leaving, filter.has(Need.SERVICES), layer, out);
      // As in OVN, load balancers alone drop nothing: a switch may see only one direction.
      boolean rules = Stream.of(RuleSet.values()).anyMatch(set -> filter.tiers(set) > 0);
      boolean dropsInvalid = rules && !filter.tracksAll() && network.ask(new DropsInvalid());
      Sessions.emitSwitch(here, leaving, dropsInvalid, drops, layer, out);
      if (filter.has(Need.SERVICES) && !leaving) {
        Sessions.emitRefusedRequests(here, drops, layer, out);
      }
      if (filter.tracksAll()) {
        out.flow(layer, Flow.of(Tables.stateless(leaving), StatelessBands.TRACKED, here).proceed());
      }
      boolean passes = filter.has(Need.SERVICES) || filter.has(Need.MARKED_ENTERING);
      Fragments.emit(here, leaving, passes, layer, out);
      if (!filter.drops()) {
        Sessions.emitAccepted(here, leaving, layer, out);
      }
    } else if (leaving && filter.has(Need.SENDERS) && !UntrackedGroups.names(network).isEmpty()) {
      // The flows that track the port numbers of back ends name no switch.
      out.flow(
          layer,
          Tables.untracked(Flow.of(Table.SWITCH_OUT_TRACK, TrackBands.WITHOUT_ZONE, here), true));
    }
  }
}
