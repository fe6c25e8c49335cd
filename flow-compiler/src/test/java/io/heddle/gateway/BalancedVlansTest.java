package io.heddle.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalancedVlansTest {
  /** hv1 has the router's address in the VLAN. Only the NAT rule names the IP address of a. */
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      switch s
      port b on s at hv1 addresses "0a:0b 10.0.1.11"
      port a on s at hv2 addresses "0a:0a"
      port vlan on s at hv1 addresses unknown
      set LogicalSwitchPort vlan type=localnet options.network_name=tenants
      bind vlan at hv2
      switch pub
      port ln on pub at hv2 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      row LoadBalancer name=l vips.198.51.100.80=10.0.1.10
      set LogicalSwitch s load_balancer=l
      row LogicalRouter name=r load_balancer=l
      row LogicalRouterPort name=r-s logical_router=r mac=0e:01 networks=10.0.1.1/24
      row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24
      row LogicalSwitchPort name=s-r logical_switch=s type=router addresses=router options.router-port=r-s
      row LogicalSwitchPort name=pub-r logical_switch=pub type=router addresses=router options.router-port=r-pub
      row GatewayChassis name=g router_ports=r-pub chassis_name=hv2 priority=20
      row StaticMacBinding logical_port=r-pub ip=198.51.100.9 mac=0c:09
      row StaticMacBinding logical_port=r-s ip=10.0.1.10 mac=0a:0a
      row Nat routers=r type=dnat_and_snat external_ip=198.51.100.66 logical_ip=10.0.1.10 logical_port=a external_mac=0e:66
      """;

  @Test
  void aFloatingIpReachesAPortWithoutIpAddressesOnItsOwnHost() {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    NETWORK.lines().forEach(scene::perform);
    assertEquals(
        List.of("hv2 a: eth 0e:01 > 0a:0a ip 198.51.100.9 > 10.0.1.10 ttl 63 udp 1 > 2"),
        scene.perform("send ln eth 0c:09 > 0e:66 ip 198.51.100.9 > 198.51.100.66 udp 1 > 2"));
    assertEquals(
        List.of("hv2 ln: eth 0e:66 > 0c:09 ip 198.51.100.66 > 198.51.100.9 ttl 63 udp 2 > 1"),
        scene.perform("send a eth 0a:0a > 0e:01 ip 10.0.1.10 > 198.51.100.9 udp 2 > 1"));
  }
}
