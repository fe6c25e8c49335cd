package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.AccessChange;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a connection needs besides the way of its first packet. */
class ConversationsTest extends GuardedNetwork {
  private static final String WORKS =
      "rule=always-reaches from=port:app1 to=port:db1 match=tcp.dst==22";
  private static final String OUT =
      "rule=always-reaches from=port:app1 to=outside via=203.0.113.9 match=tcp.dst==80";
  private static final String SNAT =
      "row Nat routers=r type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24";
  private static final String DHCP =
      "row DhcpOptions cidr=10.0.1.0/24 options.server_id=10.0.1.1 options.server_mac=0e:00:00:00:00:01 options.lease_time=60 options.router=10.0.1.1";

  @BeforeEach
  void open() {
    scene.perform("delete Acl name=closed");
  }

  private void lease() {
    scene.perform(DHCP);
    scene.perform("set LogicalSwitchPort app1 dhcpv4_options=cidr=10.0.1.0/24");
  }

  private static void says(String sentence, List<String> sentences) {
    assertTrue(sentences.contains(sentence), sentences::toString);
  }

  @Test
  void bothEndsNeedArp() {
    holds(WORKS);
    scene.perform(
        "row Acl port_groups=db direction=to-lport priority=2 match=outport==@db&&ip action=allow");
    var report =
        change(
            "row Acl name=x port_groups=db direction=to-lport priority=1 match=outport==@db action=drop");
    expect(
        Verdict.BROKEN,
        "app1 does not reach db1 on TCP 22, because ACL x drops the ARP reply that comes first",
        report.getGuards(0));
    var sentences = report.getChangesList().stream().map(AccessChange::getSentence).toList();
    says("port app1 no longer gets replies from group db on TCP, UDP, SCTP, ping", sentences);
    says("group db can no longer reach port app1 on all protocols", sentences);
    says("group db can no longer reach group web on all protocols over IPv4", sentences);
    holds("rule=always-reaches from=group:web to=group:db match=ip6");
    scene.perform(
        "row Acl port_groups=db direction=to-lport priority=2 match=arp.op==2&&!eth.mcast action=allow");
    holds(WORKS);
    scene.perform("row Acl switches=front direction=from-lport priority=1 match=ip action=allow");
    holds(WORKS);
    assertEquals(
        Verdict.BROKEN,
        objection(
                "row Acl switches=front direction=from-lport priority=0 match=eth.bcast action=drop")
            .getVerdict());
  }

  @Test
  void theDefaultDropsArp() {
    scene.perform("row Acl switches=back direction=to-lport priority=1 match=ip action=allow");
    scene.perform("row Acl switches=back direction=from-lport priority=1 match=ip action=allow");
    scene.perform(
        "row Acl switches=back direction=from-lport priority=1 match=ip action=allow options.apply-after-lb=true");
    holds(WORKS);
    var result = objection("row NbGlobal options.default_acl_drop=true");
    assertTrue(result.getReason().contains("ARP request"), result::getReason);
  }

  @Test
  void aVmThatAnswersItselfMustGetTheRequest() {
    scene.perform(
        "row Acl name=x switches=front direction=to-lport priority=1 match=arp.op==1 action=drop");
    holds("rule=always-reaches from=port:web1 to=port:app1");
    assertEquals(
        Verdict.BROKEN,
        objection("set LogicalSwitchPort app1 options.disable_arp_nd_rsp=true").getVerdict());
  }

  @Test
  void theOutsideNeedsAWayBack() {
    scene.perform(SNAT);
    holds(OUT);
    var report = change("delete Nat type=snat");
    var why =
        "router port r-pub has neither NAT nor BGP for its source, so the physical network may have no route there";
    assertEquals(Verdict.NOT_DECIDED, report.getGuards(0).getVerdict());
    assertTrue(report.getGuards(0).getReason().contains(why), report::toString);
    says(
        "switch front may gain or lose the replies of outside on TCP, UDP, SCTP, ping, because "
            + why,
        report.getChangesList().stream().map(AccessChange::getSentence).toList());
    var in = "rule=always-reaches from=outside to=port:app1";
    assertEquals(Verdict.NOT_DECIDED, guard(in).getVerdict());
    scene.perform(
        "row BgpPeer name=spine address=192.0.2.254 local_as=65000 \"learn_filter=deny 0.0.0.0/0 le 32\"");
    scene.perform(
        "set LogicalRouter r options.dynamic-routing=true options.dynamic-routing-redistribute=connected");
    holds(OUT);
    holds(in);
  }

  @Test
  void aNeighbourAtItsFloatingAddressNeedsSnat() {
    scene.perform("delete GatewayChassis name=g");
    scene.perform("set LogicalRouter r options.chassis=hv1");
    scene.perform("row Nat routers=r type=dnat external_ip=198.51.100.11 logical_ip=10.0.1.11");
    scene.perform(SNAT);
    holds("rule=always-reaches from=port:app1 to=port:web1 via=198.51.100.11");
    var report = change("delete Nat type=snat");
    assertEquals(1, report.getGuardsCount());
    assertTrue(
        report.getChangesList().stream()
            .anyMatch(one -> one.getSentence().contains("replies of group web")),
        report::toString);
  }

