package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelExemptBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.TransmitBands;
import io.heddle.framework.flow.TransmissionTables.UplinkBands;
import io.heddle.framework.pipeline.RejectedPackets;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.PortAddresses;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Answers the packets that rules, and services without back ends, reject. The controller gets
 * copies of them, limited by a meter for each port. As in OVN, the answer to a packet that was
 * rejected at its entry returns by that port without its rules. Any other answer is switched like a
 * frame from the rejecting port. The rules of all further ports apply.
 *
 * <p>An exempt answer may have to pass a tunnel. There it has an outer VLAN tag with the ID 4095,
 * which VMs cannot send: 802.1Q reserves the ID, and switches drop frames that have it.
 */
public final class Rejections implements Feature {
  /** Bits of the port key that select the meter. */
  private static final Bits SHARED_BY = Bits.ones(6);

  /** The tag with its ID and the bit that is set if there is a tag. */
  private static final Bits TAG = Bits.of(0x1fff);

  /** The answers while they are in a tunnel. */
  public static final Match IN_TUNNEL = Match.ALL.and(Field.VLAN_TCI, TAG, TAG);

  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);

  /** Priority above all rules and the flows for connections. */
  private static final int FIRST = 65_100;

  private static final String EXEMPT = "answers a rejected packet";

  /** Excludes the other exempt packets that pass routers: DNS replies and errors about the MTU. */
  private static final List<Match> ANSWERS =
      FilteredSwitches.matches(
          "tcp || sctp || (icmp4.type == 3 && icmp4.code == {1, 3}) || icmp6.type == 1");

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(Rejections::emit),
        Rule.forEach(
            Domain.pairs(
                SwitchNeeds.NEEDS,
                (uuid, need) -> Optional.of(uuid).filter(any -> need == Need.REJECTIONS)),
            Rejections::emitMeters),
        Rule.forEach(Domain.keys(Uplinks.UPLINKS), Rejections::emitPhysical));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.replied(Set.of(Punt.REJECTED), store -> new RejectionReplies()));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var exempt = Match.ALL.and(Flag.EXEMPT, true);
    for (boolean leaving : List.of(false, true)) {
      out.flow(
          layer,
          Tables.passed(Flow.of(Tables.first(leaving), FIRST, exempt, Functions.NONE), leaving),
          Decision.without(EXEMPT));
    }
    var tag = load(Field.VLAN_TCI, TAG);
    var several = exempt.and(Field.CHASSIS, ReservedPorts.EVERYWHERE);
    out.flow(
        layer,
        Flow.of(Table.TRANSMIT, TransmitBands.REJECTIONS.plus(5), several, Action.Vlan.PUSH, tag)
            .then(Table.REPLICATE));
    out.flow(
        layer,
        Flow.of(Table.TRANSMIT, TransmitBands.REJECTIONS, exempt, Action.Vlan.PUSH, tag)
            .then(Stage.TUNNELS));

    out.flow(
        layer,
        Flow.of(
                Table.TUNNEL_EXEMPT,
                TunnelExemptBands.REJECTIONS,
                IN_TUNNEL,
                Action.Vlan.POP,
                Action.set(Flag.EXEMPT))
            .proceed());
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.FORGED_REJECTIONS, IN_TUNNEL));

    // These get no answer, so they must not use up the port's meter.
    var rejected = Match.of(Field.PUNT, Punt.REJECTED.number());
    out.flow(
        layer,
        Flow.of(
            Table.CONTROL,
            ControlBands.UNANSWERED.plus(10),
            rejected.and(Field.ETH_DST, GROUP, GROUP)));
  }

  /**
   * Looks up the receivers of exempt answers to frames from a physical network, as if their port
   * were unknown. A tunnel takes them to other chassis, because the physical network has no such
   * tag.
   */
  private static void emitPhysical(Site site, Reads network, Emission.Sink out) {
    if (!Need.REJECTIONS.in(site.logicalSwitch(), network)) {
      return;
    }
    var layer = new Layer.Host(site.chassis());
    int datapath = network.ask(new DatapathKey(site.logicalSwitch()));
    var here = Match.of(Field.DATAPATH, datapath);
    var uplink = network.first(Uplinks.UPLINKS, site).orElseThrow();
    // Physical switches may flood a frame of a connection that only another chassis knows.
    var returning = here.and(Field.OUTPORT, uplink.key()).and(Field.IN_PORT, uplink.ofport());
    out.flow(layer, Flow.of(Table.PHYSICAL_OUT, ExitBands.RETURNING_REJECTIONS, returning));
    out.flow(
        layer,
        Flow.of(Table.UPLINK, UplinkBands.REJECTIONS, here.and(Flag.EXEMPT, true)).proceed());
  }

  private static void emitMeters(UUID logicalSwitch, Reads network, Emission.Sink out) {

    int datapath = network.ask(new DatapathKey(logicalSwitch));
    var here = Match.of(Field.DATAPATH, datapath).and(Field.PUNT, Punt.REJECTED.number());
    var layer = ConnectedDatapaths.ofFrames(logicalSwitch, network);
    var marks = RejectedPackets.exemption(logicalSwitch, network);
    if (!marks.isEmpty()) {
      emitExit(datapath, layer, out);
    }
    for (long part = 0; part <= SHARED_BY.low(); part++) {
      var some = here.and(Field.INPORT, Bits.of(part), SHARED_BY);
      var punt = Action.punt(Punt.REJECTED, share(datapath, part));
      out.flow(
          layer,
          Tables.copying(Flow.of(Table.CONTROL, ControlBands.SHARED_METERS, some, punt), marks));
    }
  }

  /** Ends the exemption of answers where they leave their switch. */
  private static void emitExit(int datapath, Layer layer, Emission.Sink out) {
    var exempt = Match.of(Field.DATAPATH, datapath).and(Flag.EXEMPT, true);
    for (var answers : ANSWERS) {
      var flow =
          Flow.of(
              Tables.first(true),
              FIRST + 1,
              exempt.and(answers),
              Functions.NONE,
              Action.clear(Flag.EXEMPT));
      out.flow(layer, Tables.passed(flow, true), Decision.without(EXEMPT));
    }
  }

  private static int share(int datapath, long part) {
    return Meter.share(datapath * (SHARED_BY.low() + 1), part);
  }
}
