package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Domain;
import io.heddle.engine.Relation;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.AddressActions;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ErrorBands;
import io.heddle.framework.flow.EgressTables.DeliverBands;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.PacketActions.Move;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RouterInTables.RouterOwnBands;
import io.heddle.framework.flow.RoutingTables.LocateNetworkBands;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.RoutingTables.RouteBands;
import io.heddle.framework.flow.RoutingTables.ToGatewayBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.MixedHops;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.ErrorReplies;
import io.heddle.framework.punt.PacketIns;
import io.heddle.model.net.DatapathCapability;
import io.heddle.v1.Qos;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Flows that every router needs, whatever its ports. A router answers echo requests (RFC 1122
 * section 3.2.2.6, RFC 4443 section 4.1). If this chassis does not know the MAC address of a next
 * hop, it sends the packet to a chassis that may know it, with the next hop in the destination MAC.
 */
public final class RouterPipeline implements Feature {
  private static final int ECHO_REQUEST = 8;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_REQUEST_IPV6 = 128;
  private static final int ECHO_REPLY_IPV6 = 129;
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;
  private static final int TCP = 6;
  private static final int UDP = 17;

  /** The TTL of the router's own packets (RFC 1700); routing decrements it once. */
  private static final int OWN_TTL = 255;

  private static final Layer KERNEL = new Layer.Lacking(DatapathCapability.ND_EXT);

  /** Stores nothing. An {@link Action.Recirculate} would have no effect after a hash. */
  private static final Action NEW_PASS =
      new Action.Ct(
          new Action.Zone.Number(0),
          false,
          Optional.of(Table.ROUTER_IN_ANSWERED),
          Optional.empty(),
          List.of());

