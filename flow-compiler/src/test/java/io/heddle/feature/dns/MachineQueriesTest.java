package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MachineQueriesTest {
  private static final String QUERY =
      "eth %s > %s ip 10.0.1.70 > 198.51.100.53 udp 9 > 53 data 0001";

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);

  private UUID chassis(String name) {
    return store.snapshot().index(Chassis.class, "name", name).iterator().next();
  }

  /** What a host sends to the controller when a query arrives from the physical network. */
  private List<Punt> asked(String host, String from, String to) {
    var chassis = chassis(host);
    var sign = Packet.of(new byte[Packet.SHORTEST]);
    var present =
        Tracer.trace(scene.fabric(), LearnedState.NOTHING, chassis, Table.PRESENCE, Map.of(), sign);
    int uplink =
        store.snapshot().index(PortBinding.class, "chassis", chassis.toString()).stream()
            .flatMap(uuid -> store.snapshot().get(PortBinding.class, uuid).stream())
            .filter(claim -> claim.getLogicalPort().equals("ln"))
            .mapToInt(PortBinding::getOfport)
            .findFirst()
            .orElseThrow();
    var query = Packet.parse(QUERY.formatted(from, to));
    return Tracer.trace(scene.fabric(), present.learned(), chassis, uplink, query)
        .handovers()
        .stream()
        .map(copy -> copy.why().reason())
        .filter(reason -> reason == Punt.DNS)
        .toList();
  }

  /** Queries to a name server elsewhere arrive at the router, others where DHCP is answered. */
  @Test
  void hostsThatReceiveQueriesAnswerThem() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "host hv2 geneve 192.0.2.2",
            "host hv3 geneve 192.0.2.3",
            "row Dns records.vm=10.0.1.10",
            "switch s1",
            "port a on s1 at hv1 addresses \"0a:0a 10.0.1.10\"",
            "port ln on s1 at hv1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "bind ln at hv2",
            "bind ln at hv3",
            "row LogicalRouter name=r",
            "row LogicalRouterPort name=r-s1 logical_router=r mac=0e:01 networks=10.0.1.1/24",
            "row LogicalSwitchPort name=s1-r logical_switch=s1 type=router addresses=router"
                + " options.router-port=r-s1",
            "row HaChassisGroup name=ha",
            "row HaChassis groups=ha chassis_name=hv2 priority=9",
            "row LogicalSwitchPort name=m logical_switch=s1 type=external ha_chassis_group=ha"
                + " \"addresses=0a:00:00:00:00:7a 10.0.1.70\"")
        .forEach(scene::perform);
    assertEquals(List.of(), asked("hv1", "0a:7a", "0e:01"), "the switch has no names");
    scene.perform(
        "set LogicalSwitch s1 dns_records="
            + store.snapshot().rows(io.heddle.v1.Dns.class).keySet().iterator().next());
    assertEquals(List.of(Punt.DNS), asked("hv1", "0a:7a", "0e:01"));
    assertEquals(List.of(Punt.DNS), asked("hv2", "0a:7a", "0a:09"));
    assertEquals(List.of(), asked("hv3", "0a:7a", "0a:09"));
    assertEquals(List.of(), asked("hv1", "0a:7b", "0e:01"), "no port has this address");
  }
}
