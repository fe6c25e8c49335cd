package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A connection needs more than its first packet and the reply to it. */
class LaterPacketsTest extends GuardedNetwork {
  @Test
  void aTraceAndAGuardNoticeAnAclThatDropsOnlyLaterPackets() {
    scene.perform(
        "row Acl name=acks port_groups=web direction=to-lport priority=1 match=tcp.flags==0x10 action=drop");
    var verdict = verdict("app1 web1 tcp 80");
    assertTrue(verdict.matches("the first packet and its reply pass, but then .*acks.*"), verdict);
    assertEquals(
        Verdict.NOT_DECIDED,
        guard("rule=always-reaches from=port:app1 to=port:web1 match=tcp").getVerdict());
  }

  /** Without SNAT, replies are translated because the client's VLAN is at the gateway too. */
  @Test
  void aConnectionFromInsideToAnExternalAddressKeepsItsTranslation() {
    """
    delete Acl name=closed
    row LogicalSwitchPort name=vlan logical_switch=front type=localnet addresses=unknown options.network_name=tenants tag=5
    bind vlan at hv1
    bind vlan at hv2
    set LogicalRouterPort r-front options.reside-on-redirect-chassis=true
    set LogicalRouterPort r-pub networks=198.51.100.1/24 networks=2001:db8::1/64
    row LoadBalancer name=l vips.198.51.100.1:80=10.0.2.99:80
    set LogicalRouter r load_balancer=l
    row StaticRoute logical_router=r ip_prefix=::/0 nexthop=2001:db8::fe
    row Nat routers=r type=dnat external_ip=203.0.113.21 logical_ip=10.0.2.21
    row Nat routers=r type=dnat external_ip=2001:db8:f::21 logical_ip=fd00:2::21
    row Nat routers=r type=dnat_and_snat external_ip=198.51.100.21 logical_ip=10.0.2.21
    row Nat routers=r type=dnat_and_snat external_ip=2001:db8::21 logical_ip=fd00:2::21 logical_port=db1 external_mac=0a:99
    """
        .lines()
        .forEach(scene::perform);
    for (var client : List.of("web1", "web2")) {
      for (var address :
          List.of("198.51.100.21", "2001:db8::21", "203.0.113.21", "2001:db8:f::21")) {
        assertEquals(
            "%s reaches %s (port db1, TCP port 22), and replies return".formatted(client, address),
            verdict(client + " " + address + " tcp 22"));
      }
    }
  }

  private String verdict(String question) {
    return scene.perform("explain " + question).get(0);
  }
}
