package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.FormatVersion;
import io.heddle.packets.Installation;
import io.heddle.v1.GuardResult.Verdict;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Packets that pass until an upgraded cluster gets strict filters, and the guards that rely on
 * them.
 */
class StrictFiltersTest extends GuardedNetwork {
  private static final String REQUEST =
      "send app1 eth 0a:13 > 0e:01 ip 10.0.1.13 > 10.0.2.21 udp 9 > 53";
  private static final String REPLY =
      "send db1 eth 0a:21 > 0e:02 ip 10.0.2.21 > 10.0.1.13 udp 53 > 9";

  StrictFiltersTest() {
    super(Installation.ofFormat(FormatVersion.STRICT_FILTERS - 1));
  }

  @Test
  void repliesToAGatewayOnAnotherHost() {
    perform("delete GatewayChassis name=g", "set LogicalRouter r options.chassis=hv1");
    acceptOnlyRequests("back", "allow-related");
    replyEnds("hv1 app1:", Verdict.NOT_DECIDED);
  }

  @Test
  void repliesThatOnlyALoadBalancerTracks() {
    perform(
        "row LoadBalancer name=l vips.10.0.9.9:80=10.0.2.21:80",
        "set LogicalSwitch back load_balancer=l");
    acceptOnlyRequests("back", "allow");
    replyEnds("hv1 app1:", Verdict.BROKEN);
  }

  @Test
  void routedRepliesIntoAProviderNetwork() {
    perform(
        "port vlan on front at hv1 addresses unknown",
        "set LogicalSwitchPort vlan type=localnet options.network_name=tenants",
        "bind vlan at hv2");
    acceptOnlyRequests("front", "allow-related");
    replyEnds("hv2 vlan:", Verdict.NOT_DECIDED);
  }

  @Test
  void answersToRejectedPackets() {
    perform("row Acl switches=front direction=to-lport priority=1 action=reject match=ip");
    ends(REQUEST, "hv1 app1:");
  }

  @Test
  void rarpOfSecuredPorts() {
    perform("set LogicalSwitchPort app1 \"port_security=0a:00:00:00:00:13 10.0.1.13\"");
    ends("send app1 eth 0a:13 > broadcast type 0x8035 \"RARP\"", "hv1 web1:");
  }

  @Test
  void errorsThatStatelessNatDoesNotSelect() {
    perform(
        "row Nat routers=r type=dnat_and_snat external_ip=198.51.100.10 logical_ip=10.0.1.13 options.stateless=true match=udp");
    ends(
        "send ln at hv2 eth 0c:fe > 0e:09 ip 203.0.113.1 > 198.51.100.10 icmp type 11"
            + " data 000000004500001c0000000001115390c633640acb00710907d1829b00080000",
        "hv1 app1:");
  }

  private void acceptOnlyRequests(String logicalSwitch, String action) {
    var acl = "row Acl direction=to-lport switches=" + logicalSwitch;
    perform(
        "delete Acl name=closed",
        acl + " priority=1 match=ip action=drop",
        acl + " priority=2 match=udp.dst==53 action=" + action);
  }

  private void replyEnds(String receiver, Verdict afterwards) {
    holds("rule=always-reaches from=port:app1 to=port:db1 match=udp.dst==53&&udp.src==9");
    assertTrue(arrives(REQUEST, "hv2 db1:"));
    ends(REPLY, receiver);
    assertEquals(afterwards, analyzer.guards(store.snapshot()).join().get(0).getVerdict());
  }

  private void ends(String send, String receiver) {
    assertTrue(arrives(send, receiver), "before the upgrade");
    perform("format " + FormatVersion.VERSION + " lenient");
    assertTrue(arrives(send, receiver), "after the upgrade");
    perform("row NbGlobal options.strict_filters=true");
    assertFalse(arrives(send, receiver), "with the option");
  }

  private boolean arrives(String send, String receiver) {
    return scene.perform(send).stream().anyMatch(line -> line.startsWith(receiver));
  }

  private void perform(String... commands) {
    Stream.of(commands).forEach(scene::perform);
  }
}
