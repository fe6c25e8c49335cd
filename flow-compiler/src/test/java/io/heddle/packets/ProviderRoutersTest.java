package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.topology.Presence;
import io.heddle.model.Depth;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.Thorough;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Hosts that find the routers of a provider network in the physical network deliver the same
 * packets as hosts that know them. The physical network repeats each frame to all other hosts.
 */
class ProviderRoutersTest {
  private static final List<String> HOSTS = List.of("gw1", "gw2", "hv1", "hv2", "hv3");

  /** The VMs p and q are in the provider network; hv2 and hv3 translate for a1 and a2. */
  private static final String NETWORK =
      """
      switch pub
      port ln on pub at gw1 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      bind ln at gw2
      bind ln at hv1
      bind ln at hv2
      bind ln at hv3
      port p on pub at hv1 addresses "0a:f1 198.51.100.251 2001:db8::f1"
      port q on pub at hv2 addresses "0a:f2 198.51.100.252"
      row PortGroup name=g
      set LogicalSwitchPort p port_groups=g
      row Acl port_groups=g direction=to-lport priority=1 action=drop "match=outport == @g && tcp"
      row Acl port_groups=g direction=from-lport priority=1 action=allow-related "match=inport == @g && ip"
      """;

  private static final String ROUTER =
      """
      row LogicalRouter name=r%1$d
      row LogicalRouterPort name=x%1$d logical_router=r%1$d mac=0e:%1$02d networks=198.51.100.%1$d/24 networks=2001:db8::%1$d/64
      row LogicalSwitchPort name=to-x%1$d logical_switch=pub type=router addresses=router options.router-port=x%1$d
      row GatewayChassis name=g%1$d router_ports=x%1$d chassis_name=gw1 priority=2
      row GatewayChassis name=h%1$d router_ports=x%1$d chassis_name=gw2 priority=1
      """;

  private static final String TENANT =
      """
      switch s%1$d
      port a%1$d on s%1$d at %2$s addresses "0a:0a 10.0.0.10"
      port b%1$d on s%1$d at hv1 addresses "0a:0b 10.0.0.11"
      row LogicalRouterPort name=i%1$d logical_router=r%1$d mac=0e:f1 networks=10.0.0.1/24
      row LogicalSwitchPort name=to-i%1$d logical_switch=s%1$d type=router addresses=router options.router-port=i%1$d
      row Nat routers=r%1$d type=snat external_ip=198.51.100.%1$d logical_ip=10.0.0.0/24
      row Nat routers=r%1$d type=dnat_and_snat external_ip=198.51.100.10%1$d logical_ip=10.0.0.10 logical_port=a%1$d external_mac=0e:a%1$d
      row Nat routers=r%1$d type=dnat_and_snat external_ip=198.51.100.11%1$d logical_ip=10.0.0.11
      """;

  private static final List<String> PACKETS =
      List.of(
          "p eth 0a:f1 > broadcast arp request who-has 198.51.100.1 tell 198.51.100.251",
          "p eth 0a:f1 > broadcast arp request who-has 198.51.100.101 tell 198.51.100.251",
          "p eth 0a:f1 > broadcast arp request who-has 198.51.100.112 tell 198.51.100.251",
          "q eth 0a:f2 > broadcast arp request who-has 198.51.100.101 tell 198.51.100.252",
          "q eth 0a:f2 > broadcast arp request who-has 198.51.100.102 tell 198.51.100.252",
          "p eth 0a:f1 > 0e:01 arp request who-has 198.51.100.1 tell 198.51.100.251",
          "p eth 0a:f1 > 0e:01 ip 198.51.100.251 > 198.51.100.1 icmp echo",
          "p eth 0a:f1 > 0e:02 ip6 2001:db8::f1 > 2001:db8::2 icmp echo",
          "p eth 0a:f1 > 0e:a1 ip 198.51.100.251 > 198.51.100.101 udp 1 > 2",
          "a1 eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.251 udp 2 > 1",
          "p eth 0a:f1 > 0e:02 ip 198.51.100.251 > 198.51.100.112 udp 1 > 2",
          "b2 eth 0a:0b > 0e:f1 ip 10.0.0.11 > 198.51.100.251 udp 2 > 1",
          "q eth 0a:f2 > 0e:a1 ip 198.51.100.252 > 198.51.100.101 udp 1 > 2",
          "q eth 0a:f2 > 0e:a2 ip 198.51.100.252 > 198.51.100.102 udp 1 > 2",
          "a1 eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.111 udp 3 > 4",
          "b1 eth 0a:0b > 0e:f1 ip 10.0.0.11 > 198.51.100.102 udp 3 > 4");

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  ProviderRoutersTest() {
    HOSTS.forEach(
        h -> scene.perform("host %s geneve 192.0.2.%d".formatted(h, 1 + HOSTS.indexOf(h))));
    perform(NETWORK);
    for (int router = 1; router <= Presence.KNOWN_ROUTERS; router++) {
      perform(ROUTER.formatted(router));
    }
    perform(TENANT.formatted(1, "hv2") + TENANT.formatted(2, "hv3"));
  }

