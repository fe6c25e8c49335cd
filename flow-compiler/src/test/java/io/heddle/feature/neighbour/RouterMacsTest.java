package io.heddle.feature.neighbour;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.topology.Presence;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Router r2 asks for the addresses of r1, in a switch with many routers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RouterMacsTest {
  private static final String ROUTER =
      """
      row LogicalRouter name=r%1$d
      row LogicalRouterPort name=r%1$d-pub logical_router=r%1$d mac=0e:%1$02x networks=10.0.0.%1$d/24 networks=fd00::%1$d/64
      row LogicalSwitchPort name=pub-r%1$d logical_switch=pub type=router addresses=router options.router-port=r%1$d-pub
      """;

  private static final String SERVICES =
      """
      row LoadBalancer name=own vips.10.0.0.80:80=10.1.0.1:80 vips.[fd00:0::80]:80=[fd01::1]:80 vips.10.9.0.80=10.1.0.1
      row LoadBalancer name=grouped vips.10.0.0.81=10.1.0.1 vips.10.9.0.81=10.1.0.1 options.neighbor_responder=all
      row LoadBalancer name=silent vips.10.0.0.82=10.1.0.1 options.neighbor_responder=none
      row LoadBalancer name=unused vips.10.0.0.83=10.1.0.1
      row LoadBalancer name=template vips.^vip:80=10.1.0.1:80 options.template=true options.neighbor_responder=all
      row ChassisTemplateVar chassis=gw variables.vip=10.0.0.84
      row ChassisTemplateVar chassis=other variables.vip=10.0.0.85
      row LoadBalancerGroup name=g load_balancer=grouped
      set LogicalRouter r1 load_balancer=own load_balancer=silent load_balancer=template load_balancer_group=g
      set LogicalRouter r1 options.chassis=gw "options.lb_force_snat_ip=10.0.0.86 fd00::86" options.dnat_force_snat_ip=10.0.0.87
      """;

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  @BeforeAll
  void build() {
    scene.perform("switch pub");
    for (int router = 1; router <= Presence.KNOWN_ROUTERS + 1; router++) {
      ROUTER.formatted(router).lines().forEach(scene::perform);
    }
    SERVICES.lines().forEach(scene::perform);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.80, true", "fd00::80, true", "10.9.0.80, false", "10.0.0.81, true", "10.9.0.81, true",
        "10.0.0.82, false",
    "10.0.0.83, false", "10.0.0.84, true", "10.0.0.85, false", "10.0.0.86, true", "fd00::86, true",
        "10.0.0.87, true"
  })
  void noMachineCanHaveAnAddressThatARouterAnswersFor(String ip, boolean answers) {
    var neighbour = Neighbour.of("r2-pub", ip);
    assertEquals(answers, RouterMacs.contradict(neighbour, 0x0c00_0000_0066L, scene.snapshot()));
    assertFalse(RouterMacs.contradict(neighbour, 0x0e00_0000_0001L, scene.snapshot()));
  }
}
