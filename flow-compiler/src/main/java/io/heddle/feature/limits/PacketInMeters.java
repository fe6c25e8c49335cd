package io.heddle.feature.limits;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.NeighbourMacs;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Counting;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Nodes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/**
 * Meters packet-ins, so that one port cannot starve the others. Requests to resolve a next hop use
 * the meter of the switch port that leads to the router, or of the whole switch where a tunnel does
 * not carry the port. ICMP errors and neighbour advertisements may concern any datapath, near or
 * far, so all datapaths share a few meters for them.
 */
public final class PacketInMeters implements Feature {
  /** Bits of the datapath key that select the meter for errors. */
  private static final Bits ERRORS_SHARED_BY = Bits.of(0xf);

  private static final List<Punt> SEARCHES = List.of(Punt.RESOLVE_IPV4, Punt.RESOLVE_IPV6);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(PacketInMeters::emitShared),
        Rule.forEach(Domain.keys(Nodes.ROUTER_PORTS_OF), PacketInMeters::emitSwitch),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), PacketInMeters::emitPort));
  }

  private static void emitShared(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    SEARCHES.forEach(reason -> out.flow(layer, shared(reason, Match.ALL, Meter.SHARED)));
    Arrays.stream(Punt.values())
        .filter(reason -> reason.error() || reason == Punt.NEIGHBOUR_ADVERTISEMENT)
        .forEach(
            reason -> {
              for (long part = 0; part <= ERRORS_SHARED_BY.low(); part++) {
                var some = Match.ALL.and(Field.DATAPATH, Bits.of(part), ERRORS_SHARED_BY);
                out.flow(layer, shared(reason, some, (int) part));
              }
            });
  }

  private static void emitSwitch(UUID logicalSwitch, Reads network, Emission.Sink out) {
    var layer = new Layer.Datapath(logicalSwitch);
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var here = Match.of(Field.DATAPATH, datapath);
    var counting = Counting.in(logicalSwitch, network);
    int share = Meter.share(datapath, 0);
    for (var reason : SEARCHES) {
      out.flow(layer, metered(ControlBands.SWITCH_METERS, reason, here, counting, share));
    }
  }

  private static void emitPort(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new RouterPortOf(uuid))
        .filter(port -> port.peer().isEmpty())
        .ifPresent(
            port -> {
              Routing.attached(port.name(), network)
                  .ifPresent(at -> emitAttached(at, port, network, out));
              ProtocolMeters.emitSearches(port, network, out);
            });
  }

  private static void emitAttached(Port at, RouterPort port, Reads network, Emission.Sink out) {
    var layer =
        NeighbourMacs.searching(at, port, network)
            .orElseGet(() -> new Layer.Datapath(at.logicalSwitch()));
    var here = Match.of(Field.DATAPATH, at.datapath()).and(Field.INPORT, at.key());
    var counting = Counting.in(at.logicalSwitch(), network);
    int share = Meter.share(at.datapath(), at.key());
    for (var reason : SEARCHES) {
      out.flow(layer, metered(ControlBands.PORT_METERS, reason, here, counting, share));
    }
  }

  private static Flow shared(Punt reason, Match packets, int share) {
    return metered(ControlBands.SHARED_METERS, reason, packets, List.of(), share);
  }

  private static Flow metered(
      Priority priority, Punt reason, Match packets, List<Action> first, int share) {
    var actions = new ArrayList<>(first);
    actions.add(Action.punt(reason, share));
    return Flow.of(Table.CONTROL, priority, packets.and(Field.PUNT, reason.number()), actions);
  }
}
