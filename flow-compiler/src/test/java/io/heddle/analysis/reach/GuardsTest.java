package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.PacketTrace;
import io.heddle.framework.packet.Packet;
import io.heddle.v1.AccessChange;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The results and sentences of the analysis. */
class GuardsTest extends GuardedNetwork {
  /** The first stateful ACL of a switch also lets in the replies to its own connections. */
  private static List<String> withReplies(String sentence) {
    return List.of(
        sentence,
        "group db now gets replies from switch front on TCP, UDP, SCTP, ping",
        "group db may gain or lose the replies of outside on TCP, UDP, SCTP, ping, because router port r-pub has neither NAT nor BGP for its source, so the physical network may have no route there");
  }

  @Test
  void aPlanNamesGroupsAndServices() {
    assertEquals(withReplies("group web can now reach group db on TCP 5432"), sentences(SQL));
    assertEquals(
        List.of("port app1 can now reach group db on TCP 5432"),
        sentences("set LogicalSwitchPort app1 port_groups=web"));
    assertEquals(List.of(), sentences("set LogicalSwitch front external_ids.owner=me"));
    assertEquals(
        List.of("group web can no longer reach group db on TCP 5432"),
        sentences(
            "row LogicalRouterPolicy logical_router=r priority=1 match=tcp.dst==5432&&outport==\"r-back\" action=drop"));
    assertEquals(
        List.of(
            "group web can no longer reach outside on all protocols except TCP 80, 443 over IPv4",
            "outside may gain or lose the replies of group web on TCP, UDP, SCTP, ping, because router port r-pub has neither NAT nor BGP for its destination, so the physical network may have no route there"),
        sentences(
            "row Acl port_groups=web direction=from-lport priority=1 action=drop match=inport==@web&&ip4&&ip4.dst!=10.0.0.0/8&&(!tcp||tcp.dst!={80,443})"));
  }

  @Test
  void aPlanNamesNetworksOutside() {
    assertEquals(
        withReplies("outside can now reach group db on TCP 22 from 192.0.2.0/25, 203.0.113.5"),
        sentences(
            "row Acl port_groups=db direction=to-lport priority=1001 action=allow-related match=outport==@db&&tcp.dst==22&&ip4.src=={192.0.2.0/25,203.0.113.5}"));
    assertEquals(
        List.of("group web can no longer reach outside on UDP 53 at 192.0.2.53"),
        sentences(
            "row Acl port_groups=web direction=from-lport priority=1 action=drop match=inport==@web&&udp.dst==53&&ip4.dst==192.0.2.53"));
  }

  @Test
  void aPlanFollowsTranslations() {
    var report =
        change("row Nat routers=r type=dnat external_ip=198.51.100.11 logical_ip=10.0.1.13");
    var sentences = report.getChangesList().stream().map(AccessChange::getSentence).toList();
    assertTrue(
        sentences.contains("outside can now reach port app1 on all protocols at 198.51.100.11"),
        sentences::toString);
    assertFalse(report.getTruncated());
  }

  @Test
  void aRefusalNamesTheRowAndAPacketThatTraceDelivers() {
    holds("rule=never-reaches from=outside to=group:db");
    var result =
        objection(
            "row Acl name=open port_groups=db direction=to-lport priority=1001 match=outport==@db&&tcp.dst==5432 action=allow-related");
    assertEquals("outside never reaches group db", result.getStatement());
    expect(Verdict.BROKEN, "ln reaches db1 on TCP 5432, because ACL open accepts it", result);
    assertEquals("ACL open", name(result.getRow()));
    var example = result.getExample();
    assertEquals(
        "eth 02:00:00:00:00:01 > 0e:00:00:00:00:09 ip 203.0.113.7 > 10.0.2.21 tcp 50000 > 5432",
        example.getPacket());
    var trace =
        PacketTrace.of(
                scene.network(), example.getPort(), Packet.parse(example.getPacket()), List.of())
            .trace();
    assertEquals(
        List.of("db1"), trace.arrivals().stream().map(at -> at.to().logicalPort()).toList());
  }

  @Test
  void aDeletedRowCanBeAtFault() {
    holds("rule=never-reaches from=any to=group:db");
    var result =
        objection("delete Acl name=closed", "set LogicalSwitch front external_ids.owner=me");
    assertTrue(
        result
            .getReason()
            .endsWith(
                "because switch back has no ACL that drops it; the commit deletes ACL closed"),
        result::getReason);
    assertEquals("deleted Acl", name(result.getRow()));
    assertEquals(
        List.of(),
        change("set LogicalSwitch front external_ids.owner=you").getGuardsList(),
        "it was broken before");
  }

