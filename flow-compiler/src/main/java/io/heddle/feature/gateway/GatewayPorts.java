package io.heddle.feature.gateway;

import static io.heddle.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.gateway.GatewayPeers.SeatOf;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.flow.Action;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.IpAddress.Family;
import io.heddle.flow.Match;
import io.heddle.flow.Priority;
import io.heddle.flow.ReservedPorts;
import io.heddle.flow.RoutingTables.ActiveGatewayBands;
import io.heddle.flow.RoutingTables.ToGatewayBands;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.UplinkBands;
import io.heddle.plan.Coverage;
import io.heddle.plan.Decision;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing;
import io.heddle.topology.BoundPorts.Site;
import io.heddle.topology.ConnectedDatapaths;
import io.heddle.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.topology.Presence;
import io.heddle.topology.Remotes;
import io.heddle.topology.Routing.Attachment;
import io.heddle.topology.Routing.RouterPort;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.topology.Topology.ChassisKey;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Uplinks;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Sends packets that leave a router by a gateway port to the active gateway of the port. Only this
 * chassis forwards them. They take the same path as all packets whose next hop another chassis has
 * to find. The active gateway alone replies to hosts of the physical network that ask for the
 * port's addresses.
 */
public final class GatewayPorts implements Feature {

  @Override
  public List<Relation<?, ?>> exports() {
    return Relation.all(Gateways.RELATIONS, Passages.RELATIONS, LocalRouting.RELATIONS);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return GatewayPeers.RELATIONS;
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(new Domain.Once(), (once, network, out) -> emitDeparture(out)),
        Rule.forEach(Domain.keys(Gateways.SWITCHES_BY_GATEWAY), GatewayPorts::emitGateway),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), GatewayPorts::emit));
  }

  private static void emitDeparture(Emission.Sink out) {
    // Other packets skip the tables for gateways, because look-ups are limited (Bounds.LOOKUPS).
    // They may have left another router by a gateway port before.
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.ACTIVE_GATEWAY,
                ActiveGatewayBands.NO_GATEWAY,
                Match.ALL,
                Action.clear(Flag.BY_GATEWAY))
            .then(Table.NEIGHBOUR));
    for (var family : Family.values()) {
      var leaving = family.of(Match.ALL.and(Flag.BY_GATEWAY, true));
      out.flow(
          new Layer.Pipeline(),
          Flow.of(
                  Table.TO_GATEWAY,
                  ToGatewayBands.GATEWAY_ELSEWHERE,
                  leaving,
                  NextHopMacs.search(family))
              .then(Stage.TRANSMISSION));
    }
  }

  private static void emitGateway(UUID gateway, Reads network, Emission.Sink out) {
    var own =
        Match.of(Field.CHASSIS, network.ask(new ChassisKey(gateway))).and(Flag.BY_GATEWAY, true);
    out.flow(
        new Layer.Host(gateway),
        Flow.of(Table.TO_GATEWAY, ToGatewayBands.GATEWAY_HERE, own).proceed());
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var place = network.ask(new PlaceOf(uuid));
    var port = network.ask(new RouterPortOf(uuid));
    if (place.everywhere() || port.isEmpty()) {
      return;
    }
    GatewayFaults.report(port.get(), place, network, out);
    if (place.chassis().isEmpty() && !place.isGateway()) {
      return;
    }
    network
        .ask(new Attachment(port.get().name()))
        .flatMap(at -> network.ask(new PortOf(at)))
        .filter(at -> Addressing.owns(at, port.get().mac(), network))
        .ifPresent(at -> emit(port.get(), at, place.chassis(), network, out));
  }

  private static void emit(
      RouterPort port, Port at, List<UUID> gateways, Reads network, Emission.Sink out) {
    var leaving = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
    var domain = network.ask(new RouterDomain(port.router()));
    if (gateways.isEmpty()) {
      // Only packets that the chassis of their VM translates can leave.
      out.flow(
          domain, chosen(ActiveGatewayBands.OTHER_HOSTS, leaving, List.of(load(Field.CHASSIS, 0))));
      out.flow(
          domain,
          Flow.of(Table.TO_GATEWAY, ToGatewayBands.NO_GATEWAY, leaving),
          Decision.of(port.uuid(), "has no gateway"));
      return;
    }
    out.flow(
        domain,
        chosen(ActiveGatewayBands.OTHER_HOSTS, leaving, ActiveGateway.of(gateways, network)));
    if (gateways.size() > 1) {
      emitUnprepared(port, at, gateways.get(0), domain, network, out);
    }
    for (int i = 0; i < gateways.size(); i++) {
      var layer = new Layer.Host(gateways.get(i));
      if (gateways.size() > 1) {
        var chosen = new ArrayList<>(active(i, gateways, port.uuid(), network));
        if (i < gateways.size() - 1 && !Remotes.among(gateways, network)) {
          chosen.addAll(ReplacedGateways.nobodyWhileWaiting());
        }
        out.flow(layer, chosen(ActiveGatewayBands.GATEWAYS, leaving, chosen));
      }
      var uplink = network.first(Uplinks.UPLINKS, new Site(at.logicalSwitch(), gateways.get(i)));
      if (uplink.isPresent()) {
        emitReplies(port, at, uplink.get().key(), layer, network, out);
      }
    }
  }

  private static List<Action> active(int own, List<UUID> gateways, UUID port, Reads network) {
    var seat = network.ask(new SeatOf(port, gateways.get(own)));
    return own == 0 || seat.isEmpty()
        ? ActiveGateway.at(own, gateways, network)
        : ActiveGateway.at(own, gateways, seat.get(), network);
  }

  /** Hosts use the first gateway until they can watch several. */
  private static void emitUnprepared(
      RouterPort port, Port at, UUID first, Layer domain, Reads network, Emission.Sink out) {
    var here = ActiveGateway.unknown(Match.of(Field.DATAPATH, at.datapath()));
    var leaving = here.and(Field.OUTPORT, ReservedPorts.NEXTHOP).and(Field.ETH_SRC, port.mac());
    var entering = here.and(Field.OUTPORT, at.key());
    var toFirst = load(Field.CHASSIS, network.ask(new ChassisKey(first)));
    out.flow(domain, Flow.of(Table.UPLINK, UplinkBands.FIRST_GATEWAY, leaving, toFirst).proceed());
    var flow = Flow.of(Table.UPLINK, UplinkBands.FIRST_GATEWAY, entering, toFirst).proceed();
    Presence.about(at, ConnectedDatapaths.layer(network, at), network)
        .forEach(layer -> out.flow(layer, flow));
  }

  private static Flow chosen(Priority priority, Match leaving, List<Action> active) {
    var actions = new ArrayList<>(active);
    actions.add(Action.set(Flag.BY_GATEWAY));
    return Flow.of(Table.ACTIVE_GATEWAY, priority, leaving, actions).proceed();
  }

  /** Replies to hosts of the physical network; for an address of several ports, only the oldest. */
  private static void emitReplies(
      RouterPort port, Port at, int uplink, Layer layer, Reads network, Emission.Sink out) {
    var reply = new NeighbourReply(at.datapath(), at.key(), port.mac(), true);
    port.addresses().ips().stream()
        .map(Addressing::ip)
        .distinct()
        .filter((IpAddress ip) -> owns(at, ip, network))
        .forEach((IpAddress ip) -> out.flow(layer, reply.toNetwork(ip, uplink)));
  }

  private static boolean owns(Port at, IpAddress ip, Reads network) {
    var address = new Addressing.Address(at.logicalSwitch(), ip);
    return Addressing.owner(network, Addressing.PORTS_WITH_IP, address).equals(Optional.of(at));
  }
}
