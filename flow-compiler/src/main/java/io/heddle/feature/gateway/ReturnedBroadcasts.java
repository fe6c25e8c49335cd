package io.heddle.feature.gateway;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;

/**
 * A gateway's link works for some seconds before its session there is up. Meanwhile, the routers'
 * ARP and ND broadcasts leave by a {@linkplain BorrowedUplinks borrowed link} and return by its
 * own. The bridges on its host would learn that the routers are outside, and drop the first replies
 * after it has gone back to its own link. So it answers each with a frame that no other host gets.
 */
final class ReturnedBroadcasts {
  private static final int ICMPV6 = 58;
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);
  private static final Match BROADCASTS = Match.ALL.and(Field.ETH_DST, GROUP, GROUP);

  private static final Match IN_SESSION =
      Match.ALL.and(
          Field.CHASSIS,
          Bits.of(WatchPort.session(0)),
          Bits.ones(Action.FirstLive.WIDTH).and(Bits.ones(WatchPort.KEY_BITS).not()));

  private ReturnedBroadcasts() {}

  /** Finds the sender's list, and a session that shows that this gateway is not cut off. */
  static void emit(Site site, Reads network, Emission.Sink out) {
    var ports = new ArrayList<>(CutOffGateways.sessions(site.chassis(), network));
    // Always up. Without any port, the table would take the frame for an announcement.
    ports.add(WatchPort.packets(network.ask(new ChassisKey(site.chassis()))));
    var look =
        Action.clone(
            GatewayList.OF_SENDER,
            new Action.FirstLive(ports, Field.CHASSIS),
            Action.resubmit(Stage.RETURN));
    var arriving =
        BROADCASTS
            .and(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())))
            .and(Field.INPORT, network.first(Uplinks.UPLINKS, site).orElseThrow().key());
    for (var kind : List.of(Match.arp(), Family.IPV6.packets().and(Field.IP_PROTO, ICMPV6))) {
      out.flow(
          new Layer.Host(site.chassis()),
          Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.BROADCASTS, arriving.and(kind), look)
              .proceed());
    }
  }

  /**
   * Only the first gateway of a list knows that no other one has the routers. It also answers after
   * its session is up, because Open vSwitch then learns again from the last frames of a megaflow.
   */
  static void emit(Seat seat, Reads network, Emission.Sink out) {
    if (seat.earlier().isEmpty() && !seat.lenders(network).isEmpty()) {
      out.flow(
          seat.layer(),
          Flow.of(
              Table.RETURN,
              40,
              seat.packets().and(BROADCASTS).and(IN_SESSION),
              Action.mayReturn(),
              Action.move(Field.ETH_SRC, Field.ETH_DST),
              Action.output(seat.uplink().ofport())));
    }
  }
}
