package io.heddle.feature.l3;

import static io.heddle.flow.Action.clear;
import static io.heddle.flow.Action.load;
import static io.heddle.flow.Action.move;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.ActiveGateway;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting.RoutersAt;
import io.heddle.flow.Action;
import io.heddle.flow.ArrivalTables.TunnelInBands;
import io.heddle.flow.ControlTables.ErrorBands;
import io.heddle.flow.EgressTables.ExitBands;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.Match;
import io.heddle.flow.RouterInTables.RouterLocalBands;
import io.heddle.flow.RouterInTables.RouterPortBands;
import io.heddle.flow.RoutingTables.RouteBands;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.LocateBands;
import io.heddle.flow.TransmissionTables.UplinkBands;
import io.heddle.pipeline.RouterExit;
import io.heddle.pipeline.SwitchNeeds.Need;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing;
import io.heddle.topology.ConnectedDatapaths;
import io.heddle.topology.ConnectedDatapaths.EntryLayer;
import io.heddle.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.topology.Presence;
import io.heddle.topology.Routing;
import io.heddle.topology.Routing.Attachment;
import io.heddle.topology.Routing.PeerOf;
import io.heddle.topology.Routing.RouterAddress;
import io.heddle.topology.Routing.RouterNetwork;
import io.heddle.topology.Routing.RouterPort;
import io.heddle.topology.Routing.RouterPortBehind;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.topology.Topology;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;

/**
 * Flows of router ports. A port receives the frames that its switch has for its MAC address, or
 * that the router at the other end of its link sends, and answers for its IP addresses. Packets to
 * its networks leave by it, with its MAC address as their source.
 */
public final class RouterPorts implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Topology.ROUTER_ENDS), RouterPorts::emitEntry),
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
              } else if (!place.chassis().isEmpty()) {
                emitToGateways(entry, place.chassis(), network, out);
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

    /**
     * For a gateway that is active only if those before it fail; otherwise it sends frames there.
     */
    void emit(Layer layer, List<Action> active, Reads network, Emission.Sink out) {
      // The frame may go back to the chassis that it came from.
      var actions = new ArrayList<>(List.of(NOT_FROM_TUNNEL, Action.mayReturn()));
      actions.addAll(active);
      out.flow(
          layer,
          Flow.of(Table.LOCATE, LocateBands.CROSSING, match, actions).then(Stage.TRANSMISSION));
      // By a tunnel, since the physical network may be where the frame came from.
      out.flow(layer, Flow.of(Table.UPLINK, UplinkBands.ROUTED, match).proceed());
      var table = filtered(network) ? Table.PORT_OUT : Table.PHYSICAL_OUT;
      out.flow(layer, Flow.of(table, ExitBands.PORTS, match, later()));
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
      Entry entry, List<UUID> gateways, Reads network, Emission.Sink out) {
    var toActive =
        Flow.of(Table.LOCATE, LocateBands.PORTS, entry.match(), ActiveGateway.of(gateways, network))
            .then(Stage.TRANSMISSION);
    Presence.about(entry.from(), ConnectedDatapaths.layer(network, entry.from()), network)
        .forEach(layer -> out.flow(layer, toActive));
    for (int i = 0; i < gateways.size(); i++) {
      var layer = new Layer.Host(gateways.get(i));
      if (i == 0) {
        entry.emit(layer, network, out);
      } else {
        entry.emit(layer, ActiveGateway.at(i, gateways, network), network, out);
      }
      out.flow(
          layer,
          Flow.of(
                  Table.TUNNEL_IN,
                  TunnelInBands.FOR_ROUTERS,
                  entry.match(),
                  clear(Flag.FROM_TUNNEL))
              .then(Stage.AFTER_LOOKUP));
    }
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
      network
          .ask(new Attachment(port.name()))
          .flatMap(switchPort -> network.ask(new PortOf(switchPort)))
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
    var addresses = new LinkedHashSet<IpAddress>(2);
    var links = new LinkedHashSet<RouterNetwork>(2);
    for (var own : port.linkLocals()) {
      var ip = IpAddress.of(own.address().getBytes());
      addresses.add(ip);
      links.add(new RouterNetwork(port.router(), ip.network(own.length()), own.length()));
    }
    addresses.forEach(own -> emitAddress(layer, own.in(Field.IPV6_DST, here), out));
    links.forEach(link -> emitNetwork(layer, port, link.ip(), link.length(), here, out));
  }

  /**
   * A router sends errors about packets in transit from the address of the port that the packet
   * came by.
   */
  private static void emitErrors(RouterPort port, Layer layer, Emission.Sink out) {
    var here = Match.of(Field.DATAPATH, port.datapath()).and(Field.INPORT, port.key());
    var ips = Lists.transform(port.addresses().ips(), Addressing::ip);
    for (var family : IpAddress.Family.values()) {
      Iterables.tryFind(ips, ip -> ip.family() == family)
          .toJavaUtil()
          .ifPresent(
              ip ->
                  out.flow(
                      layer,
                      Flow.of(Table.ROUTER_ERROR, ErrorBands.PORTS, family.of(here), ip.asNexthop())
                          .then(Stage.CONTROL)));
    }
  }

  private static void emitOwn(RouterAddress own, Reads network, Emission.Sink out) {
    var port = Routing.owner(network, Routing.ROUTER_ADDRESSES, own, out::problem);
    var here = Match.of(Field.DATAPATH, port.datapath());
    var layer = network.ask(new RouterDomain(own.router()));
    emitAddress(layer, own.ip().in(own.ip().family().destination(), here), out);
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
    emitNetwork(layer, port, connected.ip(), connected.length(), here, out);
  }

  private static void emitNetwork(
      Layer layer, RouterPort port, IpAddress ip, int length, Match here, Emission.Sink out) {
    var family = ip.family();
    out.flow(
        layer,
        Flow.of(
                Table.ROUTER_IN_ROUTING,
                RouteBands.connected(length),
                ip.in(family.destination(), length, here),
                move(family.destination(), family.nexthop()),
                load(Field.OUTPORT, port.key()),
                Action.decTtl())
            .then(Stage.AFTER_ROUTING));
  }
}
