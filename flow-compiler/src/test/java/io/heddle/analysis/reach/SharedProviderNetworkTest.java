package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.topology.Presence;
import io.heddle.model.Eventually;
import io.heddle.model.Thorough;
import io.heddle.model.problem.Problems;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Guards about the tenants of one provider network agree with the packets. */
class SharedProviderNetworkTest extends GuardedNetwork {
  private static final String TENANT =
      """
      switch s#
      port v# on s# at hv1 addresses "1a:# 10.1.@.11 fd01:@::11"
      row LogicalRouter name=r#
      row LogicalRouterPort name=r#-in logical_router=r# mac=1e:# networks=10.1.@.1/24 networks=fd01:@::1/64
      row LogicalRouterPort name=r#-pub logical_router=r# mac=2e:# networks=198.51.100.@/24 networks=2001:db8::@/64
      row LogicalSwitchPort name=in-r# logical_switch=s# type=router addresses=router options.router-port=r#-in
      row LogicalSwitchPort name=pub-r# logical_switch=pub type=router addresses=router options.router-port=r#-pub
      row GatewayChassis name=g# router_ports=r#-pub chassis_name=hv2 priority=20
      row StaticRoute logical_router=r# ip_prefix=0.0.0.0/0 nexthop=198.51.100.254
      row Nat routers=r# type=snat external_ip=198.51.100.@ logical_ip=10.1.@.0/24
      row Nat routers=r# type=snat external_ip=2001:db8::@ logical_ip=fd01:@::/64
      """;

  private static final String APART = "rule=never-reaches from=port:web1 to=port:v02 via=10.1.2.11";

  private record Client(String port, String mac, String router, String ip4, String ip6) {}

  private static final List<Client> CLIENTS =
      List.of(
          new Client("ln at hv2", "0c:fe", "2e:02", "198.51.100.254", "2001:db8::254"),
          new Client("p", "0a:31", "2e:02", "198.51.100.231", "2001:db8::231"),
          new Client("v03", "1a:03", "1e:03", "10.1.3.11", "fd01:3::11"),
          new Client("w", "0a:32", "1e:02", "10.1.2.12", "fd01:2::12"));

  private void tenant(int number) {
    var rows = TENANT.replace("#", "%02d".formatted(number)).replace("@", "" + number);
    rows.lines().forEach(scene::perform);
  }

  /** Returns the packet that a port gets, also by way of the physical network. */
  private Optional<Packet> carry(String from, Packet packet, String to) {
    for (var line : scene.perform("send " + from + " " + packet)) {
      var parts = line.split(": ", 2);
      if (parts[0].endsWith(" " + to)) {
        return Optional.of(Packet.parse(parts[1]));
      } else if (parts[0].endsWith(" ln") && !from.startsWith("ln")) {
        var other = parts[0].startsWith("hv1") ? "hv2" : "hv1";
        return carry("ln at " + other, Packet.parse(parts[1]), to);
      }
    }
    return Optional.empty();
  }

  private static Packet reply(Packet request) {
    var text = request.toString().replaceFirst(" (ttl|hops) \\d+", "");
    return Packet.parse(text.replaceAll("(\\S+) > (\\S+)", "$2 > $1") + " flags 0x12");
  }

  /** Opens a connection to the address of r02, and returns whether v02 answers it. */
  private boolean connects(Client client, boolean six, int port) {
    var addresses =
        six ? "ip6 " + client.ip6() + " > 2001:db8::2" : "ip " + client.ip4() + " > 198.51.100.2";
    var request =
        Packet.parse(
            "eth %s > %s %s tcp %d > %d"
                .formatted(
                    client.mac(),
                    client.router(),
                    addresses,
                    4000 + CLIENTS.indexOf(client),
                    port));
    return carry(client.port(), request, "v02")
        .flatMap(arrived -> carry("v02", reply(arrived), client.port().split(" ", -1)[0]))
        .filter(back -> back.get(Field.TCP_SRC).equals(Optional.of(Bits.of(port))))
        .isPresent();
  }

  @Test
  void aPortForwardOnTheAddressOfARouterIsDecided() {
    assertForwards(3, true);
  }

  @ParameterizedTest
  @Thorough
  @CsvSource({"0, true", "1, true", "1, false"})
  void theNumberOfRoutersChangesNoVerdict(int beyondTheLimit, boolean balancer) {
    assertForwards(Presence.KNOWN_ROUTERS + beyondTheLimit, balancer);
  }

