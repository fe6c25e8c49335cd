package io.heddle.feature.acl;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.acl.Filters.Filter;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.FilterTables.TrackBands;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.pipeline.Transport;
import io.heddle.framework.pipeline.UntrackedGroups;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.rule.GroupFlags;
import io.heddle.framework.rule.PortTerms;
import io.heddle.framework.rule.RuleSet;
import io.heddle.framework.rule.WrittenMatch;
import io.heddle.framework.topology.PortGroups;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.WideGroup;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Acl;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets the TCP and UDP of {@link UntrackedGroups} skip connection tracking. The rules then judge
 * each packet, also replies, so they accept nothing more. Rows can change which packets skip it
 * while connections are open; see {@link MissedPackets}.
 */
final class UntrackedPorts {
  /** Above the flows that pass tracked packets to the rules. */
  private static final int INVALID_PACKETS = 6;

  private static final Bits INVALID =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.INVALID.bit());

  private UntrackedPorts() {}

  /**
   * Rules about the state of connections, network functions and services without ports need all
   * connections.
   */
  static boolean include(Port port, Filter filter, Reads network) {
    return filter.has(Need.TRACKING)
        && !filter.has(Need.CONNECTION_STATES)
        && !filter.has(Need.SERVICES_WITHOUT_PORT)
        && !filter.traits().contains(Filters.Trait.FUNCTIONS)
        && UntrackedGroups.cover(port.groups(), network)
        && !(filter.traits().contains(Filters.Trait.ONE_SIDED)
            && network.ask(new HasTrackingRule(port.logicalSwitch(), port.groups())));
  }

  /** Whether a rule for the TCP or UDP of these ports {@link OneSidedFields#mayNeedTracking}. */
  private record HasTrackingRule(UUID logicalSwitch, List<UUID> groups) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var ofGroups =
          network.related(PortGroups.GROUPS_IN, logicalSwitch).stream()
              .flatMap(group -> ofGroup(group, network));
      return Stream.concat(rules("switches", logicalSwitch, network), ofGroups)
          .anyMatch(acl -> match(acl, network).map(OneSidedFields::selectTransport).orElse(true));
    }

    private Stream<Acl> ofGroup(UUID group, Reads network) {
      var name = network.get(PortGroup.class, group).orElseThrow().getName();
      return rules("port_groups", group, network)
          .filter(
              acl ->
                  groups.contains(group)
                      || match(acl, network).stream()
                          .noneMatch(match -> PortTerms.confined(match, RuleSet.of(acl), name)));
    }

    private static Stream<Acl> rules(String column, UUID owner, Reads network) {
      return network
          .values(Acl.class, column, owner.toString())
          .filter(OneSidedFields::mayNeedTracking);
    }

    /** Empty if it has variables. */
    private static Optional<Expression> match(Acl acl, Reads network) {
      return WrittenMatch.of(acl.getMatch(), Optional.empty(), network).superset();
    }
  }

  private static Match sameGroups(Port port, Filter filter) {
    var set = port.groupSet();
    var ports = Match.of(Field.DATAPATH, port.datapath()).and(Field.CLASS, set.number());
    for (var group : WideGroup.values()) {
      if (filter.flagsGroups() && !group.isInNumber()) {
        ports = ports.and(GroupFlags.of(group), set.flags().contains(group));
      }
    }
    return ports;
  }

  /** Emits the flows for a port and all others of its switch with the same groups. */
  static void emit(Port port, Filter filter, Layer layer, Emission.Sink out) {
    var ports = sameGroups(port, filter);
    boolean balances = filter.has(Need.SERVICES);
    var band = balances ? TrackBands.UNTRACKED : TrackBands.NEVER_TRACKED;
    for (var transport : Transport.ALL) {
      var packets = transport.unicast(ports);
      var entering =
          balances
              ? Flow.of(
                  Table.SWITCH_IN_TRANSLATE,
                  band,
                  Transport.fresh(transport.whole(ports).and(Field.SERVICE, 0)))
              : Flow.of(Table.SWITCH_IN_TRACK, band, packets);
      out.flow(layer, entering.then(Table.SWITCH_IN_UNTRACKED));
      var actions = new ArrayList<Action>(List.of(Action.load(Field.RULE_OUT, 0)));
      if (balances) {
        actions.add(Action.resubmit(Table.USED_BACKENDS));
      }
      out.flow(
          layer,
          Flow.of(Table.SWITCH_OUT_TRACK, band, packets, actions).then(Table.SWITCH_OUT_UNTRACKED));
    }
    // ICMP errors about these packets belong to no known connection.
    for (var family : Family.values()) {
      var errors =
          family
              .of(ports)
              .and(
                  Field.IP_PROTO, family == Family.IPV4 ? HeaderOffsets.ICMP : HeaderOffsets.ICMPV6)
              .and(Field.CT_STATE, INVALID, INVALID);
      for (boolean leaving : List.of(false, true)) {
        out.flow(
            layer,
            Tables.untracked(
                Flow.of(Tables.replies(leaving), INVALID_PACKETS, errors, Action.ctClear()),
                leaving));
        // The handshake may have begun before its port number was tracked.
        out.flow(layer, MissedPackets.excused(family.of(ports), INVALID_PACKETS, leaving));
      }
    }
  }

  static void report(Reads network, Emission.Sink out) {
    for (var name : UntrackedGroups.names(network)) {
      if (network.index(PortGroup.class, "name", name).isEmpty()) {
        out.problem(
            Impact.NOTICE,
            "NbGlobal",
            "",
            "options:untracked_port_groups names "
                + name
                + ", which is no port group; create it or remove the name");
      }
    }
  }
}
