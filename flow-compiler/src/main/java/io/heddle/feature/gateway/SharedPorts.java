package io.heddle.feature.gateway;

import static io.heddle.flow.Action.load;
import static io.heddle.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.feature.gateway.GatewayPeers.SeatOf;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.neighbour.ArpProxy;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.flow.Action;
import io.heddle.flow.ArrivalTables.TunnelInBands;
import io.heddle.flow.Bits;
import io.heddle.flow.EgressTables.ExitBands;
import io.heddle.flow.Field;
import io.heddle.flow.Flag;
import io.heddle.flow.Flow;
import io.heddle.flow.GroupActions.FirstLive;
import io.heddle.flow.Match;
import io.heddle.flow.Stage;
import io.heddle.flow.SwitchInTables.AdmissionBands;
import io.heddle.flow.Table;
import io.heddle.flow.TransmissionTables.LocateBands;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.WatchPort;
import io.heddle.pipeline.SwitchNeeds.Need;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Feature.Rule;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing;
import io.heddle.topology.Addressing.Mac;
import io.heddle.topology.BoundPorts.Site;
import io.heddle.topology.Remotes;
import io.heddle.topology.Routing.Attachment;
import io.heddle.topology.Routing.RouterPort;
import io.heddle.topology.Routing.RouterPortBehind;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.topology.Topology.AbilitiesOf;
import io.heddle.topology.Topology.ChassisKey;
import io.heddle.topology.Topology.DatapathKey;
import io.heddle.topology.Topology.Port;
import io.heddle.topology.Topology.PortOf;
import io.heddle.topology.Uplinks;
import io.heddle.topology.Uplinks.Uplink;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What gateways do in a physical network for the ports that they share.
 *
 * <ul>
 *   <li>One of them speaks for a port: it replies to questions about its addresses and announces
 *       its MAC address all the time ({@link PortAnnouncements}), so that the network learns
 *       quickly where to send packets. It is the first gateway that answers the others over the
 *       physical network.
 *   <li>If none of the others answers there, the link of this gateway may be broken, or theirs.
 *       Frames then leave by both links. So the connections that this gateway translates survive.
 * </ul>
 */
public final class SharedPorts implements Feature {
  /** Destination of frames that only show where a router is: a local address that no port has. */
  private static final long UNUSED = 0x0afe_0000_0006L;

