package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.heddle.v1.GuardResult.Verdict;
import org.junit.jupiter.api.Test;

/**
 * Guards decide the paths through a router's own public addresses, and those in provider networks.
 */
class EverydayPathsTest extends GuardedNetwork {
  private static final String SQL_VIA =
      "rule=always-reaches from=port:web1 to=port:db1 match=tcp.dst==5432 via=";
  private static final String SNAT =
      "row Nat routers=r type=snat external_ip=198.51.100.2 logical_ip=10.0.1.0/24";
  private static final String FLOATING =
      "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.21 logical_ip=10.0.2.21";

  private void accept(String source) {
    scene.perform(
        "row Acl port_groups=db direction=to-lport priority=1001 action=allow-related match=outport==@db&&ip4.src=="
            + source);
  }

  private void doesNotHold(String fields) {
    assertNotEquals(Verdict.HOLDS, guard(fields).getVerdict());
  }

  @Test
  void aFloatingIpOfTheOwnRouterSeesTheTranslatedSource() {
    scene.perform(SNAT);
    scene.perform(FLOATING);
    accept("10.0.1.11");
    doesNotHold(SQL_VIA + "198.51.100.21");
    accept("198.51.100.2");
    holds(SQL_VIA + "198.51.100.21");
  }

  @Test
  void aServiceOfTheOwnRouterSeesItsAddressUnlessARuleGivesAnother() {
    scene.perform("row LoadBalancer name=sql vips.198.51.100.80:5432=10.0.2.21:5432");
    scene.perform("set LogicalRouter r load_balancer=sql");
    accept("198.51.100.1");
    holds(SQL_VIA + "198.51.100.80");
    scene.perform(SNAT);
    doesNotHold(SQL_VIA + "198.51.100.80");
    accept("198.51.100.2");
    holds(SQL_VIA + "198.51.100.80");
  }

  @Test
  void aServiceOfTheProviderNetworkDoesNotTouchThePathsToTheOwnRouter() {
    scene.perform("row LoadBalancer name=other vips.10.96.0.1:80=198.51.100.32:80");
    scene.perform("set LogicalSwitch pub load_balancer=other");
    scene.perform("row Nat routers=r type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24");
    scene.perform(FLOATING);
    scene.perform("row LoadBalancer name=sql vips.198.51.100.80:5432=10.0.2.21:5432");
    scene.perform("set LogicalRouter r load_balancer=sql");
    accept("198.51.100.1");
    holds(SQL_VIA + "198.51.100.21");
    holds(SQL_VIA + "198.51.100.80");
  }

  @Test
  void aVmSendsFromItsDistributedFloatingIp() {
    scene.perform("port p on pub at hv2 addresses \"0a:31 198.51.100.31\"");
    scene.perform("set LogicalSwitchPort p port_groups=db");
    scene.perform(
        "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.11 logical_ip=10.0.1.11 logical_port=web1 external_mac=0e:11");
    accept("198.51.100.11");
    holds("rule=always-reaches from=port:web1 to=port:p match=ip4&&tcp.dst==5432");
  }

  @Test
  void vmsOfAProviderNetworkWithAServiceReachEachOther() {
    scene.perform("port p on pub at hv1 addresses \"0a:31 198.51.100.31\"");
    scene.perform("port q on pub at hv2 addresses \"0a:32 198.51.100.32\"");
    scene.perform("row LoadBalancer name=web vips.10.96.0.1:80=198.51.100.32:80");
    scene.perform("set LogicalSwitch pub load_balancer=web");
    holds("rule=always-reaches from=port:p to=port:q match=tcp.dst==80");
  }

  @Test
  void theRulesOfAnUntrackedPortMustAcceptItsReplies() {
    var sql = "rule=always-reaches from=port:web1 to=port:db1 match=tcp.dst==5432";
    scene.perform(SQL);
    scene.perform(
        "row Acl port_groups=db direction=from-lport priority=1 action=drop match=inport==@db&&ip");
    holds(sql);
    scene.perform("row NbGlobal options.untracked_port_groups=db");
    doesNotHold(sql);
  }
}
