package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Reads;
import io.heddle.feature.l3.Routes.Hop;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.DatapathHash;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Routing.RouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Emits the flows that send packets to one next hop, or to one of several, where each connection
 * keeps to the same one.
 *
 * @param table the table that chooses
 * @param hashes the table that chooses instead for the groups of {@link DatapathHash}
 * @param members the table with a flow for each of several next hops
 * @param next the table for packets that have their next hop
 * @param also further actions, done once for each packet
 */
record NextHops(Table table, Table hashes, Table members, Table next, List<Action> also) {
  static final NextHops OF_ROUTES =
      new NextHops(
          Table.ROUTER_IN_ROUTING,
          Table.ROUTER_IN_HASH,
          Table.ROUTER_IN_ECMP,
          Table.ROUTER_IN_POLICY,
          List.of(Action.decTtl()));

  /** For routes with {@link SymmetricReplies}. */
  static final NextHops OF_SYMMETRIC_ROUTES =
      new NextHops(
          OF_ROUTES.table,
          OF_ROUTES.hashes,
          OF_ROUTES.members,
          Table.ROUTER_IN_KEEP,
          OF_ROUTES.also);

  /** For policies in a table; the further actions are done once for each packet. */
  static NextHops ofPolicies(Table table, List<Action> also) {
    return new NextHops(
        table, Table.ROUTER_IN_POLICY_HASH, Table.ROUTER_IN_POLICY_ECMP, Table.ROUTER_OUT, also);
  }

  private static final int MEMBER = 100;

  /**
   * Next hops that share packets.
   *
   * @param datapath the key of the router
   * @param group its number, unique among the router's groups in this table
   * @param families the IP versions of the packets; only one if a hop has no address
   * @param hops at least one
   * @param cached whether the datapath's own hash chooses, so that connections share megaflows
   */
  record Group(int datapath, int group, Set<Family> families, List<Hop.Out> hops, boolean cached) {
    Group(int datapath, int group, Set<Family> families, List<Hop.Out> hops, Reads network) {
      this(datapath, group, families, hops, InterchangeableHops.are(hops, network));
    }
  }

  /** Emits the flows for packets that fulfil any of the matches. */
  void emit(Group group, Priority priority, List<Match> matches, Layer layer, Emission.Sink out) {
    for (var match : matches) {
      out.flow(layer, continued(Flow.of(table, priority, match, first(group)), group));
    }
    if (group.cached() && !matches.isEmpty()) {
      emitHashes(group, MEMBER, layer, out);
    }
    emitMembers(group, MEMBER, layer, out);
  }

  /**
   * The same for packets that arrive in {@link #hashes} with the number of their group. A group
   * with a higher priority replaces one with the same number on the chassis that have both.
   */
  void emit(Group group, int priority, Match match, Layer layer, Emission.Sink out) {
    if (group.cached()) {
      emitHashes(group, priority, layer, out);
    } else {
      out.flow(layer, continued(Flow.of(table, priority, match, first(group)), group));
    }
    emitMembers(group, priority, layer, out);
  }

  private List<Action> first(Group group) {
    var actions =
        new ArrayList<Action>(
            group.hops().size() == 1 ? to(group.hops().get(0), group) : choice(group));
    actions.addAll(also);
    return actions;
  }

  private Flow continued(Flow flow, Group group) {
    return flow.then(group.cached() ? hashes : group.hops().size() == 1 ? next : members);
  }

  private void emitHashes(Group group, int priority, Layer layer, Emission.Sink out) {
    int count = group.hops().size();
    var packets = Match.of(Field.DATAPATH, group.datapath()).and(Field.ECMP_GROUP, group.group());
    var usual = new Action.Multipath(count, Field.ECMP_MEMBER);
    out.flow(layer, Flow.of(hashes, priority, packets, usual).then(members));
    for (var family : group.families()) {
      var cached = DatapathHash.suits(family.of(packets));
      out.flow(layer, Flow.of(hashes, priority + 1, cached, new Action.Select(count, members)));
    }
  }

  private void emitMembers(Group group, int priority, Layer layer, Emission.Sink out) {
    var hops = group.hops();
    for (int i = 0; i < hops.size() && hops.size() > 1; i++) {
      var here = Match.of(Field.DATAPATH, group.datapath());
      var member =
          (group.families().size() == 1 ? group.families().iterator().next().of(here) : here)
              .and(Field.ECMP_GROUP, group.group())
              .and(Field.ECMP_MEMBER, i);
      out.flow(layer, Flow.of(members, priority, member, to(hops.get(i), group)).then(next));
    }
  }

  /** Gives packets an output port, which policies can match, but no next hop of either version. */
  static List<Action> nowhere(RouterPort port) {
    var actions = new ArrayList<>(MixedHops.set(MixedHops.none(Family.IPV4), Family.IPV6));
    actions.add(load(Field.OUTPORT, port.key()));
    return actions;
  }

  /** The flow that drops such packets if no policy has rerouted them. */
  static Flow withoutNextHop() {
    return Flow.of(Table.ROUTER_OUT, RouterPortBands.NO_NEXT_HOP, MixedHops.withoutAny(Match.ALL));
  }

  private static List<Action> choice(Group group) {
    var number = load(Field.ECMP_GROUP, group.group());
    return group.cached()
        ? List.of(number)
        : List.of(number, new Action.Multipath(group.hops().size(), Field.ECMP_MEMBER));
  }

  private static List<Action> to(Hop.Out hop, Group group) {
    if (hop.deadEnd()) {
      return nowhere(hop.port());
    }
    var any = group.families().iterator().next();
    var actions =
        new ArrayList<>(
            hop.nexthop()
                .map(
                    ip ->
                        MixedHops.set(
                            ip,
                            group.families().contains(Family.of(ip).other())
                                ? Family.of(ip).other()
                                : Family.of(ip)))
                .orElseGet(() -> List.of(move(any.destination(), any.nexthop()))));
    actions.add(load(Field.OUTPORT, hop.port().key()));
    return actions;
  }
}
