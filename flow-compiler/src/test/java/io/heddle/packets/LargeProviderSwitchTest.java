package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A host with many VMs in a physical network, whose broadcasts all of them receive. */
class LargeProviderSwitchTest {
  private static final int VMS = 300;

  private final TestScene scene =
      new TestScene(
          new MemoryStore(), Depth.choose(TestScene.Witness.NOBODY, new Checks(new Liveness())));

  private List<String> ask(String address) {
    return scene.perform(
        "send ln at hv1 eth 0c:09 > broadcast arp request who-has "
            + address
            + " tell 198.51.100.9");
  }

  @Test
  void everyVmReceivesRequestsOfOthers() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "switch pub",
            "port ln on pub at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys")
        .forEach(scene::perform);
    for (int i = 0; i < VMS; i++) {
      var mac = "0a:00:00:00:%02x:%02x".formatted(i >> 8, i & 0xff);
      var ip = "198.51.%d.%d".formatted(101 + (i >> 8), i & 0xff);
      scene.perform("port v%d on pub at hv1 addresses \"%s %s\"".formatted(i, mac, ip));
    }
    for (var address : List.of("198.51.101.7", "198.51.100.99")) {
      var received = ask(address);
      assertEquals(VMS, received.size());
      assertTrue(
          received.stream().allMatch(line -> line.contains("request")), "nobody else replies");
    }
    assertEquals(List.of(), scene.perform("problems"));
  }
}
