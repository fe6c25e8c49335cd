package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.gateway.LocalRouting.RedirectingAt;
import io.heddle.feature.l3.DisabledPorts;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Band;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.pipeline.RefusedAddresses;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.ConnectedDatapaths.RouterDomain;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterNetwork;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An address that a router has in a switch, besides those of its port. The port takes the frames
 * for it, and replies to hosts that ask for its MAC address.
 *
 * @param at the switch's port that leads to the router
 */
public record HeldAddress(Address ip, long mac, UUID router, Port at, Reason reason) {
  /**
   * The purpose of an address. If a router has an address for several purposes, the first one
   * applies.
   */
  public enum Reason {
    /** Rows translate it. */
    TRANSLATION,
    /** It is one of the port's own, which connections share with the router. */
    SHARED,
    /** Load balancers have services there. */
    SERVICE,
    /** It is the source of connections that load balancers have sent to back ends. */
    SOURCE
  }

  /** Whether a router's port may have an address, or an older row in a provider network has it. */
  public static boolean isGranted(UUID routerPort, Address ip, Reads network) {
    var port = network.ask(new RouterPortOf(routerPort));
    return port.flatMap(own -> Routing.attached(own.name(), network))
        .map(
            at ->
                ProviderAddresses.rival(at, ip, network).isEmpty()
                    && ProviderAddresses.admits(port.get(), at, network))
        .orElse(true);
  }