  /** What {@link FirstLive} does if no port is up. */
  static final Action NOBODY =
      load(Field.CHASSIS, 0, FirstLive.WIDTH, Bits.ones(FirstLive.WIDTH).low());

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(new Domain.Once(), (once, network, out) -> emitSpeech(out)),
        Rule.forEach(Domain.rows(LogicalRouterPort.class), SharedPorts::emit),
        Rule.forEach(Domain.keys(ArpProxy.MACS), SharedPorts::emitProxy),
        Rule.forEach(Domain.keys(GatewayPeers.SHARED_PORTS), SharedPorts::emitAnnounced));
  }

  private static void emitSpeech(Emission.Sink out) {
    // VMs neither get the frames of gateways nor forge them. Other frames may have these addresses.
    for (long kind : List.of(UNUSED, Claims.PREFIX, LinkHeartbeats.PREFIX)) {
      var mask = Bits.of(kind == UNUSED ? 0xffff_ffff_ffffL : Claims.PREFIX_BITS);
      var frames = Claims.heartbeats(Match.ALL.and(Field.ETH_DST, Bits.of(kind), mask));
      out.flow(
          new Layer.Pipeline(),
          Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.RESERVED_ADDRESSES, frames));
    }
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.SPEAK, 10, FirstLive.none(Field.CHASSIS)).then(Stage.EGRESS));
  }

  /** Takes a router's port, its switch port, and the place of one of its gateways. */
  interface SeatConsumer {
    void accept(RouterPort port, Port at, Seat seat);
  }

  /** Passes on the places of a port's gateways. */
  static void forEachSeat(UUID uuid, Reads network, SeatConsumer consumer) {
    for (var chassis : network.ask(new PlaceOf(uuid)).chassis()) {
      network
          .ask(new SeatOf(uuid, chassis))
          .ifPresent(
              seat -> {
                var port = network.ask(new RouterPortOf(uuid)).orElseThrow();
                var at = network.ask(new Attachment(port.name())).orElseThrow();
                consumer.accept(port, network.ask(new PortOf(at)).orElseThrow(), seat);
              });
    }
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    forEachSeat(uuid, network, (port, at, seat) -> emit(port, at, seat, network, out));
  }

  private static void emit(RouterPort port, Port at, Seat seat, Reads network, Emission.Sink out) {
    var chassis = seat.gateways().get(seat.own());
    var layer = new Layer.Host(chassis);
    var uplink =
        network.first(Uplinks.UPLINKS, new Site(at.logicalSwitch(), chassis)).orElseThrow();
    var leaving = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, port.mac());
    var toNetwork = leaving.and(Field.OUTPORT, uplink.key());
    emitReplies(leaving, uplink.key(), seat, layer, network, out);
    if (usesSecondMac(port, at, seat, network)) {
      emitSecondMac(port, at, seat, uplink, layer, network, out);
    }
    emitLinks(leaving, toNetwork, at, uplink, seat, layer, network, out);
  }

  /** Only the gateway that speaks for a router's port replies from the MAC address of its proxy. */
  private static void emitProxy(Mac mac, Reads network, Emission.Sink out) {
    if (!network.related(Addressing.PORTS_WITH_MAC, mac).isEmpty()) {
      return;
    }
    var proxy = Addressing.owner(network, ArpProxy.MACS, mac).orElseThrow();
    forEachSeat(
        network.ask(new RouterPortBehind(proxy.uuid())).orElseThrow().uuid(),
        network,
        (port, at, seat) -> {
          var chassis = seat.gateways().get(seat.own());
          var uplink =
              network.first(Uplinks.UPLINKS, new Site(at.logicalSwitch(), chassis)).orElseThrow();
          var leaving = Match.of(Field.DATAPATH, at.datapath()).and(Field.ETH_SRC, mac.address());
          emitReplies(leaving, uplink.key(), seat, new Layer.Host(chassis), network, out);
        });
  }

  private static void emitReplies(
      Match leaving, int uplink, Seat seat, Layer layer, Reads network, Emission.Sink out) {
    // A question to the MAC address alone reaches one gateway only, whose reply is the only one.
    var reply = leaving.and(Field.OUTPORT, uplink).and(Flag.ASKED_ALL, true);
    var actions = new ArrayList<>(seat.reached(Field.CHASSIS, network));
    if (!seat.earlier().isEmpty() && !Remotes.among(seat.gateways(), network)) {
      int own = network.ask(new ChassisKey(seat.gateways().get(seat.own())));
      actions.addAll(StartingGateways.markReply(own, uplink));
    }
    out.flow(
        layer,
        Flow.of(Table.LOCATE, LocateBands.GATEWAY_REPLIES, reply, actions).then(Stage.SPEECH));
    emitSpeaker(leaving, uplink, seat, layer, network, out);
  }

  private static void emitSpeaker(
      Match leaving, int uplink, Seat seat, Layer layer, Reads network, Emission.Sink out) {
    if (Remotes.among(seat.gateways(), network)) {
      // OVN's gateways watch each other only by tunnel.
      var earlier = TunnelSessions.first(seat.earlier(), network);
      out.flow(layer, Flow.of(Table.SPEAKER, 10, leaving, earlier).then(Table.SPEAK));
      return;
    }
    var cutOff = leaving.and(FirstLive.none(Field.CHASSIS));
    out.flow(
        layer,
        Flow.of(
                Table.SPEAKER,
                20,
                cutOff,
                speaker(seat.anyOverLink(Field.CHASSIS, network), seat, uplink))
            .then(Table.SPEAK));
    out.flow(
        layer,
        Flow.of(
                Table.SPEAKER,
                10,
                leaving,
                speaker(seat.earlierOverLink(Field.CHASSIS, network).orElse(NOBODY), seat, uplink))
            .then(Table.SPEAK));
  }

  /**
   * Whether the port replies to probes from its {@link SecondMac}. The host that asked sends there
   * from then on.
   */
  private static boolean usesSecondMac(RouterPort port, Port at, Seat seat, Reads network) {
    return network.ask(new SecondMac.Free(new Mac(at.logicalSwitch(), port.mac())))
        && !seat.gateways().stream()
            .map(gateway -> network.ask(new AbilitiesOf(gateway)).capabilities())
            .allMatch(capabilities -> capabilities.contains(DatapathCapability.ND_EXT));
  }

  /** Lets each announcement of the port's MAC address be followed by one of the second address. */
  private static void emitSecondMac(
      RouterPort port,
      Port at,
      Seat seat,
      Uplink uplink,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    int own = network.ask(new ChassisKey(seat.gateways().get(seat.own())));
    var announced =
        Match.of(Field.DATAPATH, at.datapath())
            .and(Field.ETH_DST, Claims.of(at, own))
            .and(FirstLive.none(Field.CHASSIS));
    var actions = new ArrayList<>(ReplacedGateways.announce(uplink.ofport()));
    actions.add(load(Field.ETH_SRC, SecondMac.of(port.mac())));
    actions.add(load(Field.ETH_DST, UNUSED));
    actions.addAll(ReplacedGateways.announce(uplink.ofport()));
    out.flow(layer, Flow.of(Table.SPEAK, 30, announced, actions));
  }

  private static List<Action> speaker(Action found, Seat seat, int uplink) {
    var actions = new ArrayList<Action>();
    actions.add(found);
    if (!seat.earlier().isEmpty()) {
      actions.add(resubmit(Stage.RETURNED));
    }
    if (!seat.later().isEmpty()) {
      actions.addAll(ReplacedGateways.unlessWaiting(Field.CHASSIS, uplink));
    }
    return actions;
  }

  private static void emitLinks(
      Match leaving,
      Match toNetwork,
      Port at,
      Uplink uplink,
      Seat seat,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    boolean filtered = Need.LEAVING.in(at.logicalSwitch(), network);
    out.flow(
        layer,
        Flow.of(
                filtered ? Table.PORT_OUT : Table.PHYSICAL_OUT,
                ExitBands.SPECIAL_FRAMES,
                toNetwork,
                Mirroring.output(uplink, network))
            .then(Stage.OTHER_LINKS));
    out.flow(
        layer,
        Flow.of(Table.OTHER_LINK, 10, leaving, seat.anyOverLink(Field.LINK, network))
            .then(Table.NO_LINK));
    out.flow(
        layer,
        Flow.of(
                Table.NO_LINK,
                10,
                leaving.and(FirstLive.none(Field.LINK)),
                seat.next(Field.LINK, network))
            .then(Table.TO_OTHER_LINK));
    emitCopies(leaving, toNetwork, Mirroring.output(uplink, network), seat, layer, network, out);
  }

  /**
   * Frames from another gateway, which may have lost its own link. That gateway also sends them
   * while its session over the link is only starting. So they are dropped if this gateway hears an
   * earlier one there.
   */
  private static void emitCopies(
      Match leaving,
      Match toNetwork,
      Action send,
      Seat seat,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    if (seat.earlier().isEmpty()) {
      out.flow(layer, Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_GATEWAYS, toNetwork, send));
    } else {
      var keys =
          seat.earlier().stream().map(chassis -> network.ask(new ChassisKey(chassis))).toList();
      int silent = WatchPort.linkPackets(keys.get(0));
      var ports =
          Stream.concat(keys.stream().map(WatchPort::linkSession), Stream.of(silent)).toList();
      out.flow(
          layer,
          Flow.of(
                  Table.TUNNEL_IN,
                  TunnelInBands.FOR_GATEWAYS,
                  toNetwork,
                  ReturningGateways.first(List.of(new FirstLive(ports, Field.CHASSIS))))
              .then(Stage.HEARTBEATS));
      var needed = leaving.and(FirstLive.found(Field.CHASSIS, silent));
      out.flow(layer, Flow.of(Table.LINK_HEARTBEAT, 10, needed, send));
    }
  }

  /** Sends the announcements for which this gateway speaks into the physical network. */
  private static void emitAnnounced(Site site, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(site.logicalSwitch()));
    out.flow(new Layer.Host(site.chassis()), StartingGateways.dropReplies(datapath));
    var speaking =
        Claims.by(network.ask(new ChassisKey(site.chassis())))
            .and(FirstLive.none(Field.CHASSIS))
            .and(Field.DATAPATH, datapath);
    int uplink = network.first(Uplinks.UPLINKS, site).orElseThrow().ofport();
    out.flow(
        new Layer.Host(site.chassis()),
        Flow.of(Table.SPEAK, 20, speaking, ReplacedGateways.announce(uplink)));
  }
}
