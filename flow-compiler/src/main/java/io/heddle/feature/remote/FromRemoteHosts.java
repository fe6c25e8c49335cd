package io.heddle.feature.remote;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.RemoteInBands;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RoutingTables.ActiveGatewayBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.PeerOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Takes the packets that hosts with OVN's dialect send to a router on this chassis. Those for the
 * port "cr-NAME" have their route and the MAC address of their next hop, so the gateway only
 * translates their addresses.
 *
 * <p>OVN also sends ARP requests, neighbour solicitations and floods to routers. Here the switch
 * answers for its routers, and they get no floods.
 */
public final class FromRemoteHosts implements Feature {
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** In both registers for next hops: the packet has its MAC address. Each route replaces one. */
  private static final List<Address> RESOLVED =
      List.of(Family.IPV4.address(Bits.of(0x7f00_0001L)), Family.IPV6.address(Bits.of(1)));

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.rowsWhile(Remotes.ALL, LogicalRouterPort.class), FromRemoteHosts::emit),
        Rule.forEach(
            Domain.rows(LogicalRouterPort.class, FromRemoteHosts::redirects),
            FromRemoteHosts::emitForLast));
  }

  private static boolean redirects(LogicalRouterPort row) {
    return row.containsOptions(RemoteChassis.REDIRECT_KEY);
  }

  /** The last host to change its dialect still needs the flows for this option. */
  private static void emitForLast(UUID uuid, Reads network, Emission.Sink out) {
    if (!network.ask(new Remotes.Any())) {
      emit(uuid, network, out);
    }
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, uuid).orElseThrow();
    if (redirects(row) && RemoteChassis.redirectKey(row.getOptionsMap()).isEmpty()) {
      out.problem("LogicalRouterPort", row.getName(), invalidKey());
    }
    GatewayPort.of(uuid, network)
        .filter(to -> to.redirect().isPresent())
        .ifPresent(to -> emitRedirected(to, network, out));
    network
        .ask(new RouterPortOf(uuid))
        .ifPresent(
            port -> {
              network.ask(new PeerOf(uuid)).ifPresent(peer -> emitPeer(port, peer, network, out));
              Routing.attached(port.name(), network).ifPresent(at -> emitFrames(at, network, out));
            });
  }

  private static String invalidKey() {
    return "options:%s is ignored; set a number from 1 to %d"
        .formatted(RemoteChassis.REDIRECT_KEY, RemoteChassis.LAST_KEY);
  }

  /** Another zone sends to the gateway port of a transit router with the port's own key. */
  static void emitTransit(GatewayPort to, Reads network, Emission.Sink out) {
    if (to.redirect().isEmpty()) {
      emitAt(to, resolved(to, network), out);
    }
    if (to.redirect().orElse(0) != to.port().key()) {
      emitAt(to, arrivals(to, to.port().key()), out);
    }
  }

  private static void emitRedirected(GatewayPort to, Reads network, Emission.Sink out) {
    emitAt(to, arrivals(to, to.redirect().getAsInt()), out);
    emitAt(to, resolved(to, network), out);
  }

  private static void emitAt(GatewayPort to, List<Flow> flows, Emission.Sink out) {
    for (var gateway : to.gateways()) {
      flows.forEach(flow -> out.flow(new Layer.Host(gateway), flow));
    }
  }

  /** Actions that take a packet from a tunnel out of its router, into the switch of this port. */
  static List<Action> into(Port at) {
    return List.of(
        Action.ctClear(),
        load(Field.DATAPATH, at.datapath()),
        load(Field.INPORT, at.key()),
        load(Field.OUTPORT, 0),
        Action.clear(Flag.FROM_TUNNEL),
        Action.mayReturn());
  }

  private static List<Flow> arrivals(GatewayPort to, int key) {
    var arrived = Match.of(Field.DATAPATH, to.port().datapath()).and(Field.OUTPORT, key);
    var routed = new ArrayList<>(into(to.at()));
    RESOLVED.forEach(mark -> routed.addAll(AddressActions.nexthop(mark)));
    // Requests for next hops.
    var asking = arrived.and(Field.ETH_DST, GROUP, GROUP);
    return List.of(
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_GATEWAYS, asking, into(to.at()))
            .then(Stage.SERVICES),
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_ROUTERS, arrived, routed).then(Stage.NEXT_HOP));
  }

  private static List<Flow> resolved(GatewayPort to, Reads network) {
    var resolved = to.leaving();
    for (var mark : RESOLVED) {
      resolved = resolved.and(Family.of(mark).nexthop(), Bits.of(mark));
    }
    return List.of(
        Flow.of(Table.ACTIVE_GATEWAY, ActiveGatewayBands.REDIRECTED, resolved).then(Table.GATEWAY),
        Flow.of(Table.NEIGHBOUR, NeighbourBands.REDIRECTED, resolved)
            .then(SwitchNeeds.afterRouters(to.at().logicalSwitch(), network)));
  }

  /** Packets that leave a router for another one that is on this chassis. */
  private static void emitPeer(RouterPort port, RouterPort peer, Reads network, Emission.Sink out) {
    var keys = keys(port.key(), GatewayPort.redirect(port.uuid(), network));
    var chassis = new TreeSet<>(network.ask(new PlaceOf(peer.uuid())).chassis(network));
    chassis.addAll(network.ask(new PlaceOf(port.uuid())).chassis(network));
    for (var gateway : chassis) {
      for (int key : keys) {
        var packets = Match.of(Field.DATAPATH, port.datapath()).and(Field.OUTPORT, key);
        out.flow(
            new Layer.Host(gateway),
            Flow.of(
                    Table.TUNNEL_IN,
                    TunnelInBands.FOR_ROUTERS,
                    packets,
                    load(Field.OUTPORT, port.key()),
                    Action.clear(Flag.FROM_TUNNEL),
                    Action.mayReturn())
                .then(Stage.ROUTER_EGRESS));
      }
    }
  }

  private static List<Integer> keys(int own, OptionalInt redirect) {
    return IntStream.concat(IntStream.of(own), redirect.stream()).distinct().boxed().toList();
  }

  /** Frames in a switch for its port that leads to a router. */
  private static void emitFrames(Port at, Reads network, Emission.Sink out) {
    var options = network.get(LogicalSwitchPort.class, at.uuid()).orElseThrow().getOptionsMap();
    var redirect = RemoteChassis.redirectKey(options);
    if (options.containsKey(RemoteChassis.REDIRECT_KEY) && redirect.isEmpty()) {
      out.problem("LogicalSwitchPort", at.name(), invalidKey());
    }
    var layer = new Layer.Datapath(at.logicalSwitch());
    var reply = new NeighbourReply(at.datapath(), at.key(), 0, true);
    for (int key : keys(at.key(), redirect)) {
      var frames = Match.of(Field.DATAPATH, at.datapath()).and(Field.OUTPORT, key);
      for (var any : RESOLVED) {
        var questions = reply.questions(any, 0).and(Field.OUTPORT, key);
        out.flow(
            layer,
            Flow.of(Table.REMOTE_IN, RemoteInBands.QUESTIONS, questions, load(Field.OUTPORT, 0))
                .then(Stage.SERVICES));
        var flooded = Family.of(any).of(frames).and(Field.ETH_DST, GROUP, GROUP);
        out.flow(layer, Flow.of(Table.REMOTE_IN, RemoteInBands.FOR_ROUTERS.top(), flooded));
      }
      if (key != at.key()) {
        out.flow(
            layer,
            Flow.of(
                    Table.REMOTE_IN,
                    RemoteInBands.FOR_ROUTERS,
                    frames,
                    load(Field.OUTPORT, at.key()))
                .then(Stage.TUNNEL_ARRIVAL));
      }
    }
  }
}
