package io.heddle.feature.neighbour;

import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.NeighbourMacs.Learned;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.IpAddress.Family;
import io.heddle.flow.Match;
import io.heddle.flow.Meter;
import io.heddle.flow.Punt;
import io.heddle.flow.SwitchInTables.AdmissionBands;
import io.heddle.flow.Table;
import io.heddle.pipeline.ProtocolLimit;
import io.heddle.pipeline.ProtocolLimit.Protocol;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing.Address;
import io.heddle.topology.Routing.RouterPortNamed;
import io.heddle.topology.Routing.RouterPortOf;
import io.heddle.topology.Topology.DatapathKey;
import java.util.List;
import java.util.UUID;

/**
 * Reports to the controller when an address that a router has learned moves to another MAC address,
 * as keepalived moves one. The frame that shows this is a gratuitous ARP, an unsolicited neighbour
 * advertisement, or any request of the new holder. The chassis where it enters the switch sends a
 * packet-in, and the frame goes on as usual. Broadcasts do not reach routers otherwise.
 *
 * <p>Frames with the known MAC address are not reported, and neither are addresses that no router
 * has learned: a router asks for those itself.
 */
final class Announcements {

  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;

  /**
   * Meters that a switch uses for announcements on each chassis, chosen by the last bits of the
   * address; a power of 2. So a flood about one address does not affect the announcements of most
   * others.
   */
  private static final int SHARES = 8;

  private Announcements() {}

  /**
   * Emits the flows for an address in a switch. If several rows contain it, the first has the
   * flows.
   */
  static void emit(UUID row, Neighbour neighbour, Reads network, Emission.Sink out) {
    NeighbourMacs.addressIn(neighbour, network)
        .filter(
            address ->
                network
                    .first(NeighbourMacs.LEARNED_IN, address)
                    .filter(first -> first.row().equals(row))
                    .isPresent())
        .ifPresent(address -> emit(address, router(neighbour, network), network, out));
  }

  private static UUID router(Neighbour neighbour, Reads network) {
    return network
        .ask(new RouterPortNamed(neighbour.routerPort()))
        .flatMap(port -> network.ask(new RouterPortOf(port)))
        .orElseThrow()
        .router();
  }

  private static void emit(Address address, UUID router, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(address.logicalSwitch()));
    var macs =
        network.related(NeighbourMacs.LEARNED_IN, address).stream()
            .map(Learned::mac)
            .distinct()
            .toList();
    var layer = new Layer.Datapath(address.logicalSwitch());
    for (var from : announcements(address.ip(), Match.of(Field.DATAPATH, datapath))) {
      // If routers know different MAC addresses, all announcements are reported.
      if (macs.size() == 1) {
        var unchanged = from.match().and(from.mac(), macs.get(0));
        out.flow(
            layer,
            Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.KNOWN_NEIGHBOURS, unchanged)
                .proceed());
      }
      int share = Meter.share(datapath, address.ip().bits().low() & SHARES - 1);
      out.flow(
          layer,
          Flow.of(
                  Table.SWITCH_IN_ADMISSION,
                  AdmissionBands.NEW_NEIGHBOURS,
                  from.match(),
                  new ProtocolLimit(router, from.protocol()).punt(from.reason(), share, network))
              .proceed());
    }
  }

  /**
   * Frames in which the holder of an address announces it.
   *
   * @param mac the field that contains the holder's MAC address
   */
  private record Announcement(Match match, Field mac, Protocol protocol) {
    Punt reason() {
      return protocol == Protocol.ARP ? Punt.NEIGHBOUR_ANNOUNCED_ARP : Punt.NEIGHBOUR_ANNOUNCED_ND;
    }
  }

  private static List<Announcement> announcements(IpAddress ip, Match here) {
    if (ip.family() == Family.IPV4) {
      var arp = here.and(Field.ETH_TYPE, 0x0806).and(Field.ARP_SPA, ip.bits());
      return List.of(new Announcement(arp, Field.ARP_SHA, Protocol.ARP));
    }
    var discovery = Family.IPV6.of(here).and(Field.IP_PROTO, ICMPV6).and(Field.ICMPV6_CODE, 0);
    var advertisement = discovery.and(Field.ICMPV6_TYPE, ADVERTISEMENT);
    var solicitation = discovery.and(Field.ICMPV6_TYPE, SOLICITATION);
    return List.of(
        new Announcement(
            advertisement.and(Field.ND_TARGET, ip.bits()), Field.ND_TLL, Protocol.ND_NA),
        new Announcement(
            solicitation.and(Field.IPV6_SRC, ip.bits()), Field.ND_SLL, Protocol.ND_NS));
  }
}
