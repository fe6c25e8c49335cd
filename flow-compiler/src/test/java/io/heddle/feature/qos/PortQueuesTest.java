package io.heddle.feature.qos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import io.heddle.v1.PortBinding;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Packet files do not show queues, so this reads them from traces. */
class PortQueuesTest {
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  PortQueuesTest() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch s",
            "switch t",
            "port ln on s at hv1 addresses unknown",
            "port a on s at hv1 addresses \"0a:0a 10.0.0.10\"",
            "port b on s at hv1 addresses \"0a:0b 10.0.0.11\"",
            "port c on t at hv1 addresses \"0a:0c 10.0.1.12\"",
            "row LogicalRouter name=r",
            "row LogicalRouterPort name=r-s logical_router=r mac=0e:01 networks=10.0.0.1/24",
            "row LogicalRouterPort name=r-t logical_router=r mac=0e:02 networks=10.0.1.1/24",
            "row LogicalSwitchPort name=s-r logical_switch=s type=router addresses=router options.router-port=r-s",
            "row LogicalSwitchPort name=t-r logical_switch=t type=router addresses=router options.router-port=r-t",
            "row MacBinding logical_port=r-s ip=10.0.0.99 mac=0a:99",
            "set LogicalSwitchPort ln type=localnet",
            "set LogicalSwitchPort ln options.network_name=phys options.qos_max_rate=1000000",
            "set LogicalSwitchPort a options.qos_max_rate=2000000")
        .forEach(scene::perform);
  }

  /** The queues that a frame into the physical network gets, in order. */
  private List<String> queues(String vm, String frame) {
    var trace = scene.perform("trace " + vm + " eth " + frame + " > 10.0.0.99 udp 1 > 2");
    assertTrue(trace.get(trace.size() - 1).startsWith("hv1 ln: "), trace::toString);
    return trace.stream().map(String::strip).filter(line -> line.startsWith("set_queue")).toList();
  }

  private List<String> queueOf(String port) {
    return scene.snapshot().index(PortBinding.class, "logical_port", port).stream()
        .map(uuid -> scene.snapshot().get(PortBinding.class, uuid).orElseThrow())
        .map(claim -> "set_queue:" + claim.getCtZone())
        .toList();
  }

  @Test
  void theQueueOfALocalnetPortIsForAllFramesWithoutAnother() {
    for (int round = 0; round < 2; round++) {
      assertEquals(queueOf("a"), queues("a", "0a:0a > 0a:99 ip 10.0.0.10"));
      assertEquals(queueOf("ln"), queues("b", "0a:0b > 0a:99 ip 10.0.0.11"));
      assertEquals(queueOf("ln"), queues("c", "0a:0c > 0e:02 ip 10.0.1.12"));
      // With rules, frames leave by another table.
      scene.perform("row Acl switches=s direction=to-lport priority=1 match=tcp action=drop");
    }
  }

  @Test
  void anInvalidRateDoesNotCutOffThePhysicalNetwork() {
    scene.perform("set LogicalSwitchPort ln options.network_name=phys options.qos_max_rate=1M");
    assertEquals(List.of(), queues("b", "0a:0b > 0a:99 ip 10.0.0.11"));
    assertEquals(
        List.of(
            "LogicalSwitchPort ln: options:qos_max_rate is \"1M\", not a number of bits per second; set one"),
        scene.perform("problems"));
  }
}
