package io.heddle.feature.neighbour;

import com.google.common.hash.Hashing;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.NeighbourMacs.Learned;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.QuestionBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Routing.RouterPortNamed;
import io.heddle.framework.topology.Routing.RouterPortOf;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.v1.Nat;
import java.util.List;
import java.util.UUID;

/**
 * Reports to the controller when an address that a router has learned moves to another MAC address,
 * as keepalived moves one. The frame that shows this is a gratuitous ARP, an unsolicited neighbour
 * advertisement, or a request of the new holder. The chassis where it enters the switch sends a
 * packet-in, and the frame goes on as usual. Broadcasts do not reach routers otherwise.
 *
 * <p>A frame counts only if a router would receive it on a real link: the rules for its sender have
 * accepted it, and it is flooded or asks for a router. So refused frames, frames to another machine
 * and requests that the host answers for a VM change no router. Frames with the known MAC address
 * are not reported, and neither are addresses that no router has learned.
 *
 * <p>In a physical network all hosts see these frames, so each also learns the new address by
 * itself and follows it without a controller. The learned flow goes when the row changes. Hosts do
 * not follow the addresses of other routers, because the controller may refuse that move ({@link
 * RouterMacs}).
 */
final class Announcements {
  /** Lets routers learn from a frame that has not been rewritten yet. */
  static final Action HEARD = Action.resubmit(Stage.ANNOUNCED_NEIGHBOURS);

  private static final int KNOWN = 60;
  private static final int WITHOUT_MAC = 52;
  private static final int FOLLOWED = 51;
  private static final int REPORTED = 50;

  /** Tagged frames belong to a network within the VM. */
  private static final Match UNTAGGED = Match.ALL.and(Field.VLAN_TCI, Bits.ZERO, Bits.of(0x1000));

  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;

  /**
   * Meters that a switch uses for announcements on each chassis, chosen by the last bits of the
   * address; a power of 2. So a flood about one address does not affect the announcements of most
   * others.
   */
  private static final int SHARES = 8;

  private static final int NEIGHBOURS_HOPS = 255;

  /**
   * A host may miss the return of a next hop, so it goes back to the row after this time without an
   * announcement.
   */
  private static final int FOLLOWED_SECONDS = 3600;

  private Announcements() {}

  /** Replaces the MAC address from a row, if the host has heard another one since. */
  static List<Action> following(UUID logicalSwitch, Address ip, Reads network) {
    return isPhysical(logicalSwitch, network)
        ? List.of(Action.load(Field.NEIGHBOUR_KEY, key(ip)), Action.resubmit(Table.MOVED_NEIGHBOUR))
        : List.of();
  }

  /** Emits the flows for frames that the switch floods. */
  static void emitFlooded(Emission.Sink out) {
    var group = Bits.of(PortAddresses.GROUP);
    var flooded = UNTAGGED.and(Field.ETH_DST, group, group);
    for (var frames :
        List.of(
            flooded.and(Match.arp()),
            discovery(flooded, SOLICITATION),
            discovery(flooded, ADVERTISEMENT))) {
      out.flow(
          new Layer.Pipeline(),
          Flow.of(Table.SWITCH_IN_QUESTIONS, QuestionBands.NEIGHBOURS.top(), frames, HEARD)
              .proceed());
    }
  }

  static boolean isPhysical(UUID logicalSwitch, Reads network) {
    return !network.related(Uplinks.NETWORK_PORTS, logicalSwitch).isEmpty();
  }

  private static Bits key(Address ip) {
    return Bits.of(Hashing.crc32().hashBytes(ip.bytes()).padToLong());
  }

  /** Open vSwitch counts the flow that is replaced, so the limit is 2. */
  private static Action learn(Address ip, long known, Field announced) {
    var specs =
        List.<Action.Spec>of(
            new Action.Spec.MatchField(Field.DATAPATH, Field.DATAPATH),
            new Action.Spec.MatchValue(key(ip), Field.NEIGHBOUR_KEY),
            new Action.Spec.MatchValue(Bits.of(known), Field.ETH_DST),
            new Action.Spec.LoadField(announced, Field.ETH_DST));
    return new Action.Learn(Table.MOVED_NEIGHBOUR, 1, FOLLOWED_SECONDS, 2, specs);
  }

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