  private void assertForwards(int routers, boolean balancer) {
    for (int i = 2; i <= routers; i++) {
      tenant(i);
    }
    var rows =
        """
        port p on pub at hv1 addresses "0a:31 198.51.100.231 2001:db8::231"
        port w on s02 at hv1 addresses "0a:32 10.1.2.12 fd01:2::12"
        row MacBinding logical_port=r02-pub ip=198.51.100.254 mac=0c:fe
        row MacBinding logical_port=r02-pub ip=2001:db8::254 mac=0c:fe
        """;
    var forward =
        balancer
            ? """
            row LoadBalancer name=f vips.198.51.100.2:2222=10.1.2.11:22 vips.[2001:db8::2]:2222=[fd01:2::11]:22
            set LogicalRouter r02 load_balancer=f
            """
            : """
            row Nat routers=r02 type=dnat external_ip=198.51.100.2 logical_ip=10.1.2.11 match=tcp.dst==2222
            row Nat routers=r02 type=dnat external_ip=2001:db8::2 logical_ip=fd01:2::11 match=tcp.dst==2222
            """;
    (rows + forward).lines().forEach(scene::perform);
    for (var client : CLIENTS) {
      for (boolean six : List.of(false, true)) {
        assertTrue(connects(client, six, 2222), client::toString);
        assertFalse(connects(client, six, 23), client::toString);
      }
    }
    for (var client : CLIENTS) {
      var name = client.port().split(" ", -1)[0];
      for (var via : List.of("198.51.100.2", "2001:db8::2")) {
        var source = via.contains(":") ? "ip6.src==" + client.ip6() : "ip4.src==" + client.ip4();
        var guard =
            "from=port:%s to=port:v02 via=%s match=%s&&tcp.dst==".formatted(name, via, source);
        holds(guard + "2222 rule=always-reaches");
        is(Verdict.BROKEN, guard + "2222 rule=never-reaches");
        is(Verdict.BROKEN, guard + "23 rule=always-reaches");
        // A neighbour can send any packet to the server's MAC address.
        is(name.equals("w") ? Verdict.BROKEN : Verdict.HOLDS, guard + "23 rule=never-reaches");
      }
    }
  }

  private void is(Verdict verdict, String fields) {
    var result = guard(fields);
    assertEquals(verdict, result.getVerdict(), result::toString);
  }

  private boolean reachesTheOtherTenant() {
    var packet = Packet.parse("eth 0a:11 > 0e:01 ip 10.0.1.11 > 10.1.2.11 udp 1 > 2");
    return carry("web1", packet, "v02").isPresent();
  }

  /** The addresses are those of the router's port, and of its distributed floating IP. */
  @ParameterizedTest
  @ValueSource(strings = {"2e:02", "2e:99"})
  void aLearnedAddressCanLeadIntoAnotherRouter(String mac) {
    tenant(2);
    scene.perform(
        "row Nat routers=r02 type=dnat_and_snat external_ip=198.51.100.99 logical_ip=10.1.2.11"
            + " logical_port=v02 external_mac=2e:99");
    scene.perform("row MacBinding logical_port=r-pub ip=198.51.100.254 mac=0c:fe");
    assertFalse(reachesTheOtherTenant());
    holds(APART);
    scene.perform("set MacBinding ip=198.51.100.254 mac=" + mac);
    assertTrue(reachesTheOtherTenant());
    var result = guard(APART);
    assertEquals(Verdict.NOT_DECIDED, result.getVerdict());
    assertTrue(
        result.getReason().contains("r02-pub may be its next hop by a learned"), result::toString);
    scene.perform("delete MacBinding ip=198.51.100.254");
    holds(APART);
  }

  @Test
  void aLearnedAddressCanLeadToAVmThatMayNotUseIt() {
    var addresses = "0a:00:00:00:00:31 198.51.100.231 203.0.113.7";
    scene.perform("port p on pub at hv2 addresses \"0a:31 198.51.100.231\"");
    scene.perform("set LogicalSwitchPort p \"port_security=" + addresses + "\"");
    var guard = "rule=never-reaches from=port:web1 to=port:p via=203.0.113.7";
    holds(guard);
    scene.perform("row MacBinding logical_port=r-pub ip=198.51.100.254 mac=0a:31");
    var packet = Packet.parse("eth 0a:11 > 0e:01 ip 10.0.1.11 > 203.0.113.7 udp 1 > 2");
    assertTrue(carry("web1", packet, "p").isPresent());
    is(Verdict.NOT_DECIDED, guard);
  }

  @Test
  void theRightAddressOfAFloatingIpChangesNoVerdict() {
    tenant(2);
    tenant(3);
    scene.perform("row Nat routers=r02 type=dnat external_ip=198.51.100.99 logical_ip=10.1.2.11");
    scene.perform("row MacBinding logical_port=r03-pub ip=198.51.100.99 mac=2e:02");
    holds("rule=always-reaches from=port:v03 to=port:v02 via=198.51.100.99 match=tcp");
  }

  @Test
  void theGuardBecomesAProblemWhenTheAddressIsLearned() {
    tenant(2);
    holds(APART);
    var problems = new Problems();
    var watch = new GuardWatch(store, analyzer, problems);
    try {
      // The analysis answers in order, so the first check has ended after this one.
      analyzer.guards(store.snapshot()).join();
      scene.perform("row MacBinding logical_port=r-pub ip=198.51.100.254 mac=2e:02");
      Eventually.eventually("a problem", () -> !problems.list().isEmpty());
    } finally {
      watch.close();
    }
  }
}
