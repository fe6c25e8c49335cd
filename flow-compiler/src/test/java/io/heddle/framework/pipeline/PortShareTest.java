package io.heddle.framework.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A VM that floods the controller with one kind of packet costs no other port its answers. */
class PortShareTest {
  private static final List<String> NETWORK =
      List.of(
          "host hv1 geneve 192.0.2.1",
          "switch s1",
          "switch s2",
          "row DhcpOptions cidr=10.0.1.0/24",
          "row Dns records.a.example.org=10.0.1.10 external_ids.id=names",
          "row LogicalRouter name=r",
          "row LogicalRouterPort name=r1 logical_router=r mac=0e:01 networks=fd00:1::1/64"
              + " ipv6_ra_configs.address_mode=slaac",
          "row LogicalRouterPort name=r2 logical_router=r mac=0e:02 networks=fd00:2::1/64"
              + " ipv6_ra_configs.address_mode=slaac",
          "port vm on s1 at hv1 addresses \"0a:0a 10.0.1.10\"",
          "port c1 on s1 addresses \"0c:01 10.0.1.21\"",
          "port c2 on s1 addresses \"0c:02 10.0.1.22\"",
          "port neighbour on s1 at hv1 addresses \"0a:0b 10.0.1.11\"",
          "port stranger on s2 at hv1 addresses \"0a:0c 10.0.1.12\"",
          "row LogicalSwitchPort name=s1-r logical_switch=s1 type=router options.router-port=r1",
          "row LogicalSwitchPort name=s2-r logical_switch=s2 type=router options.router-port=r2",
          "set LogicalSwitchPort c1 parent_name=vm tag_request=1",
          "set LogicalSwitchPort c2 parent_name=vm tag_request=2",
          // 31 times the key of a switch, and the key of the port, are the same sum for both.
          "set LogicalSwitchPort neighbour options.requested-tnl-key=32",
          "set LogicalSwitchPort stranger options.requested-tnl-key=1",
          "set LogicalSwitch s1 dns_records=external_ids.id=names other_config.mcast_snoop=true",
          "set LogicalSwitch s2 dns_records=external_ids.id=names other_config.mcast_snoop=true");

  private static final List<String> PORTS = List.of("vm", "c1", "c2", "neighbour", "stranger");

  @ParameterizedTest
  @EnumSource(names = {"DHCP", "DNS", "MULTICAST_GROUPS", "ROUTER_SOLICITATION"})
  void eachPortHasALimitOfItsOwn(Punt reason) {
    var scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
    NETWORK.forEach(scene::perform);
    for (var port : PORTS) {
      scene.perform("set LogicalSwitchPort " + port + " dhcpv4_options=cidr=10.0.1.0/24");
    }
    long limits =
        scene
            .network()
            .plan(scene.network().chassis().iterator().next())
            .flatMap(unit -> unit.flows().stream())
            .filter(flow -> flow.match().get(Field.INPORT).isPresent())
            .flatMap(flow -> flow.punt().stream())
            .filter(punt -> punt.reason() == reason)
            .map(Action.Punt::limit)
            .distinct()
            .count();
    // Names are also asked for through the two router ports.
    assertEquals(PORTS.size() + (reason == Punt.DNS ? 2 : 0), limits);
  }
}
