package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import org.junit.jupiter.api.Test;

/** A VM that gets no answer from DHCP lacks the address in its row. */
class MissingLeasesTest extends GuardedNetwork {
  private static final String WORKS = "rule=always-reaches from=port:web1 to=port:web2 match=tcp";

  @Test
  void anAclDropsTheRequestsOfDhcpv6() {
    var options = "DhcpOptions cidr=fd00:1::/64 options.server_id=0e:00:00:00:00:01";
    scene.perform("set LogicalRouterPort r-front ipv6_ra_configs.address_mode=dhcpv6_stateful");
    scene.perform("row " + options);
    scene.perform("set LogicalSwitchPort web1 dhcpv6_options=cidr=fd00:1::/64");
    holds(WORKS);
    assertTrue(verdict().endsWith("and replies return"), this::verdict);

    expect(
        Verdict.NOT_DECIDED,
        "web1 may not reach web2 on TCP 22, because switch front has ACLs that drop the VM's DHCP requests; the commit adds ACL x",
        objection(
            "row Acl name=x port_groups=web direction=from-lport priority=1 match=udp action=drop"));
    assertEquals(
        "web1 does not get its address: the DHCP request is dropped on hv1 by ACL x (priority 1)",
        verdict());

    scene.perform("set " + options + " options.dhcpv6_stateless=true");
    holds(WORKS);
    assertTrue(verdict().endsWith("and replies return"), this::verdict);
  }

  @Test
  void theOptionsAreForAnotherSubnet() {
    scene.perform(
        "row DhcpOptions cidr=10.9.1.0/24 options.server_id=10.9.1.1 options.server_mac=0e:00:00:00:00:01 options.lease_time=60");
    holds(WORKS);
    var result = objection("set LogicalSwitchPort web1 dhcpv4_options=cidr=10.9.1.0/24");
    assertEquals(Verdict.NOT_DECIDED, result.getVerdict());
  }

  @Test
  void aSecondAddressNeedsTheGatewayFromDhcp() {
    scene.perform(
        "set LogicalSwitchPort app1 \"addresses=0a:00:00:00:00:13 10.0.1.13 10.0.1.113\"");
    scene.perform(
        "row DhcpOptions cidr=10.0.1.0/24 options.server_id=10.0.1.1 options.server_mac=0e:00:00:00:00:01 options.lease_time=60 options.router=10.0.1.1");
    scene.perform("set LogicalSwitchPort app1 dhcpv4_options=cidr=10.0.1.0/24");
    scene.perform("port app2 on back at hv2 addresses \"0a:22 10.0.2.22\"");
    scene.perform("row PortGroup name=app");
    scene.perform("set LogicalSwitchPort app1 port_groups=app");
    var routed = "explain app2 10.0.1.113 tcp 80";
    assertWorks(routed);

    scene.perform(
        "row Acl name=x port_groups=app direction=from-lport priority=1 match=udp action=drop");
    var verdict = scene.perform(routed).get(0);
    assertTrue(verdict.contains("app1 does not get its routes: the DHCP request"), verdict);
    assertWorks("explain web1 10.0.1.113 tcp 80");
  }

  private void assertWorks(String command) {
    var verdict = scene.perform(command).get(0);
    assertTrue(verdict.endsWith("and replies return"), verdict);
  }

  private String verdict() {
    return scene.perform("explain web1 fd00:1::12 tcp 80").get(0);
  }
}
