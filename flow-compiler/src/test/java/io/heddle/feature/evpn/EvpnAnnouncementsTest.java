package io.heddle.feature.evpn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnLimits;
import io.heddle.packets.TestScene;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EvpnAnnouncementsTest {
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  @BeforeEach
  void build() {
    perform(
        """
        row BgpPeer name=spine address=192.0.2.254 local_as=125441 families=evpn
        host hv1 geneve 192.0.2.1
        host hv2 geneve 192.0.2.2
        switch blue
        port a on blue at hv1 addresses "0a:0a 10.0.1.10"
        """);
  }

  /** 125441 ends in the 16 bits of 59905. */
  @Test
  void aSwitchAnnouncesItsHostsAndWhatItsOptionNames() {
    perform("switch blue dynamic-routing-vni=100");
    assertEquals(
        List.of("type 3 192.0.2.1 rd 192.0.2.1:100 via 192.0.2.1 target:59905:100"), routes(""));
    perform(
        "switch blue dynamic-routing-vni=70000 dynamic-routing-redistribute=fdb evpn-route-targets=1:2,10.0.0.1:3");
    assertEquals(
        List.of(
            "type 2 0a:00:00:00:00:0a vni 70000 rd 1:70000 via 192.0.2.1 target:1:2 target:10.0.0.1:3"),
        routes("type 2"));
    perform(
        """
        switch blue dynamic-routing-vni=100 dynamic-routing-redistribute=ip
        row EvpnRoute logical_switch=blue vtep=192.0.2.9 vni=100 mac=0a:0a sequence=4
        set Chassis hv2 other_config.ovn-evpn-local-ip=7-10.9.0.7,fd00::2,10.9.0.2
        move a to hv2
        """);
    assertEquals(
        List.of(
            "type 2 0a:00:00:00:00:0a 10.0.1.10 vni 100 rd 10.9.0.2:100 via 10.9.0.2 target:59905:100 moves:5",
            "type 3 10.9.0.2 rd 10.9.0.2:100 via 10.9.0.2 target:59905:100"),
        routes(""));
    perform("row NbGlobal ipsec=true");
    assertEquals(List.of(), routes(""));
  }

  /** RFC 7432 section 15. */
  @Test
  void aMoveBetweenHostsRaisesTheSequenceNumber() {
    perform(
        """
        switch blue dynamic-routing-vni=100 dynamic-routing-redistribute=fdb
        row AnnouncedMac vni=100 mac=0a:0a vtep=192.0.2.1 sequence=4
        """);
    var route = "type 2 0a:00:00:00:00:0a vni 100 rd %1$s:100 via %1$s target:59905:100 moves:%2$d";
    assertEquals(List.of(route.formatted("192.0.2.1", 4)), routes("type 2"));
    perform("move a to hv2");
    assertEquals(List.of(route.formatted("192.0.2.2", 5)), routes("type 2"));
    perform(
        "delete AnnouncedMac vni=100\nrow AnnouncedMac vni=100 mac=0a:0a vtep=192.0.2.2 sequence=5");
    assertEquals(List.of(route.formatted("192.0.2.2", 5)), routes("type 2"));
  }

  /** 268435556 is the VNI 100 with the service type VXLAN (RFC 8365 section 5.1.2.1). */
  @Test
  void routesAlsoGetTheTagAndTargetThatAVtepUses() {
    perform(
        """
        switch blue dynamic-routing-vni=100 dynamic-routing-redistribute=fdb
        row EvpnRoute logical_switch=blue vtep=192.0.2.9 vni=100 tagged=true derived_target=65000:268435556
        """);
    var rest = " rd 192.0.2.1:100 via 192.0.2.1 target:59905:100 target:65000:268435556";
    assertEquals(
        List.of(
            "type 2 0a:00:00:00:00:0a vni 100" + rest,
            "type 2 0a:00:00:00:00:0a vni 100 tag 100" + rest,
            "type 3 192.0.2.1" + rest,
            "type 3 192.0.2.1 tag 100" + rest),
        routes(""));
  }

  @Test
  void aRouterIsEnteredAtSomeHostsOrAtItsActiveGateway() {
    perform(
        """
        switch red dynamic-routing-vni=5000
        row LogicalRouter name=r options.dynamic-routing=true options.dynamic-routing-redistribute=connected
        row LogicalRouterPort name=r-blue logical_router=r mac=0e:01 networks=10.0.1.1/24
        row LogicalRouterPort name=r-red logical_router=r mac=0e:02 networks=100.64.0.1/30
        row LogicalSwitchPort name=blue-r logical_switch=blue type=router addresses=router options.router-port=r-blue
        row LogicalSwitchPort name=red-r logical_switch=red type=router addresses=router options.router-port=r-red
        """);
    assertEquals(List.of(networkAt(1)), routes("type 5"));
    for (int n = 3; n <= 7; n++) {
      perform("host hv%1$d geneve 192.0.2.%1$d\nport p%1$d on blue at hv%1$d".formatted(n));
    }
    assertEquals(
        Stream.of(1, 3, 4, 5).map(EvpnAnnouncementsTest::networkAt).toList(), routes("type 5"));
    perform(
        """
        row GatewayChassis name=first router_ports=r-red chassis_name=hv2 priority=2
        row GatewayChassis name=second router_ports=r-red chassis_name=hv7 priority=1
        """);
    assertEquals(List.of(networkAt(2)), routes("type 5"));
    perform("row LostGateway chassis=hv7 gateway=hv2\nrow LostGateway chassis=hv1 gateway=hv2");
    assertEquals(List.of(networkAt(7)), routes("type 5"));
    assertEquals(1, routes("type 2 0e:00:00:00:00:02").size());
  }

  @Test
  void floodsReachOnlySomeOfTooManyVteps() {
    perform("switch blue dynamic-routing-vni=100");
    for (int n = 0; n <= EvpnLimits.FLOODED_VTEPS; n++) {
      perform("row EvpnRoute logical_switch=blue vni=100 vtep=10.9.0." + n);
    }
    assertEquals(
        EvpnLimits.FLOODED_VTEPS,
        scene.perform("send a eth 0a:0a > broadcast ip 10.0.1.10 > 10.0.1.255 udp 1 > 2").size());
    assertEquals(
        List.of(
            "LogicalSwitch blue: its floods reach only 100 of its 101 VTEPs; divide the network"),
        scene.perform("problems"));
  }

  /** RFC 7432 sections 7.7 and 15.2. */
  @Test
  void aPortDoesNotOutbidAStaticAddress() {
    perform("switch blue dynamic-routing-vni=100 dynamic-routing-redistribute=fdb");
    var route = scene.network().announcements().stream().findFirst().orElseThrow().attributes();
    assertTrue(
        EvpnCommunities.isSticky(route.withExtendedCommunities(List.of(0x0600_0100_0000_0000L))));
    assertFalse(
        EvpnCommunities.isSticky(route.withExtendedCommunities(List.of(0x0600_0000_ffff_ffffL))));
    perform("row EvpnRoute logical_switch=blue vtep=192.0.2.8 vni=100 mac=0a:0a sequence=4");
    perform("row EvpnRoute logical_switch=blue vtep=192.0.2.9 vni=100 mac=0a:0a sticky=true");
    assertEquals(List.of(), routes("type 2"));
    var problems = scene.perform("problems").toString();
    assertTrue(problems.contains("192.0.2.9 has 0a:0a as a static address"), problems);
    perform("delete EvpnRoute vtep=192.0.2.9");
    assertEquals(1, routes("type 2").size());
  }

  private static String networkAt(int host) {
    return "type 5 10.0.1.0/24 vni 5000 rd 192.0.2.%1$d:5000 via 192.0.2.%1$d target:59905:5000 router-mac:0e:fb:c0:00:02:0%1$d"
        .formatted(host);
  }

  private void perform(String commands) {
    commands.lines().forEach(scene::perform);
  }

  private List<String> routes(String beginning) {
    return scene.network().announcements().stream()
        .map(
            one ->
                one.nlri()
                    + " via "
                    + one.attributes().nextHop()
                    + " "
                    + EvpnCommunities.texts(one.attributes()).collect(Collectors.joining(" ")))
        .filter(text -> text.startsWith(beginning))
        .sorted()
        .toList();
  }
}
