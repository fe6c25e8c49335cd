package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A packet that is delivered to a port reaches it, whatever its destination address is. */
class ReceivedAddressesTest extends GuardedNetwork {
  private static final String SECURED =
      "set LogicalSwitchPort db1 \"port_security=0a:00:00:00:00:21 10.0.2.21 fd00:2::21";

  @Test
  void aPlanNamesTheTargetOfADeletedTranslationBesideAPortWithoutAddresses() {
    scene.perform("port bare on front at hv1 addresses 0a:14");
    scene.perform("row Nat routers=r type=dnat external_ip=203.0.113.13 logical_ip=10.0.1.13");
    assertEquals(
        List.of("port app1", "port bare"),
        change("delete Nat external_ip=203.0.113.13").getChangesList().stream()
            .filter(one -> one.getFrom().equals("group db") && one.getTo().startsWith("port "))
            .map(one -> one.getTo())
            .distinct()
            .sorted()
            .toList());
  }

  @Test
  void anAdvertisementGivesAVmAnAddress() {
    scene.perform("delete Acl name=closed");
    scene.perform(
        "row Acl switches=back direction=to-lport priority=1 match=ip4||ip6.dst==fd00:2::21 action=drop");
    var closed = "rule=never-reaches from=port:web1 to=port:db1";
    assertEquals(Verdict.NOT_DECIDED, guard(closed).getVerdict(), "db1 may take any free address");
    assertEquals(
        List.of("group web can now reach group db on all protocols at fd00:2::800:ff:fe00:21"),
        sentences("set LogicalRouterPort r-back ipv6_ra_configs.address_mode=slaac").stream()
            .filter(one -> one.startsWith("group web"))
            .toList());
    var result = guard(closed);
    assertEquals(Verdict.BROKEN, result.getVerdict());
    assertTrue(result.getReason().contains("db1 at fd00:2::800:ff:fe00:21"), result::getReason);
    scene.perform(SECURED + "\"");
    holds(closed);
  }

  @Test
  void sendersUseTheAddressesThatTheyAreGiven() {
    scene.perform("delete Acl name=closed");
    scene.perform(
        "row Acl switches=back direction=to-lport priority=1 match=ip4||ip6.src==$web_ip6 action=drop");
    var closed =
        "rule=never-reaches from=port:web1 to=port:db1 ignore_spoofing=true match=ip6.src==fd00::/16";
    holds(closed);
    assertEquals(
        Verdict.BROKEN,
        objection("set LogicalRouterPort r-front ipv6_ra_configs.address_mode=slaac").getVerdict());
  }

  @Test
  void translationsAndRoutesLeadToTheAddressesOfPortSecurity() {
    scene.perform("delete Acl name=closed");
    scene.perform(SECURED + " 10.0.2.50 10.244.0.0/24\"");
    var ways =
        Map.of(
            "from=outside via=198.51.100.50",
                List.of(
                    "row Nat routers=r type=dnat external_ip=198.51.100.50 logical_ip=10.0.2.50"),
            "from=port:app1 via=10.244.0.5",
                List.of(
                    "row StaticRoute logical_router=r ip_prefix=10.244.0.0/24 nexthop=10.0.2.21"),
            "from=port:app1 via=10.9.0.1",
                List.of(
                    "row LoadBalancer name=l vips.10.9.0.1:22=10.0.2.50:22",
                    "set LogicalSwitch front load_balancer=l"));
    new TreeMap<>(ways)
        .forEach(
            (ends, commands) -> {
              holds("rule=never-reaches to=port:db1 " + ends);
              var report = change(commands.toArray(String[]::new));
              assertEquals(Verdict.BROKEN, report.getGuards(0).getVerdict(), ends);
              assertTrue(
                  report.getChangesList().stream()
                      .anyMatch(one -> one.getSentence().contains("can now reach group db")),
                  report::toString);
            });
  }

  @Test
  void aNeighbourChoosesTheMacAddress() {
    scene.perform(
        "row Acl switches=front direction=to-lport priority=1 match=ip6||ip4.dst==10.0.1.13 action=drop");
    var closed = "rule=never-reaches from=port:web1 to=port:app1";
    expect(
        Verdict.BROKEN,
        "web1 reaches app1 at 203.0.113.9 on TCP 22, because switch front has no ACL that drops it",
        guard(closed));
    holds(closed + " via=10.0.1.13");
    scene.perform("set LogicalSwitchPort app1 \"port_security=0a:00:00:00:00:13 10.0.1.13\"");
    holds(closed);
  }

  @Test
  void aNextHopReceivesThePacketsOfItsRoute() {
    scene.perform("delete Acl name=closed");
    holds("rule=never-reaches from=port:app1 to=port:db1 via=10.244.0.5");
    assertEquals(
        Verdict.BROKEN,
        objection("row StaticRoute logical_router=r ip_prefix=10.244.0.0/24 nexthop=10.0.2.21")
            .getVerdict());
  }

  @Test
  void resetsAndStrayIcmpErrorsOpenNoConnection() {
    scene.perform(SQL);
    scene.perform(
        "row Acl name=answers port_groups=db direction=to-lport priority=1002 action=allow match=tcp.flags==0x014||(icmp4.type=={3,11}&&ip.ttl==255)");
    holds("rule=never-reaches from=outside to=group:db match=icmp||tcp.dst!=5432");
    assertEquals(List.of(), analyzer.verify(store.snapshot()).join().getUnusedAclsList());
    assertEquals(
        Verdict.NOT_DECIDED,
        objection(
                "row Acl port_groups=db direction=to-lport priority=1003 action=allow match=tcp.flags==2")
            .getVerdict());
  }
}
