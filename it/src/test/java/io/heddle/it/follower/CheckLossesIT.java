package io.heddle.it.follower;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import io.heddle.model.ovn.DeliberateDifference;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * {@code heddlectl migrate check} names each loss for a user of OVN, but only where it can occur.
 */
class CheckLossesIT extends FollowerTestBase {
  /** Each row is one value away from a loss. */
  private static final String HARMLESS =
      """
      nb ls-add s -- ls-add plain -- ls-add pub -- lr-add r -- lr-add other \\
        -- lsp-add s vm -- lsp-add plain parent -- lsp-add pub public -- lsp-add pub ln -- lsp-set-type ln localnet \\
        -- lsp-set-addresses ln unknown -- lsp-set-port-security vm 02:00:00:00:00:01 -- lsp-set-options vm requested-chassis=a,b \\
        -- lrp-add r r-s 02:00:00:00:01:01 10.0.1.1/24 -- lrp-add r r-pub 02:00:00:00:01:02 10.0.2.1/24 \\
        -- lrp-add r r-far 02:00:00:00:01:03 10.0.3.1/24 -- lrp-add other other-s 02:00:00:00:01:04 10.0.1.2/24 \\
        -- lsp-add s s-r -- set Logical_Switch_Port s-r type=router options:router-port=r-s \\
        -- set Logical_Router r options:mcast_relay=true -- set Logical_Router other options:mcast_relay=true \\
        -- --stateless lr-nat-add r dnat_and_snat 10.0.3.9 10.0.1.9 -- lb-add web 10.96.0.1:80 10.0.1.9:80 \\
        -- create Address_Set name=known addresses=10.0.0.1 -- mirror-add m gre 1 to-lport 192.0.2.9
      nb pg-add vms vm public -- lsp-attach-mirror parent m
      nb acl-add vms to-lport 1 'outport == @vms && ip' drop -- acl-add vms to-lport 2 tcp allow-related \\
        -- --name=strangers acl-add plain from-lport 1 'ip4.src != $known' allow -- acl-add plain from-lport 2 udp reject
      """;

  private static final String LOSING =
      """
      nb pg-set-ports vms vm public ln -- acl-add plain to-lport 1 ip drop -- clear Address_Set known addresses \\
        -- lsp-set-port-security vm '02:00:00:00:00:01 10.0.1.9' -- lsp-set-addresses vm unknown \\
        -- set NAT $(nb --bare --columns=_uuid list NAT) allowed_ext_ips=$(nb get Address_Set known _uuid) \\
        -- set Logical_Switch pub other_config:mcast_snoop=true -- set Logical_Switch plain other_config:vlan-passthru=true \\
        -- lr-lb-add r web -- lrp-set-gateway-chassis r-s a -- lrp-set-gateway-chassis r-far a \\
        -- lsp-add pub pub-r -- set Logical_Switch_Port pub-r type=router options:router-port=r-pub \\
        -- lsp-add s s-other -- set Logical_Switch_Port s-other type=router options:router-port=other-s \\
        -- set Logical_Router_Port other-s options:reside-on-redirect-chassis=true 'networks="fd00::1/64"' \\
        -- ls-add vlan -- lsp-add vlan wire -- lsp-set-type wire localnet -- acl-add vlan to-lport 1 ip drop \\
        -- lsp-add s child parent 5 -- lsp-set-options public requested-chassis=a,b \\
        -- lsp-add pub ln2 -- set Logical_Switch_Port ln2 type=localnet options:mcast_flood_reports=true
      """;

  private static final String CONCERNED =
      """
      DISTRIBUTED_SERVICES r
      IPV6_ON_KERNELS other-s
      LEARNING vm
      MIRRORED_PARENTS parent
      MOVING_IN_PROVIDER_NETWORKS public
      NAT_BESIDE_ROUTED_VLANS r
      NEGATED_EMPTY_SETS strangers
      RESIDENT_PORTS other-s
      ROUTED_VLANS r-pub
      SEVERAL_GATEWAY_PORTS r
      SEVERAL_PROVIDER_NETWORKS pub
      SEVERAL_RELAYS other-s and 1 more
      TAGGED_FILTERS plain
      TAGGED_REJECTS plain
      """;

