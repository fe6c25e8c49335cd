package io.heddle.feature.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A packet between a router and the counting switch passes exactly one counting flow. */
class RouterCountersTest {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      host gw1 geneve 192.0.2.3
      host gw2 geneve 192.0.2.4
      switch s1
      port a on s1 at hv1 addresses "0a:0a 10.0.1.10 fd00:1::a"
      port b on s1 at hv2 addresses "0a:0b 10.0.1.11"
      switch pub
      set LogicalSwitch pub other_config.count_routers=true
      port ln on pub at gw1 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      bind ln at gw2
      bind ln at hv2
      port x on pub at gw1 addresses "0c:09 198.51.100.9 2001:db8::9"
      row LogicalRouter name=r
      row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24 networks=fd00:1::1/64
      row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24 networks=2001:db8::1/64
      row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router options.router-port=r-s1
      row LogicalSwitchPort name=pub-r logical_switch=pub type=router addresses=router options.router-port=r-pub
      row GatewayChassis name=g1 router_ports=r-pub chassis_name=gw1 priority=20
      row GatewayChassis name=g2 router_ports=r-pub chassis_name=gw2 priority=10
      row Nat routers=r type=snat external_ip=198.51.100.1 logical_ip=10.0.1.0/24
      row Nat routers=r type=dnat_and_snat external_ip=2001:db8::a logical_ip=fd00:1::a
      row Nat routers=r type=dnat_and_snat external_ip=198.51.100.11 logical_ip=10.0.1.11 logical_port=b external_mac=0e:1b
      row LoadBalancer name=l protocol=udp vips.198.51.100.80:80=10.0.1.10:8080
      set LogicalRouter r load_balancer=l
      """;

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);

  /** The priority and the direction of each counting flow that a packet passes. */
  private List<String> counted(String packet) {
    var trace = scene.perform("trace " + packet);
    // Only this leaves the connection for the reply.
    scene.perform("send " + packet);
    return trace.stream()
        .flatMap(String::lines)
        .map(String::strip)
        .filter(line -> line.matches("COUNT \\d.*"))
        .map(line -> line.split(" ", -1)[1] + (line.contains("eth_src") ? " sent" : " received"))
        .toList();
  }

  @Test
  void eachPacketCountsOnceForItsMostSpecificRow() {
    NETWORK.lines().forEach(scene::perform);
    // The last three wait for their next hop.
    var ways =
        """
        10 sent      | a eth 0a:0a > 0e:01 ip 10.0.1.10 > 198.51.100.9 udp 4000 > 700
        10 received  | x eth 0c:09 > 0e:09 ip 198.51.100.9 > 198.51.100.1 udp 700 > 4000
        20 sent      | a eth 0a:0a > 0e:01 ip6 fd00:1::a > 2001:db8::9 udp 4000 > 700
        20 received  | x eth 0c:09 > 0e:09 ip6 2001:db8::9 > 2001:db8::a udp 700 > 4000
        20 sent      | b eth 0a:0b > 0e:01 ip 10.0.1.11 > 198.51.100.9 udp 4000 > 700
        20 received  | ln at hv2 eth 0c:09 > 0e:1b ip 198.51.100.9 > 198.51.100.11 udp 700 > 4000
        30 received  | x eth 0c:09 > 0e:09 ip 198.51.100.9 > 198.51.100.80 udp 5000 > 80
        30 sent      | a eth 0a:0a > 0e:01 ip 10.0.1.10 > 198.51.100.9 udp 8080 > 5000
        10 sent      | a eth 0a:0a > 0e:01 ip 10.0.1.10 > 198.51.100.99 udp 4000 > 700
        20 sent      | a eth 0a:0a > 0e:01 ip6 fd00:1::a > 2001:db8::99 udp 4000 > 700
        20 sent      | b eth 0a:0b > 0e:01 ip 10.0.1.11 > 198.51.100.99 udp 4000 > 700
        """
            .lines()
            .map(line -> line.split(" *\\| ", -1))
            .toList();
    assertEquals(
        ways.stream().map(way -> List.of(way[0])).toList(),
        ways.stream().map(way -> counted(way[1])).toList());

    scene.perform("set LogicalSwitch pub other_config.count_routers=false");
    assertEquals(List.of(), counted(ways.getFirst()[1]));
  }
}
