package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import io.heddle.packets.TestScene.Witness;
import io.heddle.runtime.Threshold;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules that share the flows of their address sets meet no limit that other rules do not. */
@Thorough
class WideRuleLimitsTest {
  /** Its square exceeds the 4,096 alternatives of a match. */
  private static final int SETS = 65;

  /** An OpenFlow message has at most 65,535 bytes, and a conjunction takes 16. */
  private static final int ACTIONS_IN_MESSAGE = 65_535 / 16;

  private final TestScene scene = new TestScene(new MemoryStore(), Witness.NOBODY);

  @BeforeEach
  void network() {
    Threshold.lower(Set.of(Threshold.FEW_SCOPES));
    scene.perform("host hv1 geneve 192.0.2.1");
    for (var tenant : List.of("red", "blue")) {
      scene.perform("switch " + tenant);
      scene.perform("row PortGroup name=" + tenant);
      scene.perform("port %1$s1 on %1$s at hv1 addresses \"0a:01 10.0.0.1\"".formatted(tenant));
      scene.perform("port %1$s2 on %1$s at hv1 addresses \"0a:02 10.0.0.2\"".formatted(tenant));
      scene.perform("set LogicalSwitchPort %1$s1 port_groups=%1$s".formatted(tenant));
    }
    for (int i = 0; i < SETS; i++) {
      scene.perform("row AddressSet name=s%d addresses=10.7.%d.1".formatted(i, i));
    }
  }

  @AfterEach
  void restoreThresholds() {
    Threshold.lower(Set.of());
  }

  private static String sets(int first, int end) {
    return IntStream.range(first, end)
        .mapToObj(i -> "$s" + i)
        .collect(Collectors.joining(",", "{", "}"));
  }

  private void drop(String tenant, String sources, String destinations) {
    scene.perform(
        "row Acl port_groups=%1$s direction=from-lport priority=100 action=drop \"match=inport == @%1$s && ip4.src == %2$s && ip4.dst == %3$s\""
            .formatted(tenant, sources, destinations));
  }

  private boolean passes(String tenant, int source, int destination) {
    return scene
        .perform(
            "send %s1 eth 0a:01 > 0a:02 ip 10.7.%d.1 > 10.7.%d.1 udp 1 > 2"
                .formatted(tenant, source, destination))
        .get(0)
        .startsWith("hv1 " + tenant + "2: ");
  }

  @Test
  void aMatchWithManySmallSetsStaysValid() {
    drop("red", sets(0, SETS), sets(0, SETS));

    assertEquals(List.of(), scene.network().problems());
    assertFalse(passes("red", 3, SETS - 1));
    assertTrue(passes("red", 3, SETS));
    assertTrue(passes("red", SETS, 3));
  }

  /** All these rules have the clause for IPv4 packets in common. */
  @Test
  void theRulesOfAllTenantsFitIntoMessagesToTheSwitch() {
    drop("red", sets(0, SETS / 2), sets(0, SETS));
    drop("red", sets(SETS / 2, SETS), sets(0, SETS));
    drop("blue", "$s1", "$s2");

    var network = scene.network();
    int longest =
        network.chassis().stream()
            .flatMap(network::plan)
            .flatMap(unit -> unit.flows().stream())
            .mapToInt(flow -> flow.actions().size())
            .max()
            .orElseThrow();
    assertTrue(longest < ACTIONS_IN_MESSAGE, longest + " actions");
    assertEquals(List.of(), network.problems());
    for (int source : List.of(0, SETS / 2, SETS - 1, SETS)) {
      assertEquals(source == SETS, passes("red", source, SETS - 1));
    }
    assertFalse(passes("blue", 1, 2));
    assertTrue(passes("blue", 2, 1));
  }
}
