package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.mirror.Mirroring;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.EgressTables.ExitBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.TransmissionTables.LocateBands;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths.DomainOf;
import io.heddle.framework.topology.ConnectedDatapaths.Transit;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Segments.Link;
import io.heddle.framework.topology.Segments.LinkOf;
import io.heddle.framework.topology.Segments.PeerOf;
import io.heddle.framework.topology.Segments.RouterMacsBehind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Links two switches by a port of each. A frame that leaves one switch by its port enters the other
 * by the peer port, like any frame that a port sends. It never goes back out by the port it came
 * by.
 *
 * <p>Switches do not exchange the addresses of their ports. A switch floods frames for unknown
 * addresses into the switches next to it until it has learned the direction (as in OVN, where such
 * ports take unknown addresses). So a new port or link changes no flows of other switches. Only
 * routers' addresses are known in the whole segment: routers are on all chassis at once, and frames
 * for them should not go to the chassis where they last sent a frame.
 *
 * <p>A frame crosses all links on its way on the chassis where it entered the network, and then
 * takes a tunnel in the network of its destination. So each chassis has the flows of all switches
 * of a segment in which it has a port. Frames from tunnels are never flooded, so each port gets one
 * copy of a broadcast. Links that would close a loop carry nothing.
 */
public final class SwitchLinks implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Segments.ENDS), SwitchLinks::emit));
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    var peer = network.ask(new PeerOf(uuid));
    if (peer.isPresent()) {
      emitWay(port, peer.get(), network, out);
    } else {
      out.problem("LogicalSwitchPort", port.name(), fault(network.ask(new LinkOf(uuid)), network));
    }
  }

  private static String fault(Link link, Reads network) {
    if (link instanceof Link.To to) {
      var peer = network.ask(new PortOf(to.peer())).orElseThrow();
      return "its link to "
          + peer.name()
          + " closes a loop of older links, so it carries no traffic; delete it";
    }
    return link instanceof Link.Broken broken ? broken.why() : "is not a link; set options:peer";
  }

  private static void emitWay(Port port, Port peer, Reads network, Emission.Sink out) {
    var layer = layer(port, network);
    var here = Match.of(Field.DATAPATH, port.datapath());
    var leaving = here.and(Field.OUTPORT, port.key());
    // A frame from a tunnel crosses the link as well if its destination is behind the link here.
    out.flow(layer, Flow.of(Table.LOCATE, LocateBands.CROSSING, leaving).then(Stage.LINKS));
    out.flow(layer, Flow.of(Table.SWITCH_LINK, 200, leaving.and(Field.INPORT, port.key())));
    boolean filtered = Need.LEAVING.in(port.logicalSwitch(), network);
    if (filtered) {
      out.flow(layer, Flow.of(Table.SWITCH_LINK, 100, leaving).then(Stage.EGRESS));
    }
    var crossing = new ArrayList<>(Mirroring.received(port, network));
    crossing.add(ctClear());
    crossing.add(load(Field.DATAPATH, peer.datapath()));
    crossing.add(load(Field.INPORT, peer.key()));
    crossing.add(load(Field.OUTPORT, 0));
    crossing.addAll(Mirroring.sent(peer, network));
    crossing.add(resubmit(Stage.SWITCH_ADMISSION));
    out.flow(
        layer,
        filtered
            ? Flow.of(Table.PORT_OUT, ExitBands.PORTS, leaving, crossing)
            : Flow.of(Table.SWITCH_LINK, 100, leaving, crossing));
    for (long mac : network.ask(new RouterMacsBehind(port.uuid()))) {
      out.flow(layer, towards(port, LookupBands.BEYOND_PORTS.top(), here.and(Field.ETH_DST, mac)));
      out.flow(
          layer,
          towards(port, LookupBands.BEYOND_PORTS, here.and(Field.ETH_DST, SecondMac.of(mac))));
    }
  }

  private static Flow towards(Port port, Priority priority, Match frames) {
    return Flow.of(Table.SWITCH_IN_LOOKUP, priority, frames, load(Field.OUTPORT, port.key()))
        .then(Stage.AFTER_LOOKUP);
  }

  /** Frames between routers may cross links on any chassis of the routers' domain. */
  private static Layer layer(Port port, Reads network) {
    return network.ask(new Transit(port.logicalSwitch()))
        ? network.ask(new DomainOf(port.logicalSwitch()))
        : new Layer.Datapath(port.logicalSwitch());
  }
}