  @Test
  void lossesFollowFromValues() {
    ovn = new RunningOvn(RunningOvn.Version.INSTALLED, folder);
    ovn.run(HARMLESS);
    assertEquals(List.of(), losses());
    ovn.run(LOSING);
    assertEquals(CONCERNED.lines().toList(), losses());
  }

  @Test
  void ordinaryServicesAreNoLoss() {
    ovn = new RunningOvn(RunningOvn.Version.INSTALLED, folder);
    ovn.run(
        """
        nb lr-add r -- lrp-add r in 02:00:00:00:01:01 10.0.1.1/24 -- lrp-add r out 02:00:00:00:01:02 10.0.2.1/24 \\
          -- lrp-set-gateway-chassis out a -- lb-add inner 10.0.2.80:80 10.0.1.9:80 -- lb-add outer 10.0.2.81:80 10.0.2.9:80 \\
          -- lr-add q -- lrp-add q q-vlan 02:00:00:00:01:03 10.0.3.1/24 -- ls-add vlan -- lsp-add vlan ln -- lsp-set-type ln localnet \\
          -- lsp-add vlan vlan-q -- set Logical_Switch_Port vlan-q type=router options:router-port=q-vlan
        nb lr-lb-add r inner -- lr-lb-add r outer -- lr-lb-add q inner -- ls-lb-add vlan inner
        """);
    assertEquals(List.of("ROUTED_VLANS q-vlan"), losses());

    ovn.run("nb lr-policy-add r 1 udp reroute 10.0.1.5 -- ls-lb-del vlan inner");
    assertEquals(
        List.of("DISTRIBUTED_SERVICES r", "ROUTED_VLANS q-vlan", "TRANSLATED_WITHOUT_GATEWAY q"),
        losses());
  }

  @Test
  void addedRoutesAreALossOnlyForIpv6() {
    ovn = new RunningOvn(RunningOvn.Version.INSTALLED, folder);
    ovn.run(
        "nb lr-add r -- set Logical_Router r options:chassis=a -- --add-route lr-nat-add r dnat_and_snat 192.0.2.9 10.0.1.9 -- lr-nat-add r dnat_and_snat 2001:db8::8 fd00::8");
    assertEquals(List.of(), losses());
    ovn.run("nb --add-route lr-nat-add r dnat_and_snat 2001:db8::9 fd00::9");
    assertEquals(List.of("ADDED_IPV6_ROUTES r"), losses());
  }

  /** Neutron sets the option there if the external network is a VLAN. */
  @Test
  void gatewayPortLosesNothingByResidingOnItsGateway() {
    ovn = new RunningOvn(RunningOvn.Version.INSTALLED, folder);
    ovn.run(
        "nb lr-add r -- lrp-add r out 02:00:00:00:01:02 10.0.2.1/24 -- lrp-set-gateway-chassis out a -- lrp-set-options out reside-on-redirect-chassis=true");
    assertEquals(List.of(), losses());
  }

  /** Returns the condition of each reported loss, with its rows. */
  private List<String> losses() {
    var answer = FollowingController.alone("migrate", "check", "--json", ovn.northbound());
    assertEquals(0, answer.status(), answer.output());
    var found = new TreeSet<String>();
    for (var element :
        JsonParser.parseString(answer.output()).getAsJsonObject().getAsJsonArray("differences")) {
      var problem = element.getAsJsonObject();
      DeliberateDifference.all().stream()
          .filter(
              one ->
                  problem
                      .get("message")
                      .getAsString()
                      .startsWith(one.effect().word() + ": " + one.text().replace("`", "")))
          .forEach(one -> found.add(one.rows() + " " + problem.get("name").getAsString()));
    }
    return List.copyOf(found);
  }
}
