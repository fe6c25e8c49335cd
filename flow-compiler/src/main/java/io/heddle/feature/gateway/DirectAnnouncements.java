package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.output;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.GatewayLink;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the physical network from flooding the announcements of a port's first gateway. They go to
 * the first standby that answers there, at the address of its answers, which switches have learned.
 * That standby is the one that may have replaced the gateway, so all switches between the router's
 * former and present place still learn the move.
 *
 * <p>All other announcements and claims are flooded, because a gateway that needs them may have no
 * session yet.
 */
final class DirectAnnouncements {
  /** The upper half of {@link Field#CHASSIS} has the port of the standby's session. */
  private static final int HALF = FirstLive.WIDTH;

  /** Set there while the gateway claims its ports. No such port has this bit. */
  private static final int CLAIMS = 2 * HALF - 1;

  private DirectAnnouncements() {}

  /** Finds the standby for the announcements of the ports of one list. */
  static void emit(Seat seat, Reads network, Emission.Sink out) {
    if (!seat.earlier().isEmpty()
        || Remotes.among(seat.gateways(), network)
        || network.ask(new LinkSessions.Reported(seat.chassis())).isEmpty()) {
      return;
    }
    var actions = new ArrayList<>(BorrowedUplinks.announcer(seat, network));
    actions.add(new FirstLive(seat.sessions(seat.later(), network), Field.GATEWAY_STATE));
    actions.add(new Action.Move(Field.GATEWAY_STATE, 0, Field.CHASSIS, HALF, HALF));
    actions.addAll(ReplacedGateways.unlessWaiting(Field.CHASSIS, CLAIMS, seat.uplink().key()));
    var announcements = seat.packets().and(Claims.by(seat.key()));
    out.flow(seat.layer(), Flow.of(Table.SPEAKER, 15, announcements, actions).then(Table.SPEAK));
  }

  /** Sends the announcements of a gateway in one switch, and receives them at its peers. */
  static void emit(Site site, Reads network, Emission.Sink out) {
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    var path = network.ask(new LinkSessions.PathOf(uplink.port()));
    for (var link : network.ask(new LinkSessions.Reported(site.chassis()))) {
      if (link.heard() && link.path().equals(path)) {
        emit(site, link, uplink.ofport(), network, out);
      }
    }
  }

  private static void emit(
      Site site, GatewayLink link, int uplink, Reads network, Emission.Sink out) {
    int key = network.ask(new ChassisKey(site.chassis()));
    var here = Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    long standby = LinkHeartbeats.answers(key, link.number());
    var found = Bits.of(WatchPort.linkSession(link.number())).shiftLeft(HALF).or(Bits.ones(HALF));
    SharedPorts.emitAnnounced(
        here.and(Claims.by(key)).and(Field.CHASSIS, found),
        40,
        List.of(load(Field.ETH_DST, standby), output(uplink)),
        List.of(output(uplink)),
        new Layer.Host(site.chassis()),
        out);
    for (var peer : network.related(GatewayPeers.PARTNERS, site.chassis())) {
      if (network.ask(new ChassisKey(peer)) == link.peer()) {
        network
            .first(Uplinks.UPLINKS, new Site(site.logicalSwitch(), peer))
            .map(there -> here.and(Field.INPORT, there.key()).and(Field.ETH_DST, standby))
            .ifPresent(frames -> out.flow(new Layer.Host(peer), received(frames, key)));
      }
    }
  }

  /** Like {@link SharedPorts#claimed}, but only the source address shows the port. */
  private static Flow received(Match frames, int sender) {
    return Flow.of(
            Table.SWITCH_IN_ADMISSION,
            AdmissionBands.ANNOUNCEMENTS,
            Claims.heartbeats(frames),
            GatewayList.OF_SENDER,
            move(Field.GATEWAY_LIST, Field.ANNOUNCED_LIST),
            load(Field.ETH_DST, Claims.of(0, sender)))
        .then(Table.GATEWAY_CLAIM);
  }
}
