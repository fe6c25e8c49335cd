package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.feature.gateway.Gateways.PlaceOf;
import io.heddle.feature.neighbour.ArpProxy;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets one gateway speak for a port in a physical network. It replies to questions about the port's
 * addresses, and announces its MAC address all the time ({@link PortAnnouncements}), so that the
 * network learns quickly where to send packets. The speaker is the first gateway that answers the
 * others by tunnel or over the physical network, unless it may have lost its link ({@link
 * BorrowedUplinks}).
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
        Rule.fixed(SharedPorts::emitSpeech),
        GatewayPeers.forEachSeat(SharedPorts::emit),
        Rule.forEach(Domain.keys(ArpProxy.MACS), SharedPorts::emitProxy),
        Rule.forEach(Domain.keys(GatewayPeers.SHARED_PORTS), SharedPorts::emitSite));
  }

  /** The flow that sends frames into a physical network; a gateway first chooses the link. */
  public static Flow exit(Table table, Match frames, Action send, Site site, Reads network) {
    return network.related(GatewayPeers.SHARED_PORTS, site).isEmpty()
        ? Flow.of(table, ExitBands.PORTS, frames, send)
        : Flow.of(table, ExitBands.PORTS, frames, GatewayList.OF_SENDER).then(Stage.OTHER_LINKS);
  }

  /** Receives other gateways' frames about a port, and gives them the port's MAC address. */
  static Flow claimed(Passages.Exit exit, int uplink, Reads network) {
    return Flow.of(
            Table.SWITCH_IN_ADMISSION,
            AdmissionBands.ANNOUNCEMENTS,
            Claims.about(exit.at()).and(Field.INPORT, uplink),
            GatewayList.OF_SENDER,
            move(Field.GATEWAY_LIST, Field.ANNOUNCED_LIST),
            load(Field.ETH_SRC, exit.port().mac()),
            exit.list().select(network))
        .then(Table.GATEWAY_CLAIM);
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
    var unspoken = Match.ALL.and(Flag.SECOND_MAC, true);
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.SPEAKER, 1, unspoken, Action.clear(Flag.SECOND_MAC)).proceed());
    out.flow(
        new Layer.Pipeline(),
        Flow.of(Table.SPEAK, 10, FirstLive.none(Field.CHASSIS), Action.clear(Flag.SECOND_MAC))
            .then(Stage.EGRESS));
  }

  private static void emit(Seat seat, Reads network, Emission.Sink out) {
    emitSpeaker(seat, network, out);
    DirectAnnouncements.emit(seat, network, out);
    BorrowedUplinks.emit(seat, network, out);
    ReturnedBroadcasts.emit(seat, network, out);
  }

  /** Only the gateway that speaks for a router's port replies from the MAC address of its proxy. */
  private static void emitProxy(Mac mac, Reads network, Emission.Sink out) {
    if (!network.related(Addressing.PORTS_WITH_MAC, mac).isEmpty()) {
      return;
    }
    var proxy = Addressing.owner(network, ArpProxy.MACS, mac).orElseThrow();
    var port = network.ask(new RouterPortBehind(proxy.uuid())).orElseThrow();
    var list = network.ask(new PlaceOf(port.uuid())).list();
    var frames = Match.of(Field.DATAPATH, proxy.datapath()).and(Field.ETH_SRC, mac.address());
    for (var seat : network.related(GatewayPeers.SEATS, list)) {
      out.flow(
          seat.layer(),
          replies(
              LocateBands.GATEWAY_REPLIES.top(),
              frames,
              list.select(network),
              seat.site(),
              network));
    }
  }

  private static Flow replies(
      Priority priority, Match frames, Action findList, Site site, Reads network) {
    int uplink = network.first(Uplinks.UPLINKS, site).orElseThrow().key();
    // A question to the MAC address alone reaches one gateway only, whose reply is the only one.
    var replies = frames.and(Field.OUTPORT, uplink).and(Flag.ASKED_ALL, true);
    var actions = new ArrayList<>(List.of(findList));
    actions.addAll(CutOffGateways.reached(site.chassis(), Field.CHASSIS, network));
    actions.addAll(StartingGateways.markReply(network.ask(new ChassisKey(site.chassis())), uplink));
    return Flow.of(Table.LOCATE, priority, replies, actions).then(Stage.SPEECH);
  }

  private static void emitSpeaker(Seat seat, Reads network, Emission.Sink out) {
    var layer = seat.layer();
    var leaving = seat.packets();
    if (Remotes.among(seat.gateways(), network)) {
      // OVN's gateways watch each other only by tunnel.
      var earlier = TunnelSessions.first(seat.earlier(), network);
      out.flow(layer, Flow.of(Table.SPEAKER, 10, leaving, earlier).then(Table.SPEAK));
      return;
    }
    if (!seat.earlier().isEmpty()) {
      out.flow(layer, StartingGateways.dropReplies(leaving));
    }
    var cutOff = leaving.and(FirstLive.none(Field.CHASSIS));
    var overLink = List.of(seat.anyOverLink(Field.CHASSIS, network));
    var own = Claims.by(seat.key());
    if (CutOffGateways.canBeOutvoted(seat.chassis(), network)) {
      out.flow(layer, Flow.of(Table.SPEAKER, 22, cutOff.and(own)));
    }
    out.flow(layer, speaker(20, cutOff, overLink, seat, network));
    var announcer = BorrowedUplinks.announcer(seat, network);
    var replier = BorrowedUplinks.replier(seat, network);
    if (!announcer.equals(replier)) {
      out.flow(layer, speaker(12, leaving.and(own), announcer, seat, network));
    }
    out.flow(layer, speaker(10, leaving, replier, seat, network));
  }

  static Flow speaker(int priority, Match frames, List<Action> found, Seat seat, Reads network) {
    var actions = new ArrayList<>(found);
    if (!seat.earlier().isEmpty()) {
      actions.add(resubmit(Stage.RETURNED));
    }
    if (seat.mayWait(network)) {
      actions.addAll(ReplacedGateways.unlessWaiting(Field.CHASSIS, seat.uplink().key()));
    }
    return Flow.of(Table.SPEAKER, priority, frames, actions).then(Table.SPEAK);
  }

  private static void emitSite(Site site, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(site.chassis());
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    out.flow(
        layer, replies(LocateBands.GATEWAY_REPLIES, here, GatewayList.OF_SENDER, site, network));
    BorrowedUplinks.emit(site, network, out);
    ReturnedBroadcasts.emit(site, network, out);
    var own = here.and(Claims.by(network.ask(new ChassisKey(site.chassis()))));
    var announce = ReplacedGateways.announce(uplink.ofport());
    var ofSecondMac = Stream.concat(Stream.of(load(Field.ETH_DST, UNUSED)), announce.stream());
    emitAnnounced(
        own.and(FirstLive.none(Field.CHASSIS)), 20, announce, ofSecondMac.toList(), layer, out);
    DirectAnnouncements.emit(site, network, out);
  }

  /**
   * Sends the announcements for which this gateway speaks into the physical network.
   *
   * @param again sends the same frame from the port's {@link SecondMac}
   */
  static void emitAnnounced(
      Match speaking,
      int priority,
      List<Action> announce,
      List<Action> again,
      Layer layer,
      Emission.Sink out) {
    out.flow(layer, Flow.of(Table.SPEAK, priority, speaking, announce));
    for (long bit = 0; bit < 2; bit++) {
      var first =
          speaking.and(Field.ETH_SRC, Bits.of(bit << SecondMac.BIT), Bits.of(1L << SecondMac.BIT));
      var both = new ArrayList<>(announce);
      both.add(load(Field.ETH_SRC, SecondMac.BIT, 1, 1 - bit));
      both.addAll(again);
      out.flow(layer, Flow.of(Table.SPEAK, priority + 10, first.and(Flag.SECOND_MAC, true), both));
    }
  }
}
