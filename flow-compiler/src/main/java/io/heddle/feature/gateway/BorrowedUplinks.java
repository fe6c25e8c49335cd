package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets the active gateway use the link of another one into the physical network. It still
 * translates the packets, so its connections survive.
 *
 * <p>This begins when no gateway answers there any more, although one does by tunnel. Then either
 * link may be broken, or the network may drop the frames of gateways. In each case:
 *
 * <ol>
 *   <li>Only the lender announces the ports. The network learns nothing if its link is the broken
 *       one.
 *   <li>Frames leave by both links.
 *   <li>While the lender passes on frames from the network, its link works, and frames leave only
 *       there.
 * </ol>
 *
 * <p>A gateway that has never answered in the network lends nothing: its link may lead elsewhere.
 */
final class BorrowedUplinks {
  /** The time for which a frame from the lender's link proves that link. */
  static final int PROOF_SECONDS = 5;

  /** Set in {@link Field#LINK} while the lender's link is proven. */
  private static final int PROVEN = FirstLive.WIDTH;

  /** Marks a frame in the tunnel that leaves by no other link. It is never a reply to a VM. */
  private static final Mark ONLY_COPY = Mark.REPLY;

  private static final int MARK_IN_TUNNEL = 31;

  /** In place of the ingress port of such a frame at the lender. No port has this key. */
  private static final int LENT = 0x1_0000;

  /** Frames that the lender has sent by its link, and now delivers to its own ports. */
  static final Match SENT_ALREADY = Match.of(Field.INPORT, LENT);

  private BorrowedUplinks() {}

  /** Writes that mark into the header of a tunnel. */
  static Action markOnlyCopy() {
    return new Action.Move(Field.LINK, PROVEN, Field.TUNNEL_PORTS, MARK_IN_TUNNEL, 1);
  }

  /**
   * Remembers that a frame has entered a switch by the link of another gateway. This counts only
   * while the same gateway answers over the physical network, or none.
   */
  static Action prove(Seat seat, Reads network) {
    var specs =
        List.<Spec>of(
            new Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Spec.MatchField(Field.CHASSIS, Field.LINK, FirstLive.WIDTH),
            new Spec.LoadField(Field.CHASSIS, Field.LINK));
    return Action.clone(
        load(Field.CHASSIS, 1L << PROVEN),
        seat.anyOverLink(Field.CHASSIS, network),
        new Action.Learn(Table.PROVEN_LINK, 1, PROOF_SECONDS, 0, specs));
  }

  static void emit(Seat seat, Reads network, Emission.Sink out) {
    emitCopies(seat, network, out);
    if (!seat.lenders(network).isEmpty()) {
      emitBorrower(seat, network, out);
    }
    emitSpeaker(seat, network, out);
  }

