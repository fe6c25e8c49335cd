package io.heddle.feature.bgp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.net.Community;
import io.heddle.model.problem.Problem;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import io.heddle.v1.LearnedNextHops;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The routes that the options {@code dynamic-routing*} ask for, as in ovn-nb(5) and OVN's
 * en-advertised-route-sync.c. The metrics are those of its route.c.
 */
class RouteAnnouncementsTest {
  /** The router r has a link on hv1 and one on hv2; the router t is behind it, on hv2. */
  private static final String NETWORK =
      """
      row BgpPeer name=spine address=192.0.2.254 local_as=65000
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      host hv3 geneve 192.0.2.3
      row LogicalRouter name=r options.dynamic-routing=true
      row LogicalRouter name=t
      switch s1
      port a on s1 at hv1 addresses "0a:0a 10.0.1.10 fd00:1::a"
      row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24 networks=fd00:1::1/64 networks=169.254.0.1/16
      row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router options.router-port=r-s1
      row LogicalRouterPort name=t-s1 logical_router=t mac=0e:02 networks=10.0.1.2/24
      row LogicalSwitchPort name=s1-t logical_switch=s1 type=router addresses=router options.router-port=t-s1
      row GatewayChassis name=t router_ports=t-s1 chassis_name=hv2
      switch s2
      port b on s2 at hv1 addresses "0a:0b 10.0.2.10"
      row LogicalRouterPort name=t-s2 logical_router=t mac=0e:03 networks=10.0.2.1/24
      row LogicalSwitchPort name=s2-t logical_switch=s2 type=router addresses=router options.router-port=t-s2
      """
          + link(1)
          + link(2);

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  private static String link(int host) {
    return """
        switch link#
        port ln# on link# at hv# addresses unknown
        set LogicalSwitchPort ln# type=localnet options.network_name=link#
        row LogicalRouterPort name=r-# logical_router=r mac=0e:e# networks=100.64.#.2/24 networks=fd64:#::2/64
        row LogicalSwitchPort name=link#-r logical_switch=link# type=router addresses=router options.router-port=r-#
        row GatewayChassis name=g# router_ports=r-# chassis_name=hv#
        """
        .replace("#", "" + host);
  }

  @BeforeEach
  void build() {
    perform(NETWORK);
  }

  private void perform(String commands) {
    commands.lines().forEach(scene::perform);
  }

  private void options(String more) {
    perform(
        "set LogicalRouter r options.dynamic-routing=true "
            + more.replace("-=", "options.dynamic-routing-"));
  }

  /** Each route as "NETWORK NEXT-HOP MED". A compiler that starts anew must have the same. */
  private void assertRoutes(String... expected) {
    assertEquals(List.of(expected), routes(scene.network()));
    assertEquals(List.of(expected), routes(Network.of(Features.ALL, scene.snapshot())));
  }

