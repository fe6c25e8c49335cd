package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.model.net.PortAddresses;
import java.util.ArrayList;
import java.util.List;

/**
 * Destination MAC addresses that stand for the next hop of a packet between chassis. They are
 * locally administered (IEEE 802, section 8.2.2).
 */
public final class NextHopMacs {
  /** The first 16 bits for IPv4; the other 32 are the next hop's address. */
  public static final int IPV4 = 0x0afe;

  /**
   * The first 16 bits for IPv6. The others are the key of a route or policy with the next hop, or 0
   * if it is the packet's destination.
   */
  public static final long IPV6 = 0x0aff_0000_0000L;

  /** Frames to an address of this form. Ports may have one too; see {@link #ESCAPED}. */
  public static final Match FRAMES = to(PortAddresses.NEXT_HOPS);

  /** Frames to a real address of this form while they are in a tunnel: it has the group bit. */
  public static final Match ESCAPED = to(PortAddresses.NEXT_HOPS | PortAddresses.GROUP);

  public static final Action ESCAPE = group(1);
  public static final Action UNESCAPE = group(0);

  /** For packets from a tunnel: their next hop may be on the chassis that sent them. */
  public static final Action MAY_RETURN = Action.mayReturn();

  private NextHopMacs() {}

  /**
   * Makes a packet search for the next hop in the registers, or for IPv6 its destination, on
   * another chassis.
   */
  public static List<Action> search(Family family) {
    var more = standIn(family, Field.NEXTHOP_IPV4);
    var actions = new ArrayList<>(searching(family));
    actions.addAll(more);
    return List.copyOf(actions);
  }

  private static List<Action> standIn(Family family, Field ipv4) {
    return family == Family.IPV4
        ? List.of(new Action.Move(ipv4, 0, Field.ETH_DST, 0, 32), load(Field.ETH_DST, 32, 16, IPV4))
        : List.of(load(Field.ETH_DST, IPV6));
  }

  /** Gives a packet the MAC address that stands for its destination as its next hop. */
  public static List<Action> ofDestination(Family family) {
    return standIn(family, Field.IPV4_DST);
  }

  /** The same for a next hop over IPv6 that is not the destination. */
  public static List<Action> search(int key) {
    var actions = new ArrayList<>(searching(Family.IPV6));
    actions.add(load(Field.ETH_DST, IPV6 | key));
    return List.copyOf(actions);
  }

  /** Marks a packet whose destination MAC address stands for its next hop. */
  public static List<Action> searching(Family family) {
    var reason = family == Family.IPV4 ? Punt.RESOLVE_IPV4 : Punt.RESOLVE_IPV6;
    return List.of(load(Field.PUNT, reason.number()), load(Field.OUTPORT, ReservedPorts.NEXTHOP));
  }

  private static Match to(long prefix) {
    return Match.ALL.and(Field.ETH_DST, Bits.of(prefix), Bits.of(PortAddresses.NEXT_HOPS_MASK));
  }

  private static Action group(int bit) {
    return load(Field.ETH_DST, Long.numberOfTrailingZeros(PortAddresses.GROUP), 1, bit);
  }
}
