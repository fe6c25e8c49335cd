package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Switches that share a physical network, and guards that name one. */
class PhysicalNetworksTest extends GuardedNetwork {
  private void provider(String name, String network, String more) {
    scene.perform("switch " + name);
    scene.perform(
        "row LogicalSwitchPort name=%1$s-ln logical_switch=%1$s type=localnet addresses=unknown options.network_name=%2$s%3$s"
            .formatted(name, network, more));
  }

  @Test
  void isolationNamesTheWaysThatNoRowShows() {
    scene.perform("switch far");
    scene.perform("port far1 on far at hv1 addresses \"0a:88 10.8.0.1\"");
    scene.perform(
        "row LogicalSwitchPort name=far-ln logical_switch=far type=localnet addresses=unknown options.network_name=far");
    scene.perform(
        "row LogicalSwitchPort name=inner logical_switch=far parent_name=db1 tag_request=4");
    assertEquals(
        List.of(
            "no machine outside forwards the packets",
            "physical networks with different names share no bridge or cable",
            "VMs do not use the VLAN tags of their containers"),
        guard("rule=never-reaches from=port:db1 to=port:far1").getAssumptionsList());
  }

  @Test
  void aSwitchThatPassesTagsIsInAllVlans() {
    provider("a", "other", "");
    provider("b", "other", " tag_request=100");
    scene.perform("port va on a at hv1 addresses \"0a:31 192.0.2.10\"");
    scene.perform("port vb on b at hv2 addresses \"0a:32 192.0.2.11\"");
    holds("rule=isolated from=switch:a to=switch:b");
    var result = objection("set LogicalSwitch a other_config.vlan-passthru=true");
    assertEquals(Verdict.NOT_DECIDED, result.getVerdict());
    assertTrue(result.getReason().contains("vlan-passthru"), result::getReason);
    assertEquals(
        Verdict.NOT_DECIDED, guard("rule=never-reaches from=switch:b to=switch:a").getVerdict());
    holds("rule=never-reaches from=switch:a to=port:app1");
  }

  @Test
  void packetsCrossFromOneSwitchToAnother() {
    provider("pub2", "phys", "");
    scene.perform("port v on pub2 at hv1 addresses \"0a:31 198.51.100.31\"");
    holds("rule=never-reaches from=port:v to=group:db");
    expect(
        Verdict.BROKEN,
        "v reaches app1 on TCP 22, because switch front has no ACL that drops it",
        guard("rule=never-reaches from=port:v to=port:app1"));
    scene.perform("row Nat routers=r type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24");
    holds("rule=always-reaches from=port:app1 to=port:v match=ip4");
    holds("rule=always-reaches from=port:app1 to=outside");
    var report =
        change(
            "row Acl switches=pub2 direction=to-lport priority=1 match=outport==\"v\"&&tcp action=drop");
    assertTrue(
        report.getChangesList().stream()
            .anyMatch(
                one -> one.getSentence().equals("switch front can no longer reach port v on TCP")),
        report::toString);
    holds("rule=never-reaches from=port:app1 to=port:v match=tcp");
  }

  @Test
  void aVmWithoutDhcpInARoutedVlanIsNotKnownToHaveAGatewayOutside() {
    scene.perform(
        "row LogicalSwitchPort name=vlan logical_switch=front type=localnet addresses=unknown options.network_name=phys tag=5");
    scene.perform(
        "row LogicalRouterPolicy logical_router=r priority=1 match=ip4.src==10.0.1.13 action=drop");
    var sentences =
        sentences(
            "row Acl switches=front direction=from-lport priority=1 match=ip4.src==10.0.1.13&&ip4.dst==172.30.0.1&&udp action=drop");
    var doubt = "port app1 may gain or lose access to outside on UDP";
    assertTrue(sentences.stream().anyMatch(one -> one.startsWith(doubt)), sentences::toString);
    assertTrue(sentences.stream().noneMatch(one -> one.contains("no longer")), sentences::toString);
  }

  @Test
  void anUnrelatedNetworkNeedNotReachAFloatingAddress() {
    scene.perform(
        "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.11 logical_ip=10.0.1.11");
    provider("storage", "san", "");
    var reached =
        "rule=always-reaches to=port:web1 via=198.51.100.11 match=tcp.dst==443 from=outside";
    holds(reached);
    holds(reached + ":phys");
    assertEquals(Verdict.BROKEN, guard(reached + ":san").getVerdict());
    holds("rule=isolated from=outside:san to=router:r");
    assertEquals(Verdict.BROKEN, guard("rule=isolated from=outside:phys to=router:r").getVerdict());
    expect(
        Verdict.NOT_DECIDED,
        "no port has the network_name lan; name another physical network",
        guard(reached + ":lan"));
  }
}
