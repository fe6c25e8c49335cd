package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import io.heddle.packets.TestScene.Witness;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A rule with an address set for a group whose ports are each in another group too. */
@Thorough
class WideRulesTest {
  /** The last of them makes the rule wide. */
  private static final int PORTS = 65;

  /** Of each IP version. Scopes share a larger set even if they are few. */
  private static final int ADDRESSES = 15;

  private final TestScene scene = new TestScene(new MemoryStore(), Witness.NOBODY);

  @BeforeEach
  void network() {
    scene.perform("host hv1 geneve 192.0.2.1");
    scene.perform("host hv2 geneve 192.0.2.2");
    scene.perform("switch s1");
    scene.perform("port node on s1 at hv1 addresses \"0c:01 10.0.1.1 fd00:1::1\"");
    scene.perform("row PortGroup name=all");
    scene.perform("row AddressSet name=nodes " + addresses(ADDRESSES));
    for (int i = 0; i <= PORTS; i++) {
      scene.perform("row PortGroup name=g" + i);
      scene.perform(
          "port p%d on s1 at hv%d addresses \"0a:%02x 10.0.0.%d\""
              .formatted(i, 1 + i % 2, i, 1 + i));
      scene.perform("set LogicalSwitchPort p%d port_groups=g%d".formatted(i, i));
    }
    IntStream.range(1, PORTS).forEach(this::join);
    rule("inport == @all && (ip4.dst == $nodes || ip6.dst == $nodes) && udp.dst == {6640, 6653}");
  }

  private static String addresses(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> "addresses=10.7.%d.2 addresses=fd00:7:%d::2".formatted(3 * i, 3 * i))
        .collect(Collectors.joining(" "));
  }

  private void join(int port) {
    scene.perform(
        "set LogicalSwitchPort p%d port_groups=all port_groups=g%d".formatted(port, port));
  }

  private void rule(String match) {
    scene.perform(
        "row Acl port_groups=all direction=from-lport priority=100 action=drop \"match=%s\""
            .formatted(match));
  }

  private int flows() {
    Network network = scene.network();
    return network.chassis().stream()
        .flatMap(network::plan)
        .mapToInt(unit -> unit.flows().size())
        .sum();
  }

  private boolean passes(int port, String packet) {
    return scene
        .perform("send p%d eth 0a:%02x > 0c:01 %s".formatted(port, port, packet))
        .get(0)
        .startsWith("hv1 node: ");
  }

  /** Port 0 is not in the group. */
  private void dropsOnlyWhatItNames() {
    for (int port = 0; port <= 2; port++) {
      for (var to : List.of("ip 10.0.0.9 > 10.7.%d.2", "ip6 fd00::9 > fd00:7:%d::2")) {
        assertEquals(port == 0, passes(port, to.formatted(6) + " udp 1 > 6653"));
        assertTrue(passes(port, to.formatted(6) + " udp 1 > 6654"));
        assertTrue(passes(port, to.formatted(7) + " udp 1 > 6653"));
      }
    }
  }

  @Test
  void theFlowsOfPortsAndAddressesAreAddedNotMultiplied() {
    int narrow = flows();
    dropsOnlyWhatItNames();

    join(PORTS);
    int wide = flows();
    assertTrue(narrow - wide > (PORTS - 5) * ADDRESSES, narrow + " flows, then " + wide);
    dropsOnlyWhatItNames();
    scene.perform("set AddressSet nodes " + addresses(ADDRESSES + 1));
    assertTrue(flows() - wide <= 2 * 3, "on two hosts: " + (flows() - wide));
    assertEquals(false, passes(PORTS, "ip 10.0.0.9 > 10.7.45.2 udp 1 > 6640"));

    scene.perform("set AddressSet nodes " + addresses(ADDRESSES));
    scene.perform("set LogicalSwitchPort p%d port_groups=g%d".formatted(PORTS, PORTS));
    assertEquals(narrow, flows());
    dropsOnlyWhatItNames();
    assertEquals(List.of(), scene.network().problems());
  }

  /** The first conjunction of this rule means other packets for p1 than for p2. */
  @Test
  void aRuleThatNamesOtherGroupsSharesNothing() {
    join(PORTS);
    rule(
        "inport == @all && ip4.dst == $nodes && "
            + "((inport == @g1 && udp.dst == {1, 4}) || (inport == @g2 && udp.dst == {2, 8}))");
    for (int port = 1; port <= 3; port++) {
      for (int to = 1; to <= 2; to++) {
        assertEquals(port != to, passes(port, "ip 10.0.0.9 > 10.7.3.2 udp 9 > " + to));
      }
    }
  }
}
