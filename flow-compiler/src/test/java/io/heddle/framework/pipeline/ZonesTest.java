package io.heddle.framework.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.engine.Domain;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Topology;
import io.heddle.model.FirstRows;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The connection tracking zones that features can query. */
class ZonesTest {
  /** Reports each port's zone as a problem, so that the test can read it. */
  private static final Feature TELLING =
      new Feature() {
        @Override
        public Coverage coverage() {
          return Coverage.NO_WAY;
        }

        @Override
        public List<Rule<?>> rules() {
          return List.of(
              Feature.Rule.forEach(
                  Domain.rows(LogicalSwitchPort.class),
                  (uuid, network, out) ->
                      network
                          .ask(new BoundPorts.WhereaboutsOf(uuid))
                          .placed()
                          .flatMap(placed -> Zones.at(placed, network))
                          .ifPresent(
                              zone ->
                                  out.problem(
                                      "zone",
                                      network.ask(new Topology.PortOf(uuid)).orElseThrow().name(),
                                      zone.toString()))));
        }
      };

  private final Network network = new Network(List.of(TELLING));
  private Snapshot snapshot = FirstRows.NEW_STORE;

  private Map<String, String> after(Operation... operations) {
    var applied = StateMachine.apply(snapshot, Edit.observation(operations));
    snapshot = applied.snapshot();
    network.update(snapshot, applied.changes());
    var zones = new TreeMap<String, String>();
    network.problems().forEach(p -> zones.put(p.name(), p.message().replaceAll(",.*", "")));
    return zones;
  }

  @Test
  void aPortHasTheZoneOfItsBoundInterface() {
    network.update(snapshot, List.of());
    after(TestNetwork.chassis("hv1", 1).get(0), TestNetwork.chassis("hv2", 2).get(0));
    after(TestNetwork.logicalSwitch("s"), TestNetwork.port("a", "s"), TestNetwork.port("b", "s"));
    assertEquals(2, after(TestNetwork.bind("a", "hv1", 1), TestNetwork.bind("b", "hv1", 2)).size());
    var moved = after(TestNetwork.bind("b", "hv2", 1));
    assertEquals("zone(1", moved.get("b"), "the newest claim is the port");
    var first = snapshot.index(PortBinding.class, "logical_port", "a").iterator().next();
    assertEquals(Map.of("b", "zone(1"), after(Edit.delete(PortBinding.class, first)));
  }
}
