package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene.Witness;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A router on one chassis whose rows exempt destinations with many different priorities. */
class ManyExemptionsTest {
  private static final int ROWS = 80;

  private final TestScene scene = new TestScene(new MemoryStore(), Witness.NOBODY);

  private List<String> send(int port) {
    return scene.perform(
        "send a eth 0a:0a > 0e:01 ip 10.0.1.10 > 10.0.2.12 udp 7 > %d".formatted(port));
  }

  @Test
  void theRowWithTheHighestPriorityDecides() {
    List.of(
            "host gw1 geneve 192.0.2.3",
            "switch s1",
            "switch s2",
            "port a on s1 at gw1 addresses \"0a:0a 10.0.1.10\"",
            "port c on s2 at gw1 addresses \"0a:0c 10.0.2.12\"",
            "row LogicalRouter name=r options.chassis=gw1",
            "row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24",
            "row LogicalRouterPort name=r-s2 logical_router=r mac=0e:02 networks=10.0.2.1/24",
            "row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router"
                + " options.router-port=r-s1",
            "row LogicalSwitchPort name=s2-r logical_switch=s2 type=router addresses=router"
                + " options.router-port=r-s2",
            "row AddressSet name=partners addresses=10.0.2.0/24")
        .forEach(scene::perform);
    for (int i = 0; i < ROWS; i++) {
      scene.perform(
          "row Nat routers=r type=snat external_ip=198.51.100.%d logical_ip=10.0.1.0/24 priority=%d"
                  .formatted(i, 10 * i)
              + " match=udp.dst=={%d,99} exempted_ext_ips=partners".formatted(1000 + i));
    }
    scene.perform(
        "row Nat routers=r type=snat external_ip=198.51.100.200 logical_ip=10.0.1.0/24"
            + " match=udp.dst<1070 priority=705");
    assertEquals(List.of(), scene.perform("problems"));
    var translated = "gw1 c: eth 0e:02 > 0a:0c ip 198.51.100.200 > 10.0.2.12 ttl 63 udp 7 > ";
    var exempted = "gw1 c: eth 0e:02 > 0a:0c ip 10.0.1.10 > 10.0.2.12 ttl 63 udp 7 > ";
    assertEquals(List.of(translated + 1000), send(1000));
    assertEquals(List.of(translated + 1069), send(1069));
    assertEquals(List.of(exempted + 1079), send(1079));
    assertEquals(List.of(exempted + 99), send(99));
  }
}