  private void perform(String commands) {
    commands.lines().forEach(scene::perform);
  }

  private void addRouter() {
    perform(ROUTER.formatted(Presence.KNOWN_ROUTERS + 1));
    Checks.distinct(scene.network());
    assertEquals(
        Network.of(Features.ALL, scene.snapshot()).hashes().chassis(),
        scene.network().hashes().chassis());
  }

  private long flows(String host) {
    var chassis = scene.snapshot().index(Chassis.class, "name", host).iterator().next();
    return scene.network().plan(chassis).mapToLong(unit -> unit.flows().size()).sum();
  }

  /** What VMs receive, apart from broadcasts. */
  private List<String> delivered(String packet) {
    var lines = new ArrayList<String>();
    for (var line : scene.perform("send " + packet)) {
      var parts = line.split(" ln: ", 2);
      if (parts.length == 2) {
        HOSTS.stream()
            .filter(host -> !host.equals(parts[0]))
            .forEach(host -> lines.addAll(delivered("ln at " + host + " " + parts[1])));
      } else if (!line.startsWith("dropped") && !line.matches(".* > (broadcast|33:33).*")) {
        lines.add(line);
      }
    }
    // A standby gateway passes a flooded frame on to the active one, which has a copy already.
    return lines.stream().distinct().toList();
  }

  private List<List<String>> delivered() {
    return PACKETS.stream().map(this::delivered).toList();
  }

  @Test
  void vmsGetTheSamePackets() {
    var known = delivered();
    assertFalse(known.contains(List.of()), known::toString);
    var explained = explained();
    long flows = flows("hv1");
    addRouter();
    assertTrue(flows("hv1") < flows - 10 * Presence.KNOWN_ROUTERS);
    assertEquals(known, delivered());
    assertTrue(
        explained.stream().allMatch(line -> line.contains(" reaches ")), explained::toString);
    assertEquals(explained, explained());
  }

  /** The verdicts of traces. */
  private List<String> explained() {
    return Stream.of(
            "p 198.51.100.101",
            "p 198.51.100.112",
            "a1 198.51.100.102",
            "a1 198.51.100.112",
            "a1 198.51.100.251")
        .map(question -> scene.perform("explain " + question + " udp 2").get(0))
        .toList();
  }

  @Test
  @Thorough
  void aHostThatTranslatesAsksForTheAddressesOfOtherRouters() {
    var packet = "a1 eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.102 udp 1 > 2";
    var known = delivered(packet);
    addRouter();
    assertTrue(delivered(packet).toString().contains("RESOLVE_IPV4"), delivered(packet)::toString);
    // The controller's question, as the host sends it.
    var answer =
        delivered(
            "ln at hv3 eth 0e:a1 > broadcast arp request who-has 198.51.100.102 tell 198.51.100.101");
    assertTrue(answer.toString().matches(".*NEIGHBOUR_HEARD_ARP.*is-at 0e:a2.*"), answer::toString);
    scene.perform("row MacBinding logical_port=x1 ip=198.51.100.102 mac=0e:a2");
    assertEquals(known, delivered(packet));
  }

  @Test
  void aHostFollowsNoClaimToTheFloatingIpOfAnotherRouter() {
    var packet = "a1 eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.102 udp 1 > 2";
    var known = delivered(packet);
    addRouter();
    scene.perform("row MacBinding logical_port=x1 ip=198.51.100.102 mac=0e:a2");
    scene.perform(
        "send q eth 0a:f2 > broadcast arp reply 198.51.100.102 is-at 0a:f2 to 198.51.100.102");
    assertEquals(known, delivered(packet));
  }

  static List<String> reasonsToKnowAllRouters() {
    var all =
        List.of(
            "port u on pub at hv1 addresses unknown",
            "set LogicalSwitchPort ln addresses=0c:00:00:00:00:01",
            "row NbGlobal options.always_tunnel=true",
            "set LogicalSwitchPort to-x2 options.router-port=x2 options.arp_proxy=198.51.100.0/24",
            "row Acl switches=pub direction=to-lport priority=1 action=drop \"match=outport == @g && tcp\"");
    return Rotation.share("ProviderRoutersTest", all, Depth.choose(all.size(), 1));
  }

  @ParameterizedTest
  @MethodSource("reasonsToKnowAllRouters")
  void someHostsNeedToKnowAllRouters(String command) {
    scene.perform(command);
    var known = delivered();
    long flows = flows("hv1");
    addRouter();
    assertTrue(flows("hv1") > flows);
    assertEquals(known, delivered());
  }
}
