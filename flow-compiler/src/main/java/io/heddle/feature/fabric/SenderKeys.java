package io.heddle.feature.fabric;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.move;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.EgressTables.SenderBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Underlay;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Tells receiving hosts which port a frame is from, where rules for frames that leave a switch need
 * it. VXLAN and GRE carry only one number. So it is that of the port, from which receivers know the
 * switch as well. They know the numbers of all ports before any rule needs them, so that no frame
 * is lost when one is added. Ports of routers need no number, because their MAC addresses are
 * known.
 */
public final class SenderKeys implements Feature {
  private static final String TAKEN =
      "access rules with inport may not apply to its frames on hosts that receive them by VXLAN or"
          + " GRE, because a switch or router requested their VNI %d; set another requested-tnl-key there";

  private static final Relation<Domain.Once, Boolean> HIDING =
      new Relation<>(
          "HIDING_PORTS",
          new Domain.Once(),
          (once, network) ->
              network.ask(new Underlay.HidesPorts()) ? List.of(new Pair<>(once, true)) : List.of());

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(SenderKeys::emitOthers),
        Rule.forEach(Domain.rowsWhile(HIDING, LogicalSwitchPort.class), SenderKeys::emit));
  }

  /** Other frames have the number of their network. */
  private static void emitOthers(Emission.Sink out) {
    var network = move(Field.DATAPATH, Field.TUNNEL_ID);
    out.flow(new Layer.Pipeline(), Flow.of(Table.TUNNEL_KEY, 1, Match.ALL, network).proceed());
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var port = network.ask(new PortOf(uuid)).orElseThrow();
    int key = port.senderKey();
    if (key == 0 || port.router()) {
      return;
    }
    boolean needed = Need.SENDERS.in(port.logicalSwitch(), network);
    if (Topology.isDatapathKey(key, network)) {
      if (needed) {
        out.problem("LogicalSwitchPort", port.name(), TAKEN.formatted(key));
      }
      return;
    }
    var layer = ConnectedDatapaths.ofFrames(port.logicalSwitch(), network);
    var arriving = Match.of(Field.DATAPATH, key);
    out.flow(
        layer,
        Flow.of(Table.TUNNEL_SENDER, 100, arriving, load(Field.DATAPATH, port.datapath()))
            .proceed());
    if (needed) {
      var here = Match.of(Field.DATAPATH, port.datapath());
      out.flow(
          layer,
          Flow.of(
                  Table.TUNNEL_KEY,
                  100,
                  here.and(Field.INPORT, port.key()),
                  load(Field.TUNNEL_ID, key))
              .proceed());
      var unknown = here.and(Field.INPORT, 0).and(Field.TUNNEL_ID, key);
      out.flow(
          layer,
          Flow.of(
                  Table.SWITCH_OUT_SENDER,
                  SenderBands.BY_KEY,
                  unknown,
                  load(Field.INPORT, port.key()))
              .proceed());
    }
  }
}
