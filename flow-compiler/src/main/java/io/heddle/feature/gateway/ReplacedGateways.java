package io.heddle.feature.gateway;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.output;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.gateway.GatewayPeers.Seat;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.FirstLive;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.WatchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The steps by which a gateway returns without losing packets. When it receives the announcements
 * of another gateway that has replaced it, it
 *
 * <ol>
 *   <li>waits until two seconds after its own sessions are up. It sends nothing, and answers no
 *       heartbeats of other hosts, so that they continue to use the other gateway;
 *   <li>sends a frame through the bridges on its host, so that they learn that the router is here
 *       again. Until then they drop packets that come from the physical network;
 *   <li>claims its ports: it announces them from another MAC address, so that the physical network
 *       still sends packets for the routers to the other gateway, which passes packets of VMs to
 *       this one from now on ({@link ReturningGateways});
 *   <li>announces them as usual when it has heard nothing for a second, or for two seconds if
 *       another gateway has so many ports that it announces them only once a second.
 * </ol>
 *
 * <p>A gateway that had only lost its link to the physical network begins with the second step.
 */
public final class ReplacedGateways implements Feature {
  /** Busy switches learn late that the other gateway still speaks. */
  private static final int WAITING_SECONDS = 2;

  private static final int CLAIMING_SECONDS = 1;

  /** A claim must outlast the pause between two announcements of a gateway with many ports. */
  private static final int PACED_CLAIMING_SECONDS = 2;

  // Bits of Field.GATEWAY_STATE in which the table REPLACED says what this gateway does.
  private static final int CLAIMS = 1;
  private static final int SILENT = 2;
  private static final int SPEAKS = 8;

  private static final int WAITING = 1 << SILENT;

  /** Also has the first byte of the MAC address from which it claims ports, a local address. */
  private static final int CLAIMING = 1 << SPEAKS | 1 << CLAIMS | 0xca;

  /** Set in the field of chassis while the gateway waits. No key has this bit. */
  private static final int WAITS = FirstLive.WIDTH;

  private static final int FIRST_BYTE = 40;

  /** Set in the port of a session over a physical network, but not in that of one by tunnel. */
  private static final int OVER_LINK = 13;