  @Test
  void aPlanReportsRepliesThatAreLost() {
    says(
        "port app1 no longer gets replies from group db on TCP 22",
        sentences(
            "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.dst==10.0.1.13&&tcp.src==22 action=drop"));
  }

  @Test
  void twoSubnetsOfOneSwitchMeetAtTheRouter() {
    scene.perform("set LogicalRouterPort r-back networks=10.0.2.1/24 networks=10.0.3.1/24");
    scene.perform("port db2 on back at hv1 addresses \"0a:22 10.0.3.22\"");
    for (var ends : List.of("from=port:db2 to=port:db1", "from=port:db1 to=port:db2")) {
      holds("rule=always-reaches " + ends);
      assertEquals(
          Verdict.BROKEN,
          objection(
                  "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.src==10.0.3.0/24 action=drop")
              .getVerdict());
      scene.perform("delete LogicalRouterPolicy priority=1");
    }
  }

  @Test
  void aRouterThatResidesOnItsGatewayServesTheVmsOfAVlan() {
    scene.perform(
        "row LogicalSwitchPort name=vlan logical_switch=front type=localnet addresses=unknown options.network_name=phys tag=5");
    scene.perform("set LogicalRouterPort r-front options.reside-on-redirect-chassis=true");
    assertEquals(Verdict.NOT_DECIDED, guard(OUT).getVerdict());
  }

  @Test
  void theVmsOfAVlanAreBehindARouterThatResidesOnItsGateway() {
    scene.perform(
        "row LogicalSwitchPort name=vlan logical_switch=front type=localnet addresses=unknown options.network_name=phys tag=5");
    scene.perform("set LogicalRouterPort r-front options.reside-on-redirect-chassis=true");
    assertEquals(
        Verdict.BROKEN,
        guard("rule=never-reaches from=outside to=router:r via=10.0.1.13").getVerdict());
  }

  /** Without SNAT, the back end answers its neighbour directly and from its own address. */
  @Test
  void aReplyMustPassTheRouterThatHasTheService() {
    scene.perform("delete GatewayChassis name=g");
    scene.perform("row LoadBalancer name=other vips.172.30.0.1:80=10.0.2.21:80");
    scene.perform("set LogicalSwitch front load_balancer=other");
    scene.perform(
        "row LoadBalancer name=l vips.203.0.113.1:80=10.0.1.11:8080 options.skip_snat=true");
    scene.perform("set LogicalRouter r load_balancer=l options.chassis=hv1");
    var service = "rule=always-reaches to=port:web1 via=203.0.113.1 match=tcp.dst==80 from=";
    holds(service + "port:db1");
    expect(
        Verdict.NOT_DECIDED,
        "app1 may not reach web1 at 203.0.113.1 on TCP 80, because router r may send the reply another way than its request came",
        guard(service + "port:app1"));
  }

  @Test
  void aVlanWithItsOwnRouterMayHaveNoGatewayOutside() {
    scene.perform(
        "row LogicalSwitchPort name=vlan logical_switch=front type=localnet addresses=unknown options.network_name=phys tag=5");
    scene.perform(SNAT);
    lease();
    holds(OUT);
    var wrong = DHCP.replace("row ", "set ").replace("router=10.0.1.1", "router=10.0.1.2");
    assertEquals(Verdict.NOT_DECIDED, objection(wrong).getVerdict());
  }

  @Test
  void aVmWithoutAnAddressInItsRowHasNoLease() {
    scene.perform(DHCP.replace("router=10.0.1.1", "router=10.0.1.2"));
    scene.perform("set LogicalSwitchPort app1 dhcpv4_options=cidr=10.0.1.0/24");
    scene.perform("port static on front at hv1 addresses 0a:14");
    scene.perform("set LogicalSwitchPort static \"port_security=0a:00:00:00:00:14 10.0.1.14\"");
    says(
        "port static can no longer reach group db on all protocols over IPv4",
        sentences(
            "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.src==10.0.1.14 action=drop"));
  }

  @Test
  void anAllowedAddressNeedsArpBehindAFloatingAddress() {
    scene.perform(
        "set LogicalSwitchPort db1 \"port_security=0a:00:00:00:00:21 10.0.2.21 10.0.2.99\"");
    scene.perform(
        "row Acl port_groups=db direction=to-lport priority=1 match=arp.op==1 action=drop");
    var sentences =
        sentences("row Nat routers=r type=dnat external_ip=198.51.100.11 logical_ip=10.0.2.99");
    assertTrue(
        sentences.stream().anyMatch(one -> one.startsWith("outside may gain or lose access to")),
        sentences::toString);
    assertTrue(sentences.stream().noneMatch(one -> one.contains("can now")), sentences::toString);
  }

  @Test
  void aPlanReportsRepliesThatAreGained() {
    scene.perform(
        "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.dst==10.0.1.13 action=drop");
    var sentences = sentences("delete LogicalRouterPolicy priority=1");
    says("group db can now reach port app1 on all protocols", sentences);
    says("port app1 now gets replies from group db on TCP, UDP, SCTP, ping", sentences);
  }

