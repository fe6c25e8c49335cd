package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;

import com.google.protobuf.Message;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.feature.neighbour.NeighbourMacs.SegmentOf;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.StaticMacBinding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends packets to next hops that no port of the switch is known to have, by the MAC addresses of
 * static and learned bindings. A static binding takes precedence over a learned one only if it is
 * set to override it. The known addresses of the switch's ports take precedence over both, on the
 * chassis that have them ({@link RouterMacs}). Messages of neighbours to the router (RFC 826, RFC
 * 4861 section 4.4) go to the controller, whatever address they are about: a route may name a next
 * hop outside the networks of its port.
 */
public final class MacBindings implements Feature {

  private static final int ICMPV6 = 58;
  private static final int NEIGHBOUR_ADVERTISEMENT = 136;

  private static final Match ARP = Match.arp();
  private static final Match ADVERTISEMENTS =
      Family.IPV6
          .packets()
          .and(Field.IP_PROTO, ICMPV6)
          .and(Field.ICMPV6_TYPE, NEIGHBOUR_ADVERTISEMENT)
          .and(Field.ICMPV6_CODE, 0);

  @Override
  public List<Relation<?, ?>> relations() {
    return NeighbourMacs.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(MacBindings::emitEnd),
        Rule.fixed(Announcements::emitFlooded),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), MacBindings::emitLearning),
        Rule.forEach(Domain.keys(NeighbourMacs.STATIC_BINDINGS), MacBindings::emitStatic),
        Rule.forEach(Domain.rows(MacBinding.class), MacBindings::emitLearned));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.handled(
                Set.of(
                    Punt.RESOLVE_IPV4,
                    Punt.RESOLVE_IPV6,
                    Punt.NEIGHBOUR_HEARD_ARP,
                    Punt.NEIGHBOUR_HEARD_ND,
                    Punt.NEIGHBOUR_ANNOUNCED_ARP,
                    Punt.NEIGHBOUR_ANNOUNCED_ND),
                NeighbourDiscovery::new)
            .alsoAsDeputy());
  }

  /** The flows for the bindings of a transit router's remote port, which leads into no switch. */
  public static List<Flow> ofTransit(RouterPort port, Reads network) {
    var flows = new ArrayList<Flow>();
    var fixed = new HashSet<Neighbour>();
    for (var row : bindings(StaticMacBinding.class, port, network)) {
      if (fixed.add(Neighbour.of(port.name(), row.getIp()))) {
        flows.addAll(ofTransit(port, priority(row), row.getIp(), row.getMac()));
      }
    }
    for (var row : bindings(MacBinding.class, port, network)) {
      flows.addAll(ofTransit(port, NeighbourBands.LEARNED_BINDINGS, row.getIp(), row.getMac()));
    }
    return flows;
  }

  private static List<Flow> ofTransit(RouterPort port, Priority priority, String ip, String mac) {
    var from = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var resolve = load(Field.ETH_DST, PortAddresses.macBits(mac));
    return Stream.of(Family.values())
        .map(family -> MixedHops.to(Neighbour.of(port.name(), ip).ip(), family, from))
        .map(match -> Flow.of(Table.NEIGHBOUR, priority, match, resolve).then(Stage.LOOKUP))
        .toList();
  }

  private static <M extends Message> List<M> bindings(
      Class<M> type, RouterPort port, Reads network) {
    return network
        .streamRows(type, "logical_port", port.name())
        .sorted(Row.OLDEST_FIRST)
        .map(row -> row.as(type))
        .toList();
  }

  private static void emitStatic(Neighbour neighbour, Reads network, Emission.Sink out) {
    var rows =
        network.related(NeighbourMacs.STATIC_BINDINGS, neighbour).stream()
            .flatMap(uuid -> network.row(StaticMacBinding.class, uuid).stream())
            .sorted(Row.OLDEST_FIRST)
            .toList();
    var first = rows.get(0).as(StaticMacBinding.class);
    emit(neighbour, priority(first), first.getMac(), network, out);
    rows.stream()
        .skip(1)
        .forEach(
            row ->
                out.problem(
                    Impact.DEGRADED,
                    "StaticMacBinding",
                    row.name(),
                    "port "
                        + neighbour.routerPort()
                        + " has an older static binding for the same address, which is used; delete"
                        + " one of them"));
  }

  private static Priority priority(StaticMacBinding row) {
    return row.getOverrideDynamicMac()
        ? NeighbourBands.OVERRIDING_BINDINGS
        : NeighbourBands.FALLBACK_BINDINGS;
  }

  private static void emitLearned(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(MacBinding.class, uuid).orElseThrow();
    var neighbour = Neighbour.of(row.getLogicalPort(), row.getIp());
    emit(neighbour, NeighbourBands.LEARNED_BINDINGS, row.getMac(), network, out);
    Announcements.emit(uuid, neighbour, network, out);
  }

  private static void emit(
      Neighbour neighbour, Priority priority, String mac, Reads network, Emission.Sink out) {
    network
        .ask(new SegmentOf(neighbour.routerPort()))
        .ifPresent(
            segment -> {
              // Every kind of tunnel carries the router port's MAC address, but not every kind its
              // key.
              var from =
                  Match.of(Field.DATAPATH, segment.datapath()).and(Field.ETH_SRC, segment.mac());
              var actions =
                  new ArrayList<>(List.of(load(Field.ETH_DST, PortAddresses.macBits(mac))));
              if (priority.equals(NeighbourBands.LEARNED_BINDINGS)) {
                actions.addAll(
                    Announcements.following(segment.logicalSwitch(), neighbour.ip(), network));
              }
              // Removes the group with which the packet came here to find its next hop.
              actions.add(load(Field.OUTPORT, 0));
              actions.add(clear(Flag.FROM_TUNNEL));
              for (var match :
                  MixedHops.to(neighbour.ip(), segment.logicalSwitch(), from, network)) {
                out.flow(
                    segment.layer(),
                    Flow.of(Table.NEIGHBOUR, priority, match, actions)
                        .then(SwitchNeeds.afterRouters(segment.logicalSwitch(), network)));
              }
            });
  }

  /** Sends the messages of a port's neighbours to the controller. */
  private static void emitLearning(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new RouterPortOf(uuid))
        .filter(port -> port.peer().isEmpty())
        .ifPresent(
            port -> {
              var layer = network.ask(new EntryLayer(uuid));
              for (var family : Family.values()) {
                out.flow(layer, heard(port, family, network));
              }
            });
  }

  private static Flow heard(RouterPort port, Family family, Reads network) {
    var ipv4 = family == Family.IPV4;
    var packets = ipv4 ? ARP : ADVERTISEMENTS;

    var here = packets.and(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    return Flow.of(
        Table.ROUTER_IN_LOCAL,
        RouterLocalBands.NEIGHBOURS,
        here,
        new ProtocolLimit(port.router(), ipv4 ? Protocol.ARP : Protocol.ND_NA)
            .punt(
                ipv4 ? Punt.NEIGHBOUR_HEARD_ARP : Punt.NEIGHBOUR_HEARD_ND,
                Meter.share(port.datapath(), port.key()),
                network));
  }

  private static void emitEnd(Emission.Sink out) {
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.OTHER_ARP, Match.arp()));
  }
}