  /** For a tick after {@link CutOffGateways#reached}. A gateway that starts is not cut off. */
  static final Action WAIT_IF_CUT_OFF =
      Action.clone(resubmit(Stage.RETURNED), resubmit(Stage.RETURN));

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        GatewayPeers.forEachSeat(ReplacedGateways::emit),
        Rule.forEach(Domain.keys(GatewayPeers.SHARED_PORTS), ReplacedGateways::emitClaims));
  }

  /** Sets a bit of a MAC address if this gateway must not answer. Overwrites the output port. */
  static List<Action> markSilence(Field address, int bit) {
    return List.of(
        load(Field.GATEWAY_STATE, 0),
        resubmit(Stage.REPLACED),
        new Action.Move(Field.GATEWAY_STATE, SILENT, address, bit, 1),
        load(Field.OUTPORT, 0));
  }

  /**
   * Sends the packets of this gateway's own VMs to no chassis while it waits. If they left here,
   * bridges would learn that the router is here, and the other gateway would get no replies.
   */
  static List<Action> nobodyWhileWaiting() {
    return markSilence(Field.CHASSIS, WAITS);
  }

  /**
   * Sends frames for a router into the physical network if another gateway has the router there:
   * while this gateway waits, or is cut off and hears another one.
   */
  static List<Action> elsewhereIfReplaced(Seat seat, Reads network) {
    var ports = new ArrayList<>(CutOffGateways.sessions(seat.chassis(), network));
    ports.addAll(seat.linkSessions(network));
    return elsewhereIfOverLink(ports, seat);
  }

  /**
   * The same while this gateway waits, or the first of these sessions that is up is one over a
   * link.
   */
  static List<Action> elsewhereIfOverLink(List<Integer> sessions, Seat seat) {
    var ports = new ArrayList<>(sessions);
    ports.add(WatchPort.session(seat.key()));
    return List.of(
        Action.move(Field.OUTPORT, Field.GATEWAY_LIST),
        new FirstLive(ports, Field.GATEWAY_STATE),
        new Action.Move(Field.GATEWAY_STATE, OVER_LINK, Field.GATEWAY_STATE, SILENT, 1),
        resubmit(Stage.REPLACED),
        new Action.Move(Field.GATEWAY_STATE, SILENT, Field.CHASSIS, WAITS, 1),
        Action.move(Field.GATEWAY_LIST, Field.OUTPORT));
  }

  /**
   * Like {@link #WAIT_IF_CUT_OFF}, but only while another gateway answers in a physical network.
   * Its announcements may never arrive, because they are unknown unicast.
   */
  static Action waitIfAnotherAnswers(UUID gateway, Reads network) {
    var ports = new ArrayList<>(CutOffGateways.heardLinks(gateway, network));
    ports.add(WatchPort.session(network.ask(new ChassisKey(gateway))));
    return Action.clone(
        resubmit(Stage.RETURNED),
        new FirstLive(ports, Field.GATEWAY_STATE),
        // Without an answer, the field no longer says that the gateway is cut off.
        new Action.Move(Field.GATEWAY_STATE, OVER_LINK, Field.CHASSIS, 0, 1),
        resubmit(Stage.RETURN));
  }

  /** The flow for {@link #WAIT_IF_CUT_OFF}. */
  static Flow cutOff() {
    var ticks = FirstLive.none(Field.CHASSIS).and(Field.DATAPATH, 0);
    return Flow.of(Table.RETURN, 30, ticks, learn(2, WAITING_SECONDS, WAITING));
  }

  /** Changes {@link FirstLive#none} to another value if this gateway must not speak. */
  static List<Action> unlessWaiting(Field found, int outport) {
    return List.of(
        load(Field.GATEWAY_STATE, 1 << SPEAKS),
        resubmit(Stage.REPLACED),
        new Action.Move(Field.GATEWAY_STATE, SPEAKS, found, 0, 1),
        load(Field.OUTPORT, outport));
  }

  /** The same, and sets a bit of the field while this gateway claims its ports. */
  static List<Action> unlessWaiting(Field found, int claimBit, int outport) {
    var actions = new ArrayList<>(unlessWaiting(found, outport));
    actions.add(
        actions.size() - 1, new Action.Move(Field.GATEWAY_STATE, CLAIMS, found, claimBit, 1));
    return actions;
  }

  /** Sends an announcement from a router's MAC address, or a claim while another gateway speaks. */
  static List<Action> announce(int uplink) {
    return List.of(
        new Action.Move(Field.ETH_SRC, FIRST_BYTE, Field.GATEWAY_STATE, 0, Byte.SIZE),
        resubmit(Stage.REPLACED),
        new Action.Move(Field.GATEWAY_STATE, 0, Field.ETH_SRC, FIRST_BYTE, Byte.SIZE),
        output(uplink));
  }

  /** Receives the announcements of the gateways after this one. */
  private static void emit(Seat seat, Reads network, Emission.Sink out) {
    var actions = new ArrayList<>(List.of(Claims.adopt(seat.key())));
    actions.add(CutOffGateways.inSession(seat.chassis(), Field.CHASSIS, network));
    actions.addAll(markSilence(Field.CHASSIS, WAITS));
    for (var other : seat.later()) {
      var announced = seat.packets().and(Claims.by(network.ask(new ChassisKey(other))));
      out.flow(
          seat.layer(), Flow.of(Table.GATEWAY_CLAIM, 10, announced, actions).then(Stage.RETURN));
    }
  }

  private static void emitClaims(Site site, Reads network, Emission.Sink out) {
    var uplink = network.first(Uplinks.UPLINKS, site);
    if (uplink.isEmpty()) {
      return;
    }
    var layer = new Layer.Host(site.chassis());
    var replaced =
        Claims.by(network.ask(new ChassisKey(site.chassis())))
            .and(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())));
    var bit = Bits.of(1L << WAITS);
    var forRouters =
        Match.of(Field.DATAPATH, network.ask(new DatapathKey(site.logicalSwitch())))
            .and(Field.CHASSIS, bit, bit)
            .and(Flag.FROM_STANDBY, true);
    var toNetwork =
        List.of(Action.clear(Flag.FROM_STANDBY), load(Field.OUTPORT, uplink.get().key()));
    out.flow(
        layer,
        Flow.of(Table.UPLINK, UplinkBands.REPLACED_GATEWAY, forRouters, toNetwork)
            .then(Stage.EGRESS));
    boolean paced =
        network.related(GatewayPeers.PARTNERS, site.chassis()).stream()
            .anyMatch(other -> network.ask(new PortAnnouncements.Paced(other)));
    var claim = learn(1, paced ? PACED_CLAIMING_SECONDS : CLAIMING_SECONDS, CLAIMING);
    // Without a session, hosts do not use this gateway yet.
    out.flow(
        layer,
        Flow.of(
            Table.RETURN,
            30,
            replaced.and(FirstLive.none(Field.CHASSIS)),
            learn(2, WAITING_SECONDS, WAITING)));
    // Bridges on this host learn again that the router is here. No other host gets this frame.
    int send = uplink.get().ofport();
    var here = List.of(Action.move(Field.ETH_SRC, Field.ETH_DST), output(send));
    var waits = replaced.and(Field.CHASSIS, bit, bit);
    // Also learns what it does next, so that it never announces the port as usual in between.
    var wait = new ArrayList<>(List.of(claim, Action.mayReturn()));
    wait.addAll(here);
    out.flow(layer, Flow.of(Table.RETURN, 25, waits, wait));
    out.flow(
        layer,
        Flow.of(
            Table.RETURN,
            20,
            replaced,
            claim,
            Action.mayReturn(),
            new Action.Clone(here),
            load(Field.ETH_SRC, FIRST_BYTE, Byte.SIZE, CLAIMING & 0xff),
            output(send)));
  }

  private static Action learn(int priority, int seconds, int state) {
    var specs = List.<Spec>of(new Spec.LoadValue(Bits.of(state), Field.GATEWAY_STATE));
    return new Action.Learn(Table.REPLACED, priority, seconds, 0, specs);
  }
}
