package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FirstRows;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.TakenNumbers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Containers for which no connection tracking zone is left. */
class ContainerZonesTest {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      switch vms
      switch pods
      port vm on vms at hv1 addresses "0a:01 10.0.0.1"
      port peer on pods at hv1 addresses "0a:0b 10.0.1.11"
      row LogicalSwitchPort name=first logical_switch=pods parent_name=vm tag_request=1 "addresses=0a:00:00:00:00:01 10.0.1.1"
      row LogicalSwitchPort name=late logical_switch=pods parent_name=vm tag_request=2 "addresses=0a:00:00:00:00:02 10.0.1.2"
      """;
  private static final String TO_LATE =
      "send peer eth 0a:0b > 0a:02 ip 10.0.1.11 > 10.0.1.2 udp 1 > 2";
  private static final String FROM_LATE =
      "send vm eth 0a:02 > 0a:0b vlan 2 ip 10.0.1.2 > 10.0.1.11 udp 3 > 4";

  private final TestScene scene =
      new TestScene(
          new MemoryStore(TakenNumbers.in(FirstRows.NEW_STORE, "container_zone", 40_961, 57_343)),
          TestScene.Witness.NOBODY);

  private void expect(String start, String command) {
    var lines = scene.perform(command);
    assertTrue(!lines.isEmpty() && lines.getFirst().startsWith(start), lines::toString);
  }

  @Test
  void aContainerWithoutAZoneIsCutOffWhileItsSwitchTracksConnections() {
    NETWORK.lines().forEach(scene::perform);
    expect("hv1 vm:", TO_LATE);
    expect("hv1 peer:", FROM_LATE);

    scene.perform(
        "row Acl switches=pods direction=to-lport priority=1 match=ip action=allow-related");
    expect("dropped", TO_LATE);
    expect("dropped", FROM_LATE);
    expect("LogicalSwitchPort late: ", "problems");

    scene.perform("delete LogicalSwitchPort first");
    expect("hv1 vm:", TO_LATE);
    expect("hv1 peer:", FROM_LATE);
    assertEquals(List.of(), scene.perform("problems"));
  }
}
