package io.heddle.feature.remote;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.acl.Rejections;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.feature.fabric.TunnelMarks;
import io.heddle.feature.fabric.Tunnels;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.RemoteInBands;
import io.heddle.framework.flow.ArrivalTables.UnescapeBands;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.RemoteOutBands;
import io.heddle.framework.flow.TransmissionTables.TunnelOutBands;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelType;
import io.heddle.model.problem.Impact;
import java.util.List;
import java.util.UUID;

/**
 * Translates packets at the tunnels to and from chassis that speak OVN's dialect of Geneve
 * (ovn-architecture(7), "Tunnel Encapsulations"). The header is the same, and so is the division of
 * work: the sender applies the rules for frames that enter a switch, and the receiver those for
 * frames that leave it. But OVN knows none of Heddle's marks, and finds no next hop for a sender.
 *
 * <p>Hosts also accept Heddle's own dialect from these chassis, so that the hosts need not change
 * their dialect at the same moment.
 */
public final class RemoteTunnels implements Feature {
  /** The priority of the flows that all hosts share in {@link Table#REMOTE_TUNNEL}. */
  public static final int SHARED = 100;

  /** OVN's group of all ports of a switch that do not lead to routers. */
  public static final int FLOOD_L2 = 0x8004;

  private static final String NO_GENEVE =
      "speaks OVN's dialect but has no Geneve tunnel address, so no host reaches it; add an Encap"
          + " of type geneve";

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(Domain.keys(Remotes.ALL), (once, network, out) -> emit(out)),
        Rule.forEach(Domain.keys(Remotes.CHASSIS), RemoteTunnels::emit));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var marks = Table.REMOTE_MARKS;
    var untag = Action.Vlan.POP;
    var escaped = NextHopMacs.ESCAPED;
    out.flow(layer, Flow.of(marks, 40, TunnelMarks.PACKED).because(DropCause.NO_TUNNEL));
    out.flow(
        layer,
        Flow.of(marks, 30, Rejections.IN_TUNNEL.and(escaped), untag, NextHopMacs.UNESCAPE)
            .then(Table.REMOTE_OUT));
    out.flow(layer, Flow.of(marks, 20, Rejections.IN_TUNNEL, untag).then(Table.REMOTE_OUT));
    out.flow(layer, Flow.of(marks, 10, escaped, NextHopMacs.UNESCAPE).then(Table.REMOTE_OUT));
    out.flow(layer, Flow.of(marks, 0, Match.ALL).then(Table.REMOTE_OUT));

    var unresolved = Match.of(Field.OUTPORT, ReservedPorts.NEXTHOP);
    out.flow(layer, Flow.of(Table.REMOTE_OUT, RemoteOutBands.RESERVED_PORTS, unresolved));
    out.flow(
        layer,
        Flow.of(Table.REMOTE_OUT, RemoteOutBands.OTHERS, Match.ALL).then(Table.REMOTE_TUNNEL));

    var flood = load(Field.OUTPORT, ReservedPorts.FLOOD);
    out.flow(
        layer,
        Flow.of(Table.REMOTE_IN, RemoteInBands.GROUPS, Match.of(Field.OUTPORT, FLOOD_L2), flood)
            .then(Stage.TUNNEL_ARRIVAL));
    out.flow(
        layer,
        Flow.of(Table.REMOTE_IN, RemoteInBands.OTHERS, Match.ALL).then(Stage.TUNNEL_ARRIVAL));
  }

  private static void emit(UUID chassis, Reads network, Emission.Sink out) {
    int key = network.ask(new ChassisKey(chassis));
    var there = Match.of(Field.CHASSIS, key);
    // On all hosts, so that none falls back to another tunnel with Heddle's dialect.
    out.flow(
        new Layer.Pipeline(),
        Flow.of(
                Table.TUNNEL_OUT,
                TunnelOutBands.OVN_DIALECT,
                there,
                Action.clear(Flag.ANSWER),
                Action.clear(Mark.REPLY))
            .then(Table.REMOTE_MARKS));
    var geneve = TunnelType.GENEVE;
    if (!network.ask(new Underlay.Encapsulations(chassis)).contains(geneve.toString())) {
      out.problem(Impact.OUTAGE, "Chassis", network.ask(new ChassisName(chassis)), NO_GENEVE);
      return;
    }
    var layer = new Layer.Tunnels(geneve.toString());
    out.flow(layer, sent(key, TunnelPort.ofport(key, geneve), SHARED));
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_UNESCAPE, UnescapeBands.OVN_DIALECT, there).then(Table.REMOTE_IN));
  }

  /** The flow that sends translated packets for the chassis with this key to an OpenFlow port. */
  public static Flow sent(int key, int ofport, int priority) {
    return Flow.of(
        Table.REMOTE_TUNNEL,
        priority,
        Match.of(Field.CHASSIS, key),
        Tunnels.through(TunnelType.GENEVE, ofport));
  }
}