  @Test
  void forgedSourcesCountUnlessPortSecurityDropsThem() {
    scene.perform(SQL);
    expect(
        Verdict.BROKEN,
        "app1 reaches db1 on TCP 5432 with the forged source 10.0.1.11, because ACL sql accepts it",
        guard("rule=never-reaches from=port:app1 to=group:db"));
    holds("rule=never-reaches from=port:app1 to=group:db ignore_spoofing=true");
    scene.perform("set LogicalSwitchPort app1 \"port_security=0a:00:00:00:00:13 10.0.1.13\"");
    holds("rule=never-reaches from=port:app1 to=group:db");
  }

  @Test
  void alwaysNeedsBothVersionsAndTheReply() {
    scene.perform(SQL);
    holds("rule=always-reaches from=group:web to=group:db match=tcp.dst==5432");
    expect(
        Verdict.BROKEN,
        "web1 does not reach db1 on TCP 5432, because ACL late drops the reply",
        objection(
            "row Acl name=late switches=front direction=to-lport priority=5 match=ip6&&tcp.src==5432 action=drop"));
    scene.perform("delete Acl name=late");
    assertEquals(Verdict.BROKEN, objection("delete LogicalRouter r").getVerdict());
    scene.perform("delete port db1");
    expect(
        Verdict.NOT_DECIDED,
        "group db has no ports; add some",
        guard("rule=always-reaches from=group:web to=group:db"));
  }

  @Test
  void alwaysDoesNotRelyOnPortsThatCannotGetThePacket() {
    scene.perform(
        "row LogicalSwitchPort name=box logical_switch=back parent_name=db1 tag_request=7 \"addresses=0a:00:00:00:00:22 10.0.2.22\"");
    holds("rule=always-reaches from=port:app1 to=port:box");
    assertEquals(Verdict.NOT_DECIDED, objection("delete port db1").getVerdict());
    scene.perform("port any on front at hv1 addresses unknown");
    assertEquals(
        Verdict.NOT_DECIDED,
        guard("rule=always-reaches from=port:app1 to=port:any via=10.9.0.1").getVerdict());
  }

  @Test
  void servicesAndFloatingAddressesAreFollowed() {
    scene.perform(SQL);
    scene.perform("row LoadBalancer name=sql vips.10.9.0.1:15432=10.0.2.21:5432");
    scene.perform("set LogicalSwitch front load_balancer=sql");
    holds("rule=always-reaches from=group:web to=group:db via=10.9.0.1 match=tcp.dst==15432");
    assertEquals(
        Verdict.BROKEN,
        guard("rule=never-reaches from=group:web to=group:db match=tcp.dst!=5432").getVerdict());
    scene.perform(
        "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.11 logical_ip=10.0.1.11");
    holds("rule=always-reaches from=outside to=group:web via=198.51.100.11 match=tcp.dst==443");
  }

  @Test
  void tenantsAreIsolatedUntilARouterJoinsThem() {
    scene.perform("switch other");
    scene.perform("port o1 on other at hv1 addresses \"0a:31 10.0.3.31\"");
    holds("rule=isolated from=router:r to=switch:other");
    scene.perform("row LogicalRouter name=r2");
    var result =
        objection(
            "row LogicalRouterPort name=r2-other logical_router=r2 mac=0e:03 networks=10.0.3.1/24",
            "row LogicalRouterPort name=r2-front logical_router=r2 mac=0e:04 networks=10.0.1.2/24",
            "row LogicalSwitchPort name=other-r2 logical_switch=other type=router addresses=router options.router-port=r2-other",
            "row LogicalSwitchPort name=front-r2 logical_switch=front type=router addresses=router options.router-port=r2-front");
    assertEquals(Verdict.BROKEN, result.getVerdict());
    assertTrue(name(result.getRow()).startsWith("router port r2-"), result::toString);
  }

  @Test
  void linkLocalAddressesPassAnAclForIpv4() {
    scene.perform(
        "row Acl switches=front direction=to-lport priority=1 match=outport==\"app1\"&&ip4 action=drop");
    var result = guard("rule=never-reaches from=group:web to=port:app1");
    assertEquals(Verdict.BROKEN, result.getVerdict());
    assertTrue(
        result.getExample().getPacket().contains(" > fe80::800:ff:fe00:13 "), result::toString);
  }

  @Test
  void whatTheModelDoesNotCoverIsNotDecided() {
    var closed = "rule=never-reaches from=group:web to=group:db";
    var uncovered =
        List.of(
            List.of(
                "row Acl name=x port_groups=db direction=to-lport priority=1001 match=ip.ttl==9 action=allow"),
            List.of(
                "row Acl name=x port_groups=db direction=to-lport priority=1001 match=tcp.dst==^port action=allow"),
            List.of(
                "row Acl name=x port_groups=db direction=to-lport priority=1000 match=outport==@db&&tcp action=allow"),
            List.of("row Mirror name=x type=lport sink=db1 filter=both"),
            List.of(
                "row LogicalSwitchPort name=x logical_switch=back type=virtual port_groups=db options.virtual-ip=10.0.2.99"),
            List.of("row LogicalSwitchPort name=x logical_switch=front type=switch peer=y"));
    for (var commands : uncovered) {
      holds(closed);
      assertEquals(
          Verdict.NOT_DECIDED,
          objection(commands.toArray(String[]::new)).getVerdict(),
          commands::toString);
      var kind = commands.get(0).split(" ", -1)[1];
      scene.perform("delete " + kind + (kind.equals("Acl") ? " name=x" : " x"));
    }
    expect(
        Verdict.NOT_DECIDED,
        "group dbs does not exist; create it, or name another",
        guard("rule=never-reaches from=outside to=group:dbs"));
    assertEquals(Verdict.NOT_DECIDED, guard(closed + " match=ip4.src==$none").getVerdict());
  }

