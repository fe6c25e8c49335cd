package io.heddle.feature.l2;

import static io.heddle.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.neighbour.SecondMac;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.LookupTables.LookupBands;
import io.heddle.flow.Match;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.model.problem.Impact;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing;
import io.heddle.topology.Addressing.Mac;
import io.heddle.topology.ConnectedDatapaths;
import io.heddle.topology.DuplicateAddresses;
import io.heddle.topology.Topology.DatapathKey;
import io.heddle.topology.Topology.Port;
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
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Addressing.PORTS_WITH_MAC), KnownUnicast::emit));
  }

  private static void emit(Mac mac, Reads network, Emission.Sink out) {
    var owner =
        DuplicateAddresses.owner(
            network,
            Addressing.PORTS_WITH_MAC,
            mac,
            () -> DuplicateAddresses.macText(mac.address()),
            out::problem);
    int datapath = network.ask(new DatapathKey(mac.logicalSwitch()));
    var layer = ConnectedDatapaths.layer(network, owner);
    out.flow(layer, to(owner, datapath, mac.address()));
    if (owner.router()) {
      emitSecond(mac, owner, datapath, layer, network, out);
    }
  }

  private static void emitSecond(
      Mac mac, Port owner, int datapath, Layer layer, Reads network, Emission.Sink out) {
    long second = SecondMac.of(mac.address());
    if (network.ask(new SecondMac.Free(mac))) {
      out.flow(layer, to(owner, datapath, second));
    } else {
      out.problem(
          Impact.DEGRADED,
          "LogicalSwitchPort",
          owner.name(),
          SECOND_TAKEN.formatted(DuplicateAddresses.macText(second)));
    }
  }

  private static Flow to(Port owner, int datapath, long mac) {
    return Flow.of(
            Table.SWITCH_IN_LOOKUP,
            LookupBands.PORTS,
            Match.of(Field.DATAPATH, datapath).and(Field.ETH_DST, mac),
            load(Field.OUTPORT, owner.key()))
        .then(Stage.AFTER_LOOKUP);
  }
}