  private static void emit(SwitchAddress address, UUID router, Reads network, Emission.Sink out) {
    int datapath = network.ask(new DatapathKey(address.logicalSwitch()));
    var macs =
        network.related(NeighbourMacs.LEARNED_IN, address).stream()
            .map(Learned::mac)
            .distinct()
            .toList();
    var layer = new Layer.Datapath(address.logicalSwitch());
    // If routers know different MAC addresses, all announcements are reported.
    boolean agreed = macs.size() == 1;
    boolean follows =
        agreed
            && isPhysical(address.logicalSwitch(), network)
            && !isOfRouter(address, macs.get(0), network);
    for (var from : announcements(address.ip(), Match.of(Field.DATAPATH, datapath))) {
      int share = Meter.share(datapath, address.ip().low() & SHARES - 1);
      var report = new ProtocolLimit(router, from.protocol()).punt(from.reason(), share, network);
      var unchanged = from.match().and(from.mac(), macs.get(0));
      out.flow(layer, heard(REPORTED, from.match(), report));
      if (follows) {
        var learn = learn(address.ip(), macs.get(0), from.mac());
        out.flow(layer, heard(FOLLOWED, from.valid(), learn, report));
        out.flow(layer, heard(WITHOUT_MAC, from.match().and(from.mac(), 0), report));
        // The address may also move back. The replies to the controller's checks show that too.
        out.flow(layer, heard(KNOWN, unchanged, learn));
        if (from.protocol() != Protocol.ND_NS) {
          var replies = unchanged.and(UNTAGGED);
          out.flow(
              layer,
              Flow.of(Table.SWITCH_IN_QUESTIONS, QuestionBands.NEIGHBOURS, replies, learn)
                  .proceed());
        }
      } else if (agreed) {
        out.flow(layer, heard(KNOWN, unchanged));
      }
    }
  }

  /** Whether a router of the switch answers for the address with this MAC address. */
  private static boolean isOfRouter(SwitchAddress address, long mac, Reads network) {
    var owner = new Addressing.Mac(address.logicalSwitch(), mac);
    return Addressing.owner(network, Addressing.PORTS_WITH_MAC, owner)
            .filter(Topology.Port::router)
            .isPresent()
        || network
            .values(Nat.class, DerivedIndexes.ADDRESS, address.ip().toString())
            .map(Nat::getExternalMac)
            .anyMatch(external -> !external.isEmpty() && PortAddresses.macBits(external) == mac);
  }

  private static Flow heard(int priority, Match frames, Action... actions) {
    return Flow.of(Table.ANNOUNCED_NEIGHBOUR, priority, frames, actions);
  }

  /**
   * Frames in which the holder of an address announces it.
   *
   * @param mac the field that contains the holder's MAC address
   */
  private record Announcement(Match match, Field mac, Protocol protocol) {
    /** Those with a unicast address that no router has forwarded (RFC 4861 section 7.1). */
    Match valid() {
      var unicast = match.and(mac, Bits.ZERO, Bits.of(PortAddresses.GROUP));
      return protocol == Protocol.ARP ? unicast : unicast.and(Field.IP_TTL, NEIGHBOURS_HOPS);
    }

    Punt reason() {
      return protocol == Protocol.ARP ? Punt.NEIGHBOUR_ANNOUNCED_ARP : Punt.NEIGHBOUR_ANNOUNCED_ND;
    }
  }

  private static List<Announcement> announcements(Address ip, Match here) {
    if (ip.isIpv4()) {
      var arp = here.and(Field.ETH_TYPE, 0x0806).and(Field.ARP_SPA, Bits.of(ip));
      return List.of(new Announcement(arp, Field.ARP_SHA, Protocol.ARP));
    }
    var advertisement = discovery(here, ADVERTISEMENT);
    var solicitation = discovery(here, SOLICITATION);
    return List.of(
        new Announcement(
            advertisement.and(Field.ND_TARGET, Bits.of(ip)), Field.ND_TLL, Protocol.ND_NA),
        new Announcement(
            solicitation.and(Field.IPV6_SRC, Bits.of(ip)), Field.ND_SLL, Protocol.ND_NS));
  }

  private static Match discovery(Match frames, int type) {
    return Family.IPV6
        .of(frames)
        .and(Field.IP_PROTO, ICMPV6)
        .and(Field.ICMPV6_TYPE, type)
        .and(Field.ICMPV6_CODE, 0);
  }
}
