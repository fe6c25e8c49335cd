package io.heddle.feature.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Open vSwitch limits the look-ups of a packet, also of one that hundreds of VMs get. */
class ManyMachinesTest {
  private static final int VMS = 300;

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  private List<String> asked(String host, String address) {
    return scene.perform(
        "send ln at %s eth 0c:09 > broadcast arp request who-has %s tell 198.51.100.9"
            .formatted(host, address));
  }

  @Test
  void aQuestionReachesAllVmsOfAHost() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "host gw1 geneve 192.0.2.3",
            "switch pub",
            "port ln on pub at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "bind ln at gw1",
            "row LogicalRouter name=r",
            "row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/23",
            "row LogicalSwitchPort name=pub-r logical_switch=pub type=router"
                + " addresses=router options.router-port=r-pub",
            "row GatewayChassis name=g1 router_ports=r-pub chassis_name=gw1 priority=20")
        .forEach(scene::perform);
    for (int i = 0; i < VMS; i++) {
      var address = String.format("\"0a:00:00:01:%02x:%02x 198.51.101.%d\"", i >> 8, i & 255, i);
      scene.perform("port v" + i + " on pub at hv1 addresses " + (i < 255 ? address : "unknown"));
    }
    assertEquals(VMS, asked("hv1", "198.51.101.7").size());
    assertEquals(VMS, asked("hv1", "198.51.100.1").size());
    assertEquals(
        List.of("gw1 ln: eth 0e:09 > 0c:09 arp reply 198.51.100.1 is-at 0e:09 to 198.51.100.9"),
        asked("gw1", "198.51.100.1"));
  }
}