  /** The QoS rules with a rate. Without any, hosts need no group to answer pings. */
  private static final Relation<Domain.Once, UUID> LIMITS =
      Relation.listing("RATE_LIMITS", Domain.rows(Qos.class, row -> row.containsBandwidth("rate")));

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(LIMITS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(RouterPipeline::emit),
        Rule.forEach(Domain.keys(LIMITS), (once, network, out) -> emitMetered(out)));
  }

  /** The replies to all packet-ins that ask for an ICMP error or a TCP reset, of any feature. */
  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.replied(ErrorReplies.REASONS, store -> new ErrorReplies(ErrorReplies.ROUTING)));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    // Other packets for a shared address go to the gateway, which tracks the connections.
    for (var echo : echoes()) {
      out.flow(layer, echo);
      out.flow(KERNEL, onKernel(echo, RouterOwnBands.KERNEL_PINGS));
      out.flow(layer, Flow.of(Table.ROUTER_IN_SHARED, 10, echo.match()).then(Table.ROUTER_IN_OWN));
    }
    out.flow(
        KERNEL,
        Flow.of(Table.ROUTER_IN_ANSWERED, 10, Match.ALL, Action.ctClear()).then(Stage.ROUTING));
    emitErrors(layer, IPV4_ERRORS, out);
    emitErrors(layer, IPV6_ERRORS, out);
    out.flow(layer, NextHops.withoutNextHop());
    emitSearch(layer, out);
    emitArrival(layer, out);
  }

  /** The punt reasons for packets that a router answers with an error. */
  private record Errors(
      Family family,
      int icmp,
      Punt timeExceeded,
      Punt noRoute,
      Punt noService,
      Punt noProtocol,
      Punt noPort) {}

  private static final Errors IPV4_ERRORS =
      new Errors(
          Family.IPV4,
          ICMP,
          Punt.ICMPV4_TIME_EXCEEDED,
          Punt.ICMPV4_UNREACHABLE_NET,
          Punt.ICMPV4_UNREACHABLE_HOST,
          Punt.ICMPV4_UNREACHABLE_PROTOCOL,
          Punt.ICMPV4_UNREACHABLE_PORT);

  private static final Errors IPV6_ERRORS =
      new Errors(
          Family.IPV6,
          ICMPV6,
          Punt.ICMPV6_TIME_EXCEEDED,
          Punt.ICMPV6_UNREACHABLE_NET,
          Punt.ICMPV6_PROHIBITED,
          Punt.ICMPV6_UNREACHABLE_PROTOCOL,
          Punt.ICMPV6_UNREACHABLE_PORT);

  private static void emitErrors(Layer layer, Errors errors, Emission.Sink out) {
    var packets = errors.family().packets();
    for (int ttl : List.of(0, 1)) {
      var used = packets.and(Field.IP_TTL, ttl);
      out.flow(layer, error(Table.ROUTER_IN_TTL, Priority.of(100), used, errors.timeExceeded()));
    }
    out.flow(layer, error(Table.ROUTER_IN_ROUTING, RouteBands.NO_ROUTE, packets, errors.noRoute()));

    var own = Table.ROUTER_IN_OWN;
    // While a host moves from OVN, its cached flows send routed packets from conntrack to the table
    // with this number. A refusal would end their connections.
    var unrouted = packets.and(Field.OUTPORT, 0);
    out.flow(
        layer,
        error(
            own, RouterOwnBands.CLOSED_PORTS, unrouted.and(Field.IP_PROTO, UDP), errors.noPort()));
    // A reset needs no error address: its source is the address that the segment was sent to.
    out.flow(
        layer,
        Flow.of(
                own,
                RouterOwnBands.CLOSED_PORTS,
                unrouted.and(Field.IP_PROTO, TCP),
                load(Field.PUNT, Punt.TCP_RESET.number()))
            .then(Stage.CONTROL));
    out.flow(
        layer,
        Flow.of(own, RouterOwnBands.CLOSED_PORTS, packets.and(Field.IP_PROTO, errors.icmp())));
    out.flow(layer, error(own, RouterOwnBands.OTHER_PROTOCOLS, unrouted, errors.noProtocol()));
    var source = move(errors.family().destination(), errors.family().nexthop());
    for (var refusal : List.of(errors.noService(), errors.noProtocol(), errors.noPort())) {
      var refused = packets.and(Field.PUNT, refusal.number());
      out.flow(
          layer,
          Flow.of(Table.ROUTER_ERROR, ErrorBands.REFUSALS, refused, source).then(Stage.CONTROL));
    }
  }

  private static Flow error(Table table, Priority priority, Match match, Punt reason) {
    return Flow.of(table, priority, match, load(Field.PUNT, reason.number()))
        .then(Stage.ROUTER_ERRORS);
  }

  private static void emitSearch(Layer layer, Emission.Sink out) {
    for (var family : Family.values()) {
      out.flow(
          layer,
          Flow.of(
                  Table.NEIGHBOUR,
                  NeighbourBands.UNKNOWN,
                  family.packets(),
                  NextHopMacs.search(family))
              .then(Table.LOCATE_NETWORK));
      out.flow(
          layer,
          Flow.of(
                  Table.NEIGHBOUR,
                  NeighbourBands.UNKNOWN_MIXED,
                  MixedHops.of(family, Match.ALL),
                  NextHopMacs.search(family.other()))
              .then(Table.LOCATE_NETWORK));
    }
    // IPv6 next hops have flows of their own, in RemoteNextHops.
    var byGateway = MixedHops.of(Family.IPV6, Match.ALL.and(Flag.BY_GATEWAY, true));
    out.flow(
        layer,
        Flow.of(
                Table.TO_GATEWAY,
                ToGatewayBands.NAMED_NEXT_HOPS,
                byGateway,
                NextHopMacs.search(Family.IPV4))
            .then(Stage.TRANSMISSION));
    // A packet that came here to find its next hop is not sent on to yet another chassis.
    var fromTunnel = Match.ALL.and(Flag.FROM_TUNNEL, true);
    out.flow(
        layer,
        Flow.of(Table.LOCATE_NETWORK, LocateNetworkBands.FROM_TUNNELS, fromTunnel)
            .then(Stage.CONTROL));
    var unknown = Match.of(Field.OUTPORT, ReservedPorts.NEXTHOP);
    out.flow(layer, Flow.of(Table.DELIVER, DeliverBands.NEXT_HOPS, unknown).then(Stage.CONTROL));
  }

  private static void emitArrival(Layer layer, Emission.Sink out) {
    var ipv4Marked =
        Match.ALL.and(
            Field.ETH_DST, Bits.of((long) NextHopMacs.IPV4 << 32), Bits.of(0xffff_0000_0000L));
    var ipv6Marked = Family.IPV6.packets().and(Field.ETH_DST, NextHopMacs.IPV6);
    var fromEth = new Move(Field.ETH_DST, 0, Field.NEXTHOP_IPV4, 0, 32);
    out.flow(layer, arrived(Family.IPV4.of(ipv4Marked), List.of(fromEth)));
    out.flow(layer, arrived(ipv6Marked, List.of(move(Field.IPV6_DST, Field.NEXTHOP_IPV6))));
    var mixed = new ArrayList<>(AddressActions.nexthop(MixedHops.none(Family.IPV6)));
    mixed.add(fromEth);
    out.flow(layer, arrived(Family.IPV6.of(ipv4Marked), mixed));
  }

  private static Flow arrived(Match marked, List<Action> nexthop) {
    var actions = new ArrayList<>(nexthop);
    actions.add(NextHopMacs.MAY_RETURN);
    return Flow.of(
            Table.TUNNEL_IN,
            TunnelInBands.FOR_CHASSIS,
            marked.and(Field.OUTPORT, ReservedPorts.NEXTHOP),
            actions)
        .then(Stage.NEXT_HOP);
  }

  /**
   * The kernel leaves the pass that makes a reply to ovs-vswitchd, where meters drop nothing. So
   * the pass with the request's meters ends first.
   */
  private static void emitMetered(Emission.Sink out) {
    for (var echo : echoes()) {
      var actions = new ArrayList<Action>(List.of(new Action.Recirculate()));
      actions.addAll(echo.actions());
      var pings = echo.match().and(Flag.METERED, true);
      var metered = Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.METERED_PINGS, pings, actions);
      out.flow(new Layer.Pipeline(), metered.then(Stage.ROUTING));
      out.flow(KERNEL, onKernel(metered, RouterOwnBands.KERNEL_PINGS.top()));
    }
  }

  /**
   * Ends the pass as soon as the reply is made. ovs-vswitchd gives each action of that pass to the
   * kernel by itself (dpif_execute_helper_cb), so ACLs and NAT would lose the result of conntrack.
   */
  private static Flow onKernel(Flow echo, Priority priority) {
    var actions = new ArrayList<>(echo.actions());
    actions.add(NEW_PASS);
    return Flow.of(Table.ROUTER_IN_OWN, priority, echo.match(), actions);
  }

  private static List<Flow> echoes() {
    return List.of(
        echo(Family.IPV4, ICMP, Field.ICMPV4_TYPE, ECHO_REQUEST, ECHO_REPLY),
        echo(Family.IPV6, ICMPV6, Field.ICMPV6_TYPE, ECHO_REQUEST_IPV6, ECHO_REPLY_IPV6));
  }

  /** Turns an echo request into the reply, which is routed like any other packet. */
  private static Flow echo(Family family, int protocol, Field type, int request, int reply) {
    var match = family.packets().and(Field.IP_PROTO, protocol).and(type, request);
    var swap = family == Family.IPV4 ? Field.SWAP_IPV4 : Field.SWAP;
    var actions =
        new ArrayList<>(
            List.of(
                move(family.destination(), swap),
                move(family.source(), family.destination()),
                move(swap, family.source()),
                load(type, reply),
                load(Field.IP_TTL, OWN_TTL)));
    return Flow.of(Table.ROUTER_IN_OWN, RouterOwnBands.ANSWERED, match, actions)
        .then(Stage.ROUTING);
  }
}
