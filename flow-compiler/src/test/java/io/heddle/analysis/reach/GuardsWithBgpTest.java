package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import org.junit.jupiter.api.Test;

/** Guards hold only if no route of a peer and no machine of an EVPN fabric can break them. */
class GuardsWithBgpTest extends GuardedNetwork {
  private static final String PEER = "row BgpPeer name=spine address=192.0.2.254 local_as=65000";

  @Test
  void aPeerMayDivertPacketsOnlyIfItsFilterNamesTheirNetwork() {
    scene.perform("delete Acl name=closed");
    scene.perform("set LogicalRouter r options.dynamic-routing=true");
    scene.perform(PEER);
    holds("rule=always-reaches from=group:web to=group:db");
    scene.perform("set BgpPeer spine \"learn_filter=10.0.0.0/8 le 32\"");
    holds("rule=always-reaches from=group:web to=group:db");
    var result = objection("set BgpPeer spine \"learn_filter=10.0.2.0/24 le 32\"");
    assertEquals(Verdict.NOT_DECIDED, result.getVerdict());
    assertTrue(result.getReason().contains("spine"), result::getReason);

    var always = "rule=always-reaches from=group:web to=group:db";
    scene.perform("set BgpPeer spine learn_filter=0.0.0.0/0 learn_filter=::/0");
    holds(always);
    scene.perform(
        "set BgpPeer spine \"learn_filter=deny 10.0.0.0/16 le 32\" \"learn_filter=deny fd00::/16 le 128\"");
    holds(always);
    scene.perform("set BgpPeer spine \"learn_filter=10.0.2.0/24 le 25\"");
    assertEquals(Verdict.NOT_DECIDED, guard(always).getVerdict());
  }

  @Test
  void aLearnedRouteMayLeadOutside() {
    scene.perform("delete StaticRoute ip_prefix=0.0.0.0/0");
    scene.perform(PEER);
    holds("rule=never-reaches from=group:db to=outside match=ip4.dst==203.0.113.0/24");
    assertEquals(
        Verdict.NOT_DECIDED,
        objection("set LogicalRouter r options.dynamic-routing=true").getVerdict());
    holds("rule=never-reaches from=outside to=group:db");
  }

  @Test
  void theFabricOfEvpnIsOutside() {
    scene.perform(PEER + " families=evpn");
    scene.perform("switch far");
    scene.perform("set LogicalSwitch far other_config.dynamic-routing-vni=7");
    scene.perform("delete port ln");
    scene.perform("delete Acl name=closed");
    holds("rule=never-reaches from=outside to=group:db");

    scene.perform("set LogicalSwitch front other_config.dynamic-routing-vni=8");
    for (var ends : new String[] {"from=outside to=group:db", "from=group:db to=outside"}) {
      expect(
          Verdict.NOT_DECIDED,
          "switch front extends into a fabric by EVPN",
          guard("rule=never-reaches " + ends));
    }
  }

  @Test
  void theOtherZonesOfATransitRouterAreOutside() {
    scene.perform("delete port ln");
    scene.perform("delete Acl name=closed");
    holds("rule=never-reaches from=outside to=group:db");
    scene.perform(
        "row LogicalRouterPort name=r-far logical_router=r mac=0e:77 networks=100.65.0.1/30"
            + " options.requested-chassis=far");
    expect(
        Verdict.NOT_DECIDED,
        "router r has ports in other zones",
        guard("rule=never-reaches from=outside to=group:db"));
  }
}
