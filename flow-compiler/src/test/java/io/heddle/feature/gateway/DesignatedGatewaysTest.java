package io.heddle.feature.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.model.gateway.PhysicalNetworks;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The host that answers for a router port without a gateway follows the reports of hosts. */
class DesignatedGatewaysTest {
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
  private List<String> names = List.of();

  /** A report "21" means that h2 has lost h1. */
  @ParameterizedTest
  @CsvSource({
    "the first host fails,              3, 21 31,          h2",
    "the second one is being cut off,   3, 21,             h1",
    "it is cut off,                     3, 21 23 12 32,    h1",
    "the first one is cut off,          3, 12 13 21 31,    h2",
    "the second one fails after it,     3, 21 31 32,       h3",
    "the second one fails before it,    3, 12 32 31,       h3",
    "one of two fails,                  2, 21,             h2",
    "two have lost each other,          2, 21 12,          h1"
  })
  void oneHostAnswers(String story, int hosts, String reports, String expected) {
    connect(hosts);
    assertAnswers(story, reports, expected);
  }

  /** The second host is then the witness, whose report alone would condemn the only gateway. */
  @ParameterizedTest
  @CsvSource({"the second one is being cut off, 21, h1", "the first host fails, 21 31, h2"})
  void theThirdHostAlsoConfirmsTheLossOfAGateway(String story, String reports, String expected) {
    connect(3);
    """
    row LogicalRouter name=other
    row LogicalRouterPort name=out logical_router=other mac=0e:02 networks=10.0.1.1/24
    switch t
    row LogicalSwitchPort name=t-r logical_switch=t type=router addresses=router options.router-port=out
    row GatewayChassis name=g router_ports=out chassis_name=h1
    """
        .lines()
        .forEach(scene::perform);
    assertAnswers(story, reports, expected);
  }

  private void connect(int hosts) {
    names = IntStream.rangeClosed(1, hosts).mapToObj(i -> "h" + i).toList();
    names.forEach(name -> scene.perform("host " + name + " geneve 192.0.2." + name.charAt(1)));
    """
    switch s
    port ln on s at h1 addresses unknown
    set LogicalSwitchPort ln type=localnet options.network_name=phys
    row LogicalRouter name=r
    row LogicalRouterPort name=r-s logical_router=r mac=0e:01 networks=10.0.0.1/24
    row LogicalSwitchPort name=s-r logical_switch=s type=router addresses=router options.router-port=r-s
    """
        .lines()
        .forEach(scene::perform);
    names.stream().skip(1).forEach(name -> scene.perform("bind ln at " + name));
  }

  private void assertAnswers(String story, String reports, String expected) {
    for (var report : reports.split(" ", -1)) {
      scene.perform(
          "row LostGateway chassis=h" + report.charAt(0) + " gateway=h" + report.charAt(1));
    }
    assertEquals(List.of(expected), names.stream().filter(this::answers).toList(), story);
    var rows = scene.snapshot();
    var logicalSwitch = rows.rowByName(LogicalSwitch.class, "s").orElseThrow().uuid();
    var announcer = PhysicalNetworks.designated(logicalSwitch.toString(), rows).orElseThrow();
    assertEquals(expected, rows.get(Chassis.class, announcer).orElseThrow().getName(), story);
    assertEquals(expected.equals("h1") ? 0 : 1, scene.perform("problems").size(), story);
  }

  private boolean answers(String host) {
    var question = " eth 0c:09 > broadcast arp request who-has 10.0.0.1 tell 10.0.0.9";
    return scene.perform("send ln at " + host + question).stream()
        .anyMatch(line -> line.contains("arp reply"));
  }
}