  /**
   * Reports a source address that is not {@link #isGranted granted}, and drops the packets from it.
   *
   * @param column the name of such addresses in the problem
   * @param order see {@link RefusedAddresses#emitSources}; from 1
   */
  public static void refuse(
      UUID routerPort, Address ip, String column, int order, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(routerPort)).orElseThrow();
    var at = Routing.attached(port.name(), network).orElseThrow();
    if (ProviderAddresses.rival(at, ip, network).isPresent()) {
      RefusedAddresses.emitSources(port, at, ip, order, network, out);
    }
    report(routerPort, ip, column, network, out);
  }

  /** Reports the older row that has an address. */
  public static void report(
      UUID routerPort, Address ip, String column, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortOf(routerPort)).orElseThrow();
    Routing.attached(port.name(), network)
        .flatMap(at -> ProviderAddresses.rival(at, ip, network))
        .ifPresent(
            rival -> {
              var name = ProviderAddresses.name(rival, network);
              var owner =
                  rival.router()
                      ? " belongs to port " + name + " already"
                      : " is an address of port " + name;
              out.problem(
                  "LogicalRouterPort",
                  port.name(),
                  column + " " + ip.toString() + owner + "; choose another address");
            });
  }

  /**
   * Makes the address reachable.
   *
   * @param host the chassis that replies to the physical network in place of the port's gateways
   */
  public void emit(Optional<UUID> host, Reads network, Emission.Sink out) {
    emitNextHop(true, network, out);
    emitReplies(host, network, out);
  }

  /**
   * Replies to hosts that ask for the address, unless it is one of the port's own.
   *
   * @param host the chassis that replies to the physical network in place of the port's gateways
   */
  public void emitReplies(Optional<UUID> host, Reads network, Emission.Sink out) {
    if (network.ask(new OwnAddress(router, ip))) {
      return;
    }
    var reply = new NeighbourReply(at.datapath(), at.key(), mac, true);
    var priority = ReplyBands.HELD_ADDRESSES.top().plus(-reason.ordinal());
    int length = ip.bits();
    var answer =
        reply.learning(
            priority, reply.questions(ip, length), ip, length, at.logicalSwitch(), network);
    for (var layer : Presence.about(at, new Layer.Datapath(at.logicalSwitch()), network)) {
      out.flow(layer, answer);
    }
    int below = 1 + reason.ordinal();
    if (host.isPresent()) {
      network
          .first(Uplinks.UPLINKS, new Site(at.logicalSwitch(), host.get()))
          .ifPresent(
              uplink ->
                  out.flow(new Layer.Host(host.get()), reply.toNetwork(ip, uplink.key(), below)));
      return;
    }
    var port = network.ask(new RouterPortBehind(at.uuid())).orElseThrow().uuid();
    for (int uplink : network.ask(new PlaceOf(port)).list().uplinks(network)) {
      out.flow(new Layer.Gateways(port), reply.toNetwork(ip, uplink, below));
    }
  }

  /**
   * Sends packets from one such address to another back into the router.
   *
   * @param replies whether hosts of the physical network get replies for the address
   */
  public void emitNextHop(boolean replies, Reads network, Emission.Sink out) {
    var whole = ConnectedDatapaths.layer(network, at);
    var layers =
        replies && !network.ask(new OwnAddress(router, ip))
            ? Presence.about(at, whole, network)
            : Presence.about(at, ip, whole, network);
    var here = Match.of(Field.DATAPATH, at.datapath());
    for (var match :
        isKnown(network) ? List.<Match>of() : MixedHops.to(ip, at.logicalSwitch(), here, network)) {
      var flow = toMac(NeighbourBands.HELD_ADDRESSES, match, network);
      layers.forEach(layer -> out.flow(layer, flow));
    }
    var priority = ToGatewayBands.HELD_ADDRESSES.plus(reason.ordinal());
    emitTunnelled(priority, Match.ALL.andDestination(ip), network, out);
  }

  /**
   * Sends the router's packets for the address to the gateway by tunnel, despite {@code
   * redirect-type}. From the physical network they would enter the router with their logical
   * source.
   */
  public void emitTunnelled(Priority priority, Match addressed, Reads network, Emission.Sink out) {
    var port = network.ask(new RouterPortBehind(at.uuid())).orElseThrow();
    var redirecting = network.ask(new RedirectingAt(port.uuid()));
    if (redirecting.isEmpty()) {
      return;
    }
    var leaving = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
    var packets = leaving.and(addressed).and(Flag.BY_GATEWAY, true);
    var flow =
        Flow.of(Table.TO_GATEWAY, priority, packets, NextHopMacs.search(Family.of(ip)))
            .then(Stage.TRANSMISSION);
    redirecting.forEach(chassis -> out.flow(new Layer.Host(chassis), flow));
  }

  /**
   * Sends the router's own packets for the address back into it, also if it is in none of its
   * networks.
   *
   * @param field has the address: the destination or the next hop
   */
  public void emitReturn(RouterPort port, Field field, Reads network, Emission.Sink out) {
    var leaving = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
    var flow = toMac(NeighbourBands.OWN_EXTERNAL_ADDRESSES, leaving.andIp(field, ip), network);
    Presence.about(at, ConnectedDatapaths.layer(network, at), network)
        .forEach(layer -> out.flow(layer, flow));
  }

  /** Whether the flow for an address of the port leads other routers here already. */
  private boolean isKnown(Reads network) {
    var address = new Addressing.SwitchAddress(at.logicalSwitch(), ip);
    return network.ask(new ConnectedDatapaths.Transit(at.logicalSwitch()))
        && Addressing.owner(network, Addressing.PORTS_WITH_IP, address).equals(Optional.of(at));
  }

  private Flow toMac(Band band, Match packets, Reads network) {
    return Flow.of(
            Table.NEIGHBOUR,
            band.top().plus(-reason.ordinal()),
            packets,
            load(Field.ETH_DST, mac),
            load(Field.OUTPORT, 0),
            Action.clear(Flag.FROM_TUNNEL))
        .then(SwitchNeeds.afterRouters(at.logicalSwitch(), network));
  }

  /**
   * Sends packets from inside to an address that the router shares with translated connections to
   * the gateway, which tracks the connections. The router itself answers pings.
   */
  public static void emitShared(RouterAddress own, Reads network, Emission.Sink out) {
    var router = Match.of(Field.DATAPATH, network.ask(new RouterOf(own.router())).datapath());
    var to = router.andDestination(own.ip());
    out.flow(
        network.ask(new RouterDomain(own.router())),
        Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.HELD_ADDRESSES, to)
            .then(Table.ROUTER_IN_SHARED));
  }

  /**
   * Other routers send packets for the address directly into the switch where it is.
   *
   * @param routes the ports by which other routers reach the addresses
   */
  public static void emitRoute(
      Relation<RouterAddress, UUID> routes,
      RouterAddress to,
      Reason reason,
      Reads network,
      Emission.Sink out) {
    var ip = to.ip();
    var family = Family.of(ip);
    if (DisabledPorts.isConnected(new RouterNetwork(to.router(), ip, family.width()), network)) {
      return;
    }
    emitRoute(
        routes, to, RouteBands.connected(family.width()).plus(reason.ordinal()), network, out);
  }

  static void emitRoute(
      Relation<RouterAddress, UUID> routes,
      RouterAddress to,
      Priority priority,
      Reads network,
      Emission.Sink out) {
    var ip = to.ip();
    var family = Family.of(ip);
    // By name, so that the choice does not depend on the order in which rows were created.
    var by =
        network.related(routes, to).stream()
            .flatMap(port -> network.ask(new RouterPortOf(port)).stream())
            .min(Comparator.comparing(RouterPort::name))
            .orElseThrow();
    out.flow(
        network.ask(new RouterDomain(to.router())),
        Flow.of(
                Table.ROUTER_IN_ROUTING,
                priority,
                Match.of(Field.DATAPATH, by.datapath()).andIp(family.destination(), ip),
                move(family.destination(), family.nexthop()),
                load(Field.OUTPORT, by.key()),
                Action.decTtl())
            .then(Stage.AFTER_ROUTING));
  }
}
