package io.heddle.feature.announcement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Switches notice a failure before the controller does, and pass its announcements accordingly. */
class ReplacedAnnouncerTest {
  private static final List<String> NETWORK =
      List.of(
          "host hv1 geneve 192.0.2.1",
          "host gw1 geneve 192.0.2.3",
          "host gw2 geneve 192.0.2.4",
          "switch pub",
          "port v on pub at gw1 addresses \"0a:01 198.51.100.21\"",
          "set LogicalSwitchPort v options.disable_garp_rarp=true",
          "port ln on pub at gw1 addresses unknown",
          "set LogicalSwitchPort ln type=localnet options.network_name=phys",
          "bind ln at gw2",
          "row LogicalRouter name=r",
          "row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24",
          "row LogicalSwitchPort name=pub-r logical_switch=pub type=router"
              + " addresses=router options.router-port=r-pub",
          "row GatewayChassis name=g1 router_ports=r-pub chassis_name=gw1 priority=20",
          "row GatewayChassis name=g2 router_ports=r-pub chassis_name=gw2 priority=10");

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);

  /** The interfaces at which the controller's first announcements arrive. */
  private List<String> announced() {
    var deliveries = new ArrayList<Trace.Delivery>();
    try (var announcer =
        new Announcer(
            store,
            new Problems(),
            (chassis, injection) ->
                deliveries.addAll(
                    Tracer.trace(
                            scene.fabric(),
                            LearnedState.NOTHING,
                            chassis,
                            injection.table(),
                            injection.registers(),
                            injection.packet())
                        .deliveries()),
            () -> 0)) {
      scene.fabric().hosts().forEach(host -> announcer.connected(host.chassis(), back -> {}));
      announcer.tick();
    }
    return deliveries.stream().map(one -> one.host().name() + " " + one.to().name()).toList();
  }

  @Test
  void onlyTheGatewayThatSpeaksAnnouncesInThePhysicalNetwork() {
    NETWORK.forEach(scene::perform);
    assertEquals(List.of("gw1 ln", "gw1 v"), announced());
    scene.perform("fail gw1 tunnels");
    assertEquals(List.of("gw1 v"), announced());
  }
}
