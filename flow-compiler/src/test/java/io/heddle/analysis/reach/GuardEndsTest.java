package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The ports that count at the ends of a guard. */
class GuardEndsTest extends GuardedNetwork {
  private static final String INDIRECT =
      " is of type virtual or external, so its packets pass other ports";

  @Test
  void portsThatAllLeaveAnEndStillCount() {
    holds("rule=never-reaches from=outside to=group:db");
    var result = objection("set LogicalSwitchPort db1 port_groups=web");
    assertEquals(Verdict.BROKEN, result.getVerdict());
    assertEquals("db1", result.getExample().getReceiver());
    assertTrue(result.getReason().contains("takes all ports out of group db"), result::getReason);
  }

  @Test
  void anEndMayLoseSomePortsAndItsLastVm() {
    holds("rule=never-reaches from=group:web to=group:db");
    assertEquals(List.of(), change("set LogicalSwitchPort web1 port_groups=db").getGuardsList());
    assertEquals(List.of(), change("delete port web1", "delete port db1").getGuardsList());
  }

  @Test
  void alwaysLeavesOutLocalPorts() {
    scene.perform(
        "row LogicalSwitchPort name=meta logical_switch=front type=localport \"addresses=0a:00:00:00:00:02 10.0.1.2\"");
    scene.perform("delete Acl name=closed");
    holds("rule=always-reaches from=switch:front to=port:db1");
    holds("rule=always-reaches from=port:db1 to=router:r");
    scene.perform("delete port ln");
    holds("rule=always-reaches from=any to=port:db1");
    assertEquals(
        Verdict.NOT_DECIDED, guard("rule=always-reaches from=port:db1 to=port:meta").getVerdict());
  }

  @Test
  void externalPortsAreNotDecidedInAnyEnd() {
    scene.perform(
        "row LogicalSwitchPort name=metal logical_switch=back type=external \"addresses=0a:00:00:00:00:22 10.0.2.22\"");
    scene.perform(
        "row LogicalSwitchPort name=vlan logical_switch=back type=localnet addresses=unknown options.network_name=vlan");
    for (var ends :
        List.of(
            "from=group:web to=switch:back",
            "from=router:r to=group:db",
            "from=any to=outside match=ip4.src==10.0.2.22 ignore_spoofing=true")) {
      expect(Verdict.NOT_DECIDED, "port metal" + INDIRECT, guard("rule=never-reaches " + ends));
    }
    holds("rule=never-reaches from=any to=group:db");
    assertEquals(
        Verdict.BROKEN,
        guard("rule=never-reaches from=group:web to=any match=ip4.dst==10.0.2.22").getVerdict());
  }

  @Test
  void theParentsOfAVirtualPortAccountForIt() {
    scene.perform(
        "row LogicalSwitchPort name=vip logical_switch=back type=virtual port_groups=db options.virtual-ip=10.0.2.99 options.virtual-parents=db1,db2");
    var closed = "rule=never-reaches from=group:web to=group:db";
    holds(closed);
    expect(
        Verdict.NOT_DECIDED,
        "port vip" + INDIRECT + "; the commit adds port db2",
        objection("port db2 on back at hv1 addresses \"0a:22 10.0.2.22\""));
    scene.perform("set LogicalSwitchPort db2 port_groups=db");
    holds(closed);
    var opened =
        objection(
            "row Acl port_groups=db direction=to-lport priority=1001 match=ip4.dst==10.0.2.99 action=allow");
    assertTrue(opened.getExample().getPacket().contains("> 10.0.2.99"), opened::toString);
  }
}
