package io.heddle.feature.multicast;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.multicast.Audience.Part;
import io.heddle.feature.multicast.Relays.Side;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.RemoteInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.RemoteOutBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Multicast to and from chassis that speak OVN's dialect. OVN gives each group a key of its own,
 * which only its database has. So packets for members go to all ports of such a chassis, and
 * packets from it are delivered by their destination address.
 *
 * <p>The sender forwards multicast through its routers, but it does not have those of another zone.
 * They get their copies from a transit switch on the receiving host.
 */
public final class RemoteGroups implements Feature {
  // OVN's keys of groups.
  private static final int FIRST = 0x8000;
  private static final int MULTICAST_ROUTERS = 0x8002;

  /** The ports with mcast_flood. They get a packet of their own besides that for the members. */
  private static final int STATIC = 0x8003;

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);
  private static final Match TO_GROUPS = Match.ALL.and(Field.ETH_DST, GROUP, GROUP);
  private static final Match ANY_KEY = TO_GROUPS.and(Field.OUTPORT, Bits.of(FIRST), Bits.of(FIRST));

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Remotes.ALL), (once, network, out) -> emit(out)),
        Rule.forEach(Domain.keys(Audiences.CONFIGURED_PORTS), RemoteGroups::emitStatic),
        Rule.forEach(Domain.keys(Relays.OF_SWITCH), RemoteGroups::emitTransit));
  }

  private static void emit(Emission.Sink out) {
    var flows = new ArrayList<Flow>();
    flows.add(sent(ReservedPorts.MEMBERS, ReservedPorts.FLOOD));
    flows.add(sent(ReservedPorts.REPORTS, MULTICAST_ROUTERS));
    flows.add(received(RemoteInBands.MEMBERS, ANY_KEY, load(Field.OUTPORT, ReservedPorts.MEMBERS)));
    for (int same : List.of(ReservedPorts.FLOOD, ReservedPorts.UNKNOWN)) {
      flows.add(received(RemoteInBands.GROUPS, Match.of(Field.OUTPORT, same)));
    }
    flows.add(
        received(
            RemoteInBands.GROUPS,
            TO_GROUPS.and(Field.OUTPORT, MULTICAST_ROUTERS),
            load(Field.OUTPORT, ReservedPorts.REPORTS)));
    // Heddle's own key for reports, which OVN uses for other frames.
    Messages.reports(Match.of(Field.OUTPORT, ReservedPorts.REPORTS))
        .forEach(reports -> flows.add(received(RemoteInBands.GROUPS.top(), reports)));
    flows.forEach(flow -> out.flow(new Layer.Pipeline(), flow));
  }

  private static Flow sent(int own, int key) {
    return Flow.of(
            Table.REMOTE_OUT,
            RemoteOutBands.RESERVED_PORTS,
            Match.of(Field.OUTPORT, own),
            load(Field.OUTPORT, key))
        .then(Table.REMOTE_TUNNEL);
  }

  private static Flow received(Priority priority, Match packets, Action... actions) {
    return Flow.of(Table.REMOTE_IN, priority, packets, actions).then(Stage.TUNNEL_ARRIVAL);
  }

  /** A chassis with such ports gets each packet twice. It delivers one of them to all. */
  private static void emitStatic(Part part, Reads network, Emission.Sink out) {
    if (part.audience().outport() != ReservedPorts.MEMBERS || !network.ask(new Remotes.Any())) {
      return;
    }
    var layer = new Layer.Host(part.chassis());
    int datapath = network.ask(new Topology.DatapathKey(part.audience().logicalSwitch()));
    var here = Match.of(Field.DATAPATH, datapath);
    out.flow(layer, Flow.of(Table.REMOTE_IN, RemoteInBands.MEMBERS.plus(1), here.and(ANY_KEY)));
    out.flow(layer, received(RemoteInBands.MEMBERS.top(), here.and(Field.OUTPORT, STATIC)));
  }

  /** OVN sends each router's port a packet of its own; Heddle floods. */
  private static void emitTransit(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitch.class, logicalSwitch).orElseThrow();
    if (!row.containsOtherConfig("interconn-ts") || !network.ask(new Remotes.Any())) {
      return;
    }
    var layer = new Layer.Datapath(logicalSwitch);
    var here = TO_GROUPS.and(Field.DATAPATH, row.getTunnelKey());
    var sides =
        network.related(Relays.OF_SWITCH, logicalSwitch).stream().sorted(Side.ORDER).toList();
    for (var side : sides) {
      var packets = here.and(Field.OUTPORT, side.switchPort());
      relayed(packets, List.of(side)).forEach(flow -> out.flow(layer, flow));
    }
    // Each router gets one copy, also if it has a port for each node.
    var each =
        sides.stream()
            .collect(Collectors.toMap(Side::router, s -> s, (a, b) -> a, LinkedHashMap::new));
    relayed(here.and(Field.OUTPORT, ReservedPorts.FLOOD), List.copyOf(each.values()))
        .forEach(flow -> out.flow(layer, flow.then(Stage.TUNNEL_ARRIVAL)));
  }

  /** Flows that copy packets into routers, unless they are for one link. */
  private static Stream<Flow> relayed(Match packets, List<Side> sides) {
    var copies =
        sides.stream()
            .map(side -> Relays.copy(side, List.of(Action.clear(Flag.FROM_TUNNEL))))
            .toList();
    var band = RemoteInBands.RELAYED;
    return Stream.concat(
        Groups.ALL.stream().map(range -> Flow.of(Table.REMOTE_IN, band, range.to(packets), copies)),
        Groups.UNROUTED.stream()
            .map(range -> Flow.of(Table.REMOTE_IN, band.top(), range.to(packets))));
  }
}
