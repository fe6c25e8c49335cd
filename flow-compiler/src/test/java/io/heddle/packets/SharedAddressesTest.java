package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that share an address of a provider network on purpose keep their packets. */
class SharedAddressesTest {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      switch pub
      port ln on pub at hv1 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      """;

  private static final String TENANT =
      """
      switch s%1$d
      port a%1$d on s%1$d at hv1 addresses "0a:0a 10.0.0.10"
      row LogicalRouter name=r%1$d
      row LogicalRouterPort name=i%1$d logical_router=r%1$d mac=0e:f1 networks=10.0.0.1/24
      row LogicalSwitchPort name=to-i%1$d logical_switch=s%1$d type=router addresses=router options.router-port=i%1$d
      row LogicalRouterPort name=x%1$d logical_router=r%1$d mac=0e:0%1$d networks=198.51.100.%1$d/24
      row LogicalSwitchPort name=to-x%1$d logical_switch=pub type=router addresses=router options.router-port=x%1$d
      row GatewayChassis name=g%1$d router_ports=x%1$d chassis_name=hv1 priority=1
      row StaticMacBinding logical_port=x%1$d ip=198.51.100.254 mac=0c:fe
      """;

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  SharedAddressesTest() {
    perform(NETWORK);
  }

  private void perform(String commands) {
    commands.lines().forEach(scene::perform);
  }

  @AfterEach
  void thePlanEqualsThatOfARestart() {
    Checks.distinct(scene.network());
    assertEquals(
        Network.of(Features.ALL, scene.snapshot()).hashes().chassis(),
        scene.network().hashes().chassis());
  }

  private void assertArrives(String port, String text, String packet) {
    var lines = scene.perform("send " + packet);
    assertTrue(
        lines.stream().anyMatch(line -> line.startsWith("hv1 " + port) && line.contains(text)),
        lines::toString);
  }

  private void assertRefused(String packet) {
    var lines = scene.perform("send " + packet);
    assertTrue(
        lines.size() == 1 && lines.get(0).matches("dropped at hv1 SWITCH_IN_(ADMISSION|LOOKUP) .*"),
        lines::toString);
  }

  private static String outward(int tenant) {
    return "a%d eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.254 udp 1 > 2".formatted(tenant);
  }

  private void addVm(String name, List<String> addresses, List<String> security) {
    perform("port %s on pub at hv1 addresses unknown".formatted(name));
    var command = new StringBuilder("set LogicalSwitchPort " + name);
    addresses.forEach(one -> command.append(" \"addresses=").append(one).append('"'));
    security.forEach(one -> command.append(" \"port_security=").append(one).append('"'));
    perform(command.toString());
  }

  /** OVSDB clients write sets, so the pair's MAC address can be the first element. */
  @ParameterizedTest
  @CsvSource({"00:00:5e:00:01:07, false", "00:00:5e:00:01:07, true", "02:00:00:00:00:07, true"})
  void vmsSendFromTheMacAddressOfAnAllowedPair(String mac, boolean first) {
    for (int vm = 1; vm <= 2; vm++) {
      var own = "fa:16:3e:00:00:0%1$d 198.51.100.1%1$d".formatted(vm);
      addVm(
          "v" + vm,
          first ? List.of(mac, own) : List.of(own, mac),
          List.of(own, mac + " 198.51.100.7"));
    }
    var frame = " eth " + mac + " > 0c:fe ip 198.51.100.7 > 198.51.100.254 udp 1 > 2";
    assertArrives("ln", "198.51.100.7 >", "v1" + frame);
    assertArrives("ln", "198.51.100.7 >", "v2" + frame);
  }

  @Test
  void vmsClaimFurtherIpAddressesThatBothHave() {
    for (int vm = 1; vm <= 2; vm++) {
      var own =
          "fa:16:3e:00:00:0%1$d 198.51.100.1%1$d 2001:db8::1%1$d 198.51.100.7 2001:db8::7"
              .formatted(vm);
      var both = List.of("00:00:5e:00:01:08 198.51.100.8", own);
      addVm("v" + vm, both, both);
    }
    var request = " > broadcast arp request who-has 198.51.100.254 tell 198.51.100.";
    assertArrives("ln", "tell 198.51.100.7", "v2 eth fa:16:3e:00:00:02" + request + 7);
    assertArrives("ln", "tell 198.51.100.8", "v2 eth 00:00:5e:00:01:08" + request + 8);
    assertArrives(
        "ln",
        "advertise 2001:db8::7",
        "v2 eth fa:16:3e:00:00:02 > 0c:fe ip6 2001:db8::7 > 2001:db8::fe hops 255"
            + " icmp advertise 2001:db8::7 flags 0x60");
  }

  @Test
  void aPairDoesNotTakeTheFirstAddressesOfAnotherVm() {
    var first = "fa:16:3e:00:00:01 198.51.100.11 2001:db8::11";
    var owner = List.of("00:00:5e:00:01:07", first);
    addVm("v1", owner, owner);
    var both = List.of("fa:16:3e:00:00:02 198.51.100.12 198.51.100.11", first);
    addVm("v2", both, both);
    assertRefused("v2 eth fa:16:3e:00:00:01 > 0c:fe ip 198.51.100.11 > 198.51.100.254 udp 1 > 2");
    assertRefused(
        "v2 eth fa:16:3e:00:00:02 > broadcast arp request who-has 198.51.100.9 tell 198.51.100.11");
  }

  /** Either router has the NAT row, so that no order of their claims lets both cases pass. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theRouterWithTheNatRowHasTheVipOfASharedLoadBalancer(int tenant) {
    perform(TENANT.formatted(1) + TENANT.formatted(2));
    perform(
        """
        row LoadBalancer name=lb vips.198.51.100.7:80=10.0.0.10:80
        set LogicalRouter r1 load_balancer=lb
        set LogicalRouter r2 load_balancer=lb
        row Nat routers=r%d type=dnat_and_snat external_ip=198.51.100.7 logical_ip=10.0.0.10
        """
            .formatted(tenant));
    assertArrives("ln", "198.51.100.7 >", outward(tenant));
    assertArrives(
        "ln",
        "is-at 0e:0" + tenant,
        "ln at hv1 eth 0c:fe > broadcast arp request who-has 198.51.100.7 tell 198.51.100.254");
    int other = 3 - tenant;
    assertArrives(
        "a" + other,
        "> 10.0.0.10",
        "ln at hv1 eth 0c:fe > 0e:0%d ip 198.51.100.254 > 198.51.100.7 tcp 9 > 80"
            .formatted(other));
    assertArrives(
        "ln",
        "198.51.100.7 >",
        "a%d eth 0a:0a > 0e:f1 ip 10.0.0.10 > 198.51.100.254 tcp 80 > 9".formatted(other));
  }

  @Test
  void theNatRowOfARouterWithoutTheLoadBalancerIsRefused() {
    perform(TENANT.formatted(1) + TENANT.formatted(2));
    perform(
        """
        row LoadBalancer name=lb vips.198.51.100.7:80=10.0.0.10:80
        set LogicalRouter r1 load_balancer=lb
        row Nat routers=r2 type=dnat_and_snat external_ip=198.51.100.7 logical_ip=10.0.0.10
        """);
    assertRefused(outward(2));
  }

  private void addUnbound(String addresses) {
    perform("port old on pub at hv1 addresses \"" + addresses + '"');
    perform("unbind old");
  }

  @ParameterizedTest
  @CsvSource({
    "0e:a1, 198.51.100.7, type=dnat_and_snat logical_port=a1 external_mac=0e:a1",
    "0e:01, 198.51.100.7, type=dnat_and_snat",
    "0e:01, 198.51.100.7, type=snat",
    "0e:01, 198.51.100.1, type=snat"
  })
  void aPortWithoutAHostReservesTheAddressOfANatRow(String mac, String ip, String nat) {
    addUnbound(mac + " " + ip);
    perform(TENANT.formatted(1));
    perform("row Nat routers=r1 logical_ip=10.0.0.10 external_ip=" + ip + " " + nat);
    assertArrives("ln", "eth " + mac + " > 0c:fe ip " + ip + " >", outward(1));
    assertArrives(
        "a1",
        "> 10.0.0.10",
        "ln at hv1 eth 0c:fe > %s ip 198.51.100.254 > %s udp 2 > 1".formatted(mac, ip));
    assertArrives(
        "ln",
        "is-at " + mac,
        "ln at hv1 eth 0c:fe > broadcast arp request who-has " + ip + " tell 198.51.100.254");
    perform("bind old at hv1");
    var lines = scene.perform("send " + outward(1));
    assertTrue(lines.stream().allMatch(line -> line.startsWith("dropped")), lines::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0a:77 198.51.100.7", "0e:01 198.51.100.77"})
  void aStoppedVmKeepsItsAddresses(String addresses) {
    addUnbound(addresses);
    perform(TENANT.formatted(1));
    perform("row Nat routers=r1 type=snat logical_ip=10.0.0.10 external_ip=198.51.100.7");
    var lines = scene.perform("send " + outward(1));
    assertTrue(lines.stream().allMatch(line -> line.startsWith("dropped")), lines::toString);
  }
}
