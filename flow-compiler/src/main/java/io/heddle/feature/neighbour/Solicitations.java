package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.engine.Domain;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.PacketActions.Move;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.Migration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns a neighbour solicitation for which a {@link NeighbourReply} found the port into the answer,
 * which leaves by the port that the solicitation came by.
 *
 * <p>Where the datapath has {@link DatapathCapability#ND_EXT}, the answer is a complete
 * advertisement (RFC 4861 section 4.4). Elsewhere it is another solicitation: the owner of the
 * address asks the host for the host's own address, and the host learns the owner's MAC address
 * from that (section 7.2.3). Probes to a VM's own MAC address go to the VM. Probes to a router also
 * get an advertisement from the controller: the host would otherwise probe again because of its own
 * answer, and so on without end.
 *
 * <p>Flows cannot make a packet longer. So the controller completes an advertisement that has no
 * room for the MAC address.
 */
public final class Solicitations implements Feature {
  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;
  private static final int ADVERTISEMENT = 136;
  private static final int TARGET_OPTION = 2;

  // The flags of an advertisement (RFC 4861 section 4.4).
  private static final int ROUTER_BIT = 31;
  private static final long SOLICITED = 1L << 30;
  private static final long OVERRIDE = 1L << 29;

  /** Ethernet, IPv6 and ICMPv6 headers with the target: a solicitation without options. */
  private static final int WITHOUT_OPTIONS = 14 + 40 + 24;

  /** ff02::1, the destination of answers to hosts without an address. */
  private static final Bits ALL_NODES = new Bits(0xff02_0000_0000_0000L, 1);

  /** ff02::1:ff00:0, to which the last 24 bits of an address are added (RFC 4291 section 2.7.1). */
  private static final Bits SOLICITED_NODE = new Bits(0xff02_0000_0000_0000L, 0x1_ff00_0000L);

  private static final int SOLICITED_NODE_BITS = 24;

  /** The first bits of all group addresses: ff00::/8. */
  private static final Bits GROUPS = new Bits(0xff00_0000_0000_0000L, 0);

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  private static final Match DISCOVERY =
      Match.of(Field.ETH_TYPE, 0x86dd).and(Field.IP_PROTO, ICMPV6).and(Field.ICMPV6_CODE, 0);
  private static final Match QUESTION = DISCOVERY.and(Field.ICMPV6_TYPE, SOLICITATION);
  private static final Match ANSWER = DISCOVERY.and(Field.ICMPV6_TYPE, ADVERTISEMENT);
  private static final Match UNSPECIFIED = QUESTION.and(Field.IPV6_SRC, Bits.ZERO);

  private static final Action TO_COMPLETE = load(Field.PUNT, Punt.NEIGHBOUR_ADVERTISEMENT.number());

  /** Has the controller send an advertisement, which makes the asker's entry reachable. */
  private static final Action CONFIRM =
      new Action.Clone(
          Stream.concat(
                  advertising(toAsker()).stream(), Stream.of(TO_COMPLETE, resubmit(Stage.CONTROL)))
              .toList());

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(
            out -> {
              emitPassing(new Layer.Pipeline(), out);
              emitAdvertisements(new Layer.Datapaths(DatapathCapability.ND_EXT, true), out);
              emitSolicitations(new Layer.Datapaths(DatapathCapability.ND_EXT, false), out);
            }),
        Rule.forEach(
            new Domain.Once(),
            (once, network, out) -> {
              // OVN drops frames for the second address, and any VM or gateway may return to it.
              if (network.all(Migration.class).isEmpty()) {
                emitSecondMac(new Layer.Lacking(DatapathCapability.ND_EXT), out);
              }
            }));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.replied(
            Set.of(Punt.NEIGHBOUR_ADVERTISEMENT), store -> new NeighbourAdvertisement()));
  }

  private static void emitPassing(Layer layer, Emission.Sink out) {
    // An answer that came by a link from the next switch is a solicitation to one MAC address, but
    // to an IPv6 group address.
    var answer = QUESTION.and(Field.ETH_DST, Bits.ZERO, GROUP).and(Field.IPV6_DST, GROUPS, GROUPS);
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_NEIGHBOURS, ReplyBands.LINKED_ANSWERS, answer).proceed());
    out.flow(layer, Flow.of(Table.SWITCH_IN_ANSWER, 0, ANSWER).then(Stage.LOOKUP));
  }

  private static void emitAdvertisements(Layer layer, Emission.Sink out) {
    out.flow(layer, advertisement(50, QUESTION, toAsker(), SOLICITED | OVERRIDE));
    out.flow(layer, advertisement(60, UNSPECIFIED, toAll(), OVERRIDE));
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.SPECIAL_GROUPS.plus(10),
                ANSWER.and(Flag.HAS_OPTION, true),
                move(Field.ETH_SRC, Field.ND_TLL),
                clear(Flag.HAS_OPTION),
                clear(Flag.INCOMPLETE))
            .then(Stage.AFTER_LOOKUP));
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.SPECIAL_GROUPS,
                Match.ALL.and(Flag.INCOMPLETE, true),
                clear(Flag.HAS_OPTION),
                clear(Flag.INCOMPLETE),
                move(Field.OUTPORT, Field.INPORT),
                TO_COMPLETE)
            .then(Stage.CONTROL));
  }

  private static Flow advertisement(int priority, Match question, List<Action> to, long flags) {
    var actions = advertising(to);
    actions.add(load(Field.ND_RESERVED, flags));
    actions.add(
        new Move(Field.OWNER, NeighbourReply.OWNER_ROUTER_BIT, Field.ND_RESERVED, ROUTER_BIT, 1));
    actions.add(load(Field.ND_OPTIONS_TYPE, TARGET_OPTION));
    actions.addAll(back());
    actions.add(set(Flag.INCOMPLETE));
    actions.add(new Action.CheckLarger(WITHOUT_OPTIONS, Flag.HAS_OPTION));
    return Flow.of(Table.SWITCH_IN_ANSWER, priority, question, actions).then(Stage.LOOKUP);
  }

  private static void emitSolicitations(Layer layer, Emission.Sink out) {
    var toOne = QUESTION.and(Field.ETH_DST, Bits.ZERO, GROUP);
    var probe = toOne.and(Field.OWNER, Bits.ZERO, NeighbourReply.OF_ROUTER);
    out.flow(layer, Flow.of(Table.SWITCH_IN_ANSWER, 90, probe).then(Stage.LOOKUP));

    // Hosts must be able to detect without a controller, too, that an address is in use.
    var defence = advertising(toAll());
    defence.add(TO_COMPLETE);
    defence.add(resubmit(Stage.CONTROL));
    defence.addAll(back());
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_ANSWER, 80, UNSPECIFIED, defence).then(Stage.AFTER_LOOKUP));
    var withoutMac = advertising(toAsker());
    withoutMac.add(TO_COMPLETE);
    out.flow(
        layer,
        Flow.of(Table.SWITCH_IN_ANSWER, 70, QUESTION.and(Field.ND_SLL, 0), withoutMac)
            .then(Stage.CONTROL));

    out.flow(layer, counterQuestion(55, toOne, List.of(CONFIRM), List.of()));
    out.flow(layer, counterQuestion(50, QUESTION, List.of(), List.of()));
  }

  /** A router port that is asked at one of its MAC addresses answers from the other. */
  private static void emitSecondMac(Layer layer, Emission.Sink out) {
    for (long bit : List.of(0L, 1L)) {
      var inMac = Bits.of(bit << SecondMac.BIT);
      var inOwner = Bits.of(bit << (SecondMac.BIT - 32));
      var first =
          QUESTION
              .and(Field.ETH_DST, inMac, GROUP.or(Bits.of(1L << SecondMac.BIT)))
              .and(
                  Field.OWNER,
                  inOwner.or(NeighbourReply.OF_ROUTER),
                  NeighbourReply.OF_ROUTER.or(Bits.of(1L << (SecondMac.BIT - 32))));
      var other = List.of(load(Field.ETH_SRC, SecondMac.BIT, 1, 1 - bit));
      out.flow(layer, counterQuestion(60, first, List.of(CONFIRM), other));
    }
  }

  /**
   * @param sender changes to the owner's MAC address
   */
  private static Flow counterQuestion(
      int priority, Match question, List<Action> before, List<Action> sender) {
    var actions = new ArrayList<>(before);
    actions.addAll(fromOwner());
    actions.addAll(sender);
    actions.add(move(Field.ETH_SRC, Field.ND_SLL));
    // The next hop register only keeps the address for a moment.
    actions.add(move(Field.ND_TARGET, Field.SWAP));
    actions.add(move(Field.IPV6_SRC, Field.ND_TARGET));
    actions.addAll(Action.loadWide(Field.IPV6_DST, SOLICITED_NODE));
    actions.add(new Move(Field.IPV6_SRC, 0, Field.IPV6_DST, 0, SOLICITED_NODE_BITS));
    actions.add(move(Field.SWAP, Field.IPV6_SRC));
    actions.addAll(back());
    return Flow.of(Table.SWITCH_IN_ANSWER, priority, question, actions).then(Stage.AFTER_LOOKUP);
  }

  /** Makes an advertisement without flags, as far as every datapath supports it. */
  private static List<Action> advertising(List<Action> to) {
    var actions = new ArrayList<>(fromOwner());
    actions.addAll(to);
    actions.add(move(Field.ND_TARGET, Field.IPV6_SRC));
    actions.add(load(Field.ICMPV6_TYPE, ADVERTISEMENT));
    return actions;
  }

  private static List<Action> toAsker() {
    return List.of(move(Field.IPV6_SRC, Field.IPV6_DST));
  }

  private static List<Action> toAll() {
    return Action.loadWide(Field.IPV6_DST, ALL_NODES);
  }

  private static List<Action> fromOwner() {
    return List.of(
        move(Field.ETH_SRC, Field.ETH_DST),
        new Move(Field.OWNER_MAC, 0, Field.ETH_SRC, 0, 32),
        new Move(Field.OWNER, 0, Field.ETH_SRC, 32, NeighbourReply.OWNER_MAC_BITS));
  }

  private static List<Action> back() {
    return List.of(
        move(Field.INPORT, Field.OUTPORT),
        new Move(
            Field.OWNER,
            NeighbourReply.OWNER_MAC_BITS,
            Field.INPORT,
            0,
            NeighbourReply.OWNER_KEY_BITS),
        // The solicitation may have come by a link and a tunnel; the answer has not.
        clear(Flag.FROM_TUNNEL),
        // The answer may leave by the port that the solicitation came by.
        Action.mayReturn());
  }
}