  @Test
  void aBackEndInTheClientsSubnetRepliesPastTheRouter() {
    scene.perform("row LoadBalancer name=l protocol=udp vips.172.30.0.1:80=10.0.1.12:8080");
    scene.perform("set LogicalSwitch front load_balancer=l");
    var sentences =
        sentences(
            "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.src==10.0.1.12 action=drop");
    assertEquals(
        List.of(),
        sentences.stream()
            .filter(one -> one.matches(".* no longer gets .* at 172.30.0.1"))
            .toList());
  }

  @Test
  void bothEndsUseTheGatewayOfDhcp() {
    lease();
    holds(WORKS);
    var report = change("set LogicalRouterPort r-front networks=10.0.1.2/24 networks=fd00:1::1/64");
    assertEquals(Verdict.BROKEN, report.getGuards(0).getVerdict());
    assertTrue(
        report
            .getGuards(0)
            .getReason()
            .contains("names 10.0.1.1, which no port has, as the gateway"),
        report::toString);
    says(
        "port app1 can no longer reach group db on all protocols",
        report.getChangesList().stream().map(AccessChange::getSentence).toList());
    assertEquals(
        Verdict.BROKEN, guard("rule=always-reaches from=port:db1 to=port:app1").getVerdict());
    holds("rule=always-reaches from=port:web1 to=port:app1");
  }

  @Test
  void classlessRoutesAndDroppedRequestsOfDhcpCount() {
    lease();
    holds(WORKS);
    assertEquals(
        Verdict.NOT_DECIDED,
        objection(
                "row Acl name=x switches=front direction=from-lport priority=1 match=udp action=drop")
            .getVerdict());
    scene.perform("delete Acl name=x");
    holds(WORKS);
    assertEquals(
        Verdict.BROKEN,
        objection(
                DHCP.replace("row ", "set ")
                    + " options.classless_static_route={10.0.2.0/24,10.0.1.99}")
            .getVerdict());
  }

  @Test
  void anAdvertisementNamesTheGateway() {
    scene.perform("set LogicalRouterPort r-front ipv6_ra_configs.address_mode=slaac");
    holds("rule=always-reaches from=group:web to=group:db");
    assertEquals(
        Verdict.NOT_DECIDED,
        objection(
                "set LogicalRouterPort r-front ipv6_ra_configs.address_mode=slaac ipv6_ra_configs.default_lifetime=0")
            .getVerdict());
  }

  @Test
  void aSecondRouterInTheSubnetMayBeTheGateway() {
    holds(WORKS);
    var result =
        objection(
            "row LogicalRouter name=r2",
            "row LogicalRouterPort name=r2-front logical_router=r2 mac=0e:04 networks=10.0.1.2/24",
            "row LogicalSwitchPort name=front-r2 logical_switch=front type=router addresses=router options.router-port=r2-front");
    assertEquals(Verdict.NOT_DECIDED, result.getVerdict());
    lease();
    holds(WORKS);
  }

  @Test
  void eachPortMustBeReachedItself() {
    scene.perform("switch island");
    scene.perform("port db2 on island at hv1 addresses \"0a:22 10.0.2.21\"");
    scene.perform("port twin on island at hv1 addresses \"0a:23 10.0.1.13\"");
    var group = "rule=always-reaches from=port:app1 to=group:db";
    holds(group);
    var result = objection("set LogicalSwitchPort db2 port_groups=db");
    assertTrue(result.getReason().startsWith("app1 does not reach db2 "), result::getReason);
    assertEquals(
        Verdict.BROKEN, guard("rule=always-reaches from=port:app1 to=port:twin").getVerdict());
    scene.perform("delete port db2");
    scene.perform("port db3 on back at hv1 addresses \"0a:24 10.0.2.24\"");
    scene.perform("set LogicalSwitchPort db3 port_groups=db");
    holds(group);
    assertEquals(
        Verdict.BROKEN,
        objection(
                "row LoadBalancer name=l vips.10.0.2.24=10.0.2.21",
                "set LogicalSwitch front load_balancer=l")
            .getVerdict());
  }

  @Test
  void aResultNamesItsAssumptions() {
    var guessed =
        "VMs without DHCP or router advertisements have the subnet and the gateway of their switch's router";
    assertEquals(
        List.of(
            "hosts and gateways work",
            "the MTU suffices",
            "VMs use the addresses in their rows",
            guessed),
        guard(WORKS).getAssumptionsList());
    assertEquals(
        List.of("no machine outside forwards the packets"),
        guard("rule=never-reaches from=port:app1 to=port:db1 via=10.9.9.9").getAssumptionsList());
    scene.perform(SNAT);
    var ofLinux = guard(WORKS).getAssumptionsList();
    scene.perform("set Chassis hv2 other_config.datapath-type=netdev");
    assertEquals(
        List.of("no path needs too many connection look-ups on a host with the userspace datapath"),
        guard(WORKS).getAssumptionsList().stream().filter(one -> !ofLinux.contains(one)).toList());
  }
}