  private static List<String> routes(Network network) {
    return network.announcements().stream()
        .map(
            one ->
                (one.vrf()
                        + " "
                        + one.nlri()
                        + " "
                        + one.attributes().nextHop()
                        + " "
                        + one.attributes().metric())
                    .strip())
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> problems() {
    return scene.network().problems().stream().map(Problem::message).toList();
  }

  @Test
  void connectedNetworksGoThroughAllExits() {
    assertRoutes();
    options("-=redistribute=connected");
    assertRoutes(
        "10.0.1.0/24 100.64.1.2 1000",
        "10.0.1.0/24 100.64.2.2 1000",
        "fd00:1::/64 fd64:1::2 1000",
        "fd00:1::/64 fd64:2::2 1000");
    assertEquals(List.of(), problems());

    perform("set LogicalRouterPort r-s1 options.dynamic-routing-redistribute=static");
    assertRoutes();
    perform("set LogicalRouterPort r-s1 options.dynamic-routing-redistribute=connected");
    perform("set LogicalRouter r options.dynamic-routing=false");
    assertRoutes();
  }

  @Test
  void hostRoutesPreferTheHostOfTheirVm() {
    perform(
        "set LogicalRouterPort r-s1 networks=10.0.1.1/24 options.dynamic-routing-redistribute=connected-as-host");
    perform("addresses a \"0a:0a 10.0.1.10\"");
    assertRoutes(
        "10.0.1.1/32 100.64.1.2 1000", "10.0.1.1/32 100.64.2.2 1000",
        "10.0.1.10/32 100.64.1.2 100", "10.0.1.10/32 100.64.2.2 1000",
        "10.0.1.2/32 100.64.1.2 1000", "10.0.1.2/32 100.64.2.2 100");
    options("-=redistribute-local-only=true");
    perform("move a to hv2");
    assertRoutes(
        "10.0.1.1/32 100.64.1.2 1000",
        "10.0.1.1/32 100.64.2.2 1000",
        "10.0.1.10/32 100.64.2.2 100",
        "10.0.1.2/32 100.64.2.2 100");
    perform("move a to hv3");
    assertRoutes(
        "10.0.1.1/32 100.64.1.2 1000", "10.0.1.1/32 100.64.2.2 1000", "10.0.1.2/32 100.64.2.2 100");
  }

  @Test
  void staticRoutesAreThoseThatLeadInside() {
    options("-=redistribute=static");
    perform(
        """
        row StaticRoute logical_router=r ip_prefix=10.0.2.9/24 nexthop=10.0.1.2
        row StaticRoute logical_router=r ip_prefix=0.0.0.0/0 nexthop=100.64.1.1
        row StaticRoute logical_router=r ip_prefix=10.3.0.0/16 nexthop=discard
        row StaticRoute logical_router=r ip_prefix=10.4.0.0/16 nexthop=10.0.1.2 policy=src-ip
        row StaticRoute logical_router=r ip_prefix=10.5.0.0/16 nexthop=10.0.1.2 options.dynamic-routing-advertise=false
        """);
    assertRoutes("10.0.2.0/24 100.64.1.2 1000", "10.0.2.0/24 100.64.2.2 1000");
  }

  @Test
  void theAddressesOfNeighboursPreferTheHostThatHasThem() {
    options("-=redistribute=nat,lb");
    perform(
        """
        row Nat routers=t type=dnat_and_snat external_ip=10.0.1.20 logical_ip=10.0.2.10 logical_port=b external_mac=0e:1b
        row Nat routers=t type=snat external_ip=10.0.1.21 logical_ip=10.0.2.0/24
        row Nat routers=t type=dnat external_ip=10.0.1.22 logical_ip=10.0.2.10 options.dynamic-routing-advertise=false
        row LoadBalancer name=web vips.10.0.1.30:80=10.0.2.10:80 vips.10.0.1.30:81=10.0.2.10:81
        set LogicalRouter t load_balancer=web
        """);
    assertRoutes(
        "10.0.1.20/32 100.64.1.2 100", "10.0.1.20/32 100.64.2.2 1000",
        "10.0.1.21/32 100.64.1.2 1000", "10.0.1.21/32 100.64.2.2 100",
        "10.0.1.30/32 100.64.1.2 1000", "10.0.1.30/32 100.64.2.2 100");
    options("-=redistribute=nat -=redistribute-local-only=true");
    perform("move b to hv2");
    assertRoutes("10.0.1.20/32 100.64.2.2 100", "10.0.1.21/32 100.64.2.2 100");
  }

  @Test
  void aDisabledVipIsOnTheHostOfItsHolder() {
    options("-=redistribute=nat -=redistribute-local-only=true");
    perform(
        """
        row LogicalSwitchPort name=v logical_switch=s2 type=virtual enabled=false options.virtual-ip=10.0.2.99 options.virtual-parents=b virtual_parent=b
        row Nat routers=t type=dnat_and_snat external_ip=10.0.1.20 logical_ip=10.0.2.99 logical_port=v external_mac=0e:1b
        """);
    assertRoutes("10.0.1.20/32 100.64.1.2 100");
    perform("set LogicalSwitchPort v type=external");
    assertRoutes("10.0.1.20/32 100.64.2.2 100");
  }

  @Test
  void ownAddressesGoThroughThePortsThatServeThem() {
    options("-=redistribute=nat,lb");
    perform(
        """
        row Nat routers=r type=dnat_and_snat external_ip=203.0.113.10 logical_ip=10.0.1.10 gateway_port=r-2
        row Nat routers=r type=dnat_and_snat external_ip=100.64.1.10 logical_ip=10.0.1.10 logical_port=a external_mac=0e:1a
        row LoadBalancer name=web vips.203.0.113.30=10.0.1.10
        set LogicalRouter r options.dynamic-routing=true options.dynamic-routing-redistribute=nat,lb load_balancer=web
        """);
    assertRoutes(
        "203.0.113.10/32 100.64.2.2 100",
        "203.0.113.30/32 100.64.1.2 1000",
        "203.0.113.30/32 100.64.2.2 1000");
  }

  @Test
  void routersInThePhysicalNetworkAreTheirOwnNextHops() {
    perform(
        """
        set LogicalRouterPort r-1 options.dynamic-routing-redistribute=nat
        row LogicalRouterPort name=t-1 logical_router=t mac=0e:04 networks=100.64.1.7/24
        row LogicalSwitchPort name=link1-t logical_switch=link1 type=router addresses=router options.router-port=t-1
        row GatewayChassis name=t1 router_ports=t-1 chassis_name=hv1
        row Nat routers=t type=dnat external_ip=203.0.113.10 logical_ip=10.0.2.10 gateway_port=t-1
        row Nat routers=t type=dnat external_ip=203.0.113.11 logical_ip=10.0.2.10 gateway_port=t-s1
        """);
    assertRoutes("203.0.113.10/32 100.64.1.7 100");
  }

  /**
   * BIRD holds all routes unreachable whose next hop resolves through a route of BGP via itself.
   */
  @Test
  void noRouteHidesANextHop() {
    options("-=redistribute=nat,lb,static");
    perform(
        """
        row Nat routers=r type=snat external_ip=100.64.1.2 logical_ip=10.0.1.0/24
        row Nat routers=r type=snat external_ip=fd64:1::2 logical_ip=fd00:1::/64
        row Nat routers=r type=dnat external_ip=100.64.1.9 logical_ip=10.0.1.10
        row LoadBalancer name=web vips.100.64.2.2:80=10.0.1.10:80
        set LogicalRouter r options.dynamic-routing=true options.dynamic-routing-redistribute=nat,lb,static load_balancer=web
        row StaticRoute logical_router=r ip_prefix=100.64.1.0/25 nexthop=10.0.1.2
        """);
    assertRoutes("100.64.1.9/32 100.64.1.2 100");

    perform(
        """
        set LogicalRouterPort r-1 options.dynamic-routing-redistribute=nat,connected-as-host
        row LogicalRouterPort name=t-1 logical_router=t mac=0e:04 networks=100.64.1.7/24
        row LogicalSwitchPort name=link1-t logical_switch=link1 type=router addresses=router options.router-port=t-1
        row GatewayChassis name=t1 router_ports=t-1 chassis_name=hv1
        row Nat routers=t type=snat external_ip=100.64.1.7 logical_ip=10.0.2.0/24
        port c on link1 at hv1 addresses "0a:0c 100.64.1.20"
        """);
    assertRoutes("100.64.1.9/32 100.64.1.2 100");
    assertEquals(List.of(), problems());
  }

  @Test
  void aRowThatHidesItsNextHopIsAProblem() {
    perform(
        """
        row BgpRoute logical_router=r ip_prefix=192.0.2.7/32 nexthops=192.0.2.7 nexthops=192.0.2.8
        row BgpRoute logical_router=r ip_prefix=100.64.2.0/24
        row BgpRoute logical_router=r ip_prefix=100.64.0.0/16 nexthops=100.64.1.2
        """);
    assertRoutes("100.64.0.0/16 100.64.1.2 100");
    assertEquals(
        2,
        problems().stream().filter(text -> text.contains("resolve a next hop through it")).count(),
        problems()::toString);
  }

  @Test
  void exitsWithoutAnAnsweringNeighbourAreLeftOutUnlessAllAre() {
    perform(
        """
        row BgpRoute logical_router=r ip_prefix=203.0.113.0/24
        row Bfd logical_port=r-1 dst_ip=100.64.1.1 status=down
        row Bfd logical_port=r-2 dst_ip=100.64.2.1 status=up
        """);
    var first = "203.0.113.0/24 100.64.1.2 1000";
    var second = "203.0.113.0/24 100.64.2.2 1000";
    assertRoutes(second);
    assertEquals(
        List.of(
            "BFD gets no answer from 100.64.1.1, so routes avoid this port while they have another way; check the link, and that BFD runs there"),
        problems());
    perform("row Bfd logical_port=r-1 dst_ip=100.64.1.3 status=up");
    assertRoutes(first, second);
    perform("delete Bfd dst_ip=100.64.1.3\ndelete Bfd dst_ip=100.64.2.1");
    assertRoutes(second);
    perform("row Bfd logical_port=r-2 dst_ip=100.64.2.1 status=down");
    assertRoutes(first, second);
  }

  @Test
  void theExitOfADrainedHostIsMarkedAsInMaintenance() {
    perform(
        """
        row BgpRoute logical_router=r ip_prefix=203.0.113.0/24
        set Chassis hv1 drain_stage=drained
        """);
    assertRoutes("203.0.113.0/24 100.64.1.2 10000", "203.0.113.0/24 100.64.2.2 1000");
    assertEquals(
        List.of("100.64.1.2"),
        scene.network().announcements().stream()
            .filter(one -> one.attributes().communities().contains(Community.GRACEFUL_SHUTDOWN))
            .map(one -> one.attributes().nextHop().toString())
            .toList());
    // A standby takes the port with its address.
    perform("bind ln1 at hv2\nrow GatewayChassis name=spare router_ports=r-1 chassis_name=hv2");
    perform("row GatewayChassis name=g1 router_ports=r-1 chassis_name=hv1 priority=9");
    assertRoutes("203.0.113.0/24 100.64.1.2 1000", "203.0.113.0/24 100.64.2.2 1000");
  }

  @Test
  void aDrainedHostHasProblemsUntilNoPortNeedsIt() {
    perform("set Chassis hv1 drain_stage=drained");
    assertEquals(List.of("is drained, but still has a, b; move or stop the VMs"), problems());
    perform("move a to hv3\nmove b to hv3");
    assertEquals(List.of(), problems());
    var needed =
        List.of("is drained, but still is the gateway of r-1; add a gateway chassis that works");
    Map.of(
            "Nat", "routers=r type=snat external_ip=100.64.1.9 logical_ip=10.0.1.0/24",
            "StaticRoute", "logical_router=r ip_prefix=0.0.0.0/0 nexthop=100.64.1.1",
            "LearnedNextHops", "logical_router=r ports.100.64.1.1=r-1 route_key=1")
        .forEach(
            (kind, fields) -> {
              perform("row " + kind + " " + fields);
              assertEquals(needed, problems(), kind);
              perform("delete " + kind + fields.substring(fields.lastIndexOf(' ')));
              assertEquals(List.of(), problems(), kind);
            });
    perform("set Chassis hv2 drain_stage=drained");
    assertTrue(problems().containsAll(needed), problems()::toString);
  }

  @Test
  void anIpv6NextHopHindersADrainOnlyWhileARouteHasIt() {
    perform("move a to hv3\nmove b to hv3\nset Chassis hv1 drain_stage=drained");
    perform("row LearnedNextHops logical_router=r ports.fd64:1::1=r-1 route_key=1 ipv6=true");
    assertEquals(List.of(), problems());
    var hops = scene.snapshot().rows(LearnedNextHops.class).keySet().iterator().next();
    perform("row LearnedRoute logical_router=r ip_prefix=::/0 nexthops=" + hops);
    assertEquals(
        List.of("is drained, but still is the gateway of r-1; add a gateway chassis that works"),
        problems());
  }

  @Test
  void failedGatewaysAreLeftOut() {
    perform("row BgpRoute logical_router=r ip_prefix=203.0.113.0/24");
    var first = "203.0.113.0/24 100.64.1.2 1000";
    var second = "203.0.113.0/24 100.64.2.2 1000";
    // A host that is cut off misses all gateways.
    perform("row LostGateway chassis=hv3 gateway=hv1\nrow LostGateway chassis=hv3 gateway=hv2");
    assertRoutes(first, second);
    perform("row LostGateway chassis=hv2 gateway=hv1\nrow LostGateway chassis=hv1 gateway=hv2");
    assertRoutes(first, second);
    perform("delete LostGateway " + lost("hv3", "hv2"));
    assertRoutes(second);

    // A standby keeps the port's address.
    perform("bind ln1 at hv2\nrow GatewayChassis name=spare router_ports=r-1 chassis_name=hv2");
    assertRoutes(first, second);
  }

  private String lost(String reporter, String gateway) {
    Function<String, UUID> uuid =
        name -> scene.snapshot().index(Chassis.class, "name", name).iterator().next();
    return "chassis=" + uuid.apply(reporter) + " gateway=" + uuid.apply(gateway);
  }

  @Test
  void optionsNameTheVrfAndTheNextHops() {
    options(
        "-=redistribute=connected -=vrf-id=42 -=v4-prefix-nexthop=192.0.2.9 -=v6-prefix-nexthop=2001:db8::9");
    assertRoutes("ovnvrf42 10.0.1.0/24 192.0.2.9 1000", "ovnvrf42 fd00:1::/64 2001:db8::9 1000");
    assertEquals(
        List.of("exchanges no routes: no BgpPeer has the vrf ovnvrf42; create one"), problems());
  }

  @Test
  void mistakesAreProblems() {
    options("-=redistribute=conected -=v6-prefix-nexthop=192.0.2.9");
    assertEquals(
        List.of(
            "options:dynamic-routing-redistribute has an unknown word; use connected, connected-as-host, static, nat or lb",
            "options:dynamic-routing-v6-prefix-nexthop has no effect; set an IPv6 address"),
        problems());
    options("-=redistribute=connected");
    perform("unbind ln1 at hv1\nunbind ln2 at hv2");
    assertRoutes();
    assertTrue(
        problems().stream().anyMatch(text -> text.startsWith("announces no routes")),
        problems()::toString);
  }
}
