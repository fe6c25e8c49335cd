package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.model.net.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Flows by which a switch replies to hosts that ask for the MAC address of an IP address, or of any
 * address of a network. An ARP request (RFC 826) gets its reply in {@link
 * Table#SWITCH_IN_NEIGHBOURS}. For a neighbour solicitation (RFC 4861 section 7.2) that table
 * leaves the MAC address and port in {@link Field#OWNER_MAC} and {@link Field#OWNER}, and {@link
 * Table#SWITCH_IN_ANSWER} makes the reply as far as the chassis' datapath can.
 *
 * @param datapath the switch's key
 * @param port the key of the port that has the addresses
 * @param mac the port's MAC address, which the reply contains
 * @param router the port leads to a router, which takes frames for its {@link SecondMac} as well
 */
public record NeighbourReply(int datapath, int port, long mac, boolean router) {

  // Parts of Field.OWNER: the first bits of the MAC address, the port's key, and whether the port
  // leads to a router.
  public static final int OWNER_MAC_BITS = 16;
  public static final int OWNER_KEY_BITS = 15;
  public static final int OWNER_ROUTER_BIT = 31;
  public static final Bits OF_ROUTER = Bits.of(1L << OWNER_ROUTER_BIT);

  /** The bit of a MAC address that group addresses have. */
  private static final int GROUP_BIT = 40;

  private static final Bits GROUP = Bits.of(1L << GROUP_BIT);

  private static final int REQUEST = 1;
  private static final int REPLY = 2;

  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;

  /** A lower hop limit means that the packet was routed (RFC 4861 section 7.1). */
  private static final int HOPS = 255;

  // Shared by all replies, because there are very many.
  private static final Action TO_ASKER = move(Field.ETH_SRC, Field.ETH_DST);
  private static final Action BACK = move(Field.INPORT, Field.OUTPORT);
  private static final Action NOT_FROM_TUNNEL = clear(Flag.FROM_TUNNEL);
  private static final Action BY_ANY_PORT = Action.mayReturn();
  private static final Action WHETHER_ASKED_ALL =
      new Action.Move(Field.ETH_DST, GROUP_BIT, Field.FLAGS, Flag.ASKED_ALL.number(), 1);
  private static final Action IS_REPLY = load(Field.ARP_OP, REPLY);
  private static final Action TO_ASKER_ARP = move(Field.ARP_SHA, Field.ARP_THA);
  private static final Action TO_ASKER_IPV4 = move(Field.ARP_SPA, Field.ARP_TPA);
  // Uses the next hop's register as temporary storage for an address.
  private static final Action KEEP_TARGET = move(Field.ARP_TPA, Field.SWAP_IPV4);
  private static final Action FROM_TARGET = move(Field.SWAP_IPV4, Field.ARP_SPA);

  /** Priority of replies for a network: the longest prefix wins. */
  public static Priority network(int length) {
    return ReplyBands.NETWORKS_AND_ROUTERS.plus(length);
  }

  /** Matches requests for all addresses in a network. */
  public Match questions(Address ip, int length) {
    var here = Match.of(Field.DATAPATH, datapath);
    boolean ipv4 = ip.isIpv4();
    var all =
        ipv4
            ? here.and(Field.ETH_TYPE, 0x0806).and(Field.ARP_OP, REQUEST)
            : here.and(Field.ETH_TYPE, 0x86dd)
                .and(Field.IP_PROTO, ICMPV6)
                .and(Field.ICMPV6_TYPE, SOLICITATION)
                .and(Field.ICMPV6_CODE, 0)
                .and(Field.IP_TTL, HOPS);
    return length == 0
        ? all
        : all.and(
            ipv4 ? Field.ARP_TPA : Field.ND_TARGET,
            Bits.of(ip.network(length)),
            Family.of(ip).mask(length));
  }

  /** Those of some requests that hosts have sent to all others, not to one MAC address. */
  public static Match toAll(Match questions) {
    return questions.and(Field.ETH_DST, GROUP, GROUP);
  }

  /** Flow that replies to all requests for the addresses in a network. */
  public Flow flow(Priority priority, Address ip, int length) {
    return flow(priority, questions(ip, length), ip, length);
  }

  /**
   * Flow that replies only to some of these requests.
   *
   * @param questions see {@link #questions}
   */
  public Flow flow(Priority priority, Match questions, Address ip, int length) {
    return flow(priority, questions, ip, length, List.of());
  }

  /**
   * Flow that replies to requests from a physical network.
   *
   * @param uplink key of the switch port that leads there
   */
  public Flow toNetwork(Address ip, int uplink) {
    return toNetwork(ip, uplink, 0);
  }

  /**
   * The same, for an address that others may have as well.
   *
   * @param below how many others come first
   */
  public Flow toNetwork(Address ip, int uplink, int below) {
    int length = ip.bits();
    return toNetwork(
        ReplyBands.FROM_PHYSICAL_NETWORK.top().plus(-below),
        questions(ip, length).and(Field.INPORT, uplink),
        ip,
        length);
  }

  /** Flow that replies to some requests from a physical network for the addresses in a network. */
  public Flow toNetwork(Priority priority, Match questions, Address ip, int length) {
    return flow(priority, questions, ip, length, List.of(Announcements.HEARD, WHETHER_ASKED_ALL));
  }

  /**
   * Flow that replies for a router, and lets routers learn the sender of the request. They do not
   * in a physical network, where the real holder of the sender's address could not defend it
   * against a request that ends here.
   */
  public Flow learning(
      Priority priority,
      Match questions,
      Address ip,
      int length,
      UUID logicalSwitch,
      Reads network) {
    boolean physical = Announcements.isPhysical(logicalSwitch, network);
    return flow(
        priority, questions, ip, length, physical ? List.of() : List.of(Announcements.HEARD));
  }

  private Flow flow(
      Priority priority, Match questions, Address ip, int length, List<Action> first) {
    boolean ipv4 = ip.isIpv4();
    var reply = ipv4 ? arp(ip, length) : owner();
    var actions = first.isEmpty() ? reply : Stream.concat(first.stream(), reply.stream()).toList();
    var flow = Flow.of(Table.SWITCH_IN_NEIGHBOURS, priority, questions, actions);
    return ipv4 ? flow.then(Stage.AFTER_LOOKUP) : flow.then(Table.SWITCH_IN_ANSWER);
  }

  private List<Action> arp(Address ip, int length) {
    var actions = new ArrayList<Action>();
    actions.add(TO_ASKER);
    actions.add(load(Field.ETH_SRC, mac));
    actions.add(IS_REPLY);
    actions.add(TO_ASKER_ARP);
    actions.add(load(Field.ARP_SHA, mac));
    if (length == ip.bits()) {
      actions.add(TO_ASKER_IPV4);
      actions.add(load(Field.ARP_SPA, Bits.of(ip)));
    } else {
      actions.addAll(List.of(KEEP_TARGET, TO_ASKER_IPV4, FROM_TARGET));
    }
    actions.add(BACK);
    // The request may have arrived through a link and a tunnel; the reply begins a new path.
    actions.add(load(Field.INPORT, port));
    actions.add(NOT_FROM_TUNNEL);
    // Lets the reply leave through the port that the request arrived on.
    actions.add(BY_ANY_PORT);
    return actions;
  }

  private List<Action> owner() {
    long more = mac >>> 32 | (long) port << OWNER_MAC_BITS | (router ? OF_ROUTER.low() : 0);
    return List.of(load(Field.OWNER_MAC, mac & 0xffff_ffffL), load(Field.OWNER, more));
  }
}
