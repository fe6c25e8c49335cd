package io.heddle.feature.l2;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.ArrivalTables.TunnelInBands;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.RefusedAddresses;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Lookup;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.problem.Impact;
import java.util.List;

/**
 * Sends frames for a port's MAC address to that port only. If several ports have the same address,
 * the oldest port gets the frames. Ports that lead to routers have a {@link SecondMac} too.
 */
public final class KnownUnicast implements Feature {
  private static final String SECOND_TAKEN =
      "its router's second MAC address %s is taken: hosts on the kernel's datapath lose its IPv6"
          + " addresses for a moment every few seconds; give the router's port another MAC address";

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Addressing.PORTS_WITH_MAC), KnownUnicast::emit));
  }

  private static void emit(Mac mac, Reads network, Emission.Sink out) {
    var first =
        DuplicateAddresses.owner(
            network,
            Addressing.PORTS_WITH_MAC,
            mac,
            () -> DuplicateAddresses.macText(mac.address()),
            out::problem);
    if (!RefusedAddresses.emit(first, mac, network, out)) {
      return;
    }
    var owner =
        network.related(Addressing.PORTS_WITH_MAC, mac).stream()
            .skip(1)
            .flatMap(claim -> network.ask(new PortOf(claim.port())).stream())
            .filter(port -> Addressing.isReserved(first, port, network))
            .findFirst()
            .orElse(first);
    int datapath = network.ask(new DatapathKey(mac.logicalSwitch()));
    var layer = ConnectedDatapaths.layer(network, owner);
    if (owner.lookup() == Lookup.PORT) {
      boolean both = owner.router() && network.ask(new SecondMac.Free(mac));
      var flow = to(owner, datapath, mac.address(), both ? 1L << SecondMac.BIT : 0);
      Presence.about(owner, layer, network).forEach(where -> out.flow(where, flow));
    } else if (owner.lookup() == Lookup.CLONED) {
      emitCloned(owner, mac.address(), layer, network, out);
    }
    if (owner.router()) {
      emitSecond(mac, owner, datapath, layer, network, out);
    }
  }

  /**
   * Each other chassis gets one frame, because VXLAN does not tell the port's frame from the copy.
   * So a chassis that has the port and others for unknown addresses makes the copy itself.
   */
  private static void emitCloned(
      Port owner, long mac, Layer layer, Reads network, Emission.Sink out) {
    var frames = Match.of(Field.DATAPATH, owner.datapath()).and(Field.ETH_DST, mac);
    var toPort =
        Action.clone(load(Field.OUTPORT, owner.key()), Action.resubmit(Stage.AFTER_LOOKUP));
    var toOthers = load(Field.OUTPORT, ReservedPorts.UNKNOWN);
    var shared =
        network
            .ask(new WhereaboutsOf(owner.uuid()))
            .placed()
            .map(placed -> placed.binding().chassis())
            .filter(
                network.related(BoundPorts.UNKNOWN_CHASSIS_OF, owner.logicalSwitch())::contains);
    var both = List.of(toPort, toOthers);
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_LOOKUP,
                LookupBands.PORTS,
                frames,
                shared.isPresent() ? List.of(toOthers) : both)
            .then(Stage.AFTER_LOOKUP));
    shared
        .map(Layer.Host::new)
        .ifPresent(
            host -> {
              out.flow(
                  host,
                  Flow.of(Table.SWITCH_IN_LOOKUP, LookupBands.CLONED, frames, both)
                      .then(Stage.AFTER_LOOKUP));
              out.flow(
                  host,
                  Flow.of(
                          Table.TUNNEL_IN,
                          TunnelInBands.CLONED,
                          frames.and(Field.OUTPORT, ReservedPorts.UNKNOWN))
                      .then(Stage.LOOKUP));
            });
  }

  private static void emitSecond(
      Mac mac, Port owner, int datapath, Layer layer, Reads network, Emission.Sink out) {
    long second = SecondMac.of(mac.address());
    if (!network.ask(new SecondMac.Free(mac))) {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          owner.name(),
          SECOND_TAKEN.formatted(DuplicateAddresses.macText(second)));
    } else if (owner.lookup() != Lookup.PORT) {
      var flow = to(owner, datapath, second, 0);
      Presence.about(owner, layer, network).forEach(where -> out.flow(where, flow));
    }
  }

  private static Flow to(Port owner, int datapath, long mac, long ignoredBits) {
    var mask =
        ignoredBits == 0 ? Field.ETH_DST.all() : Field.ETH_DST.all().and(Bits.of(~ignoredBits));
    return Flow.of(
            Table.SWITCH_IN_LOOKUP,
            LookupBands.PORTS,
            Match.of(Field.DATAPATH, datapath)
                .and(Field.ETH_DST, Bits.of(mac & ~ignoredBits), mask),
            load(Field.OUTPORT, owner.key()))
        .then(Stage.AFTER_LOOKUP);
  }
}
