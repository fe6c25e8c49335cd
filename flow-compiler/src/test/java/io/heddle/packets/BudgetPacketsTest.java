package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules beyond the network's budget fail closed, and apply again when it is raised. */
class BudgetPacketsTest {
  private static final String LIST =
      IntStream.range(0, 200)
          .mapToObj(n -> "10.9." + n / 80 + "." + n % 80 * 3)
          .collect(Collectors.joining(", ", "{", "}"));

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  @BeforeEach
  void network() {
    scene.perform("host hv1 geneve 192.0.2.1");
    scene.perform("switch s1");
    scene.perform("port a on s1 at hv1 addresses \"0a:0a 10.0.0.1\"");
    scene.perform("port b on s1 at hv1 addresses \"0a:0b 10.0.0.2\"");
    scene.perform("row NbGlobal options.flow_budget=100");
  }

  private void rule(int priority, String action, String match) {
    scene.perform(
        "row Acl switches=s1 direction=to-lport priority=%d action=%s \"match=%s\""
            .formatted(priority, action, match));
  }

  private void raise() {
    scene.perform("set NbGlobal nb_cfg=0 options.flow_budget=1000");
    assertEquals(List.of(), scene.network().problems());
  }

  private boolean passes(String from, int port) {
    var packet = "send a eth 0a:0a > 0a:0b ip %s > 10.0.0.2 udp 9 > %d".formatted(from, port);
    return scene.perform(packet).get(0).startsWith("hv1 b: ");
  }

  @Test
  void aRuleThatDropsKeepsItsCheapConditions() {
    rule(2, "drop", "udp.dst == 53 && ip4.src == " + LIST);
    assertFalse(passes("10.9.0.3", 53));
    assertFalse(passes("10.9.0.4", 53));
    assertTrue(passes("10.9.0.3", 54));
    raise();
    assertFalse(passes("10.9.0.3", 53));
    assertTrue(passes("10.9.0.4", 53));
  }

  @Test
  void aRuleThatAllowsHasNoEffect() {
    rule(1, "drop", "ip");
    rule(2, "allow", "ip4.src == " + LIST);
    assertFalse(passes("10.9.0.3", 53));
    raise();
    assertTrue(passes("10.9.0.3", 53));
    assertFalse(passes("10.9.0.4", 53));
  }

  @Test
  void aPolicyThatReroutesDropsItsPackets() {
    scene.perform("switch s2");
    scene.perform("port c on s2 at hv1 addresses \"0a:0c 10.0.2.2\"");
    scene.perform("port wall on s2 at hv1 addresses \"0a:0d 10.0.2.3\"");
    scene.perform("row LogicalRouter name=r");
    for (int n = 1; n <= 2; n++) {
      scene.perform(
          "row LogicalRouterPort name=r%1$d logical_router=r mac=0e:0%1$d networks=10.0.%2$d.254/24"
              .formatted(n, 2 * n - 2));
      scene.perform(
          "row LogicalSwitchPort name=to%1$d logical_switch=s%1$d type=router addresses=router options.router-port=r%1$d"
              .formatted(n));
    }
    scene.perform(
        "row LogicalRouterPolicy logical_router=r priority=1 action=reroute nexthops=10.0.2.3 \"match=ip4.src == %s\""
            .formatted(LIST));
    var packet = "send a eth 0a:0a > 0e:01 ip 10.9.0.3 > 10.0.2.2 udp 9 > 53";
    assertTrue(scene.perform(packet).get(0).contains("drop"));
    raise();
    assertTrue(scene.perform(packet).get(0).startsWith("hv1 wall: "));
  }

  @Test
  void aProblemWarnsBeforeTheBudgetEnds() {
    scene.perform("set NbGlobal nb_cfg=0 options.flow_budget=250");
    rule(2, "drop", "ip4.src == " + LIST);
    assertTrue(passes("10.9.0.4", 53));
    assertTrue(scene.network().problems().toString().contains("most of the budget"));
    raise();
  }

  @Test
  void aRateLimitDropsItsPackets() {
    scene.perform(
        "row Qos switches=s1 direction=to-lport priority=1 bandwidth.rate=1000 \"match=udp.dst == 53 && ip4.src == %s\""
            .formatted(LIST));
    assertFalse(passes("10.9.0.3", 53));
    assertTrue(passes("10.9.0.3", 54));
    raise();
    assertTrue(passes("10.9.0.4", 53));
  }
}