  /** Sends frames by the gateway's own link, and receives those of other gateways. */
  static void emit(Site site, Reads network, Emission.Sink out) {
    var layer = new Layer.Host(site.chassis());
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    var send = Mirroring.output(uplink, network);
    out.flow(layer, Flow.of(Table.OTHER_LINK, 1, here, send));
    // A router's broadcast may come back from the lender's link. It must not go there again.
    out.flow(layer, Flow.of(Table.OTHER_LINK, 20, here.and(Field.INPORT, uplink.key()), send));
    out.flow(layer, Flow.of(Table.OTHER_LINK, 20, here.and(SENT_ALREADY)));
    var copies = here.and(Field.INPORT, 0).and(Field.OUTPORT, uplink.key());
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_IN, TunnelInBands.FOR_GATEWAYS, copies, GatewayList.OF_SENDER)
            .then(Table.GATEWAY_COPY));
  }

  private static void emitBorrower(Seat seat, Reads network, Emission.Sink out) {
    var layer = seat.layer();
    var leaving = seat.packets();
    var look =
        List.of(
            load(Field.LINK, 0),
            seat.anyOverLink(Field.LINK, network),
            resubmit(Table.PROVEN_LINK));
    out.flow(layer, Flow.of(Table.OTHER_LINK, 10, leaving, look).then(Table.NO_LINK));
    var lend = List.of(seat.next(Field.LINK, network), resubmit(Table.TO_OTHER_LINK));
    out.flow(
        layer, Flow.of(Table.NO_LINK, 10, leaving.and(FirstLive.none(Field.LINK)), lend).proceed());
    out.flow(layer, Flow.of(Table.OWN_LINK, 10, leaving, Mirroring.output(seat.uplink(), network)));
    var lent =
        leaving.and(
            Field.LINK,
            Bits.of(1L << PROVEN | WatchPort.session(0)),
            Bits.ones(PROVEN + 1).and(Bits.ones(WatchPort.KEY_BITS).not()));
    out.flow(layer, Flow.of(Table.OWN_LINK, 20, lent));
  }

  /**
   * Sets {@link Field#CHASSIS} to {@link FirstLive#NONE} if this gateway replies for its ports: no
   * earlier gateway answers, or this one lends its link to the only one that does by tunnel.
   */
  static List<Action> replier(Seat seat, Reads network) {
    return speaker(seat, List.of(), network);
  }

  /** The same for announcements, which a gateway leaves to its lender. */
  static List<Action> announcer(Seat seat, Reads network) {
    var lenders = seat.lenders(network);
    var later = new ArrayList<Integer>();
    if (!lenders.isEmpty()) {
      later.addAll(seat.sessions(seat.later(), network));
      later.addAll(ActiveGateway.sessions(lenders, network));
    }
    return speaker(seat, later, network);
  }

  private static List<Action> speaker(Seat seat, List<Integer> later, Reads network) {
    var ports = new ArrayList<>(seat.sessions(seat.earlier(), network));
    ports.addAll(ActiveGateway.sessions(seat.earlier(), network));
    ports.addAll(later);
    return ports.isEmpty()
        ? List.of(SharedPorts.NOBODY)
        : List.of(new FirstLive(ports, Field.CHASSIS), resubmit(Table.LENDER));
  }

  /** Replaces the sessions that do not keep this gateway from speaking. */
  private static void emitSpeaker(Seat seat, Reads network, Emission.Sink out) {
    var earlier = ActiveGateway.sessions(seat.earlier(), network);
    for (int i = 0; i < earlier.size(); i++) {
      if (seat.session(seat.earlier().get(i), network).shared()) {
        var between = earlier.subList(i + 1, earlier.size());
        var other = between.isEmpty() ? SharedPorts.NOBODY : new FirstLive(between, Field.CHASSIS);
        out.flow(seat.layer(), replaced(seat, earlier.get(i), other));
      }
    }
    if (!seat.lenders(network).isEmpty()) {
      for (int port : seat.sessions(seat.later(), network)) {
        out.flow(seat.layer(), replaced(seat, port, SharedPorts.NOBODY));
      }
    }
  }

  private static Flow replaced(Seat seat, int port, Action by) {
    return Flow.of(Table.LENDER, 10, seat.packets().and(FirstLive.found(Field.CHASSIS, port)), by);
  }

  /**
   * Frames from another gateway, which may have lost its own link. That gateway also sends copies
   * while its session over the link is only starting. So these are dropped if this gateway hears an
   * earlier one there.
   */
  private static void emitCopies(Seat seat, Reads network, Emission.Sink out) {
    var send = Mirroring.output(seat.uplink(), network);
    if (seat.earlier().isEmpty()) {
      out.flow(seat.layer(), Flow.of(Table.GATEWAY_COPY, 10, seat.packets(), send));
      return;
    }
    // The physical network returns no frame to the lender, whose own ports may be its destination.
    var only =
        List.of(send, Action.clear(ONLY_COPY), load(Field.INPORT, LENT), load(Field.OUTPORT, 0));
    out.flow(
        seat.layer(),
        Flow.of(Table.GATEWAY_COPY, 20, seat.packets().and(ONLY_COPY, true), only)
            .then(Stage.LOOKUP));
    int silent = seat.session(seat.earlier().get(0), network).packets();
    var ports =
        Stream.concat(seat.sessions(seat.earlier(), network).stream(), Stream.of(silent)).toList();
    var heard = List.of(new FirstLive(ports, Field.CHASSIS), resubmit(Stage.RETURNED));
    out.flow(
        seat.layer(),
        Flow.of(Table.GATEWAY_COPY, 10, seat.packets(), heard).then(Stage.HEARTBEATS));
    var needed = seat.packets().and(FirstLive.found(Field.CHASSIS, silent));
    out.flow(seat.layer(), Flow.of(Table.LINK_HEARTBEAT, 10, needed, send));
  }
}
