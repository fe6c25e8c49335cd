package io.heddle.feature.l3;

import static io.heddle.framework.flow.Action.ctClear;
import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Reads;
import io.heddle.feature.fabric.NextHopMacs;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.RoutingTables.NeighbourBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Topology.ChassisKey;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The way of packets from a router's port into a router on any chassis, without a switch in
 * between. They stay in the datapath of their router, and cross tunnels like packets whose next hop
 * another chassis has to find. VXLAN and GRE carry no ports, so the source MAC address names the
 * port.
 */
public record Passage(RouterPort from) {
  /** A locally administered MAC address, whose last bits are the key of the port. */
  private static final long PORTS = 0x0afc_0000_0000L;

  private static final int KEY_BITS = 16;

  /** Matches the packets of all ports while they go to another chassis. */
  public static final Match SENT =
      Match.of(Field.OUTPORT, ReservedPorts.NEXTHOP)
          .and(Field.ETH_SRC, Bits.of(PORTS), Field.ETH_SRC.all().and(Bits.ones(KEY_BITS).not()));

  /** Puts a packet on the way from the port by which it has entered its router. */
  public static final List<Action> FROM_INPORT =
      List.of(
          ctClear(),
          load(Field.ETH_SRC, PORTS),
          new Action.Move(Field.INPORT, 0, Field.ETH_SRC, 0, KEY_BITS));

  /** Matches the packets on this way. */
  public Match packets() {
    return Match.of(Field.DATAPATH, from.datapath()).and(Field.ETH_SRC, PORTS | from.key());
  }

  /** Actions that put a packet of the router on this way. */
  public List<Action> begin() {
    return List.of(
        ctClear(),
        load(Field.ETH_SRC, PORTS | from.key()),
        load(Field.INPORT, from.key()),
        load(Field.OUTPORT, 0));
  }

  /** Actions that address a packet on this way to a chassis, for the transmission stage. */
  public static List<Action> to(UUID chassis, Family family, Reads network) {
    var actions = new ArrayList<>(NextHopMacs.ofDestination(family));
    actions.addAll(NextHopMacs.searching(family));
    actions.add(load(Field.CHASSIS, network.ask(new ChassisKey(chassis))));
    return actions;
  }

  /** The flow by which the packets enter a router. */
  public Flow end(RouterPort into, Reads network) {
    var actions = new ArrayList<Action>();
    actions.add(load(Field.ETH_SRC, from.mac()));
    actions.add(load(Field.ETH_DST, into.mac()));
    actions.addAll(RouterEntrance.by(into, network));
    return Flow.of(Table.NEIGHBOUR, NeighbourBands.PASSAGES.top(), packets(), actions);
  }
}
