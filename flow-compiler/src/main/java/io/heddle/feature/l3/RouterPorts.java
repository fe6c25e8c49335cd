package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.gateway.ActiveGateway;
import io.heddle.feature.gateway.GatewayList;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting.RoutersAt;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RouterInTables.RouterPortBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.RouterExit;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterNetwork;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.net.Address;
import io.heddle.v1.LogicalRouterPort;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;

/**
 * Flows of router ports. A port receives the frames that its switch has for its MAC address, or
 * that the router at the other end of its link sends, and answers for its IP addresses. Packets to
 * its networks leave by it, with its MAC address as their source.
 */
public final class RouterPorts implements Feature {
  /**
   * Addresses that routers share with translated connections, each with the gateway ports that
   * translate them. Only rules can read this union.
   */
  public static final Relation<RouterAddress, UUID> SHARED =
      Relation.union("SHARED_ROUTER_ADDRESSES");

  /** fe80::/64, which every port has. */
  private static final Address LINK = Family.IPV6.address(Bits.of(0xfe80).shiftLeft(112));

  private static final int LINK_LENGTH = 64;

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(
            out ->
                out.flow(
                    new Layer.Pipeline(),
                    route(LINK, LINK_LENGTH, Match.ALL, move(Field.INPORT, Field.OUTPORT)))),
        Rule.forEach(Topology.ROUTER_ENDS, RouterPorts::emitEntry),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), RouterPorts::emit),
        Rule.forEach(Domain.keys(Routing.ROUTER_ADDRESSES), RouterPorts::emitOwn),
        Rule.forEach(Domain.keys(Routing.ROUTER_NETWORKS), RouterPorts::emitConnected),
        Rule.forEach(Domain.keys(DisabledPorts.NETWORKS), DisabledPorts::emit));
  }

  /** From a switch into a router. */
  private static void emitEntry(UUID switchPort, Reads network, Emission.Sink out) {
    RouterLinks.reportSwitchPort(switchPort, network, out);
    network
        .ask(new RouterPortBehind(switchPort))
        .ifPresent(
            port -> {
              var from = network.ask(new PortOf(switchPort)).orElseThrow();
              var match = Match.of(Field.DATAPATH, from.datapath()).and(Field.OUTPORT, from.key());
              var place = network.ask(new PlaceOf(port.uuid()));
              var entry = new Entry(from, match, RouterEntrance.by(port, network));
              if (place.everywhere()) {
                entry.emit(ConnectedDatapaths.layer(network, from), network, out);
              } else if (!place.list().isEmpty(network)) {
                emitToGateways(entry, new Layer.Gateways(port.uuid()), place.list(), network, out);
                for (var chassis : network.ask(new RoutersAt(port.uuid()))) {
                  entry.emit(new Layer.Host(chassis), network, out);
                }
              }
            });
  }

  /** Frames that a switch has for a port of a router. */
  private record Entry(Port from, Match match, List<Action> entering) {
    private static final Action NOT_FROM_TUNNEL = clear(Flag.FROM_TUNNEL);

    void emit(Layer layer, Reads network, Emission.Sink out) {
      if (filtered(network)) {
        var flow =
            Flow.of(Table.LOCATE, LocateBands.CROSSING, match, NOT_FROM_TUNNEL).then(Stage.EGRESS);
        out.flow(layer, flow);
        out.flow(layer, Flow.of(Table.PORT_OUT, ExitBands.PORTS, match, later()));
      } else {
        out.flow(layer, Flow.of(Table.LOCATE, LocateBands.CROSSING, match, entering));
      }
    }

    private boolean filtered(Reads network) {
      return Need.LEAVING.in(from.logicalSwitch(), network);
    }

    /** The actions for a table after the lifetime of the flag. */
    private List<Action> later() {
      return entering.stream().filter(action -> !action.equals(NOT_FROM_TUNNEL)).toList();
    }
  }

  /** Sends frames for a gateway port to its active gateway, like those for a VM. */
  private static void emitToGateways(
      Entry entry, Layer gateways, GatewayList list, Reads network, Emission.Sink out) {
    var frames = entry.match();
    Flow toActive;
    if (list.isChoice()) {
      toActive =
          Flow.of(Table.LOCATE, LocateBands.CROSSING, frames, list.select(network))
              .then(Stage.GATEWAY_ENTRANCES);
      var table = entry.filtered(network) ? Table.PORT_OUT : Table.PHYSICAL_OUT;
      out.flow(gateways, Flow.of(table, ExitBands.PORTS, frames, entry.later()));
    } else {
      var only = ActiveGateway.of(list.chassis(network), network);
      toActive = Flow.of(Table.LOCATE, LocateBands.PORTS, frames, only).then(Stage.TRANSMISSION);
      entry.emit(gateways, network, out);
    }
    Presence.about(entry.from(), ConnectedDatapaths.layer(network, entry.from()), network)
        .forEach(layer -> out.flow(layer, toActive));
    out.flow(
        gateways,
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_ROUTERS, frames, clear(Flag.FROM_TUNNEL))
            .then(Stage.AFTER_LOOKUP));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new RouterPortOf(uuid))
        .ifPresent(
            port -> {
              var layer = network.ask(new RouterDomain(port.router()));
              emitExit(port, layer, network, out);
              emitLinkLocal(port, network, out);
              emitErrors(port, layer, out);
              RouterLinks.reportRouterPort(port, network, out);
            });
  }

  private static void emitExit(RouterPort port, Layer layer, Reads network, Emission.Sink out) {
    var match = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, port.key());
    var table = port.mtu().isPresent() ? Table.ROUTER_OUT_FIT : Table.ROUTER_OUT;
    var peer = network.ask(new PeerOf(port.uuid()));
    if (peer.isPresent()) {
      PeerLinks.emit(port, peer.get(), table, layer, network, out);
    } else if (port.peer().isEmpty()) {
      Routing.attached(port.name(), network)
          .ifPresent(
              to ->
                  out.flow(
                      layer,
                      Flow.of(table, RouterPortBands.PORTS, match, RouterExit.into(to, port))
                          .then(Stage.NEXT_HOP)));
    }
  }

  /**
   * Every port has the same link-local network, and several ports may have the same link-local
   * address. So these flows match only packets that came in by this port.
   */
  private static void emitLinkLocal(RouterPort port, Reads network, Emission.Sink out) {
    var layer = network.ask(new EntryLayer(port.uuid()));
    var here = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var addresses = new LinkedHashSet<Address>(2);
    var links = new LinkedHashSet<RouterNetwork>(2);
    for (var own : port.linkLocals()) {
      var ip = own.address();
      addresses.add(ip);
      links.add(new RouterNetwork(port.router(), ip.network(own.length()), own.length()));
    }
    addresses.forEach(own -> emitAddress(layer, here.andIp(Field.IPV6_DST, own), out));
    links.remove(new RouterNetwork(port.router(), LINK, LINK_LENGTH));
    var back = load(Field.OUTPORT, port.key());
    links.forEach(link -> out.flow(layer, route(link.ip(), link.length(), here, back)));
  }

  /**
   * A router sends errors about packets in transit from the address of the port that the packet
   * came by.
   */
  private static void emitErrors(RouterPort port, Layer layer, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var sources = new EnumMap<Family, Address>(Family.class);
    port.addresses().ips().stream().forEach(ip -> sources.putIfAbsent(Family.of(ip), ip));
    // Every port has an IPv6 address, and each version has its own register.
    var packets = sources.containsKey(Family.IPV4) ? here : Family.IPV6.of(here);
    var actions =
        sources.values().stream().flatMap(ip -> AddressActions.nexthop(ip).stream()).toList();
    out.flow(
        layer, Flow.of(Table.ROUTER_ERROR, ErrorBands.PORTS, packets, actions).then(Stage.CONTROL));
  }

  private static void emitOwn(RouterAddress own, Reads network, Emission.Sink out) {
    var port = Routing.owner(network, Routing.ROUTER_ADDRESSES, own, out::problem);
    var here = Match.of(Field.DATAPATH, port.datapath());
    var layer = network.ask(new RouterDomain(own.router()));
    var to = here.andDestination(own.ip());
    if (network.related(SHARED, own).isEmpty()) {
      emitAddress(layer, to, out);
    } else {
      out.flow(
          layer,
          Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.HELD_ADDRESSES.top(), to)
              .then(Table.ROUTER_IN_SHARED));
    }
  }

  private static void emitAddress(Layer layer, Match own, Emission.Sink out) {
    out.flow(
        layer,
        Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.OWN_ADDRESSES, own)
            .then(Table.ROUTER_IN_OWN));
  }

  private static void emitConnected(RouterNetwork connected, Reads network, Emission.Sink out) {
    var port = Routing.owner(network, Routing.ROUTER_NETWORKS, connected, out::problem);
    var here = Match.of(Field.DATAPATH, port.datapath());
    var layer = network.ask(new RouterDomain(connected.router()));
    out.flow(
        layer, route(connected.ip(), connected.length(), here, load(Field.OUTPORT, port.key())));
  }

  private static Flow route(Address ip, int length, Match here, Action toPort) {
    var family = Family.of(ip);
    return Flow.of(
            Table.ROUTER_IN_ROUTING,
            RouteBands.connected(length),
            here.andIp(family.destination(), ip, length),
            move(family.destination(), family.nexthop()),
            toPort,
            Action.decTtl())
        .then(Stage.AFTER_ROUTING);
  }
}
