package io.heddle.feature.limits;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.neighbour.NeighbourMacs.SegmentOf;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.Counting;
import io.heddle.framework.pipeline.MeterRows;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.pipeline.RejectedPackets;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Copp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Limits packets to the controller by the meters in the Copp row of their switch or router. These
 * flows are for packets that {@link Table#CONTROL} sends; features that send packets themselves use
 * {@link ProtocolLimit}.
 */
public final class ProtocolMeters implements Feature {

  /** The built-in meters of protocols whose packets belong to the datapath in the register. */
  private static final Map<Protocol, Meter> REPLACED =
      new TreeMap<>(
          Map.of(
              Protocol.ICMP4_ERROR, Meter.ICMPV4_ERRORS,
              Protocol.ICMP6_ERROR, Meter.ICMPV6_ERRORS,
              Protocol.TCP_RESET, Meter.TCP_RESETS,
              Protocol.REJECT, Meter.REJECTIONS,
              Protocol.ND_NA, Meter.NEIGHBOUR_ADVERTISEMENTS));

  private static final Map<Protocol, Punt> SEARCHES =
      new TreeMap<>(
          Map.of(
              Protocol.ARP_RESOLVE, Punt.RESOLVE_IPV4, Protocol.ND_NS_RESOLVE, Punt.RESOLVE_IPV6));

  @Override
  public List<Relation<?, ?>> exports() {
    return ProtocolLimit.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(ProtocolLimit.OF_SWITCHES), ProtocolMeters::emitSwitch),
        Rule.forEach(Domain.keys(ProtocolLimit.OF_ROUTERS), ProtocolMeters::emitRouter),
        Rule.forEach(Domain.rows(Copp.class), ProtocolMeters::report));
  }

  private static void emitSwitch(UUID uuid, Reads network, Emission.Sink out) {
    emit(uuid, network.ask(new DatapathKey(uuid)), network.ask(new DomainOf(uuid)), network, out);
  }

  private static void emitRouter(UUID uuid, Reads network, Emission.Sink out) {
    int key = network.ask(new RouterOf(uuid)).datapath();
    emit(uuid, key, network.ask(new RouterDomain(uuid)), network, out);
  }

  private static void emit(UUID datapath, int key, Layer layer, Reads network, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, key);
    REPLACED.forEach(
        (protocol, meter) -> {
          var limit = new ProtocolLimit(datapath, protocol).limit(network);
          if (limit.isEmpty()) {
            return;
          }
          var first =
              protocol == Protocol.REJECT
                  ? RejectedPackets.exemption(datapath, network)
                  : List.<Action>of();
          Arrays.stream(Punt.values())
              .filter(reason -> reason.meter() == meter && reason != Punt.TRANSIT_QUESTION)
              .forEach(reason -> out.flow(layer, limited(here, first, reason, limit.get())));
        });
  }

  /**
   * Limits the searches for next hops, which happen in the switch where the port is. Every kind of
   * tunnel carries the MAC address of the router port.
   */
  static void emitSearches(RouterPort port, Reads network, Emission.Sink out) {
    SEARCHES.forEach(
        (protocol, reason) -> {
          var limit = new ProtocolLimit(port.router(), protocol).limit(network);
          if (limit.isEmpty()) {
            return;
          }
          network
              .ask(new SegmentOf(port.name()))
              .ifPresent(
                  segment -> {
                    var from =
                        Match.of(Field.DATAPATH, segment.datapath())
                            .and(Field.ETH_SRC, segment.mac());
                    var counting = Counting.in(segment.logicalSwitch(), network);
                    out.flow(segment.layer(), limited(from, counting, reason, limit.get()));
                  });
        });
  }

  private static Flow limited(Match packets, List<Action> first, Punt reason, Limit limit) {
    var actions = new ArrayList<>(first);
    actions.add(new Action.Punt(reason, limit, 0));
    var match = packets.and(Field.PUNT, reason.number());
    return Flow.of(Table.CONTROL, ControlBands.PROTOCOL_METERS, match, actions);
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(Copp.class, uuid).orElseThrow();
    var name = row.getName().isEmpty() ? uuid.toString() : row.getName();
    new TreeMap<>(row.getMetersMap())
        .forEach(
            (protocol, meter) ->
                fault(protocol, meter, network)
                    .ifPresent(
                        fault ->
                            out.problem(
                                Impact.DEGRADED,
                                "Copp",
                                name,
                                "meters:" + protocol + " " + fault)));
  }

  private static Optional<String> fault(String protocol, String meter, Reads network) {
    return Protocol.of(protocol).isEmpty()
        ? Optional.of("has no effect: there is no such protocol; use one of " + Protocol.names())
        : network.ask(new MeterRows.Named(meter)).fault().map(fault -> "has no effect: " + fault);
  }
}