  @Test
  void deletionsAreCountedWithDependentRows() {
    scene.perform(SQL);
    holds("rule=deletes-at-most rows=ACL limit=1");
    var result = objection("delete PortGroup db");
    assertEquals("no commit deletes more than 1 row of kind ACL", result.getStatement());
    expect(Verdict.BROKEN, "the commit deletes 2, such as ACL closed", result);
    assertEquals(List.of(), change("delete port app1").getGuardsList());
    assertEquals(Verdict.NOT_DECIDED, guard("rule=deletes-at-most rows=Acls").getVerdict());
  }

  @Test
  void aLimitAppliesToTheCommitThatDeletesItsGuard() {
    holds("rule=deletes-at-most limit=0");
    assertEquals(Verdict.BROKEN, objection("delete Guard g", "delete port app1").getVerdict());
    holds("rule=deletes-at-most limit=0");
    assertEquals(List.of(), change("delete Guard g").getGuardsList());
    holds("rule=deletes-at-most limit=0");
    assertEquals(List.of(), change("set Guard g limit=1", "delete port web1").getGuardsList());
  }

  @Test
  void theAclsOfARemotePortProveNothing() {
    scene.perform("row LogicalSwitchPort name=far logical_switch=front type=remote");
    holds("rule=never-reaches from=port:far to=group:db");
    scene.perform(
        "row Acl switches=front direction=from-lport priority=1 match=inport==\"far\" action=drop");
    scene.perform("delete Acl name=closed");
    expect(
        Verdict.NOT_DECIDED,
        "port far is on a remote chassis, so another controller applies its ACLs, services and port security",
        guard("rule=never-reaches from=port:far to=group:db"));
  }

  @Test
  void verifyFindsAclsThatCanNeverMatch() {
    var acl = "row Acl port_groups=db direction=to-lport ";
    Stream.of(
            acl + "name=hidden priority=900 match=outport==@db&&tcp.dst==22 action=allow",
            acl + "name=empty priority=1100 match=tcp&&udp action=allow",
            acl + "name=arp priority=900 match=outport==@db&&arp action=drop",
            acl + "name=later tier=1 priority=2000 match=outport==@db&&udp action=drop",
            acl + "name=passes priority=1100 match=outport==@db&&sctp action=pass",
            acl + "name=passed tier=1 priority=5 match=outport==@db&&sctp action=drop",
            acl + "name=router priority=900 match=tcp action=allow",
            "row Acl switches=front name=early direction=from-lport priority=1 match=outport==\"web1\" action=drop")
        .forEach(scene::perform);
    var hidden = ": earlier ACLs decide about all its packets, such as ACL closed";
    var empty = ": no packet at the ports where it applies fulfils its match";
    assertEquals(
        List.of("early" + empty, "empty" + empty, "hidden" + hidden, "later" + hidden),
        analyzer.verify(store.snapshot()).join().getUnusedAclsList().stream()
            .map(unused -> unused.getAcl() + ": " + unused.getReason())
            .toList());
  }

  @Test
  void aGroupsDefaultIsUsedAlthoughOtherGroupsAcceptEverything() {
    scene.perform("set LogicalSwitchPort db1 port_groups=db port_groups=web");
    scene.perform(
        "row Acl port_groups=web direction=to-lport priority=1002 match=outport==@web&&ip action=allow");
    assertEquals(List.of(), analyzer.verify(store.snapshot()).join().getUnusedAclsList());
    scene.perform(
        "row Acl port_groups=db direction=to-lport priority=1002 match=outport==@db&&ip action=allow");
    assertEquals("closed", analyzer.verify(store.snapshot()).join().getUnusedAcls(0).getAcl());
  }

  @Test
  void aChangeElsewhereRepeatsLittleWork() {
    holds("rule=never-reaches from=outside to=group:db");
    long all = analyzer.queriesRun();
    var before = store.snapshot();
    scene.perform(
        "row Acl port_groups=web direction=to-lport priority=1 match=outport==@web&&udp action=drop");
    assertEquals(List.of(), analyzer.objections(before, store.snapshot()).join());
    assertTrue(analyzer.queriesRun() - all < 10, () -> analyzer.queriesRun() - all + " of " + all);
  }
}
